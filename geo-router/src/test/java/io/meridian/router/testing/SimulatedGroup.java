// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.testing;

import io.meridian.engine.Bytes;
import io.meridian.engine.EntryContext;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.apply.EntryCursor;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.entry.Attempts;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.CommandBatch.Outcome;
import io.meridian.engine.entry.EntryWriter;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.entry.Visibility;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.notify.Effects;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * A group on several nodes with one shared log, which simulates how the store handles batches.
 *
 * <p>The engine applies the entries, with its deduplication table. Each node also rejects batches that would overtake a
 * failed one, as the store's batcher does. The leader changes on request. Its proposals are then committed up to a
 * random entry and the rest is lost. Their clients get a failure, UNKNOWN or a late answer.
 */
public final class SimulatedGroup {
    static final String NAME = "us/0";
    private static final long MILLI = 1_000_000;

    private final ManualTime time;
    private final Random random;
    private final GroupState state = GroupState.initialized(AllCommands.TABLE, 1, 7);
    private final KeyWatches watches = new KeyWatches(state.effects());
    private final EntryWriter entries = new EntryWriter();
    private final Map<String, Node> nodes = new HashMap<>();
    private final ArrayDeque<Waiting> inFlight = new ArrayDeque<>();
    private String leader = "";
    private long applied;
    boolean faultless;
    public int changes;
    int unknowns;

    SimulatedGroup(ManualTime time, Random random) {
        this.time = time;
        this.random = random;
    }

    /** A batch that a node accepted as the leader. */
    private static final class Waiting {
        final Node node;
        final CommandBatch batch;
        final int attempt;
        final CommandBatch.Completion completion;
        boolean proposed;
        boolean isAnswered;

        Waiting(Node node, CommandBatch batch, CommandBatch.Completion completion) {
            this.node = node;
            this.batch = batch;
            this.attempt = batch.attempt();
            this.completion = completion;
        }

        void answer(Runnable action) {
            if (!isAnswered) {
                isAnswered = true;
                action.run();
            }
        }
    }

    Node node(String name) {
        return nodes.computeIfAbsent(name, Node::new);
    }

    /** Deposes the current leader. */
    void depose() {
        if (leader.isEmpty()) {
            return;
        }
        changes++;
        Node old = node(leader);
        leader = "";
        old.zombie = random.nextInt(3) == 0;
        int survive = random.nextInt(inFlight.size() + 1);
        List<Waiting> all = new ArrayList<>(inFlight);
        inFlight.clear();
        boolean isLost = false;
        for (Waiting waiting : all) {
            isLost |= !waiting.proposed || survive-- <= 0;
            if (!isLost) {
                // The next leader commits it. The old leader either learns of that, or has already given up.
                if (random.nextBoolean()) {
                    unknown(waiting);
                }
                apply(waiting);
            } else if (waiting.proposed) {
                unknown(waiting);
            } else {
                refuse(waiting, "no longer the leader");
            }
        }
        old.learn("", 0);
    }

    /** Makes a node the leader. All nodes learn of it soon. */
    void elect(String name) {
        leader = name;
        for (Node node : nodes.values()) {
            node.zombie &= !node.name.equals(name);
            node.learn(name, node.name.equals(name) ? 0 : random.nextInt(60) * MILLI);
        }
    }

    boolean hasLeader() {
        return !leader.isEmpty();
    }

    public long appliedIndex() {
        return applied;
    }

    public Reply read(int database, int number, Query query) {
        return query.on(state.view(database, number, time.nanos() / MILLI, applied));
    }

    private void unknown(Waiting waiting) {
        waiting.node.failed(waiting);
        unknowns++;
        time.after(
                random.nextInt(80) * MILLI,
                () -> waiting.answer(() -> waiting.completion.failed(Outcome.UNKNOWN, "the leader changed")));
    }

    private void refuse(Waiting waiting, String reason) {
        refuse(waiting, Outcome.NOT_APPLIED, reason);
    }

    private void refuse(Waiting waiting, Outcome outcome, String reason) {
        waiting.node.failed(waiting);
        time.after(random.nextInt(3) * MILLI, () -> waiting.answer(() -> waiting.completion.failed(outcome, reason)));
    }

    private void propose(Waiting waiting) {
        if (!inFlight.contains(waiting)) {
            return;
        }
        // Propose in arrival order, so that earlier batches precede this one in the log.
        for (Waiting earlier : List.copyOf(inFlight)) {
            if (!earlier.proposed) {
                if (earlier.batch.attempt() != earlier.attempt) {
                    inFlight.remove(earlier);
                    refuse(earlier, "sent again meanwhile");
                } else {
                    earlier.proposed = true;
                    if (!faultless && random.nextInt(100) == 0) {
                        giveUp(earlier);
                    }
                }
            }
            if (earlier == waiting) {
                break;
            }
        }
        time.after((1 + random.nextInt(5)) * MILLI, () -> commit(waiting));
    }

    /**
     * The leader stops waiting for the entry, and rejects anything that would overtake it. The entry may still commit.
     */
    private void giveUp(Waiting waiting) {
        unknown(waiting);
        for (Waiting later : List.copyOf(inFlight)) {
            if (!later.proposed && !waiting.node.takes(later)) {
                inFlight.remove(later);
                refuse(later, "an earlier batch failed");
            }
        }
    }

    private void commit(Waiting upTo) {
        while (inFlight.contains(upTo)) {
            apply(inFlight.removeFirst());
        }
    }

    private void apply(Waiting waiting) {
        Reply[] replies;
        boolean isDuplicate = false;
        if (waiting.batch.writes() == 0) {
            replies = waiting.batch.items().stream()
                    .map(item -> read(item.database(), item.number(), Objects.requireNonNull(item.query())))
                    .toArray(Reply[]::new);
        } else {
            applied++;
            entries.begin(1_000_000 + time.nanos() / MILLI, EntryContext.mix(applied));
            entries.add(waiting.batch);
            EntryCursor entry = state.open(applied, entries.finish());
            replies = entry.applyNext(waiting.batch);
            isDuplicate = entry.isDuplicate();
            watches.changed(state.effects().take());
        }
        long index = applied;
        boolean wasApplied = isDuplicate;
        time.after(0, () -> waiting.answer(() -> waiting.completion.applied(replies, 7, index, wasApplied)));
    }

    /** One node's replica. It has applied everything that is committed, but may not know the leader. */
    final class Node implements Replica {
        private final String name;
        private final Attempts<Long> attempts = new Attempts<>();
        private final List<Runnable> listeners = new ArrayList<>();
        private String known = "";
        private boolean zombie;

        Node(String name) {
            this.name = name;
        }

        private void learn(String who, long delayNanos) {
            time.after(delayNanos, () -> {
                if (who.equals(leader)) {
                    known = who;
                    zombie = false;
                    listeners.forEach(Runnable::run);
                }
            });
        }

        private void failed(Waiting waiting) {
            attempts.failed(waiting.batch.origin(), waiting.attempt);
        }

        private boolean takes(Waiting waiting) {
            return attempts.accepts(waiting.batch.origin(), waiting.attempt);
        }

        @Override
        public void submit(CommandBatch batch, CommandBatch.Completion completion) {
            Waiting waiting = new Waiting(this, batch, completion);
            if (!isLeader() && !zombie) {
                refuse(waiting, "not the leader");
            } else if (!faultless && random.nextInt(50) == 0) {
                refuse(waiting, Outcome.TAKES_NO_WRITES, "no space left");
            } else if (!takes(waiting)) {
                refuse(waiting, "an earlier batch failed");
            } else if (!faultless && random.nextInt(50) == 0) {
                refuse(waiting, "busy");
            } else if (zombie) {
                unknown(waiting);
            } else {
                inFlight.add(waiting);
                time.after(random.nextInt(3) * MILLI, () -> propose(waiting));
            }
        }

        @Override
        public String group() {
            return NAME;
        }

        @Override
        public boolean isLeader() {
            return leader.equals(name);
        }

        @Override
        public boolean isServing() {
            return true;
        }

        @Override
        public Optional<String> leader() {
            return known.isEmpty() ? Optional.empty() : Optional.of(known);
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
            return 7;
        }

        @Override
        public long appliedIndex() {
            return applied;
        }

        @Override
        public long visibleIndex() {
            return applied;
        }

        @Override
        public long stalenessMillis() {
            return 0;
        }

        @Override
        public Reply read(int database, int number, Query query) {
            return SimulatedGroup.this.read(database, number, query);
        }

        @Override
        public Runnable whenApplied(long index, long timeoutMillis, Consumer<Boolean> action) {
            action.accept(true);
            return () -> {};
        }

        @Override
        public void onEffects(Consumer<List<Effects.Effect>> listener, Runnable missed, Effects.Interest interest) {}

        @Override
        public Runnable whenChanged(int database, int number, Bytes key, Runnable action) {
            return watches.add(new Effects.Name(database, number, key), action);
        }

        @Override
        public Visibility visibility() {
            return new NoVisibility();
        }

        @Override
        public void readLinearizable(
                int database, int number, Query query, Executor reader, ReadCompletion completion) {
            reader.execute(() -> completion.done(read(database, number, query), new ReadPosition(7, applied, true, 0)));
        }

        @Override
        public void onLeaderChange(Runnable listener) {
            listeners.add(listener);
        }
    }
}
