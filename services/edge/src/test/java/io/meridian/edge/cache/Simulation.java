// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.cache;

import io.meridian.edge.common.EdgeCounters;
import io.meridian.edge.common.EdgeSettings;
import io.meridian.edge.origin.LinkDialer;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A real cache with real links to two simulated origins, on one thread and a manual clock. */
final class Simulation implements LinkDialer {
    static final long CACHE_BYTES = 1 << 20;
    static final long MAX_STALE_MILLIS = 300_000;

    private final EmbeddedChannel scheduler = new EmbeddedChannel();
    private long nowMillis;

    final WriteLog log = new WriteLog();
    final SimulatedOrigin first = new SimulatedOrigin("first", log, this::nowMillis);
    final SimulatedOrigin second = new SimulatedOrigin("second", log, this::nowMillis);
    final List<SimulatedOrigin> origins = List.of(first, second);
    final EdgeCounters counters = new EdgeCounters();
    final EdgeCache cache;

    Simulation() {
        scheduler.freezeTime();
        EdgeSettings settings = new EdgeSettings(
                "edge",
                "1",
                List.of(),
                CACHE_BYTES,
                Duration.ofMillis(MAX_STALE_MILLIS),
                100,
                1 << 20,
                Duration.ofSeconds(3));
        cache = new EdgeCache(this, settings, counters, scheduler.eventLoop(), this::nowMillis);
    }

    long nowMillis() {
        return nowMillis;
    }

    /** Moves the clock and runs the edge's timers. No message moves. */
    void advance(long millis) {
        nowMillis += millis;
        scheduler.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
        runEdge();
    }

    void runEdge() {
        scheduler.runPendingTasks();
        scheduler.runPendingTasks();
    }

    private Stream<SimulatedOrigin> reachable() {
        return origins.stream().filter(origin -> origin.isReachable);
    }

    List<SimulatedOrigin.Connection> reachableConnections() {
        return reachable().flatMap(origin -> origin.connections().stream()).toList();
    }

    /** Exchanges all messages that are under way. */
    void exchange() {
        boolean hasMoved = true;
        while (hasMoved) {
            runEdge();
            hasMoved = false;
            for (SimulatedOrigin.Connection connection : reachableConnections()) {
                hasMoved |= connection.receive();
                hasMoved |= connection.deliver();
            }
        }
    }

    /** Lets the origins catch up and tell the edge. */
    void settle() {
        origins.stream().filter(origin -> !origin.isCutOff).forEach(origin -> origin.applyUpTo(log.lastIndex()));
        exchange();
        reachableConnections().forEach(SimulatedOrigin.Connection::pushProgress);
        exchange();
    }

    /** Lets time pass, with a prompt network. */
    void run(long millis) {
        for (long left = millis; left > 0; left -= 250) {
            advance(Math.min(left, 250));
            settle();
        }
    }

    void kill(SimulatedOrigin origin) {
        origin.isReachable = false;
        origin.connections().forEach(SimulatedOrigin.Connection::disconnect);
        runEdge();
    }

    @Override
    public Future<Channel> dial(EventLoop loop) {
        return connect(loop, reachable().findFirst());
    }

    @Override
    public Future<Channel> dialOther(EventLoop loop, Channel current, int attempt) {
        return connect(loop, reachable().filter(origin -> !origin.owns(current)).findFirst());
    }

    private static Future<Channel> connect(EventLoop loop, Optional<SimulatedOrigin> origin) {
        return origin.isPresent()
                ? loop.newSucceededFuture(origin.get().accept())
                : loop.newFailedFuture(new IOException("unreachable"));
    }

    @Override
    public boolean isPreferred(Channel channel) {
        return reachable().limit(1).anyMatch(origin -> origin.owns(channel));
    }

    @Override
    public void reportFailure(Channel channel) {
        // Tests decide which origins are reachable.
    }

    @Override
    public boolean isAvailable() {
        return reachable().findAny().isPresent();
    }

    @Override
    public String outageReason() {
        return "no origin answers";
    }
}
