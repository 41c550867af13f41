// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.FailureKind;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.database.DatabaseCopy;
import io.meridian.engine.database.OpenDatabases;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.family.acl.SignatureCommands;
import io.meridian.engine.family.catalog.CatalogCommands;
import io.meridian.engine.family.dump.RestoreCommands;
import io.meridian.engine.placement.Layout;
import io.meridian.engine.testing.Batches;
import java.io.IOException;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What a created database keeps besides its keys is bounded by a part of its limit, and counted as its memory. */
class AuxiliaryLimitsTest {
    private static final int SHOP = OpenDatabases.SYSTEM_ID + 1;
    private static final long LIMIT = 1 << 20;
    private static final String LONG = "x".repeat(2_000);

    private final Entries entries = new Entries();
    private final GroupState state = GroupState.initialized(AllCommands.TABLE, 7, 1, FeatureLevels.LEVEL_3);

    /** A kind of state, which this many commands would grow beyond its limit. */
    record Growth(String kind, int commands, long bytesMax, IntFunction<Args> command) {
        @Override
        public String toString() {
            return kind;
        }
    }

    static Stream<Growth> growths() {
        return Stream.of(
                new Growth("long users", 100, LIMIT / 16, i -> Args.of("ACL", "SETUSER", "u" + i, "~" + LONG)),
                new Growth("short users", 400, LIMIT / 16, i -> Args.of("ACL", "SETUSER", "u" + i)),
                new Growth("loaded scripts", 100, LIMIT / 16, i -> Args.of("SCRIPT", "LOAD", "return 1 --" + LONG + i)),
                new Growth("cached scripts", 100, LIMIT / 16, i -> Args.of("EVAL", "return 1 --" + LONG + i, "0")),
                new Growth("functions", 100, LIMIT / 16, i -> Args.of("FUNCTION", "LOAD", library(i))),
                new Growth("signatures", 2_000, LIMIT / 16, i -> SignatureCommands.claimLine(1_000, i, 1_000)),
                new Growth("subscribers", 1, LIMIT / 64, _ -> report()));
    }

    private static String library(int number) {
        return "#!lua name=l%d\nredis.register_function('f%d', function() end) --%s".formatted(number, number, LONG);
    }

    private static Args report() {
        Stream<String> counts =
                Stream.iterate(0, i -> i + 1).limit(100).flatMap(i -> Stream.of("CHANNEL", LONG + i, "1"));
        return Args.of(Stream.concat(Stream.of("MERIDIAN", "PUBSUB-REPORT", "a", "1", "FULL"), counts)
                .toArray(String[]::new));
    }

    private Reply run(int database, Args line) {
        CommandBatch batch = entries.batch();
        Batches.write(batch, database, 0, line);
        return Entries.apply(state, entries.entry(1_000, batch), batch).getFirst();
    }

    private void limitTo(long revision, long bytes) {
        DatabaseCopy copy = new DatabaseCopy(Bytes.of("uuid"), revision, 1, bytes, 0, List.of(), Bytes.EMPTY);
        run(OpenDatabases.SYSTEM_ID, CatalogCommands.updateLine(SHOP, copy));
    }

    private void grow(int database, Growth growth) {
        for (int i = 0; i < growth.commands(); i++) {
            if (run(database, growth.command().apply(i)) instanceof Reply.Failure refused) {
                assertThat(refused.kind()).as(refused.line()).isEqualTo(FailureKind.OOM);
            }
        }
    }

    @BeforeEach
    void open() {
        limitTo(2, LIMIT);
    }

    @ParameterizedTest
    @MethodSource("growths")
    void eachKindIsBoundedCountedAndFreed(Growth growth) throws IOException {
        long before = state.memoryBytes();

        grow(SHOP, growth);

        long used = state.usedBytes(SHOP);
        assertThat(used).isBetween(growth.bytesMax() * 3 / 4, growth.bytesMax());
        assertThat(state.memoryBytes() - before).isEqualTo(used);
        assertThat(state.view(SHOP, 0, 1_000, 0).usageOf(SHOP, 0, 0).bytes()).isEqualTo(used);

        // What is stored outlasts a lower limit, also in a snapshot.
        limitTo(3, LIMIT / 4);
        GroupState loaded = SnapshotTest.load(SnapshotTest.save(state));
        assertThat(loaded.digest()).isEqualTo(state.digest());
        assertThat(loaded.usedBytes(SHOP)).isEqualTo(used);
        assertThat(loaded.memoryBytes()).isEqualTo(state.memoryBytes());

        run(OpenDatabases.SYSTEM_ID, CatalogCommands.dropLine(SHOP));
        assertThat(state.memoryBytes()).isZero();
    }

    @Test
    void aConfiguredDatabaseKeepsItsFixedLimits() {
        long before = state.memoryBytes();
        for (int i = 0; i < 100; i++) {
            assertThat(run(0, Args.of("ACL", "SETUSER", "u" + i, "~" + LONG))).isEqualTo(Reply.OK);
        }
        assertThat(state.memoryBytes()).isEqualTo(before);
        assertThat(state.usedBytes(0)).isZero();
    }

    @Test
    void usersCanBeDisabledAndRemovedAboveTheLimit() {
        grow(SHOP, growths().findFirst().orElseThrow());
        limitTo(3, LIMIT / 4);

        assertThat(run(SHOP, Args.of("ACL", "SETUSER", "u0", "reset"))).isEqualTo(Reply.OK);
        assertThat(run(SHOP, Args.of("ACL", "DELUSER", "u1"))).isEqualTo(Reply.ONE);
    }

    /** A leader whose disk is full accepts only the commands that add nothing. */
    @Test
    void aFullDiskStopsARestoreButNotItsCancellationOrATokenRotation() {
        DatabaseCopy copy = new DatabaseCopy(Bytes.of("uuid"), 3, 2, LIMIT, 0, List.of(), Bytes.EMPTY);
        assertThat(Stream.of(
                        RestoreCommands.lockLine(1, 0, "us/0", Layout.first("us/0"), Bytes.EMPTY),
                        RestoreCommands.flushLine(1),
                        CatalogCommands.openLine(SHOP, copy)))
                .noneMatch(AuxiliaryLimitsTest::addsNothing);
        assertThat(Stream.of(
                        RestoreCommands.cancelLine(1, 0),
                        RestoreCommands.unlockLine(1, 0),
                        CatalogCommands.updateLine(SHOP, copy)))
                .allMatch(AuxiliaryLimitsTest::addsNothing);
    }

    private static boolean addsNothing(Args line) {
        Command command = AllCommands.TABLE.require(line);
        return command.spec().addsNothing();
    }
}
