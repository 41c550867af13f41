// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.network;

import java.net.ProtocolFamily;
import java.nio.channels.DatagramChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.AbstractSelector;
import java.nio.channels.spi.SelectorProvider;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Opens channels on the current scenario's network. There is one instance, because libraries keep it in constants. */
public final class MemorySelectorProvider extends SelectorProvider {
    private static final MemorySelectorProvider INSTANCE = new MemorySelectorProvider();

    private @Nullable Network network;

    private MemorySelectorProvider() {}

    /** Makes all later channels use this network. */
    public static SelectorProvider on(Network network) {
        INSTANCE.network = network;
        return INSTANCE;
    }

    private Network network() {
        return Objects.requireNonNull(network);
    }

    @Override
    public AbstractSelector openSelector() {
        return new MemorySelector(this, network().scheduler);
    }

    @Override
    public ServerSocketChannel openServerSocketChannel() {
        return new MemoryServerChannel(this, network());
    }

    @Override
    public SocketChannel openSocketChannel() {
        return new MemorySocketChannel(this, network(), null);
    }

    @Override
    public DatagramChannel openDatagramChannel() {
        throw new UnsupportedOperationException("UDP is not simulated");
    }

    @Override
    public DatagramChannel openDatagramChannel(ProtocolFamily family) {
        return openDatagramChannel();
    }

    @Override
    public java.nio.channels.Pipe openPipe() {
        throw new UnsupportedOperationException("pipes are not simulated");
    }
}
