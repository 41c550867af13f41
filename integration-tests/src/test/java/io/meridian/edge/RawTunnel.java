// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/** An edge's end of an HTTP tunnel, on a plain socket. */
record RawTunnel(Socket socket, InputStream input) implements AutoCloseable {
    static final String COMMAND = "*3\r\n$8\r\nMERIDIAN\r\n$4\r\nEDGE\r\n$4\r\nHTTP\r\n";
    private static final int TIMEOUT_MILLIS = 60_000;

    /** An HTTP response, with the names of its headers in lower case. */
    record Response(int status, Map<String, String> headers, String body) {}

    static RawTunnel connect(InetSocketAddress origin) throws IOException {
        Socket socket = new Socket(origin.getAddress(), origin.getPort());
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.setTcpNoDelay(true);
        return new RawTunnel(socket, new BufferedInputStream(socket.getInputStream()));
    }

    /** Connects, and fails unless the origin accepts the tunnel. */
    static RawTunnel open(InetSocketAddress origin) throws IOException {
        RawTunnel tunnel = connect(origin);
        String reply = tunnel.send(COMMAND).line();
        if (!reply.equals("+OK")) {
            tunnel.close();
            throw new IOException(reply);
        }
        return tunnel;
    }

    static String request(String path, String token, String... headers) {
        return "GET " + path + " HTTP/1.1\r\nHost: edge\r\nAuthorization: Bearer " + token + "\r\n"
                + String.join("\r\n", headers) + (headers.length == 0 ? "\r\n" : "\r\n\r\n");
    }

    static String clientHeader(String client) {
        return "Meridian-Edge-Client: " + client;
    }

    RawTunnel send(String bytes) throws IOException {
        socket.getOutputStream().write(bytes.getBytes(ISO_8859_1));
        return this;
    }

    Response get(String path, String token, String... headers) throws IOException {
        return send(request(path, token, headers)).response();
    }

    /** Of a streamed response, reads only the head. */
    Response response() throws IOException {
        int status = Integer.parseInt(line().split(" ", -1)[1]);
        Map<String, String> headers = new HashMap<>();
        for (String line = line(); !line.isEmpty(); line = line()) {
            int colon = line.indexOf(':');
            headers.put(
                    line.substring(0, colon).toLowerCase(Locale.ROOT),
                    line.substring(colon + 1).strip());
        }
        byte[] body = input.readNBytes(Integer.parseInt(headers.getOrDefault("content-length", "0")));
        return new Response(status, headers, new String(body, ISO_8859_1));
    }

    String line() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = input.read(); next != '\n'; next = input.read()) {
            if (next < 0) {
                throw new EOFException("closed after '" + line + "'");
            }
            line.append((char) next);
        }
        return line.toString().strip();
    }

    /** Waits for the next byte, and returns whether the origin has closed the tunnel instead. */
    boolean isClosedByOrigin() throws IOException {
        return input.read() < 0;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
