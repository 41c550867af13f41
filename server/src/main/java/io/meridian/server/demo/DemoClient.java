// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.demo;

import io.meridian.engine.Reply;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** A minimal RESP2 client that reads all replies as text. Not thread-safe. */
final class DemoClient implements Closeable {
    private static final int TIMEOUT_MILLIS = 15_000;

    private final Socket socket = new Socket();
    private final InputStream in;
    private final OutputStream out;

    DemoClient(InetSocketAddress address) throws IOException {
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.connect(address, TIMEOUT_MILLIS);
        in = new BufferedInputStream(socket.getInputStream());
        out = new BufferedOutputStream(socket.getOutputStream());
    }

    /** Connects to the database of a token. */
    static DemoClient logIn(InetSocketAddress address, String token) throws IOException {
        DemoClient client = new DemoClient(address);
        try {
            client.call("AUTH", token);
            return client;
        } catch (IOException failed) {
            client.close();
            throw failed;
        }
    }

    /** An error reply. */
    static final class ErrorReply extends IOException {
        private static final long serialVersionUID = 1L;

        ErrorReply(String line) {
            super(line);
        }

        /** Whether it is certain that the command was not applied. */
        boolean isNotApplied() {
            return !new Reply.Failure(String.valueOf(getMessage())).kind().mayBeApplied();
        }
    }

    /** Returns the reply as text: a string, a number, "(nil)", or an array's elements joined by spaces. */
    String call(String... args) throws IOException {
        send(args);
        return reply();
    }

    /** Sends a command; its reply is read later. */
    void send(String... args) throws IOException {
        StringBuilder line = new StringBuilder("*").append(args.length).append("\r\n");
        for (String word : args) {
            line.append('$')
                    .append(word.getBytes(StandardCharsets.UTF_8).length)
                    .append("\r\n")
                    .append(word)
                    .append("\r\n");
        }
        out.write(line.toString().getBytes(StandardCharsets.UTF_8));
    }

    /** Reads the next pending reply. */
    String reply() throws IOException {
        out.flush();
        String line = line();
        String rest = line.substring(1);
        return switch (line.charAt(0)) {
            case '+', ':' -> rest;
            case '-' -> throw new ErrorReply(rest);
            case '$' -> bulk(Integer.parseInt(rest));
            case '*' -> array(Integer.parseInt(rest));
            default -> throw new IOException("not RESP2: " + line);
        };
    }

    private String bulk(int length) throws IOException {
        if (length < 0) {
            return "(nil)";
        }
        byte[] bytes = in.readNBytes(length + 2);
        if (bytes.length < length + 2) {
            throw new EOFException("the connection closed in the middle of a reply");
        }
        return new String(bytes, 0, length, StandardCharsets.UTF_8);
    }

    private String array(int count) throws IOException {
        List<String> items = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            items.add(reply());
        }
        return String.join(" ", items);
    }

    private String line() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        while (true) {
            int b = in.read();
            if (b < 0) {
                throw new EOFException("the connection closed");
            }
            if (b == '\r') {
                in.skipNBytes(1);
                return bytes.toString(StandardCharsets.UTF_8);
            }
            bytes.write(b);
        }
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException _) {
            // Nothing can be done about a failed close.
            return;
        }
    }
}
