// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.EntryWriter;
import io.meridian.engine.entry.Section;
import io.meridian.engine.entry.Transaction;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.family.dump.MoveCommands;
import io.meridian.engine.family.dump.MoveCommands.Step;
import io.meridian.engine.family.queue.QueueTraffic;
import io.meridian.engine.keyspace.ColdValues;
import io.meridian.engine.keyspace.OutboundKeys;
import io.meridian.engine.keyspace.Spill;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import io.meridian.engine.testing.Batches;
import io.meridian.engine.testing.HeapStorage;
import io.meridian.engine.testing.differential.Draw;
import io.meridian.engine.testing.differential.Families;
import io.meridian.testkit.Suite;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs one log on a replica that never sleeps, and on two whose databases sleep, wake, go cold and restart at random,
 * also in the middle of entries. Replies, work units, memory accounts and digests must be equal.
 */
class SleepConvergenceTest {
    private static final List<Integer> DATABASES = List.of(0, 1, 7, 65_535);
    private static final String HERE = "here/0";
    private static final String THERE = "there/0";

    private final EntryWriter writer = new EntryWriter();
    private final List<SleepingReplica> sleepers = new ArrayList<>();
    private GroupState awake = new GroupState(AllCommands.TABLE);
    private Random random = new Random(0);
    private Draw draw = new Draw(0);
    private final Map<Integer, QueueTraffic> queues = new HashMap<>();
    private final Map<SleepingReplica, Spill> spills = new HashMap<>();
    private boolean goesCold;
    private String context = "";
    private long sequence;
    private long millis = 1_700_000_000_000L;

    static LongStream seeds() {
        return Suite.seeds(1, 8);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("scaled")
    void replicasThatSleepAtRandomBehaveLikeOneThatNeverDoes(long seed) throws IOException {
        converge(seed);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("scaled")
    void replicasWhoseValuesGoColdAtRandomBehaveLikeOneWhoseValuesNeverDo(long seed) throws IOException {
        goesCold = true;
        converge(seed);
        sleepers.forEach(replica -> assertThat(replica.storage.reads).isGreaterThan(100));
    }

    private void converge(long seed) throws IOException {
        random = new Random(seed);
        draw = new Draw(seed);
        awake = newState(seed);
        for (boolean wakesAhead : List.of(true, false)) {
            SleepingReplica replica = new SleepingReplica(newState(seed), wakesAhead);
            replica.betweenCommands = () -> disturb(replica);
            sleepers.add(replica);
        }
        for (int step = 0; step < Suite.scaled(250, 1_500); step++) {
            context = "step " + step + " of seed " + seed;
            if (step % 100 == 99) {
                moveAwayAndBack(database(), random.nextBoolean());
            }
            apply(entry());
            if (step % 5 == 0) {
                int withQueue = database();
                queues.computeIfAbsent(withQueue, id -> new QueueTraffic(seed + id))
                        .step(line -> run(withQueue, line));
            }
            SleepingReplica replica = sleepers.get(random.nextInt(sleepers.size()));
            if (random.nextInt(40) == 0) {
                replica.restart();
            }
            if (random.nextInt(20) == 0) {
                assertThat(replica.state.digest()).as(context).isEqualTo(awake.digest());
            }
        }
        for (SleepingReplica replica : sleepers) {
            assertThat(replica.wakes).isGreaterThan(goesCold ? 10 : 100);
            DATABASES.forEach(replica::wake);
            GroupState loaded = SnapshotTest.load(SnapshotTest.save(replica.state));
            for (int database : DATABASES) {
                assertThat(replica.state.coldValues().eligibleBytes(database))
                        .isEqualTo(awake.coldValues().eligibleBytes(database))
                        .isEqualTo(loaded.coldValues().eligibleBytes(database));
            }
            assertThat(replica.state.residentBytes()
                            + replica.state.coldValues().coldBytes())
                    .isEqualTo(awake.memoryBytes());
            assertThat(replica.state.earliestExpiry()).isEqualTo(awake.earliestExpiry());
            assertThat(replica.state.digest()).isEqualTo(awake.digest());
        }
    }

    private GroupState newState(long seed) {
        return GroupState.initialized(
                AllCommands.TABLE, seed, 1, goesCold ? FeatureLevels.LEVEL_4 : FeatureLevels.LEVEL_3);
    }

    private int database() {
        return DATABASES.get(random.nextInt(DATABASES.size()));
    }

    /**
     * Finishes a spill that commands may have overtaken, spills and compacts, drops garbage, and begins another spill.
     */
    private void spill(SleepingReplica replica) {
        ColdValues cold = replica.state.coldValues();
        Optional.ofNullable(spills.remove(replica)).ifPresent(HeapStorage::complete);
        HeapStorage.force(replica.state, random::nextBoolean);
        HeapStorage.run(
                cold.beginCompaction(cold.liveBytes().keySet().stream().limit(2).collect(Collectors.toSet())));
        Set<Long> live = cold.liveBytes().keySet();
        replica.storage.records.keySet().removeIf(record -> !live.contains(record.file()));
        (random.nextBoolean()
                        ? cold.beginSpill(1 << 20)
                        : cold.beginForcedSpill(() -> true).next())
                .ifPresent(begun -> spills.put(replica, begun));
    }

    private void disturb(SleepingReplica replica) {
        if (goesCold && random.nextInt(8) > 0) {
            spill(replica);
        } else if (random.nextInt(4) == 0) {
            replica.wake(database());
        } else {
            var _ = replica.sleep(database());
        }
    }

    private List<Reply> apply(Bytes entry) {
        long workBefore = awake.keys().workUnits();
        List<Reply> replies = Entries.apply(awake, entry);
        for (SleepingReplica replica : sleepers) {
            disturb(replica);
            long before = replica.state.keys().workUnits();
            assertThat(Entries.apply(replica.state, entry)).as(context).isEqualTo(replies);
            assertThat(replica.state.keys().workUnits() - before)
                    .as(context)
                    .isEqualTo(awake.keys().workUnits() - workBefore);
            assertThat(countersOf(replica.state)).as(context).isEqualTo(countersOf(awake));
        }
        return replies;
    }

    private static List<Long> countersOf(GroupState state) {
        List<Long> counters = new ArrayList<>(List.of(state.memoryBytes(), state.size(), state.version()));
        for (int database : DATABASES) {
            counters.add(state.memoryBytes(database));
            counters.add(state.size(database));
            counters.add(state.databases().keyCount(database));
            counters.add(state.databases().hiddenBytes(database));
            counters.add(state.view(database, 0, 0, 0).alarms().of(database));
        }
        return counters;
    }

    private Bytes entry() {
        millis += random.nextInt(20) == 0 ? random.nextInt(100_000) : random.nextInt(300);
        writer.begin(millis, random.nextLong());
        if (goesCold) {
            writer.add(new Section.LoadLimit(database(), random.nextInt(2_000)));
        }
        switch (random.nextInt(12)) {
            case 0 -> writer.add(new Section.Expire(random.nextInt(5)));
            case 1, 2 -> writer.add(new Section.ExpireIn(random.nextInt(5), List.of(database(), database())));
            case 3 ->
                writer.add(new Section.Evict(
                        database(), 0, random.nextLong(awake.version() + 1), List.of(draw.key(), draw.key())));
            case 4 -> writer.add(new Section.Budget(random.nextInt(3) * 1_000L));
            default -> writer.add(new Section.Wake(database()));
        }
        CommandBatch batch = newBatch();
        for (int items = 1 + random.nextInt(6); items > 0; items--) {
            Args line = line();
            if (random.nextInt(8) == 0) {
                Batches.write(
                        batch,
                        database(),
                        0,
                        Args.of("SET", "ttl" + random.nextInt(9), "v", "PX", "" + random.nextInt(1, 3_000)));
            } else if (ConvergenceTest.isWrite(line)) {
                Batches.write(batch, database(), random.nextInt(2), line);
            } else {
                batch.transaction(database(), transactionWith(line), false);
            }
        }
        writer.add(batch);
        return writer.finish();
    }

    private CommandBatch newBatch() {
        CommandBatch batch = new CommandBatch(1, ++sequence);
        batch.ackedBelow(sequence);
        return batch;
    }

    private Args line() {
        while (true) {
            Args line = Args.of(draw.oneOf(draw.withProbability(0.2) ? Families.NEWER : Families.ALL)
                    .next(draw));
            try {
                Command command = AllCommands.TABLE.require(line);
                var _ = command.parser().parse(line);
                if (!(command instanceof Command.Local)) {
                    return line;
                }
            } catch (CommandException _) {
                // The router would not let it into the log.
            }
        }
    }

    /** A read's reply is replicated only inside a transaction. */
    private Transaction transactionWith(Args read) {
        List<Transaction.Step> steps = new ArrayList<>();
        for (Args line : List.of(Args.of("DBSIZE"), read, Args.of("RANDOMKEY"), Args.of("SCAN", "0"), line())) {
            if (random.nextBoolean()) {
                steps.add(new Transaction.Queued(random.nextInt(2), line));
            }
        }
        List<Transaction.Watch> watches = random.nextInt(4) == 0
                ? List.of(new Transaction.Watch(0, draw.key(), -random.nextLong(awake.version() + 1)))
                : List.of();
        return new Transaction(watches, steps);
    }

    /** Gives away a database or some of its keys, sweeps them, and receives them again. */
    private void moveAwayAndBack(int database, boolean isWhole) {
        KeyOwnership known = awake.ownerships().get(database);
        Layout from = known == null ? Layout.first(HERE) : known.layout();
        Bytes start = isWhole ? Bytes.EMPTY : draw.key();
        Layout away = from.moved(start, THERE);
        step(database, Step.ADOPT, from);
        sweep(database, from);
        List<Bytes> batches = new ArrayList<>();
        OutboundKeys outbound = awake.beginOutboundKeys(database, from, away, THERE);
        while (!outbound.isScanComplete()) {
            ByteWriter out = new ByteWriter(64);
            outbound.takeNext().writeTo(out);
            batches.add(out.toBytes());
        }
        step(database, Step.LEAVE, away);
        ByteWriter last = new ByteWriter(64);
        outbound.takeRound(millis).writeTo(last);
        batches.add(last.toBytes());
        outbound.close();
        step(database, Step.ADOPT, away);
        sweep(database, away);
        step(database, Step.EXPECT, away);
        batches.forEach(
                batch -> run(database, MoveCommands.line(ownership(database).revision(), batch, true)));
        step(database, Step.OPEN, away.moved(start, HERE));
        assertThat(ownership(database).next().groups()).containsExactly(HERE);
    }

    private void sweep(int database, Layout layout) {
        while (ownership(database).stage() == KeyOwnership.Stage.SWEEPING) {
            step(database, Step.SWEEP, layout);
        }
    }

    private KeyOwnership ownership(int database) {
        return Objects.requireNonNull(awake.ownerships().get(database));
    }

    private void step(int database, Step step, Layout layout) {
        KeyOwnership known = awake.ownerships().get(database);
        run(database, MoveCommands.line(step, HERE, known == null ? 0 : known.revision(), layout));
    }

    private Reply run(int database, Args line) {
        CommandBatch batch = newBatch();
        Batches.write(batch, database, 0, line);
        writer.begin(++millis, 1);
        writer.add(batch);
        Reply reply = apply(writer.finish()).getFirst();
        assertThat(reply).as(context).isNotInstanceOf(Reply.Failure.class);
        return reply;
    }
}
