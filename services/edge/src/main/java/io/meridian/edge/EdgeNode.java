// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge;

import io.meridian.edge.cache.EdgeCache;
import io.meridian.edge.common.EdgeCounters;
import io.meridian.edge.common.EdgeGauge;
import io.meridian.edge.common.EdgeHealth;
import io.meridian.edge.common.EdgeSettings;
import io.meridian.edge.common.Frontend;
import io.meridian.edge.origin.Origins;
import io.meridian.edge.resp.EdgeRespFrontend;
import io.meridian.edge.rest.EdgeRestFrontend;
import io.meridian.engine.family.AllCommands;
import io.meridian.router.common.Environment;
import io.meridian.router.listener.ClientOrigins;
import io.meridian.router.listener.ClientPort;
import io.meridian.router.listener.ClientTls;
import io.meridian.router.stats.Counters;
import io.meridian.time.NodeClock;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One edge: its origins, its cache, and its RESP and REST ports. */
public final class EdgeNode implements AutoCloseable {
    /** How long a stopping edge waits for the requests in flight. */
    private static final long DRAIN_SECONDS = 5;

    /** The address of a port, its TLS mode, and the proxies in front of it. */
    public record Port(InetSocketAddress address, ClientTls tls, ClientOrigins clients) {}

    /** The ports, and the event loops that serve all connections. The caller shuts the loops down. */
    public record Ports(Port resp, Port rest, EventLoopGroup loops, Class<? extends ServerChannel> channelType) {}

    private final NodeClock clock;
    private final EdgeSettings settings;
    private final Ports ports;
    private final EdgeCounters counters = new EdgeCounters();
    private final EdgeHealth health;
    private final Origins origins;
    private final Map<ClientPort, Frontend> frontends = new LinkedHashMap<>();
    /** Closes the parts, the last one started first. */
    private final Deque<Runnable> closing = new ArrayDeque<>();

    private @Nullable ClientPort respPort;
    private @Nullable ClientPort restPort;

    private EdgeNode(EdgeSettings settings, List<X509Certificate> authorities, Ports ports, NodeClock clock)
            throws IOException {
        this.clock = clock;
        this.settings = settings;
        this.ports = ports;
        this.origins =
                new Origins(settings, authorities, counters, ports.loops().next(), clock);
        this.health = new EdgeHealth(origins::wasAvailable);
        closing.push(origins::close);
    }

    /**
     * Probes the origins and then opens the ports, whether or not an origin has answered.
     *
     * @param authorities the CAs that sign the origins' certificates; empty for the JDK's trust store
     * @throws BindException if a port is in use
     */
    public static EdgeNode start(EdgeSettings settings, List<X509Certificate> authorities, Ports ports, NodeClock clock)
            throws IOException {
        EdgeNode node = new EdgeNode(settings, authorities, ports, clock);
        try {
            node.origins.awaitFirstProbes();
            node.startParts();
            return node;
        } catch (IOException | RuntimeException failed) {
            node.close();
            throw failed;
        }
    }

    private void startParts() throws BindException {
        EdgeCache cache = new EdgeCache(origins, settings, counters, ports.loops(), clock);
        closing.push(cache::close);

        serveResp(new EdgeRespFrontend(settings, AllCommands.TABLE, origins, cache, counters, clock));

        serveRest(new EdgeRestFrontend(
                settings,
                AllCommands.TABLE,
                origins,
                cache,
                counters,
                ports.rest().clients().proxies(),
                health,
                clock));
    }

    private void serveResp(Frontend frontend) throws BindException {
        // A client such as "printf ... | nc" half-closes before it has read the replies.
        respPort = serve(frontend, ports.resp(), sockets().childOption(ChannelOption.ALLOW_HALF_CLOSURE, true));
        counters.observe(EdgeGauge.RESP_CONNECTIONS, respPort::connections);
    }

    private void serveRest(Frontend frontend) throws BindException {
        restPort = serve(frontend, ports.rest(), sockets());
        counters.observe(EdgeGauge.REST_CONNECTIONS, restPort::connections);
    }

    private ServerBootstrap sockets() {
        return new ServerBootstrap().group(ports.loops()).channel(ports.channelType());
    }

    private ClientPort serve(Frontend frontend, Port port, ServerBootstrap sockets) throws BindException {
        closing.push(frontend::close);
        ClientPort bound = new ClientPort(
                sockets,
                port.address(),
                port.tls(),
                port.clients().proxies(),
                settings::connectionsMax,
                new Counters(AllCommands.TABLE, Environment.of(clock)),
                frontend.protocol(),
                clock);
        closing.push(bound::close);
        frontends.put(bound, frontend);
        return bound;
    }

    public InetSocketAddress respAddress() {
        return Objects.requireNonNull(respPort).address();
    }

    public InetSocketAddress restAddress() {
        return Objects.requireNonNull(restPort).address();
    }

    public EdgeCounters counters() {
        return counters;
    }

    public EdgeHealth health() {
        return health;
    }

    public Origins origins() {
        return origins;
    }

    /** Stops accepting clients, lets the requests in flight finish for a few seconds, and closes everything. */
    @Override
    public synchronized void close() {
        health.markStopping();
        long deadline = clock.nanos() + TimeUnit.SECONDS.toNanos(DRAIN_SECONDS);
        frontends.forEach((port, frontend) -> port.stopReading(frontend::drain));
        for (ClientPort port : frontends.keySet()) {
            port.open().newCloseFuture().awaitUninterruptibly(deadline - clock.nanos(), TimeUnit.NANOSECONDS);
        }
        frontends.clear();
        while (!closing.isEmpty()) {
            closing.pop().run();
        }
    }
}
