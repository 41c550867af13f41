// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.network;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketAddress;
import java.net.SocketOption;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.SelectorProvider;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A non-blocking server socket in memory. */
final class MemoryServerChannel extends ServerSocketChannel implements MemorySelector.Watched {
    private final Network network;
    private final ServerSocket socket;
    private @Nullable Listener listener;
    private Runnable onChange = () -> {};

    /** The methods that Netty calls. Any other would open a real socket, which fails the scenario. */
    private final class View extends ServerSocket {
        View() throws IOException {}

        @Override
        public boolean isBound() {
            return listener != null;
        }

        @Override
        public @Nullable SocketAddress getLocalSocketAddress() {
            return getLocalAddress();
        }

        @Override
        public void setReuseAddress(boolean on) {}

        @Override
        public void setReceiveBufferSize(int size) {}
    }

    MemoryServerChannel(SelectorProvider provider, Network network) {
        super(provider);
        this.network = network;
        try {
            this.socket = new View();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    @Override
    public int readyOps() {
        return listener != null && listener.hasPending() ? SelectionKey.OP_ACCEPT : 0;
    }

    @Override
    public void onChange(Runnable action) {
        onChange = action;
    }

    @Override
    public ServerSocketChannel bind(SocketAddress local, int backlog) throws IOException {
        listener = network.listen(((InetSocketAddress) local).getPort());
        listener.onChange(() -> onChange.run());
        return this;
    }

    @Override
    public @Nullable SocketChannel accept() {
        Endpoint accepted = Objects.requireNonNull(listener).poll();
        return accepted == null ? null : new MemorySocketChannel(provider(), network, accepted);
    }

    @Override
    public @Nullable SocketAddress getLocalAddress() {
        return listener == null ? null : listener.address();
    }

    @Override
    public ServerSocket socket() {
        return socket;
    }

    @Override
    public <T> ServerSocketChannel setOption(SocketOption<T> option, T value) {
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
        if (listener != null) {
            listener.release();
        }
    }

    @Override
    protected void implConfigureBlocking(boolean blocks) {}
}
