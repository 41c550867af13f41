// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;

/** A RESP client on a plain socket, for tests of the exact bytes. */
record RawResp(Socket socket, InputStream input) implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 60_000;

    static RawResp connect(InetSocketAddress address) throws IOException {
        Socket socket = new Socket(address.getAddress(), address.getPort());
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.setTcpNoDelay(true);
        return new RawResp(socket, new BufferedInputStream(socket.getInputStream()));
    }

    /** Sends inline commands in one write. */
    RawResp send(String... lines) throws IOException {
        return write(String.join("\r\n", lines) + "\r\n");
    }

    RawResp write(String bytes) throws IOException {
        socket.getOutputStream().write(bytes.getBytes(ISO_8859_1));
        return this;
    }

    /** Reads up to and including this text, or to the end of the connection. */
    String readThrough(String end) throws IOException {
        StringBuilder read = new StringBuilder();
        while (read.indexOf(end, Math.max(0, read.length() - end.length())) < 0) {
            int next = input.read();
            if (next < 0) {
                break;
            }
            read.append((char) next);
        }
        return read.toString();
    }

    String line() throws IOException {
        return readThrough("\r\n").strip();
    }

    /** Reads until the other side closes the connection. */
    String rest() throws IOException {
        return new String(input.readAllBytes(), ISO_8859_1);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
