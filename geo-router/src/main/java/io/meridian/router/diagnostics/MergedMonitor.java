// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.diagnostics;

import io.meridian.proto.InspectReply;
import io.meridian.proto.InspectRequest;
import io.meridian.proto.ObservedCommand;
import io.meridian.router.common.Environment;
import io.meridian.rpc.Broadcast;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Collects one database's commands from a tap on each node. Each node is polled on its own, so a silent one holds up no
 * other. A poll renews the tap's lease. Not thread-safe.
 */
public final class MergedMonitor implements AutoCloseable {
    private static final long POLL_MILLIS = 200;

    /** The delay after a failed poll. A node of an earlier release logs each request that it rejects. */
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final DatabaseInspector cluster;
    private final Environment environment;
    private final InspectRequest poll;
    private final Map<String, Source> sources = new TreeMap<>();

    /** A command, and the node that received it. */
    public record Line(String node, ObservedCommand command) {}

    /**
     * What has arrived since the previous batch. A node that has yet to answer its first poll is in neither list.
     *
     * @param lines ordered by their nodes' clocks
     * @param dropped the commands that a tap counted, but that did not arrive
     * @param nodes those whose tap is open
     */
    public record Batch(List<Line> lines, long dropped, List<String> nodes, List<String> missingNodes) {}

    private enum State {
        OPENING,
        OPEN,
        MISSING
    }

    /** One node's tap, as far as its replies have shown it. */
    private static final class Source {
        State state = State.OPENING;

        @Nullable
        CompletableFuture<InspectReply> pending;

        long failedNanos;
        long opening;
        long total;

        /** Returns the number of commands that are missing before or in this reply. */
        long account(InspectReply reply) {
            long dropped = reply.getTotal() - (reply.getOpening() == opening ? total : 0) - reply.getCommandsCount();
            opening = reply.getOpening();
            total = reply.getTotal();
            return dropped;
        }
    }

    MergedMonitor(DatabaseInspector cluster, Environment environment, InspectRequest poll) {
        this.cluster = cluster;
        this.environment = environment;
        this.poll = poll;
    }

    /** Polls the nodes, and blocks for a fifth of a second. Call it again at once, or the leases expire. */
    public Batch next() throws InterruptedException {
        List<String> nodes = cluster.nodes();
        sources.keySet().retainAll(nodes);
        for (String node : nodes) {
            Source source = sources.computeIfAbsent(node, _ -> new Source());
            boolean isDue =
                    source.state != State.MISSING || environment.clock().nanos() - source.failedNanos >= RETRY_NANOS;
            if (source.pending == null && isDue) {
                source.pending = cluster.ask(node, poll);
            }
        }
        environment.clock().sleep(POLL_MILLIS);
        List<Line> lines = new ArrayList<>();
        long dropped = 0;
        for (Map.Entry<String, Source> entry : sources.entrySet()) {
            dropped += collect(entry.getKey(), entry.getValue(), lines);
        }
        lines.sort(Comparator.comparingLong(line -> line.command().getEpochMicros()));
        return new Batch(lines, dropped, nodesIn(State.OPEN), nodesIn(State.MISSING));
    }

    /** Adds the lines of a node's reply, if it has arrived. Returns the number of dropped ones. */
    private long collect(String node, Source source, List<Line> lines) {
        CompletableFuture<InspectReply> call = source.pending;
        if (call == null || !call.isDone()) {
            return 0;
        }
        source.pending = null;
        if (call.state() != Future.State.SUCCESS || call.resultNow().getNoTap()) {
            source.state = State.MISSING;
            source.failedNanos = environment.clock().nanos();
            return 0;
        }
        source.state = State.OPEN;
        call.resultNow().getCommandsList().forEach(command -> lines.add(new Line(node, command)));
        return source.account(call.resultNow());
    }

    private List<String> nodesIn(State state) {
        return sources.entrySet().stream()
                .filter(entry -> entry.getValue().state == state)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Closes the taps without waiting. One that this does not reach closes when its lease ends. */
    @Override
    public void close() {
        InspectRequest close = DatabaseInspector.about(poll.getDatabase())
                .setClose(poll.getMonitor().getTap())
                .build();
        var _ = Broadcast.send(cluster.nodes(), node -> cluster.ask(node, close));
    }
}
