// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.rest;

import io.meridian.edge.origin.Origins;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The idle tunnels of each event loop. All clients share them, because an origin carries nothing over from one request
 * to the next. A tunnel is taken and returned on its own loop.
 */
final class TunnelPool {
    /**
     * Limit (edge-http): Idle tunnels | {IDLE_PER_LOOP_MAX} per event loop, for {Tunnel.IDLE_SECONDS} | They are closed
     */
    private static final int IDLE_PER_LOOP_MAX = 256;

    private final Origins origins;
    private final AtomicInteger refusals = new AtomicInteger();
    private final Map<EventLoop, SequencedSet<Tunnel>> idle = new ConcurrentHashMap<>();

    TunnelPool(Origins origins) {
        this.origins = origins;
    }

    /** The most recently used idle tunnel, so that surplus ones time out; or else a new one. */
    Future<Tunnel> acquire(EventLoop loop) {
        SequencedSet<Tunnel> own = idleOf(loop);
        while (!own.isEmpty()) {
            Tunnel tunnel = own.removeLast();
            if (isUsable(tunnel)) {
                return loop.newSucceededFuture(tunnel);
            }
            tunnel.close();
        }
        return open(loop);
    }

    /** A new tunnel. If the preferred origin refuses it, as at its connection limit, another one is asked. */
    Future<Tunnel> open(EventLoop loop) {
        Promise<Tunnel> result = loop.newPromise();
        Future<Channel> dialed = origins.dial(loop);
        Future<Tunnel> first = openOn(dialed, loop);
        var _ = first.addListener(_ -> {
            Future<Tunnel> last = first.isSuccess() || !dialed.isSuccess()
                    ? first
                    : openOn(origins.dialOther(loop, dialed.getNow(), refusals.getAndIncrement()), loop);
            var _ = last.addListener(_ -> {
                if (last.isSuccess()) {
                    result.setSuccess(last.getNow());
                } else {
                    result.setFailure(first.cause());
                }
            });
        });
        return result;
    }

    private Future<Tunnel> openOn(Future<Channel> dialed, EventLoop loop) {
        Promise<Tunnel> opened = loop.newPromise();
        var _ = dialed.addListener(_ -> {
            if (!dialed.isSuccess()) {
                opened.setFailure(dialed.cause());
                return;
            }
            Channel channel = dialed.getNow();
            var _ = channel.closeFuture().addListener(_ -> {
                if (opened.isSuccess()) {
                    idleOf(loop).remove(opened.getNow());
                } else {
                    origins.reportFailure(channel);
                }
            });
            Tunnel.open(channel, opened);
        });
        return opened;
    }

    /** Takes back a tunnel that has no request in progress. */
    void release(Tunnel tunnel) {
        SequencedSet<Tunnel> own = idleOf(tunnel.channel().eventLoop());
        if (isUsable(tunnel) && own.size() < IDLE_PER_LOOP_MAX) {
            tunnel.channel().config().setAutoRead(true);
            own.add(tunnel);
        } else {
            tunnel.close();
        }
    }

    void reportLost(Tunnel tunnel) {
        origins.reportFailure(tunnel.channel());
    }

    private boolean isUsable(Tunnel tunnel) {
        return tunnel.channel().isActive() && origins.isPreferred(tunnel.channel());
    }

    private SequencedSet<Tunnel> idleOf(EventLoop loop) {
        return idle.computeIfAbsent(loop, _ -> new LinkedHashSet<>());
    }
}
