// SPDX-License-Identifier: Apache-2.0
package io.meridian.management;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.meridian.cluster.ManagementClient;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/** One HTTP/1.1 connection to a console port. Its text has one character per byte. */
final class RawConnection implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 60_000;

    private final ManagementClient caller;
    private final Socket socket;
    private final InputStream in;

    /** A response; the body of an event stream is left unread. */
    record Answer(int status, Map<String, String> headers, String body) {}

    RawConnection(ManagementClient caller) throws IOException {
        URI url = URI.create(caller.url());
        this.caller = caller;
        this.socket = new Socket(url.getHost(), url.getPort());
        socket.setSoTimeout(TIMEOUT_MILLIS);
        this.in = new BufferedInputStream(socket.getInputStream());
    }

    String head(String method, String path, String lastHeader) {
        StringBuilder head = new StringBuilder(method + " " + path + " HTTP/1.1\r\nHost: localhost\r\n");
        caller.headers().forEach((name, value) -> head.append(name + ": " + value + "\r\n"));
        return head + lastHeader + "\r\n\r\n";
    }

    String request(String method, String path, String body) {
        return head(method, path, "Content-Length: " + body.length()) + body;
    }

    void write(String bytes) throws IOException {
        socket.getOutputStream().write(bytes.getBytes(ISO_8859_1));
    }

    Answer send(String method, String path, String body) throws IOException {
        write(request(method, path, body));
        return read();
    }

    Answer read() throws IOException {
        int status = Integer.parseInt(line().split(" ", -1)[1]);
        Map<String, String> headers = new HashMap<>();
        for (String line = line(); !line.isEmpty(); line = line()) {
            String[] parts = line.split(": ", 2);
            headers.put(parts[0].toLowerCase(Locale.ROOT), parts[1]);
        }
        int length = Integer.parseInt(headers.getOrDefault("content-length", "0"));
        return new Answer(status, headers, new String(in.readNBytes(length), ISO_8859_1));
    }

    /** The lines of the next server-sent event, joined by spaces. */
    String event() throws IOException {
        StringBuilder event = new StringBuilder();
        for (String line = line(); !line.isEmpty(); line = line()) {
            event.append(line).append(' ');
        }
        return event.indexOf(":") == 0 ? event() : event.toString().strip();
    }

    boolean isAtEnd() throws IOException {
        return in.read() < 0;
    }

    private String line() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new IOException("the connection ended after '" + line + "'");
            }
            line.append((char) next);
        }
        return line.toString().strip();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
