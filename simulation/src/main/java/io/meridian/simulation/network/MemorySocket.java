// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.network;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** As much of a {@link Socket} as the product's Redis client and Jedis need, on the simulated network. */
public final class MemorySocket extends Socket {
    private final Network network;
    private @Nullable BlockingSocket connection;
    private Duration timeout = Duration.ofDays(1);

    public MemorySocket(Network network) {
        this.network = network;
    }

    @Override
    public void connect(SocketAddress address, int millis) throws IOException {
        connection = BlockingSocket.connect(network, (InetSocketAddress) address, Duration.ofMillis(millis));
    }

    @Override
    public void setTcpNoDelay(boolean isOn) {}

    @Override
    public void setSoTimeout(int millis) {
        timeout = Duration.ofMillis(millis);
    }

    @Override
    public int getSoTimeout() {
        return (int) timeout.toMillis();
    }

    @Override
    public boolean isBound() {
        return connection != null;
    }

    @Override
    public boolean isConnected() {
        return connection != null;
    }

    @Override
    public boolean isClosed() {
        return connection != null && !connection.isOpen();
    }

    private BlockingSocket timed() {
        Objects.requireNonNull(connection).setTimeout(timeout);
        return connection;
    }

    @Override
    public InputStream getInputStream() {
        return new InputStream() {
            @Override
            public int read() throws IOException {
                return timed().next() & 0xFF;
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                return timed().read(bytes, offset, length);
            }
        };
    }

    @Override
    public OutputStream getOutputStream() {
        return new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                timed().write(new String(bytes, offset, length, StandardCharsets.ISO_8859_1));
            }
        };
    }

    @Override
    public void close() {
        if (connection != null) {
            connection.close();
        }
    }
}
