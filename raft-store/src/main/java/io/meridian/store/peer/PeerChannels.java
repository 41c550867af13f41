// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.peer;

import io.grpc.ManagedChannel;
import io.grpc.netty.NegotiationType;
import io.grpc.netty.NettyChannelBuilder;
import io.meridian.store.identity.ClusterIdentity;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Creates a node's gRPC channels to its peers, applying addresses, TLS, keepalive and link delay.
 *
 * <p>Both Raft and request forwarding use these channels, so a delay set for a pair of nodes applies to both.
 */
public final class PeerChannels {
    /** The most bytes in flight on one stream: 8 MiB keeps a 150 ms link busy at 50 MiB/s. */
    static final int FLOW_CONTROL_WINDOW_BYTES = 8 << 20;

    private static final int CONNECT_TIMEOUT_MILLIS = 3_000;

    private final PeerIdentity self;
    private final PeerAddresses addresses;
    private final TransportThreads threads;
    private final TransportOptions options;
    private final LinkDelay delay;
    private final Optional<PeerTls> tls;

    public PeerChannels(
            PeerIdentity self,
            PeerAddresses addresses,
            TransportThreads threads,
            TransportOptions options,
            LinkDelay delay,
            Optional<PeerTls> tls) {
        this.self = self;
        this.addresses = addresses;
        this.threads = threads;
        this.options = options;
        this.delay = delay;
        this.tls = tls;
    }

    /** The cluster incarnation that is sent with calls on these channels. */
    public ClusterIdentity clusterIdentity() {
        return self.clusterIdentity();
    }

    /** The nodes whose addresses are known, which may include this one. */
    public Set<String> nodes() {
        return Set.copyOf(addresses.nodes());
    }

    PeerAddresses addresses() {
        return addresses;
    }

    /** How long a stream may leave all its requests unanswered before it is reopened. */
    public Duration silence() {
        return options.silence();
    }

    /**
     * Opens a channel to the peer's current address; empty if that is unknown. The caller must shut it down.
     *
     * <p>Its callbacks run on the event loop and must not block. It does not follow later address changes.
     *
     * @param inboundMessageBytesMax a longer message from the peer fails its call
     */
    public Optional<ManagedChannel> open(String peer, int inboundMessageBytesMax) {
        return open(peer, inboundMessageBytesMax, threads.eventLoops());
    }

    /** The same on one of these event loops. On a dedicated loop, callbacks may block. */
    public Optional<ManagedChannel> open(String peer, int inboundMessageBytesMax, EventLoopGroup loops) {
        return addresses.find(peer).map(address -> open(peer, address, inboundMessageBytesMax, loops));
    }

    private ManagedChannel open(
            String peer, PeerAddresses.HostPort address, int inboundMessageBytesMax, EventLoopGroup loops) {
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(address.host(), address.port())
                .eventLoopGroup(loops)
                .channelFactory(() -> socket(peer))
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
                .withOption(ChannelOption.TCP_NODELAY, true)
                .directExecutor()
                .disableRetry()
                .intercept(
                        PeerGuard.helloInterceptor(self, peer), new CallErrors(tls.isPresent()), new DetachedStreams())
                .proxyDetector(_ -> null) // nodes connect directly, ignoring any proxy settings
                .keepAliveTime(options.keepAlive().toMillis(), TimeUnit.MILLISECONDS)
                .keepAliveTimeout(options.keepAliveTimeout().toMillis(), TimeUnit.MILLISECONDS)
                .flowControlWindow(FLOW_CONTROL_WINDOW_BYTES)
                .maxInboundMessageSize(inboundMessageBytesMax);
        tls.ifPresentOrElse(
                context -> builder.sslContext(context.client()),
                () -> builder.negotiationType(NegotiationType.PLAINTEXT));
        return builder.build();
    }

    private NioSocketChannel socket(String peer) {
        NioSocketChannel socket = new NioSocketChannel();
        if (!delay.equals(LinkDelay.NONE)) {
            socket.pipeline()
                    .addFirst(new LinkDelayHandler(
                            () -> delay.nanos(self.node(), peer), () -> delay.nanos(peer, self.node())));
        }
        tls.ifPresent(secured -> secured.connections().add(socket));
        return socket;
    }
}
