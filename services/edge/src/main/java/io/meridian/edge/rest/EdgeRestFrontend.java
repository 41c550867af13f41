// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.rest;

import io.meridian.edge.cache.EdgeCache;
import io.meridian.edge.common.ByteBudget;
import io.meridian.edge.common.EdgeCounters;
import io.meridian.edge.common.EdgeHealth;
import io.meridian.edge.common.EdgeSettings;
import io.meridian.edge.common.Frontend;
import io.meridian.edge.origin.Origins;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.command.CommandTable;
import io.meridian.rest.message.RestLimits;
import io.meridian.rest.parse.RequestParser;
import io.meridian.rest.transport.ConnectionRejector;
import io.meridian.rest.transport.Http1Wire;
import io.meridian.rest.transport.Http2Connection;
import io.meridian.rest.transport.HttpVersionSwitch;
import io.meridian.rest.transport.ResponseWire;
import io.meridian.rest.transport.StrictRequestDecoder;
import io.meridian.rest.transport.Timeouts;
import io.meridian.rest.transport.UnsentResponseBudget;
import io.meridian.router.budget.SharedBudget;
import io.meridian.router.common.RequestBudget;
import io.meridian.router.listener.ClientPort;
import io.meridian.router.listener.Proxies;
import io.meridian.router.listener.WriteProgress;
import io.meridian.time.NodeClock;
import io.netty.channel.Channel;

/**
 * Serves the clients of an edge's REST port, over HTTP/1.1 and HTTP/2.
 *
 * <p>Limit (edge-http): Requests pipelined behind the current one | One read from the socket | Its socket is not read
 */
public final class EdgeRestFrontend implements Frontend {
    /**
     * Limit (edge-http): Headers of a request | {HEADER_BYTES_MAX}, within {HEADER_MILLIS_MAX}; the origin's limit
     * applies to what passes through | 431; the client is disconnected
     *
     * <p>The most that an origin can be set to accept. Lower limits are the origin's to enforce.
     */
    private static final int HEADER_BYTES_MAX = 32 * 1024;

    private static final long HEADER_MILLIS_MAX = 10_000;
    private static final long IDLE_MILLIS_MAX = 120_000;
    /**
     * Limit (edge-http): Buffered request bodies above {RequestBody.FREE_BYTES} |
     * {BUFFERED_BODY_BYTES_MAX / RequestBody.COPIES} in total, and {@code limits.request-bytes} each | The body is
     * streamed to the origin
     */
    private static final long BUFFERED_BODY_BYTES_MAX = 32 << 20;
    /**
     * Limit (edge-http): Unread responses from the cache | {UNSENT_BYTES_MAX} of those above
     * {UnsentResponseBudget.SMALL_BYTES_MAX}; {Http2Streams.UNSENT_BYTES_MAX} per HTTP/2 connection | Further reads
     * pass through
     */
    private static final long UNSENT_BYTES_MAX = 16 << 20;

    private final NodeClock clock;
    private final RestLimits limits;
    private final Proxies proxies;
    private final HeadBudget heads;
    private final Dispatcher dispatcher;
    private final ByteBudget bodies = new ByteBudget(BUFFERED_BODY_BYTES_MAX);
    private final UnsentResponseBudget unsent = new UnsentResponseBudget(SharedBudget.standalone(UNSENT_BYTES_MAX));
    // A node's connections wait for this budget. The edge's never ask for it, and stream their bodies instead.
    private final RequestBudget noBudget = new RequestBudget(NodeBudget.ofHeap(0));

    public EdgeRestFrontend(
            EdgeSettings settings,
            CommandTable commands,
            Origins origins,
            EdgeCache cache,
            EdgeCounters counters,
            Proxies proxies,
            EdgeHealth health,
            NodeClock clock) {
        this.clock = clock;
        int bodyBytesMax = settings.requestBytesMax();
        // These bound only what the edge parses, so that it knows the keys of every write that it has buffered.
        this.limits = new RestLimits(
                Integer.MAX_VALUE,
                Integer.MAX_VALUE,
                bodyBytesMax,
                HEADER_BYTES_MAX,
                RestLimits.ARGS_MAX,
                settings.connectionsMax(),
                HEADER_MILLIS_MAX,
                IDLE_MILLIS_MAX);
        this.proxies = proxies;
        this.heads = new HeadBudget(settings.connectionsMax());
        this.dispatcher = new Dispatcher(
                cache, new TunnelPool(origins), counters, commands, new RequestParser(limits, commands), health);
    }

    @Override
    public ClientPort.Protocol protocol() {
        return new ClientPort.Protocol("REST", this::serve, ConnectionRejector::install, ConnectionRejector::needsTls);
    }

    private void serve(Channel channel) {
        WriteProgress.relayInSmallSteps(channel);
        Timeouts timeouts = new Timeouts(limits.headerMillisMax(), limits.idleMillisMax(), clock::nanos);
        channel.pipeline()
                .addLast(timeouts)
                .addLast(new HttpVersionSwitch(
                        pipeline -> pipeline.addLast(
                                new StrictRequestDecoder(limits.headerBytesMax()),
                                newClient(timeouts, Http1Wire.INSTANCE)),
                        pipeline -> Http2Connection.install(
                                pipeline, limits, noBudget, timeouts, (own, wire, _) -> newClient(own, wire))));
    }

    private ClientConnection newClient(Timeouts timeouts, ResponseWire wire) {
        RequestBody body = new RequestBody(bodies, limits.bodyBytesMax());
        return new ClientConnection(dispatcher, proxies, limits, timeouts, wire, unsent, heads, body);
    }

    @Override
    public void drain(Channel client) {
        ClientConnection http1 = client.pipeline().get(ClientConnection.class);
        if (http1 != null) {
            http1.drain();
        } else if (!Http2Connection.goAway(client)) {
            var _ = client.close();
        }
    }
}
