// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.route;

import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.placement.Layout;
import io.meridian.router.common.NodeContext;
import io.meridian.rpc.Broadcast;
import io.meridian.time.NodeClock;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Proposes the node's own commands to groups, one at a time and each at most once. For one thread, which blocks. */
public final class InternalProposer {
    /** How long to wait for one node's answer before looking up the leader again. */
    private static final long ANSWER_MILLIS = 2_000;

    private static final long RETRY_MILLIS = 50;

    private final NodeContext context;
    private final RouteTable routeTable;
    private final Peers peers;
    private long origin;
    private long sequence;
    private int attempt;

    /** A command's reply and the entry that contains it, with the epoch in which the command was sent. */
    public record Result(Reply reply, Layout.Fence entry) {}

    /** The timeout of a write that no node has accepted, so that it never will be applied. */
    public static final class NotAppliedException extends TimeoutException {
        NotAppliedException(String message) {
            super(message);
        }
    }

    public InternalProposer(NodeContext context, RouteTable routeTable, Peers peers) {
        this.context = context;
        this.routeTable = routeTable;
        this.peers = peers;
        this.origin = context.nextOrigin();
    }

    /** The node's clock. */
    public NodeClock clock() {
        return context.environment().clock();
    }

    /** Creates a reader for the node's own queries to the same groups. */
    public InternalReader newReader() {
        return new InternalReader(context, routeTable, peers);
    }

    /**
     * Has the group's leader apply a write, whichever node that is.
     *
     * @throws TimeoutException after the request timeout, with the last reason that a node gave, or after a failover;
     *     the write may have been applied, or may still be
     */
    public Result run(String group, int database, Args line) throws InterruptedException, TimeoutException {
        return run(group, database, List.of(line));
    }

    /** Applies several writes in one entry, with no other write in between. Returns the last one's reply. */
    public Result run(String group, int database, List<Args> lines) throws InterruptedException, TimeoutException {
        return run(group, database, lines, Long.MAX_VALUE);
    }

    /** The same, but also times out after this many milliseconds, even while it waits for a node's answer. */
    public Result run(String group, int database, List<Args> lines, long limitMillis)
            throws InterruptedException, TimeoutException {
        Applied applied = apply(
                group,
                limitMillis,
                batch -> lines.forEach(line -> batch.write(
                        database, 0, context.commands().require(line).spec(), line)));
        return new Result(applied.replies().getLast(), applied.entry());
    }

    /** Applies the writes that the callback adds to one batch, and returns their replies. */
    public List<Reply> run(String group, Consumer<CommandBatch> writes) throws InterruptedException, TimeoutException {
        return apply(group, Long.MAX_VALUE, writes).replies();
    }

    /**
     * Sends the writes that the callback adds to one batch, once and without waiting. The caller must have the answer
     * before it uses this proposer again.
     */
    public void send(InternalBatch answer, Consumer<CommandBatch> writes) {
        beginBatch();
        CommandBatch batch = new CommandBatch(origin, sequence);
        writes.accept(batch);
        answer.send(peers, batch, ++attempt);
    }

    /** An origin's attempt numbers must rise, so the proposer takes a new origin before they overflow. */
    private void beginBatch() {
        if (attempt > Integer.MAX_VALUE / 2) {
            origin = context.nextOrigin();
            sequence = 0;
            attempt = 0;
        }
        sequence++;
    }

    private record Applied(List<Reply> replies, Layout.Fence entry) {}

    private Applied apply(String group, long limitMillis, Consumer<CommandBatch> writes)
            throws InterruptedException, TimeoutException {
        GroupRoute route = routeTable
                .find(group)
                .orElseThrow(() -> new NotAppliedException("this node has no route to group " + group + " yet"));
        long startNanos = context.nanos();
        beginBatch();
        boolean mayBeApplied = false;
        long epoch = route.epoch();
        while (true) {
            Attempt answer = new Attempt(route);
            if (answer.epoch() != epoch) {
                // The old voters may have the batch among their lost writes, and the caller's checks are outdated.
                String message = "group " + group + " has failed over before its leader answered";
                throw mayBeApplied ? new TimeoutException(message) : new NotAppliedException(message);
            }
            CommandBatch batch = new CommandBatch(origin, sequence);
            writes.accept(batch);
            answer.send(peers, batch, ++attempt);
            long waitMillis = Math.min(ANSWER_MILLIS, limitMillis - millisSince(startNanos));
            Applied done = answer.ended.await(waitMillis, TimeUnit.MILLISECONDS) ? answer.done : null;
            if (done != null) {
                return done;
            }
            mayBeApplied |= answer.outcome() == CommandBatch.Outcome.UNKNOWN;
            if (millisSince(startNanos) >= Math.min(limitMillis, context.requestTimeoutMillis())) {
                String message = "group " + group + " accepts no command: " + answer.reason;
                throw mayBeApplied ? new TimeoutException(message) : new NotAppliedException(message);
            }
            context.environment()
                    .clock()
                    .sleep(RETRY_MILLIS); // no event signals the end of an election or of an overload
        }
    }

    private long millisSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(context.nanos() - nanos);
    }

    /**
     * Waits up to the request timeout until the local replica serves a command's entry. Returns false if it does not,
     * or if the group has failed over since.
     */
    public boolean awaitAppliedLocally(Result done) throws InterruptedException {
        return awaitAppliedLocally(done, Long.MAX_VALUE);
    }

    /** The same, but waits for this many milliseconds at most. */
    public boolean awaitAppliedLocally(Result done, long limitMillis) throws InterruptedException {
        long index = done.entry().index();
        GroupRoute route = routeTable.find(done.entry().group()).orElse(null);
        if (route == null) {
            return false;
        }
        CountDownLatch notified = new CountDownLatch(1);
        Runnable unregister =
                route.view().whenApplied(index, context.requestTimeoutMillis(), _ -> notified.countDown());
        try {
            var _ = notified.await(Math.min(limitMillis, context.requestTimeoutMillis()), TimeUnit.MILLISECONDS);
        } finally {
            unregister.run();
        }
        // Check the epoch last, because a failover may happen between these checks.
        return route.servesLocally()
                && route.hasApplied(index)
                && route.epoch() == done.entry().epoch();
    }

    /**
     * Returns those of the nodes that confirm, within the request timeout, that they have applied an entry. If a
     * failover lost the entry, the last surviving entry counts instead.
     */
    public Set<String> awaitApplied(Collection<String> nodes, Layout.Fence written) throws InterruptedException {
        return await(nodes, context.topology().surviving(written), false);
    }

    /** Returns those of the nodes, which may include this one, that apply exactly this entry and sync it to disk. */
    public Set<String> awaitOnDisk(Set<String> nodes, Layout.Fence entry) throws InterruptedException {
        Set<String> others = new HashSet<>(nodes);
        boolean includesSelf = others.remove(context.self());
        Set<String> confirmed = new HashSet<>(await(others, entry, true));
        if (includesSelf && awaitAppliedLocally(new Result(Reply.OK, entry)) && awaitSyncedLocally(entry)) {
            confirmed.add(context.self());
        }
        return confirmed;
    }

    private boolean awaitSyncedLocally(Layout.Fence entry) throws InterruptedException {
        Replica own =
                routeTable.find(entry.group()).map(GroupRoute::localReplica).orElse(null);
        for (long waited = 0; own != null && waited < ANSWER_MILLIS; waited += RETRY_MILLIS) {
            if (own.isOnDisk(entry.index())) {
                return true;
            }
            context.environment().clock().sleep(RETRY_MILLIS); // a replica has no event for a log sync
        }
        return false;
    }

    private Set<String> await(Collection<String> nodes, Layout.Fence entry, boolean isOnDisk)
            throws InterruptedException {
        Peers.AwaitedEntry awaited = new Peers.AwaitedEntry(entry, isOnDisk);
        Map<String, Boolean> answers = Broadcast.send(nodes, node -> hasApplied(node, awaited))
                .await(Duration.ofMillis(context.requestTimeoutMillis()))
                .replies();
        answers.values().removeIf(isApplied -> !isApplied);
        return Set.copyOf(answers.keySet());
    }

    /** Completes with true once the node has applied the entry, and with false if that cannot be determined. */
    private CompletableFuture<Boolean> hasApplied(String node, Peers.AwaitedEntry awaited) {
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        peers.whenApplied(node, awaited, () -> answer.complete(true), () -> answer.complete(false));
        return answer;
    }

    private static final class Attempt extends InternalBatch {
        private final GroupRoute route;
        final CountDownLatch ended = new CountDownLatch(1);
        volatile @Nullable Applied done;
        volatile String reason = "its leader does not answer";

        Attempt(GroupRoute route) {
            super(route);
            this.route = route;
        }

        @Override
        public void applied(Reply[] replies, long incarnation, long index, boolean isDuplicate) {
            done = new Applied(List.of(replies), new Layout.Fence(route.name(), incarnation, index, epoch()));
            ended.countDown();
        }

        @Override
        public void onFailure(String given) {
            reason = given;
            ended.countDown();
        }
    }
}
