// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.network;

import io.meridian.simulation.runtime.Scheduler;
import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A connection for the harness's own clients and servers. Its calls wait until a deadline. */
public final class BlockingSocket implements AutoCloseable {
    private final Scheduler scheduler;
    private final Endpoint endpoint;
    private final ByteBuffer input = ByteBuffer.allocate(4_096).flip();
    private long deadlineNanos;
    private @Nullable Thread waiting;

    public BlockingSocket(Scheduler scheduler, Endpoint endpoint, Duration timeout) {
        this.scheduler = scheduler;
        this.endpoint = endpoint;
        setTimeout(timeout);
    }

    /** Connects. If that fails, nothing was sent. */
    public static BlockingSocket connect(Network network, InetSocketAddress address, Duration timeout)
            throws ConnectException {
        Endpoint endpoint = network.connect(address);
        BlockingSocket socket = new BlockingSocket(network.scheduler, endpoint, timeout);
        if (!socket.await(() -> endpoint.isConnected() || endpoint.isRefused()) || endpoint.isRefused()) {
            socket.close();
            throw new ConnectException(endpoint.isRefused() ? "connection refused" : "connect timed out");
        }
        return socket;
    }

    /** Sets the time that all following calls may take together. */
    public void setTimeout(Duration timeout) {
        deadlineNanos = scheduler.nowNanos() + timeout.toNanos();
    }

    private boolean await(BooleanSupplier isReady) {
        waiting = Thread.currentThread();
        endpoint.onChange(() -> LockSupport.unpark(waiting));
        while (endpoint.isOpen() && !isReady.getAsBoolean() && scheduler.nowNanos() < deadlineNanos) {
            LockSupport.parkNanos(deadlineNanos - scheduler.nowNanos());
        }
        endpoint.onChange(() -> {});
        waiting = null;
        return endpoint.isOpen() && isReady.getAsBoolean();
    }

    /** Writes ISO 8859-1. */
    public void write(String text) throws IOException {
        ByteBuffer[] bytes = {ByteBuffer.wrap(text.getBytes(StandardCharsets.ISO_8859_1))};
        while (bytes[0].hasRemaining()) {
            if (!await(endpoint::isWritable)) {
                throw new SocketTimeoutException("write timed out");
            }
            var _ = endpoint.write(bytes, 0, 1);
        }
    }

    byte next() throws IOException {
        if (!input.hasRemaining()) {
            if (!await(endpoint::isReadable)) {
                throw new SocketTimeoutException("read timed out");
            }
            int count = endpoint.read(input.clear());
            input.flip();
            if (count < 0) {
                throw new EOFException("connection closed");
            }
        }
        return input.get();
    }

    /** Reads at least one byte, and returns how many. */
    int read(byte[] bytes, int offset, int length) throws IOException {
        bytes[offset] = next();
        int more = Math.min(length - 1, input.remaining());
        input.get(bytes, offset + 1, more);
        return 1 + more;
    }

    boolean isOpen() {
        return endpoint.isOpen();
    }

    /** Reads up to the next CRLF, and returns the line without it. */
    public String readLine() throws IOException {
        StringBuilder line = new StringBuilder();
        for (byte next = next(); next != '\n'; next = next()) {
            line.append((char) (next & 0xFF));
        }
        return line.substring(0, line.length() - 1);
    }

    /** Reads this many bytes of UTF-8. */
    public String read(int length) throws IOException {
        return new String(readBytes(length), StandardCharsets.UTF_8);
    }

    public byte[] readBytes(int length) throws IOException {
        byte[] bytes = new byte[length];
        for (int i = 0; i < length; i++) {
            bytes[i] = next();
        }
        return bytes;
    }

    @Override
    public void close() {
        if (endpoint.isOpen()) {
            endpoint.release();
            LockSupport.unpark(waiting);
        }
    }
}
