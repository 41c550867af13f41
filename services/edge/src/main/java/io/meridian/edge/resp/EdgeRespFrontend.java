// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.resp;

import io.meridian.edge.cache.EdgeCache;
import io.meridian.edge.common.ByteBudget;
import io.meridian.edge.common.EdgeCounters;
import io.meridian.edge.common.EdgeSettings;
import io.meridian.edge.common.Frontend;
import io.meridian.edge.origin.Origins;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.command.CommandTable;
import io.meridian.resp.InputBudget;
import io.meridian.resp.RespLoop;
import io.meridian.resp.RespServer;
import io.meridian.router.common.RequestBudget;
import io.meridian.router.listener.ClientPort;
import io.meridian.time.NodeClock;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Serves the RESP clients of an edge. */
public final class EdgeRespFrontend implements Frontend {
    /**
     * Limit (edge-resp): Waiting input | {ClientInput.READ_AHEAD_BYTES}; one read of the socket if unauthenticated.
     * From a client that is not reading its replies: {WAITING_INPUT_BYTES_MAX}, and 1/{WAITING_INPUT_SHARE} of the
     * maximum heap size for all clients | Its socket is not read. A client that does not read is disconnected after
     * {ClientConnection.STALL_MILLIS} to {ClientConnection.STALL_MILLIS * 2} without progress
     */
    private static final long WAITING_INPUT_BYTES_MAX = 64L << 20;

    /**
     * Limit (edge-resp): Replies to a pipeline's misses, until their turn | {ReplyMemory.FREE_PREFETCHED_BYTES}, plus
     * {PREFETCHED_BYTES_MAX} for all clients | They are looked up again at their turn. A client that has more than
     * {ReplyMemory.FREE_PREFETCHED_BYTES} of them is disconnected if it does not read
     */
    private static final long PREFETCHED_BYTES_MAX = 16 << 20;
    /**
     * Limit (edge-resp): Unsent cached replies above {ReplyMemory.SMALL_REPLY_BYTES_MAX} | {UNSENT_BYTES_MAX} for all
     * clients | Reads with such a reply pass through. A client that has one is disconnected after
     * {ClientConnection.STALL_MILLIS} to {ClientConnection.STALL_MILLIS * 2} without progress
     */
    private static final long UNSENT_BYTES_MAX = 16 << 20;

    // The heap size divided by these is the budget of all clients together.
    private static final int WAITING_INPUT_SHARE = 4;
    /**
     * Limit (edge-resp): Requests above {RequestBudget.SHORT_BYTES_MAX}, until they are sent | 1/{LARGE_REQUEST_SHARE}
     * of the heap, shared as on a node | As on a node
     */
    private static final int LARGE_REQUEST_SHARE = 16;

    private final NodeClock clock;
    private final RespContext services;
    private final InputBudget inputBudget;
    private final RequestBudget requestBudget;
    private final ReplyMemory.Budgets replyBudgets =
            new ReplyMemory.Budgets(new ByteBudget(PREFETCHED_BYTES_MAX), new ByteBudget(UNSENT_BYTES_MAX));
    private final Map<EventLoop, RespLoop> loops = new ConcurrentHashMap<>();

    public EdgeRespFrontend(
            EdgeSettings settings,
            CommandTable commands,
            Origins origins,
            EdgeCache cache,
            EdgeCounters counters,
            NodeClock clock) {
        this.clock = clock;
        this.services = new RespContext(settings, commands, origins, cache, counters);
        long heapBytes = Runtime.getRuntime().maxMemory();
        this.inputBudget = new InputBudget(WAITING_INPUT_BYTES_MAX, heapBytes / WAITING_INPUT_SHARE);
        this.requestBudget = new RequestBudget(new NodeBudget(heapBytes, 0, 1), heapBytes / LARGE_REQUEST_SHARE);
    }

    @Override
    public ClientPort.Protocol protocol() {
        return RespServer.protocol(this::serve);
    }

    private void serve(Channel channel) {
        RespLoop loop =
                loops.computeIfAbsent(channel.eventLoop(), _ -> new RespLoop(inputBudget, requestBudget, clock));
        channel.pipeline().addLast(new ClientConnection(services, loop, replyBudgets, channel));
    }

    @Override
    public void drain(Channel client) {
        ClientConnection connection = client.pipeline().get(ClientConnection.class);
        if (connection != null) {
            connection.drain();
        }
    }
}
