// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.network;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketOption;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.NotYetConnectedException;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.SelectorProvider;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A non-blocking socket in memory. */
final class MemorySocketChannel extends SocketChannel implements MemorySelector.Watched {
    private final Network network;
    private final Socket socket;
    private @Nullable Endpoint endpoint;
    private Runnable onChange = () -> {};
    private boolean isConnected;
    private boolean isInputShutDown;

    /** The methods that Netty and gRPC call. Any other would open a real socket, which fails the scenario. */
    private final class View extends Socket {
        @Override
        public @Nullable SocketAddress getLocalSocketAddress() {
            return MemorySocketChannel.this.getLocalAddress();
        }

        @Override
        public @Nullable SocketAddress getRemoteSocketAddress() {
            return getRemoteAddress();
        }

        @Override
        public boolean isInputShutdown() {
            return isInputShutDown;
        }

        @Override
        public boolean isOutputShutdown() {
            return endpoint != null && endpoint.isOutputShutDown();
        }

        @Override
        public int getSoLinger() {
            return -1;
        }

        @Override
        public int getSendBufferSize() {
            return Endpoint.WINDOW_BYTES;
        }

        @Override
        public void setSendBufferSize(int size) {}

        @Override
        public void setReceiveBufferSize(int size) {}

        @Override
        public void setSoLinger(boolean on, int seconds) {}

        @Override
        public void setKeepAlive(boolean on) {}

        @Override
        public void setTcpNoDelay(boolean on) {}
    }

    /** @param accepted null for a channel that is yet to connect */
    MemorySocketChannel(SelectorProvider provider, Network network, @Nullable Endpoint accepted) {
        super(provider);
        this.network = network;
        this.socket = new View();
        if (accepted != null) {
            attach(accepted);
            isConnected = true;
        }
    }

    private void attach(Endpoint attached) {
        endpoint = attached;
        attached.onChange(() -> onChange.run());
    }

    private Endpoint endpoint() throws ClosedChannelException {
        if (!isOpen()) {
            throw new ClosedChannelException();
        }
        if (endpoint == null) {
            throw new NotYetConnectedException();
        }
        return endpoint;
    }

    @Override
    public int readyOps() {
        if (endpoint == null) {
            return 0;
        }
        if (!isConnected) {
            return endpoint.isConnected() || endpoint.isRefused() ? SelectionKey.OP_CONNECT : 0;
        }
        return (endpoint.isReadable() ? SelectionKey.OP_READ : 0) | (endpoint.isWritable() ? SelectionKey.OP_WRITE : 0);
    }

    @Override
    public void onChange(Runnable action) {
        onChange = action;
    }

    @Override
    public boolean connect(SocketAddress remote) {
        attach(network.connect((InetSocketAddress) remote));
        return false;
    }

    @Override
    public boolean finishConnect() throws IOException {
        if (endpoint().isRefused()) {
            close();
            throw new ConnectException("Connection refused");
        }
        isConnected = endpoint().isConnected();
        return isConnected;
    }

    @Override
    public boolean isConnected() {
        return isConnected && isOpen();
    }

    @Override
    public boolean isConnectionPending() {
        return endpoint != null && !isConnected && isOpen();
    }

    @Override
    public int read(ByteBuffer into) throws IOException {
        return isInputShutDown ? -1 : endpoint().read(into);
    }

    @Override
    public long read(ByteBuffer[] buffers, int offset, int length) throws IOException {
        for (int i = offset; i < offset + length; i++) {
            if (buffers[i].hasRemaining()) {
                return read(buffers[i]);
            }
        }
        return 0;
    }

    @Override
    public int write(ByteBuffer bytes) throws IOException {
        return endpoint().write(new ByteBuffer[] {bytes}, 0, 1);
    }

    @Override
    public long write(ByteBuffer[] buffers, int offset, int length) throws IOException {
        return endpoint().write(buffers, offset, length);
    }

    @Override
    public SocketChannel shutdownInput() {
        isInputShutDown = true;
        return this;
    }

    @Override
    public SocketChannel shutdownOutput() throws IOException {
        endpoint().shutDownOutput();
        return this;
    }

    @Override
    public SocketChannel bind(SocketAddress local) {
        return this;
    }

    @Override
    public @Nullable SocketAddress getLocalAddress() {
        return endpoint == null ? null : endpoint.localAddress();
    }

    @Override
    public @Nullable SocketAddress getRemoteAddress() {
        return endpoint == null ? null : endpoint.remoteAddress();
    }

    @Override
    public Socket socket() {
        return socket;
    }

    @Override
    public <T> SocketChannel setOption(SocketOption<T> option, T value) {
        return this;
    }

    @Override
    public <T> T getOption(SocketOption<T> option) {
        return SocketOptions.valueOf(option);
    }

    @Override
    public Set<SocketOption<?>> supportedOptions() {
        return SocketOptions.SUPPORTED;
    }

    @Override
    protected void implCloseSelectableChannel() {
        if (endpoint != null) {
            endpoint.release();
        }
    }

    @Override
    protected void implConfigureBlocking(boolean blocks) {}
}
