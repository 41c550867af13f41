// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.database.DayTable;
import io.meridian.engine.database.UsageByDay.Amounts;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.family.connection.UsageCommands;
import io.meridian.engine.family.dump.ImportBatch;
import io.meridian.engine.family.dump.MoveCommands;
import io.meridian.engine.family.dump.MoveCommands.Step;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.keyspace.OutboundKeys;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import io.meridian.engine.testing.Batches;
import io.meridian.engine.testing.CommandLine;
import io.meridian.engine.testing.Golden;
import io.meridian.engine.usage.GroupUsage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Byte-seconds and script counts in the replicated state, through restarts and moves. */
class StorageMeteringTest {
    private static final long DAY = 86_400;
    private static final long FIRST_DAY = 20_000;
    private static final Layout FIRST = Layout.first("us/0");
    private static final Layout MOVED = FIRST.moved(Bytes.EMPTY, "eu/0");
    private static final Layout PLACED = FIRST.moved(Bytes.of("eu:"), "eu/0");

    private long second = FIRST_DAY * DAY;
    private final Group us = new Group("us/0", 1, FeatureLevels.LEVEL_3);
    private final Group eu = new Group("eu/0", 2, FeatureLevels.LEVEL_3);

    /** A group with one replica that is restarted from its snapshot after each entry, and one that never is. */
    private final class Group {
        final String name;
        final Entries entries = new Entries();
        final GroupState steady;
        GroupState state;
        long revision;
        long aheadMillis;

        Group(String name, long seed, int level) {
            this.name = name;
            this.state = GroupState.initialized(AllCommands.TABLE, seed, seed, level);
            this.steady = GroupState.initialized(AllCommands.TABLE, seed, seed, level);
        }

        long millis() {
            return second * 1_000 + aheadMillis;
        }

        List<Reply> apply(Bytes entry) {
            var _ = Entries.apply(steady, entry);
            List<Reply> replies = Entries.apply(state, entry);
            try {
                state = SnapshotTest.load(SnapshotTest.save(state));
            } catch (IOException impossible) {
                throw new UncheckedIOException(impossible);
            }
            assertThat(state.digest()).isEqualTo(steady.digest());
            return replies;
        }

        Reply write(Args line) {
            CommandBatch batch = entries.batch();
            Batches.write(batch, 0, 0, line);
            return apply(entries.clockOffset(millis(), aheadMillis, batch)).getFirst();
        }

        /** Runs a write, and returns the database's size afterwards. */
        long run(String line) {
            assertThat(write(Args.of(CommandLine.split(line)))).isNotInstanceOf(Reply.Failure.class);
            return state.memoryBytes(0);
        }

        KeyOwnership taken(Args step) {
            KeyOwnership now = KeyOwnership.decoded(((Reply.Bulk) write(step)).bytes());
            revision = now.revision();
            return now;
        }

        KeyOwnership step(Step step, Layout layout) {
            return taken(MoveCommands.line(step, name, revision, layout));
        }

        void tidy(Layout layout) {
            KeyOwnership now = step(Step.ADOPT, layout);
            while (now.stage() != KeyOwnership.Stage.SETTLED) {
                now = step(Step.SWEEP, layout);
            }
        }

        GroupUsage usage() {
            Args line = UsageCommands.queryLine(0, Long.MAX_VALUE, List.of(0));
            Reply reply = ((Command.Read) AllCommands.TABLE.require(line))
                    .parser()
                    .parse(line)
                    .answer(state.view(0, 0, millis(), 0));
            return GroupUsage.decoded(
                    ((Reply.Bulk) ((Reply.Array) reply).items().getFirst()).bytes());
        }

        Map<Long, Long> days() {
            DayTable table = usage().byteSeconds();
            return IntStream.range(0, table.rows())
                    .boxed()
                    .collect(Collectors.toMap(row -> table.day(row) - FIRST_DAY, row -> table.value(row, 0)));
        }

        long total() {
            return days().values().stream().mapToLong(Long::longValue).sum();
        }
    }

    private OutboundKeys begin(Group source, Group target, Layout from, Layout to) {
        source.tidy(from);
        target.tidy(from);
        target.step(Step.EXPECT, from);
        OutboundKeys outbound = source.steady.beginOutboundKeys(0, from, to, target.name);
        copy(source, target, outbound);
        return outbound;
    }

    private static void copy(Group source, Group target, OutboundKeys outbound) {
        while (!outbound.isScanComplete()) {
            send(target, outbound.takeNext());
        }
        send(target, outbound.takeChanged());
        send(target, outbound.takeRound(source.millis()));
    }

    private static void send(Group target, OutboundKeys.Batch batch) {
        if (batch.size() > 0) {
            ByteWriter out = new ByteWriter(256);
            batch.writeTo(out);
            target.taken(MoveCommands.line(target.revision, out.toBytes(), true));
        }
    }

    private static void switchOver(Group source, Group target, OutboundKeys outbound, Layout to) {
        source.step(Step.LEAVE, to);
        copy(source, target, outbound);
        target.step(Step.OPEN, to);
        outbound.close();
    }

    @Test
    void anIdleDatabaseAccruesWithoutAnyEntry() {
        second += DAY - 100;
        long size = us.run("SET k v");

        second += 100 + DAY + 7;

        assertThat(us.days()).isEqualTo(Map.of(0L, size * 100, 1L, size * DAY, 2L, size * 7));
        second += 365 * DAY;
        assertThat(us.days()).hasSize(DayTable.DAYS_MAX).containsEntry(366L, size * DAY);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void theHistoryIsTheIntegralOfTheSize(long seed) {
        Random random = new Random(seed);
        Map<Long, Long> expected = new HashMap<>();
        Map<String, Expiring> expiring = new HashMap<>();
        for (int i = 0; i < 60; i++) {
            String key = "k" + random.nextInt(5);
            int kind = random.nextInt(8);
            switch (kind) {
                case 0 -> us.run("FLUSHALL");
                case 1 -> us.apply(us.entries.expire(us.millis(), 10));
                case 2 -> us.run("SET " + key + " v EX " + (1 + random.nextInt(50_000)));
                case 3 -> us.run("HSETEX h EX 9000 FIELDS 1 " + key + " " + "x".repeat(1 + random.nextInt(500)));
                case 4 -> us.run("EVAL 'return redis.call(\"DEL\", KEYS[1])' 1 " + key);
                default -> us.run("APPEND " + key + " " + "x".repeat(1 + random.nextInt(500)));
            }
            switch (kind) {
                case 0 -> expiring.clear();
                case 1 -> refundExpired(expiring, expected);
                case 3 -> {}
                default -> expiring.compute(key, (_, _) -> expiringOf(key));
            }
            long size = us.state.memoryBytes(0);
            for (long end = second + (random.nextBoolean() ? 0 : random.nextInt(30_000)); second < end; second++) {
                expected.merge(second / DAY - FIRST_DAY, size, Long::sum);
            }
        }
        expected.values().removeIf(byteSeconds -> byteSeconds == 0);

        assertThat(us.days()).isEqualTo(expected).hasSizeGreaterThan(2);
    }

    private record Expiring(long second, long bytes) {}

    private @Nullable Expiring expiringOf(String key) {
        KeyspaceView keys = us.state.view(0, 0, us.millis(), 0);
        long millis = keys.expiryOf(Bytes.of(key)).orElse(KeyspaceView.NEVER);
        return millis == KeyspaceView.NEVER
                ? null
                : new Expiring(millis / 1_000, keys.memoryOf(Bytes.of(key)).orElseThrow());
    }

    /** Takes back up to two hours of each key that has just been removed. */
    private void refundExpired(Map<String, Expiring> expiring, Map<Long, Long> days) {
        for (Expiring key : expiring.values()) {
            for (long at = Math.max(key.second, second - 7_200); at < second; at++) {
                days.merge(at / DAY - FIRST_DAY, -key.bytes, Long::sum);
            }
        }
        expiring.values().removeIf(key -> key.second <= second);
    }

    @Test
    void meteringStartsWhenTheGroupReachesLevel3() {
        Group old = new Group("us/0", 1, FeatureLevels.LEVEL_2);
        long size = old.run("SET k v");
        second += 1_000;
        old.run("SET k v");
        assertThat(old.days()).isEmpty();

        old.apply(old.entries.level(FeatureLevels.LEVEL_3, "0.3.0"));
        second += 50;

        assertThat(old.total()).isEqualTo(size * 50);
    }

    @Test
    void daysFollowTheAgreedClockWhenItIsSetBack() {
        long size = us.run("SET k v");
        second += 3 * DAY;
        us.run("DEL k");
        us.run("SET k v");

        second -= 2 * DAY;
        us.aheadMillis = 2 * DAY * 1_000;
        us.run("DEL k");

        assertThat(us.days()).containsOnlyKeys(0L, 1L).containsEntry(0L, size * DAY);
    }

    @Test
    void aMoveCountsEverySecondOnceAndCarriesTheHistory() {
        long start = second;
        long size = us.run("SET k v");
        us.run("MERIDIAN USED n 1 5 6 7 8 9 " + FIRST_DAY + " 4 3");
        second += DAY;
        OutboundKeys outbound = begin(us, eu, FIRST, MOVED);
        second += 100;
        assertThat(eu.total()).isZero();
        us.step(Step.LEAVE, MOVED);
        second += 10;
        copy(us, eu, outbound);
        copy(us, eu, outbound);
        second += 10;
        eu.step(Step.OPEN, MOVED);
        outbound.close();
        second += 1_000;

        assertThat(eu.total()).isEqualTo(size * (second - start));
        assertThat(eu.usage().traffic().on(FIRST_DAY)).isEqualTo(new Amounts(5, 6, 7, 8, 9, 4, 3));
        eu.run("MERIDIAN USED n 1 6 6 7 8 9 " + FIRST_DAY + " 5");
        assertThat(eu.usage().traffic().on(FIRST_DAY).scripts()).isEqualTo(5);

        Layout back = MOVED.moved(Bytes.EMPTY, "us/0");
        switchOver(eu, us, begin(eu, us, MOVED, back), back);
        eu.tidy(back);
        second += 1_000;

        assertThat(us.total()).isEqualTo(size * (second - start));
        assertThat(eu.total()).isZero();
    }

    @Test
    void anAbortedMoveLeavesTheHistoryWithTheSource() {
        long start = second;
        long size = us.run("SET k v");
        OutboundKeys outbound = begin(us, eu, FIRST, MOVED);
        second += 10;
        us.step(Step.LEAVE, MOVED);
        copy(us, eu, outbound);
        second += 500;

        eu.tidy(FIRST);
        us.step(Step.STAY, FIRST);
        second += 500;

        assertThat(us.total()).isEqualTo(size * (second - start));
        assertThat(eu.total()).isZero();
    }

    @Test
    void aSplitDatabaseIsCountedOnceWhenItsOldKeysAreGone() {
        long start = second;
        us.run("SET us:k " + "x".repeat(100));
        long size = us.run("SET eu:k " + "x".repeat(5_000));
        second += 100;
        OutboundKeys outbound = begin(us, eu, FIRST, PLACED);
        second += 100;
        switchOver(us, eu, outbound, PLACED);
        second += 2 * DAY;
        us.tidy(PLACED);
        second += 100;
        assertThat(us.total() + eu.total()).isEqualTo(size * (second - start));
        assertThat(us.usage().bytes() + eu.usage().bytes()).isEqualTo(size);

        // The rest is copied into a group that already serves some keys: first in vain, then for good.
        Layout joined = PLACED.moved(Bytes.EMPTY, "eu/0");
        begin(us, eu, PLACED, joined).close();
        second += 100;
        outbound = begin(us, eu, PLACED, joined);
        second += 100;
        assertThat(us.total() + eu.total()).isEqualTo(size * (second - start));
        switchOver(us, eu, outbound, joined);
        second += 100;

        assertThat(eu.total()).isEqualTo(size * (second - start));
    }

    @Test
    void anOldKeyThatExpiresBeforeTheSweepIsRefundedToo() {
        long start = second;
        long kept = us.run("SET us:k v");
        long size = us.run("SET eu:k v EX 1000");
        switchOver(us, eu, begin(us, eu, FIRST, PLACED), PLACED);

        second += 1_000;
        us.apply(us.entries.expire(us.millis(), 10));
        eu.apply(eu.entries.expire(eu.millis(), 10));
        second += 1_000;

        assertThat(us.total() + eu.total()).isEqualTo(kept * (second - start) + (size - kept) * 1_000);
    }

    @Test
    void aKeyThatIsRemovedLateCountsOnlyUntilItsExpiry() {
        long kept = us.run("SET kept v");
        long size = us.run("SET k v EX 1000");

        second += 4_600;
        us.apply(us.entries.expire(us.millis(), 10));

        assertThat(us.total()).isEqualTo(kept * 4_600 + (size - kept) * 1_000);
    }

    @Test
    void aKeyThatIsImportedAfterItsExpiryIsRefundedOnlyFromThen() {
        long kept = us.run("SET kept v");
        second += 10_000;
        ByteWriter lines = new ByteWriter(16);
        ImportBatch.write(lines, 0, CommandLine.split("SET k v PXAT " + (us.millis() - 5_000_000)));
        List<Bytes> line = new ArrayList<>(CommandLine.split("MERIDIAN IMPORT 7 0"));
        line.add(lines.toBytes());
        us.run("MERIDIAN IMPORT-BEGIN 7 MERGE");
        assertThat(us.write(Args.of(line))).isEqualTo(Reply.ONE);
        assertThat(us.run("MERIDIAN IMPORT-END 7")).isGreaterThan(kept);

        second += 10;
        us.apply(us.entries.expire(us.millis(), 10));

        assertThat(us.total()).isEqualTo(kept * 10_010);
    }

    @ParameterizedTest
    @ValueSource(strings = {"SET k v PXAT", "PEXPIREAT k", "GETEX k PXAT"})
    void anExpiryInThePastEarnsNoRefund(String command) {
        long kept = us.run("SET kept v");
        second += 10_000;
        us.run("SET k v");
        us.run(command + " " + (us.millis() - 5_000_000));

        second += 10;
        us.apply(us.entries.expire(us.millis(), 10));

        assertThat(us.total()).isEqualTo(kept * 10_010);
    }

    @Test
    void theStoredFormatDoesNotChange() {
        us.run("SET k v");
        us.run("MERIDIAN USED n 1 5 6 7 8 9 " + FIRST_DAY + " 4 3");
        second += DAY + 5;
        OutboundKeys outbound = begin(us, eu, FIRST, MOVED);
        us.step(Step.LEAVE, MOVED);
        ByteWriter out = new ByteWriter(256);
        outbound.takeRound(us.millis()).writeTo(out);
        copy(us, eu, outbound);
        eu.state.keys().parts().frozen(0).accept(out);

        Golden.assertSame("usage-3", out.toBytes());
    }
}
