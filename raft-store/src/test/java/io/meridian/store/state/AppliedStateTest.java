// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.state;

import static io.meridian.engine.command.Family.GENERIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Mutation;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.KeySpec;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.EntryWriter;
import io.meridian.engine.entry.Section;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.query.LongQueryException;
import io.meridian.engine.testing.Batches;
import io.meridian.engine.value.StringValue;
import io.meridian.store.common.StoreEnvironment;
import io.meridian.store.memory.WalkBudget;
import io.meridian.store.propose.Proposal.PendingBatch;
import io.meridian.store.time.GroupClock;
import io.meridian.testkit.Await;
import io.meridian.time.NodeClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Readers and the applier share a group's state. */
final class AppliedStateTest {
    private static final Bytes MADE = Bytes.of("made");

    static final CommandBatch.Completion NOBODY = new CommandBatch.Completion() {
        @Override
        public void applied(Reply[] replies, long incarnation, long index, boolean isRepetition) {}

        @Override
        public void failed(CommandBatch.Outcome outcome, String reason) {}
    };

    private final List<String> seen = new ArrayList<>();
    private final AppliedState state = new AppliedState(
            "here/0",
            commands(),
            new GroupClock(NodeClock.ofSystem()),
            new WalkBudget(() -> 0),
            NodeClock.ofSystem(),
            StoreEnvironment.SYSTEM_RANDOM);

    /** Adds {@code MAKE}, which processes a huge value while another thread reads. */
    private CommandTable commands() {
        List<Command> rows = new ArrayList<>(AllCommands.TABLE.commands());
        rows.add(GENERIC.write("MAKE", 1, KeySpec.NONE, "1.0.0", _ -> make()));
        // Takes long enough that others may get the lock afterwards.
        rows.add(GENERIC.write("LINGER", 1, KeySpec.NONE, "1.0.0", _ -> (Mutation) (_, _) -> {
            LockSupport.parkNanos(1_200_000);
            return Reply.OK;
        }));
        return new CommandTable(rows, AllCommands.TABLE.levels(), AllCommands.TABLE.values(), AllCommands.PARTS);
    }

    private Mutation make() {
        return (keys, at) -> {
            String read = keys.prepare(
                    1_000_000,
                    () -> CompletableFuture.supplyAsync(this::read, this::start)
                            .orTimeout(10, TimeUnit.SECONDS)
                            .join());
            seen.add(read);
            keys.put(MADE, new StringValue(Bytes.of(read)), KeyspaceView.NEVER);
            return Reply.OK;
        };
    }

    @Test
    void aWalkFailsWhenASnapshotHasReplacedItsState() {
        try (DatabaseWalk walk = new DatabaseWalk(state, state.beginWalk(0).orElseThrow())) {
            walk.check();

            state.replace(new GroupState(AllCommands.TABLE), 5);

            assertThatThrownBy(walk::check).hasMessageContaining("is installing a snapshot");
        }
    }

    /** The load may fail while the node's other groups continue. */
    @Test
    void aReleasedStateNoLongerCounts() {
        EntryWriter entries = new EntryWriter();
        entries.begin(1, 1);
        entries.add(new Section.Genesis(1, 1));
        CommandBatch batch = new CommandBatch(1, 1);
        Batches.write(batch, 0, 0, Args.of("SET", "k", "v"));
        entries.add(batch);
        state.apply(1, entries.finish(), List.of());
        assertThat(state.memoryBytes()).isPositive();

        state.release();

        assertThat(state.memoryBytes()).isZero();
    }

    private String read() {
        return state.read(group -> {
            KeyspaceView keys = group.view(0, 0, 1, 1);
            return "before " + keys.exists(Bytes.of("before")) + ", made " + keys.exists(MADE) + ", visible "
                    + state.visibleIndex() + ", applied " + state.appliedIndex();
        });
    }

    @Test
    void othersCanReadWhileACommandReadsAHugeValue() {
        EntryWriter entries = new EntryWriter();
        entries.begin(1, 1);
        entries.add(new Section.Genesis(1, 1));
        state.apply(1, entries.finish(), List.of());
        CommandBatch batch = new CommandBatch(1, 1);
        Batches.write(batch, 0, 0, Args.of("SET", "before", "v"));
        Batches.write(batch, 0, 0, Args.of("MAKE"));
        Batches.write(batch, 0, 0, Args.of("MAKE"));
        entries.begin(2, 2);
        entries.add(batch);

        state.apply(2, entries.finish(), List.of());

        assertThat(seen)
                .containsExactly(
                        "before true, made false, visible 2, applied 1",
                        "before true, made true, visible 2, applied 1");
        assertThat(read()).isEqualTo("before true, made true, visible 2, applied 2");
    }

    /** Each client's scripts arrive in their own batch; an entry, with the reads after it, has many batches. */
    @Test
    @Tag("long")
    void readOnlyScriptsShareOneWorkBudgetAcrossBatches() {
        EntryWriter entries = new EntryWriter();
        entries.begin(1, 1);
        entries.add(new Section.Genesis(1, 1));
        List<PendingBatch> batches = new ArrayList<>();
        for (int i = 1; i <= 3; i++) {
            CommandBatch batch = new CommandBatch(i, 1);
            for (int n = 0; n < 3; n++) {
                Args line = Args.of("EVAL_RO", "while true do end", "0");
                batch.read(
                        0,
                        0,
                        ((Command.Read) AllCommands.TABLE.require(line))
                                .parser()
                                .parse(line));
            }
            batches.add(new PendingBatch(batch, NOBODY, System.nanoTime()));
        }

        state.apply(1, entries.finish(), batches);

        assertThat(batches.stream().flatMap(waiting -> Stream.of(waiting.replies)))
                .hasSize(9)
                .filteredOn(reply -> reply.toString().contains("too many instructions"))
                .hasSize(4);
    }

    /** Each read starts before the other ends, so there is always a reader and writes could starve. */
    @Test
    void aDigestMatchesTheIndexThatItReports() throws Exception {
        EntryWriter entries = new EntryWriter();
        entries.begin(1, 1);
        entries.add(new Section.Genesis(1, 1));
        state.apply(1, entries.finish(), List.of());
        Set<ReplicaDigest> meanwhile = new HashSet<>();
        AtomicBoolean isOver = new AtomicBoolean();
        CompletableFuture<Void> asking = CompletableFuture.runAsync(
                () -> {
                    while (!isOver.get()) {
                        meanwhile.add(new DigestCoordinator(state, NodeClock.ofSystem())
                                .now(state::appliedIndex, Duration.ofMinutes(1)));
                    }
                },
                this::start);

        List<ReplicaDigest> between = new ArrayList<>();
        for (int index = 2; index < 200; index++) {
            CommandBatch batch = new CommandBatch(1, index);
            Batches.write(batch, 0, 0, Args.of("INCR", "n"));
            Batches.write(batch, 0, 0, Args.of("LINGER"));
            entries.begin(index, index);
            entries.add(batch);
            state.apply(index, entries.finish(), List.of());
            between.add(
                    new DigestCoordinator(state, NodeClock.ofSystem()).now(state::appliedIndex, Duration.ofMinutes(1)));
        }
        isOver.set(true);
        asking.get(10, TimeUnit.SECONDS);

        assertThat(between).extracting(ReplicaDigest::index).startsWith(2L).endsWith(199L);
        assertThat(meanwhile).filteredOn(digest -> digest.index() > 1).isSubsetOf(between);
    }

    @Test
    void overlappingLongReadsDoNotStarveEntries() throws Exception {
        EntryWriter entries = new EntryWriter();
        entries.begin(1, 1);
        entries.add(new Section.Genesis(1, 1));
        CountDownLatch reading = new CountDownLatch(2);
        AtomicBoolean isApplied = new AtomicBoolean();
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        List<CompletableFuture<Boolean>> readers = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            readers.add(CompletableFuture.supplyAsync(() -> readUntil(isApplied, deadline, reading), this::start));
        }
        reading.await();

        state.apply(1, entries.finish(), List.of());
        isApplied.set(true);

        for (CompletableFuture<Boolean> reader : readers) {
            assertThat(reader.get()).as("the entry was applied meanwhile").isTrue();
        }
    }

    @Test
    void onlyTheShortestReadsOvertakeAWaitingEntry() throws Exception {
        assertThat(lookShortlyAt(5_000)).isEqualTo(Reply.OK);
        EntryWriter entries = new EntryWriter();
        entries.begin(1, 1);
        entries.add(new Section.Genesis(1, 1));
        Thread applier = Thread.ofPlatform().daemon().unstarted(() -> state.apply(1, entries.finish(), List.of()));

        state.inspect(_ -> {
            applier.start();
            Await.until("the entry waits", state.lock()::isWriterWaiting);

            assertThat(lookShortlyAt(1_000)).isEqualTo(Reply.OK);
            assertThatThrownBy(() -> lookShortlyAt(5_000)).isInstanceOf(LongQueryException.class);
        });

        assertThat(applier.join(Duration.ofSeconds(10))).isTrue();
    }

    private Reply lookShortlyAt(int elements) {
        Command.Query query = new Command.Query() {
            @Override
            public boolean isShort() {
                return true;
            }

            @Override
            public Reply on(KeyspaceView keys) {
                keys.requireShort();
                keys.chargeWork(elements);
                return Reply.OK;
            }
        };
        return state.answer(0, 0, query, _ -> {});
    }

    private void start(Runnable reader) {
        Thread.ofPlatform().daemon().start(reader);
    }

    /** Returns whether that happened before the deadline. */
    private boolean readUntil(AtomicBoolean isApplied, long deadline, CountDownLatch reading) {
        while (!isApplied.get() && System.nanoTime() - deadline < 0) {
            state.lock().letWritesPass();
            state.read(_ -> {
                reading.countDown();
                // Long enough for the other read to start meanwhile.
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
                return true;
            });
        }
        return isApplied.get();
    }
}
