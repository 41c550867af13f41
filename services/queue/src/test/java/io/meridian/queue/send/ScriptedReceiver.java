// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.send;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import javax.net.ServerSocketFactory;

/** A receiver on a free loopback port that runs a script for each connection, and so can break HTTP's rules. */
final class ScriptedReceiver implements AutoCloseable {
    static final InetAddress ADDRESS = InetAddress.ofLiteral("127.0.0.1");
    static final String OK = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok";

    /** The connection is closed when the script returns. */
    interface Script {
        void run(Peer peer) throws Exception;
    }

    /** A request as it arrived: its first line and headers, and its body. */
    static final class Request {
        final List<String> lines;
        byte[] body = new byte[0];

        Request(List<String> lines) {
            this.lines = lines;
        }

        List<String> values(String name) {
            return lines.stream()
                    .filter(line -> line.regionMatches(true, 0, name + ": ", 0, name.length() + 2))
                    .map(line -> line.substring(name.length() + 2))
                    .toList();
        }
    }

    /** One accepted connection. */
    final class Peer {
        final Socket socket;
        final int number;
        private final InputStream in;

        Peer(Socket socket, int number) throws IOException {
            this.socket = socket;
            this.number = number;
            this.in = new BufferedInputStream(socket.getInputStream());
        }

        Request readHead() throws IOException {
            StringBuilder head = new StringBuilder();
            while (head.indexOf("\r\n\r\n", Math.max(0, head.length() - 4)) < 0) {
                int next = in.read();
                if (next < 0) {
                    throw new EOFException();
                }
                head.append((char) next);
            }
            return new Request(head.toString().strip().lines().toList());
        }

        Peer read() throws IOException {
            Request request = readHead();
            for (String length : request.values("Content-Length")) {
                request.body = in.readNBytes(Integer.parseInt(length));
            }
            requests.add(request);
            return this;
        }

        Peer write(String text) throws IOException {
            socket.getOutputStream().write(text.getBytes(ISO_8859_1));
            return this;
        }

        void awaitClose() throws IOException {
            in.transferTo(OutputStream.nullOutputStream());
        }
    }

    final BlockingQueue<Request> requests = new LinkedBlockingQueue<>();
    /** The numbers of the connections whose script has ended. */
    final BlockingQueue<Integer> ended = new LinkedBlockingQueue<>();

    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final ServerSocket server;

    ScriptedReceiver(ServerSocketFactory factory, Script script) throws IOException {
        server = factory.createServerSocket(0, 512, ADDRESS);
        Thread.startVirtualThread(() -> accept(script));
    }

    static Script always(String response) {
        return peer -> {
            while (true) {
                peer.read().write(response);
            }
        };
    }

    private void accept(Script script) {
        try {
            while (true) {
                Socket socket = server.accept();
                sockets.add(socket);
                int number = sockets.size();
                Thread.startVirtualThread(() -> serve(socket, number, script));
            }
        } catch (IOException _) {
            // The test has closed the receiver.
        }
    }

    private void serve(Socket socket, int number, Script script) {
        try (socket) {
            script.run(new Peer(socket, number));
        } catch (Exception _) {
            // The sender has closed the connection, which is how most scripts end.
        }
        ended.add(number);
    }

    int port() {
        return server.getLocalPort();
    }

    String url() {
        return "http://127.0.0.1:" + port();
    }

    int connections() {
        return sockets.size();
    }

    @Override
    public void close() throws IOException {
        server.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
