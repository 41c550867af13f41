// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.migration;

import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.Numbers;
import io.meridian.engine.Reply;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import javax.net.SocketFactory;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A RESP2 connection with bounded buffers that counts the bytes read, as a Redis replica must. One thread reads; any
 * thread may send or close.
 */
final class RedisLink implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RedisLink.class);

    private static final int BUFFER_BYTES = 64 << 10;
    private static final int CONNECT_MILLIS = 5_000;

    /** The longest line or bulk string in a reply; INFO is the largest reply requested. */
    private static final int TEXT_BYTES_MAX = 1 << 20;

    /** The maximum number of elements in an array; SCAN returns the longest. */
    private static final int ITEMS_MAX = 4_096;

    /** SCAN's reply has an array in an array. */
    private static final int DEPTH_MAX = 2;

    private static final byte[] LINE_END = {'\r', '\n'};

    private final Socket plain;
    private final Socket socket;
    private final InputStream in;
    private final OutputStream out;
    private final int timeoutMillis;

    private final byte[] buffer = new byte[BUFFER_BYTES];
    private int at;
    private int end;
    private long before;

    /** The Redis has answered a command with an error. */
    static final class RefusedException extends IOException {
        private static final long serialVersionUID = 1;
        private static final Pattern FORBIDDEN =
                Pattern.compile("NOPERM|unknown command|disabled|not (allowed|available|supported)");

        private final boolean isForbidden;

        RefusedException(String command, String error) {
            super("it answered " + command + " with: " + error);
            this.isForbidden = FORBIDDEN.matcher(error).find();
        }

        /** Whether an ACL or the provider forbids the command, so that a retry cannot help. */
        boolean isForbidden() {
            return isForbidden;
        }
    }

    private RedisLink(Socket plain, Socket socket, int timeoutMillis) throws IOException {
        this.plain = plain;
        this.socket = socket;
        this.in = socket.getInputStream();
        this.out = new BufferedOutputStream(new TimedOutput(socket.getOutputStream()), BUFFER_BYTES);
        this.timeoutMillis = timeoutMillis;
    }

    /**
     * Connects and authenticates.
     *
     * @param timeout for each read and each write
     */
    static RedisLink open(RedisAddress address, Duration timeout) throws IOException {
        int millis = Math.toIntExact(timeout.toMillis());
        Socket plain = SocketFactory.getDefault().createSocket();
        try {
            plain.connect(
                    new InetSocketAddress(address.at().host(), address.at().port()), Math.min(millis, CONNECT_MILLIS));
            plain.setTcpNoDelay(true);
            plain.setSoTimeout(millis);
            RedisLink link = new RedisLink(plain, withTls(plain, address), millis);
            if (!address.password().isEmpty()) {
                // Redis 5 has no users.
                var _ = address.user().isEmpty()
                        ? link.require("AUTH", address.password())
                        : link.require("AUTH", address.user(), address.password());
            }
            return link;
        } catch (IOException failed) {
            plain.close();
            throw failed;
        }
    }

    private static Socket withTls(Socket plain, RedisAddress address) throws IOException {
        if (address.tls().isEmpty()) {
            return plain;
        }
        SSLSocket secured = (SSLSocket) address.tls()
                .get()
                .getSocketFactory()
                .createSocket(plain, address.at().host(), address.at().port(), true);
        SSLParameters parameters = secured.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        secured.setSSLParameters(parameters);
        try {
            secured.startHandshake();
        } catch (SSLHandshakeException refused) {
            throw new IOException(
                    "the TLS handshake failed: if its certificate is signed by a private CA, pass "
                            + "that with --cacert, or --source-cacert for the source (" + refused.getMessage() + ")",
                    refused);
        }
        return secured;
    }

    /** Describes a failure for an operator. */
    static String reasonOf(IOException failure) {
        return failure instanceof UnknownHostException
                ? "unknown host"
                : Objects.requireNonNullElse(failure.getMessage(), failure.toString());
    }

    static List<Bytes> args(String... texts) {
        return Arrays.stream(texts).map(Bytes::of).toList();
    }

    /** Sends a command and reads its reply; throws on an error reply. */
    Reply require(String... command) throws IOException {
        Reply reply = call(args(command));
        if (reply instanceof Reply.Failure refusal) {
            throw new RefusedException(command[0], refusal.line());
        }
        return reply;
    }

    /** Like {@link #require}, for a reply that is text or an array of texts. */
    List<String> texts(String... command) throws IOException {
        Reply reply = require(command);
        List<String> texts = new ArrayList<>();
        for (Reply item : reply instanceof Reply.Array(List<Reply> items) ? items : List.of(reply)) {
            if (!(item instanceof Reply.Bulk(Bytes text))) {
                throw new ProtocolException("it sent an unexpected reply to " + command[0]);
            }
            texts.add(text.toString());
        }
        return texts;
    }

    /** The fields of a section of INFO. */
    Map<String, String> info(String section) throws IOException {
        Map<String, String> fields = new TreeMap<>();
        String.join("\n", texts("INFO", section))
                .lines()
                .map(line -> line.split(":", 2))
                .filter(pair -> pair.length == 2)
                .forEach(pair -> fields.put(pair[0], pair[1]));
        return fields;
    }

    /** Parses a number that a server has sent as text. */
    static long number(@Nullable String text) throws IOException {
        return Numbers.asLong(Bytes.of(String.valueOf(text)))
                .orElseThrow(() -> new ProtocolException("its reply lacks a number"));
    }

    /** Sends a command and reads its reply. */
    Reply call(List<Bytes> command) throws IOException {
        send(command);
        return reply();
    }

    /** Reads the next reply. */
    Reply reply() throws IOException {
        return reply(DEPTH_MAX);
    }

    private Reply reply(int depth) throws IOException {
        String line = line();
        if (line.startsWith("*") && depth > 0) {
            List<Reply> items = new ArrayList<>();
            for (long left = length(line, '*', ITEMS_MAX); left > 0; left--) {
                items.add(reply(depth - 1));
            }
            return new Reply.Array(items);
        }
        if (line.startsWith("+")) {
            return new Reply.Status(line.substring(1));
        }
        if (line.startsWith("-")) {
            return new Reply.Failure(line.substring(1));
        }
        return line.startsWith(":")
                ? new Reply.Int(length(line, ':', Long.MAX_VALUE))
                : new Reply.Bulk(string((int) length(line, '$', TEXT_BYTES_MAX)));
    }

    /** Parses the non-negative number after a line's type marker. */
    static long length(String line, char mark, long max) throws IOException {
        long number = line.indexOf(mark) == 0
                ? Numbers.asLong(Bytes.of(line.substring(1))).orElse(-1)
                : -1;
        if (number < 0 || number > max) {
            throw new ProtocolException("it sent an unexpected reply: " + Printable.of(Bytes.of(line)));
        }
        return number;
    }

    synchronized void send(List<Bytes> command) throws IOException {
        write(command);
        flush();
    }

    /** Adds a command to a pipeline, which may stay in the buffer until {@link #flush}. */
    synchronized void write(List<Bytes> command) throws IOException {
        writeLength('*', command.size());
        for (Bytes word : command) {
            writeLength('$', word.length());
            out.write(word.array(), word.offset(), word.length());
            out.write(LINE_END);
        }
    }

    synchronized void flush() throws IOException {
        out.flush();
    }

    /** Closes the connection if a write is stuck, because sockets have no write timeout. */
    private final class TimedOutput extends FilterOutputStream {
        TimedOutput(OutputStream to) {
            super(to);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            CompletableFuture<Boolean> isStuck = new CompletableFuture<>();
            var _ = isStuck.completeOnTimeout(true, timeoutMillis, TimeUnit.MILLISECONDS)
                    .thenAccept(is -> {
                        if (is) {
                            RedisLink.this.close();
                        }
                    });
            try {
                this.out.write(bytes, offset, length);
            } finally {
                isStuck.complete(false);
            }
        }
    }

    private void writeLength(char mark, int length) throws IOException {
        out.write(mark);
        out.write(Integer.toString(length).getBytes(StandardCharsets.US_ASCII));
        out.write(LINE_END);
    }

    /** How many bytes have been consumed from the connection. */
    long position() {
        return before + at;
    }

    /** Whether unread input is available. */
    boolean hasInput() throws IOException {
        return at < end || in.available() > 0 || plain.getInputStream().available() > 0;
    }

    /** Waits for input; false on timeout. */
    boolean awaitInput(int millis) throws IOException {
        if (at < end) {
            return true;
        }
        socket.setSoTimeout(millis);
        try {
            fill();
        } catch (SocketTimeoutException _) {
            // The caller has other work to do, and polls again.
        }
        socket.setSoTimeout(timeoutMillis);
        return at < end;
    }

    private void fill() throws IOException {
        if (at == end) {
            int count = in.read(buffer);
            if (count < 0) {
                throw new EOFException("it closed the connection");
            }
            before += end;
            at = 0;
            end = count;
        }
    }

    /** Reads between one and {@code max} bytes; the result is valid until the next read. */
    Bytes readSome(long max) throws IOException {
        fill();
        int count = (int) Math.min(max, end - at);
        at += count;
        return Bytes.of(buffer, at - count, count);
    }

    /** The next line, without its terminator. */
    String line() throws IOException {
        ByteWriter line = new ByteWriter(16);
        for (fill(); buffer[at] != '\n'; fill()) {
            if (line.length() > TEXT_BYTES_MAX) {
                throw new ProtocolException("it sent a line that is too long");
            }
            line.u8(buffer[at++]);
        }
        at++;
        return line.toBytes().toString().stripTrailing();
    }

    /** Reads a bulk string of known length and its terminator. */
    Bytes string(int length) throws IOException {
        byte[] content = new byte[length];
        int filled = 0;
        while (filled < length) {
            Bytes some = readSome(length - filled);
            some.copyTo(content, filled);
            filled += some.length();
        }
        if (readSome(1).at(0) != '\r' || readSome(1).at(0) != '\n') {
            throw new ProtocolException("it sent a string that is longer than its declared length");
        }
        return Bytes.of(content);
    }

    /** Closes the underlying socket, because TLS's close_notify could block on the server. */
    @Override
    public void close() {
        try {
            plain.close();
        } catch (IOException failed) {
            LOG.warn("a connection was not closed properly: {}", reasonOf(failed));
        }
    }
}
