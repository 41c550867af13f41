// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.peer;

import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallExecutorSupplier;
import io.grpc.netty.NettyServerBuilder;
import io.meridian.proto.ForwardingGrpc;
import io.meridian.proto.RaftPeerGrpc;
import io.meridian.proto.StorePeerGrpc;
import io.meridian.store.wire.Frames;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A node's peer port: one gRPC server for Raft and all other messages between nodes. */
public final class PeerServer implements AutoCloseable {
    private static final int STOP_SECONDS = 5;

    /**
     * Each traffic class, each kind of request and forwarding use one call; a client with more than twice that is not a
     * peer.
     */
    private static final int CALLS_PER_CONNECTION_MAX = 16;

    /**
     * Limit (peers): Input to the peer port before a valid handshake | {HEADER_BYTES_MAX} of headers | Refused before
     * any message is read
     */
    private static final int HEADER_BYTES_MAX = 8 * 1024;

    private static final long IDLE_SECONDS_MAX = 60;

    private final Server server;
    private final PeerGuard guard;
    private final int port;

    private PeerServer(Server server, PeerGuard guard) {
        this.server = server;
        this.guard = guard;
        this.port = server.getPort();
    }

    /**
     * The settings of a server.
     *
     * @param self this node's identity; calls whose hello does not match it are refused
     * @param bind port 0 picks a free port
     * @param services Raft's, from {@code PeerTransport.service}, and others
     * @param handlers runs all calls except Raft's, staleness probes, and forwarding on a dedicated loop
     * @param inboundMessageBytesMax a longer message fails its call; raised to at least one Raft frame
     */
    public record Settings(
            PeerIdentity self,
            InetSocketAddress bind,
            List<BindableService> services,
            Executor handlers,
            int inboundMessageBytesMax,
            TransportThreads threads,
            TransportOptions options,
            Optional<PeerTls> tls) {}

    /** Binds and serves; fails if the port is in use. */
    public static PeerServer start(Settings settings) throws IOException {
        PeerGuard guard = new PeerGuard(settings.self(), settings.tls().map(PeerTls::addresses));
        NettyServerBuilder builder = NettyServerBuilder.forAddress(settings.bind())
                .bossEventLoopGroup(settings.threads().eventLoops())
                .workerEventLoopGroup(settings.threads().eventLoops())
                .channelFactory(() ->
                        settings.tls().map(tls -> tls.connections().listening()).orElseGet(NioServerSocketChannel::new))
                .withChildOption(ChannelOption.TCP_NODELAY, true)
                .intercept(guard)
                .executor(Runnable::run)
                .callExecutor(new Executors(guard, settings.handlers()))
                .handshakeTimeout(settings.options().handshake().toMillis(), TimeUnit.MILLISECONDS)
                .maxConnectionIdle(IDLE_SECONDS_MAX, TimeUnit.SECONDS)
                .maxConcurrentCallsPerConnection(CALLS_PER_CONNECTION_MAX)
                .maxInboundMetadataSize(HEADER_BYTES_MAX)
                .flowControlWindow(PeerChannels.FLOW_CONTROL_WINDOW_BYTES)
                .maxInboundMessageSize(Math.max(Frames.FRAME_BYTES_MAX, settings.inboundMessageBytesMax()))
                .keepAliveTime(settings.options().keepAlive().toMillis(), TimeUnit.MILLISECONDS)
                .keepAliveTimeout(settings.options().keepAliveTimeout().toMillis(), TimeUnit.MILLISECONDS)
                .permitKeepAliveTime(settings.options().keepAlive().toMillis() / 2, TimeUnit.MILLISECONDS)
                .permitKeepAliveWithoutCalls(true);
        settings.tls().ifPresent(context -> builder.sslContext(context.server()));
        settings.services().forEach(builder::addService);
        return new PeerServer(builder.build().start(), guard);
    }

    /** The bound port, also after the server has stopped. */
    public int port() {
        return port;
    }

    /** The number of calls refused because of their hello. */
    public long refusals() {
        return guard.refusals();
    }

    /** Closes all connections. Returns when the port is free, or after a few seconds. */
    @Override
    public void close() {
        server.shutdownNow();
        try {
            server.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Chooses a call's executor. A call that will be refused stays on the event loop, so that no more of it is read.
     */
    private record Executors(PeerGuard guard, Executor handlers) implements ServerCallExecutorSupplier {
        @Override
        public <Q, R> @Nullable Executor getExecutor(ServerCall<Q, R> call, Metadata metadata) {
            MethodDescriptor<Q, R> method = call.getMethodDescriptor();
            // Staleness probes are short and compare clocks; queuing behind forwarded writes would delay them.
            boolean runsInline = RaftPeerGrpc.SERVICE_NAME.equals(method.getServiceName())
                    || method.equals(StorePeerGrpc.getFreshnessMethod())
                    // Handing each forwarded request over would cost two thread switches.
                    || (DedicatedLoops.isCurrent() && method.equals(ForwardingGrpc.getExchangeMethod()));
            return runsInline || guard.problemWith(call, metadata).isPresent() ? null : handlers;
        }
    }
}
