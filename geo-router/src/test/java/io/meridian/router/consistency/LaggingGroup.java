// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.consistency;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.EntryContext;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.apply.EntryCursor;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.entry.Attempts;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.EntryWriter;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.entry.Visibility;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.notify.Effects;
import io.meridian.router.local.WatchVersions;
import io.meridian.router.route.Peers;
import io.meridian.router.testing.ManualTime;
import io.meridian.router.testing.NoPeers;
import io.meridian.router.testing.NoVisibility;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A group whose replicas apply the log with random delays. Everything that the leader appends is committed immediately.
 *
 * <p>The leader changes on request. The former leader may not notice for a while, and then still answers reads but no
 * writes.
 */
final class LaggingGroup {
    static final String NAME = "us/0";
    private static final long MILLI = 1_000_000;
    private static final long LATENCY_NANOS = 2 * MILLI;
    private static final long INCARNATION = 7;
    private static final long REFRESH_NANOS = 100 * MILLI;
    /** How long a node lets another node's request wait for an index. */
    private static final long WAIT_MILLIS_MAX = 10_000;

    private final ManualTime time;
    private final Random random;
    private final List<Bytes> log = new ArrayList<>();
    private final EntryWriter entries = new EntryWriter();
    private final List<Node> nodes;
    private Node leader;

    /** @param names the first node is the initial leader */
    LaggingGroup(ManualTime time, Random random, List<String> names) {
        this.time = time;
        this.random = random;
        this.nodes = names.stream().map(Node::new).toList();
        this.leader = nodes.getFirst();
        nodes.forEach(node -> node.learn(leader));
        nodes.forEach(node -> time.after(random.nextInt(100) * MILLI, node::ask));
    }

    Node node(String name) {
        return nodes.stream().filter(node -> node.name.equals(name)).findFirst().orElseThrow();
    }

    /** Makes another node the leader. The other nodes, including the former leader, learn of it later. */
    void lead(String name) {
        Node next = node(name);
        leader = next;
        next.applyUpTo(log.size());
        // A former leader that never noticed its deposition starts afresh too.
        next.known = null;
        next.learn(next);
        nodes.forEach(node -> time.after(random.nextInt(60) * MILLI, () -> node.learn(next)));
    }

    private long millis() {
        return 1_000_000 + time.nanos() / MILLI;
    }

    /**
     * The simulated network. Batches and their answers keep their order. Reads run concurrently, and are answered in
     * any order.
     */
    Peers peers() {
        return new NoPeers() {
            @Override
            public void submit(
                    String node, String group, CommandBatch batch, List<Args> reads, ForwardCompletion completion) {
                CommandBatch sent = copy(batch);
                time.after(
                        LATENCY_NANOS,
                        () -> node(node).submit(sent, new CommandBatch.Completion() {
                            @Override
                            public void applied(Reply[] replies, long incarnation, long index, boolean isDuplicate) {
                                time.after(
                                        LATENCY_NANOS,
                                        () -> completion.applied(replies, incarnation, index, isDuplicate));
                            }

                            @Override
                            public void failed(CommandBatch.Outcome outcome, String reason) {
                                time.after(LATENCY_NANOS, () -> completion.failed(outcome, reason));
                            }
                        }));
            }

            // Runs reads as ForwardService does.
            @Override
            public void read(String node, ForwardedRead read, Replica.ReadCompletion completion) {
                Replica asked = node(node);
                Query query = AllCommands.TABLE.require(read.args()) instanceof Command.Read command
                        ? command.parser().parse(read.args())
                        : WatchVersions.of(read.args());
                Replica.ReadCompletion back = new Replica.ReadCompletion() {
                    @Override
                    public void done(Reply reply, Replica.ReadPosition shown) {
                        time.after(LATENCY_NANOS + random.nextInt(5) * MILLI, () -> completion.done(reply, shown));
                    }

                    @Override
                    public void failed(String reason) {
                        time.after(LATENCY_NANOS, () -> completion.failed(reason));
                    }
                };
                time.after(LATENCY_NANOS, () -> {
                    long minIndex = asked.minIndexOf(read.incarnation(), read.minIndex());
                    if (read.linearizable() || minIndex > asked.appliedIndex()) {
                        asked.readLinearizable(read.database(), read.number(), query, Runnable::run, back);
                    } else {
                        Reply reply = asked.read(read.database(), read.number(), query);
                        back.done(reply, asked.readPosition(0, asked.appliedIndex(), 0));
                    }
                });
            }

            @Override
            public void whenApplied(String node, AwaitedEntry entry, Runnable arrived, Runnable unknown) {
                time.after(LATENCY_NANOS, () -> {
                    var _ = node(node)
                            .whenApplied(
                                    entry.position().index(),
                                    WAIT_MILLIS_MAX,
                                    isApplied -> time.after(LATENCY_NANOS, isApplied ? arrived : unknown));
                });
            }
        };
    }

    /** Copies a batch as it is sent, because a resend modifies the original. */
    private static CommandBatch copy(CommandBatch batch) {
        CommandBatch copy = CommandBatch.received(
                batch.origin(),
                batch.sequence(),
                Bytes.of(batch.bytes().toArray()),
                batch.writes(),
                List.copyOf(batch.items()),
                AllCommands.TABLE);
        copy.ackedBelow(batch.ackedBelow());
        copy.attempt(batch.attempt());
        return copy;
    }

    /** One node's replica. */
    final class Node implements Replica {
        private final String name;
        private final GroupState state = GroupState.initialized(AllCommands.TABLE, 1, INCARNATION);
        private final List<Waiter> waiters = new ArrayList<>();
        private final ArrayDeque<Waiting> queue = new ArrayDeque<>();
        private final Attempts<Long> attempts = new Attempts<>();
        private final List<Runnable> listeners = new ArrayList<>();
        private @Nullable Node known;
        // The replica has applied everything that was committed before this time.
        private long freshNanos;

        private record Waiter(long index, Consumer<Boolean> action) {}

        private record Waiting(CommandBatch batch, int attempt, CommandBatch.Completion completion) {}

        Node(String name) {
            this.name = name;
        }

        private void learn(Node who) {
            if (who == leader && known != who) {
                known = who;
                List<Waiting> left = List.copyOf(queue);
                queue.clear();
                left.forEach(this::refuse);
                listeners.forEach(Runnable::run);
            }
        }

        /** Periodically samples the leader's index. Once this node has applied it, it is as fresh as that sample. */
        private void ask() {
            long askedNanos = time.nanos();
            long index = log.size();
            time.after(2 * LATENCY_NANOS, () -> {
                var _ = whenApplied(
                        index,
                        WAIT_MILLIS_MAX,
                        isApplied -> freshNanos = Math.max(freshNanos, isApplied ? askedNanos : 0));
            });
            time.after(REFRESH_NANOS, this::ask);
        }

        private void refuse(Waiting waiting) {
            attempts.failed(waiting.batch.origin(), waiting.attempt);
            waiting.completion.failed(
                    random.nextBoolean() ? CommandBatch.Outcome.UNKNOWN : CommandBatch.Outcome.NOT_APPLIED,
                    "does not lead");
        }

        @Override
        public void submit(CommandBatch batch, CommandBatch.Completion completion) {
            Waiting waiting = new Waiting(batch, batch.attempt(), completion);
            if (!isLeader() || !attempts.accepts(batch.origin(), waiting.attempt)) {
                refuse(waiting);
                return;
            }
            queue.add(waiting);
            // Everything that is queued by then is answered together.
            time.after(random.nextInt(4) * MILLI, () -> {
                while (!queue.isEmpty()
                        && (this == leader || queue.getFirst().batch.writes() == 0)) {
                    run(queue.remove());
                }
            });
        }

        private void run(Waiting waiting) {
            if (waiting.batch.writes() == 0) {
                Reply[] replies = waiting.batch.items().stream()
                        .map(item -> read(item.database(), item.number(), Objects.requireNonNull(item.query())))
                        .toArray(Reply[]::new);
                waiting.completion.applied(replies, INCARNATION, appliedIndex(), false);
                return;
            }
            long index = log.size() + 1L;
            entries.begin(millis(), EntryContext.mix(index));
            entries.add(waiting.batch);
            log.add(entries.finish());
            EntryCursor entry = state.open(index, log.getLast());
            Reply[] replies = entry.applyNext(waiting.batch);
            for (Node other : nodes) {
                int lagMillis = 1 + random.nextInt(random.nextInt(4) == 0 ? 200 : 10);
                time.after(lagMillis * MILLI, () -> other.applyUpTo(index));
            }
            waiting.completion.applied(replies, INCARNATION, index, entry.isDuplicate());
        }

        private void applyUpTo(long index) {
            for (long next = appliedIndex() + 1; next <= index; next++) {
                var _ = state.open(next, log.get((int) next - 1)).applyNext(null);
            }
            for (Waiter waiter : List.copyOf(waiters)) {
                if (waiter.index <= appliedIndex()) {
                    waiters.remove(waiter);
                    waiter.action.accept(true);
                }
            }
        }

        @Override
        public Reply read(int database, int number, Query query) {
            return query.on(state.view(database, number, millis(), EntryContext.mix(time.nanos())));
        }

        @Override
        public Runnable whenApplied(long index, long timeoutMillis, Consumer<Boolean> action) {
            if (index <= appliedIndex()) {
                action.accept(true);
                return () -> {};
            }
            Waiter waiter = new Waiter(index, action);
            waiters.add(waiter);
            time.after(timeoutMillis * MILLI, () -> {
                if (waiters.remove(waiter)) {
                    action.accept(false);
                }
            });
            return () -> waiters.remove(waiter);
        }

        @Override
        public void onEffects(Consumer<List<Effects.Effect>> listener, Runnable missed, Effects.Interest interest) {}

        @Override
        public Runnable whenChanged(int database, int number, Bytes key, Runnable action) {
            // Only the users are watched, and they never change here.
            return () -> {};
        }

        @Override
        public Visibility visibility() {
            return new NoVisibility();
        }

        @Override
        public void readLinearizable(
                int database, int number, Query query, Executor reader, ReadCompletion completion) {
            var _ = whenApplied(log.size(), WAIT_MILLIS_MAX, isApplied -> {
                if (isApplied) {
                    reader.execute(
                            () -> completion.done(read(database, number, query), readPosition(0, appliedIndex(), 0)));
                } else {
                    completion.failed("not applied yet");
                }
            });
        }

        @Override
        public String group() {
            return NAME;
        }

        /** As far as this node knows. */
        @Override
        public boolean isLeader() {
            return known == this;
        }

        @Override
        public boolean isServing() {
            return true;
        }

        @Override
        public Optional<String> leader() {
            return Optional.ofNullable(known).map(node -> node.name);
        }

        @Override
        public int featureLevel() {
            return FeatureLevels.BASE;
        }

        @Override
        public List<String> nodesBelowLevel(int level) {
            return List.of();
        }

        @Override
        public long incarnation() {
            return INCARNATION;
        }

        @Override
        public long appliedIndex() {
            return state.appliedIndex();
        }

        @Override
        public long visibleIndex() {
            return state.appliedIndex();
        }

        @Override
        public long stalenessMillis() {
            return this == leader ? 0 : (time.nanos() - freshNanos + MILLI - 1) / MILLI;
        }

        @Override
        public void onLeaderChange(Runnable listener) {
            listeners.add(listener);
        }
    }
}
