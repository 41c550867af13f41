// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.resp;

import io.meridian.edge.cache.EdgeCache;
import io.meridian.edge.common.EdgeCounters;
import io.meridian.edge.common.EdgeSettings;
import io.meridian.edge.common.Frontend;
import io.meridian.edge.origin.Origins;
import io.meridian.engine.ByteBudget;
import io.meridian.engine.command.CommandTable;
import io.meridian.resp.InputBudget;
import io.meridian.resp.RespLoop;
import io.meridian.resp.RespServer;
import io.meridian.router.common.RequestBudget;
import io.meridian.router.listener.ClientPort;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Serves the RESP clients of an edge. */
public final class EdgeRespFrontend implements Frontend {
    /** The input of one client that sends a long pipeline before it reads the replies. */
    private static final long WAITING_INPUT_BYTES_MAX = 64L << 20;

    private static final long PREFETCHED_BYTES_MAX = 16 << 20;
    private static final long UNSENT_BYTES_MAX = 16 << 20;

    // The heap size divided by these is the budget of all clients together.
    private static final int WAITING_INPUT_SHARE = 4;
    private static final int LARGE_REQUEST_SHARE = 16;

    private final RespContext services;
    private final InputBudget inputBudget;
    private final RequestBudget requestBudget;
    private final ReplyMemory.Budgets replyBudgets =
            new ReplyMemory.Budgets(new ByteBudget(PREFETCHED_BYTES_MAX), new ByteBudget(UNSENT_BYTES_MAX));
    private final Map<EventLoop, RespLoop> loops = new ConcurrentHashMap<>();

    public EdgeRespFrontend(
            EdgeSettings settings, CommandTable commands, Origins origins, EdgeCache cache, EdgeCounters counters) {
        this.services = new RespContext(settings, commands, origins, cache, counters);
        long heapBytes = Runtime.getRuntime().maxMemory();
        this.inputBudget = new InputBudget(WAITING_INPUT_BYTES_MAX, heapBytes / WAITING_INPUT_SHARE);
        this.requestBudget = new RequestBudget(heapBytes / LARGE_REQUEST_SHARE);
    }

    @Override
    public ClientPort.Protocol protocol() {
        return RespServer.protocol(this::serve);
    }

    private void serve(Channel channel) {
        RespLoop loop = loops.computeIfAbsent(channel.eventLoop(), _ -> new RespLoop(inputBudget, requestBudget));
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
