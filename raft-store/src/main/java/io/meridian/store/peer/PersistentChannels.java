// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.peer;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One long-lived channel to each other node, which survives that node's restarts and address changes. Thread-safe. */
public final class PersistentChannels implements AutoCloseable {
    private final Function<String, Optional<ManagedChannel>> opener;
    private final PeerAddresses addresses;
    // These two are guarded by the monitor.
    private final Map<String, Opened> opened = new HashMap<>();
    private boolean isClosed;

    private record Opened(PeerAddresses.HostPort address, ManagedChannel channel) {}

    public PersistentChannels(PeerChannels peers, int inboundMessageBytesMax) {
        this(peers, peers.addresses(), inboundMessageBytesMax);
    }

    public PersistentChannels(PeerChannels peers, PeerAddresses addresses, int inboundMessageBytesMax) {
        this(node -> peers.open(node, inboundMessageBytesMax), addresses);
    }

    PersistentChannels(Function<String, Optional<ManagedChannel>> opener, PeerAddresses addresses) {
        this.opener = opener;
        this.addresses = addresses;
    }

    /** The channel to a node. While its address is unknown, calls fail as if it were down. */
    public Channel to(String node) {
        return new Channel() {
            @Override
            public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
                return current(node)
                        .map(channel -> channel.newCall(method, options))
                        .orElseGet(() -> new Unreachable<>(node));
            }

            @Override
            public String authority() {
                return node;
            }
        };
    }

    private synchronized Optional<ManagedChannel> current(String node) {
        Optional<PeerAddresses.HostPort> address = isClosed ? Optional.empty() : addresses.find(node);
        Opened last = opened.get(node);
        // A failed channel would back off for up to two minutes, and fail the first call after that too.
        if (last != null
                && address.equals(Optional.of(last.address()))
                && last.channel().getState(false) != ConnectivityState.TRANSIENT_FAILURE) {
            if (last.channel().getState(false) == ConnectivityState.IDLE) {
                // Forces a new DNS lookup. A pod returns with another IP address, and gRPC would first wait seconds for
                // the old one.
                last.channel().enterIdle();
            }
            return Optional.of(last.channel());
        }
        if (last != null) {
            opened.remove(node);
            last.channel().shutdownNow();
        }
        Optional<ManagedChannel> channel = address.flatMap(_ -> opener.apply(node));
        channel.ifPresent(made -> opened.put(node, new Opened(address.orElseThrow(), made)));
        return channel;
    }

    /** Cancels the calls to a node, and closes the connection. The next call opens another. */
    void disconnect(String node) {
        Opened last;
        synchronized (this) {
            last = opened.remove(node);
        }
        if (last != null) {
            last.channel().shutdownNow();
        }
    }

    /** Cancels all calls; later ones fail. */
    @Override
    public void close() {
        List<Opened> all;
        synchronized (this) {
            isClosed = true;
            all = List.copyOf(opened.values());
            opened.clear();
        }
        all.forEach(one -> one.channel().shutdownNow());
    }

    private static final class Unreachable<Q, R> extends ClientCall<Q, R> {
        private final String node;

        Unreachable(String node) {
            this.node = node;
        }

        @Override
        public void start(Listener<R> listener, Metadata headers) {
            // Not on the calling thread, which may hold a lock; gRPC's own channels behave the same.
            Thread.startVirtualThread(() -> listener.onClose(
                    Status.UNAVAILABLE.withDescription("the address of node " + node + " is not known"),
                    new Metadata()));
        }

        @Override
        public void request(int messages) {}

        @Override
        public void cancel(@Nullable String message, @Nullable Throwable cause) {}

        @Override
        public void halfClose() {}

        @Override
        public void sendMessage(Q message) {}
    }
}
