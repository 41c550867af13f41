// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Args;
import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.Errors;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.acl.AclUsers;
import io.meridian.engine.command.Command;
import io.meridian.engine.database.DatabaseCopy;
import io.meridian.engine.database.OpenDatabases;
import io.meridian.engine.database.RecordTable;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.Provenance;
import io.meridian.engine.entry.TokenCheck;
import io.meridian.engine.entry.Transaction;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.family.catalog.CatalogCommands;
import io.meridian.engine.family.catalog.DatabaseListing;
import io.meridian.engine.family.catalog.DatabaseStatus;
import io.meridian.engine.family.dump.MoveCommands;
import io.meridian.engine.family.dump.MoveCommands.Step;
import io.meridian.engine.keyspace.OutboundKeys;
import io.meridian.engine.memory.MemoryAccount;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import io.meridian.engine.testing.Batches;
import io.meridian.engine.testing.CommandLine;
import io.meridian.engine.testing.Golden;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The records of the metadata group, and the opening and dropping of databases, applied as log entries. */
class CatalogCommandsTest {
    private static final int SHOP = OpenDatabases.SYSTEM_ID + 1;
    private static final Layout FIRST = Layout.first("us/0");
    private static final Layout MOVED = FIRST.moved(Bytes.EMPTY, "eu/0");

    private final Group us = new Group("us/0");
    private final Group eu = new Group("eu/0");

    private static final class Group {
        final String name;
        final Entries entries = new Entries();
        GroupState state = GroupState.initialized(AllCommands.TABLE, 7, 1, FeatureLevels.LEVEL_3);
        long revision;

        Group(String name) {
            this.name = name;
        }

        Reply run(int database, Args line) {
            if (AllCommands.TABLE.require(line) instanceof Command.Read read) {
                return read.parser().parse(line).answer(state.view(database, 0, 1_000, 0));
            }
            CommandBatch batch = entries.batch();
            Batches.write(batch, database, 0, line);
            return Entries.apply(state, entries.entry(1_000, batch), batch).getFirst();
        }

        Reply run(int database, String line) {
            return run(database, Args.of(CommandLine.split(line)));
        }

        Bytes bulk(Args line) {
            return ((Reply.Bulk) run(OpenDatabases.SYSTEM_ID, line)).bytes();
        }

        DatabaseStatus status(Args line) {
            return DatabaseStatus.decoded(bulk(line));
        }

        @Nullable
        DatabaseCopy open(int database, DatabaseCopy copy) {
            return status(CatalogCommands.openLine(database, copy)).copy();
        }

        @Nullable
        DatabaseCopy copyOf(int database) {
            return status(CatalogCommands.statusLine(database)).copy();
        }

        Reply write(RecordTable.Step... steps) {
            return run(OpenDatabases.SYSTEM_ID, CatalogCommands.writeLine(List.of(steps), false));
        }

        RecordTable.Page changes(long after, long bytesMax) {
            return RecordTable.Page.readFrom(new ByteReader(bulk(CatalogCommands.changesLine(after, bytesMax))));
        }

        KeyOwnership move(Args line) {
            KeyOwnership now = KeyOwnership.decoded(((Reply.Bulk) run(SHOP, line)).bytes());
            revision = now.revision();
            return now;
        }

        KeyOwnership step(Step step, Layout layout) {
            return move(MoveCommands.line(step, name, revision, layout));
        }

        void receive(OutboundKeys.Batch batch) {
            ByteWriter out = new ByteWriter(256);
            batch.writeTo(out);
            move(MoveCommands.line(revision, out.toBytes(), true));
        }

        void restart() throws IOException {
            GroupState loaded = SnapshotTest.load(SnapshotTest.save(state));
            assertThat(loaded.digest()).isEqualTo(state.digest());
            assertThat(loaded.memoryBytes()).isEqualTo(state.memoryBytes());
            state = loaded;
        }
    }

    private static DatabaseCopy copy(long revision, long tokenGeneration) {
        return new DatabaseCopy(
                Bytes.of("uuid"),
                revision,
                tokenGeneration,
                1 << 20,
                0,
                List.of(AclUsers.DEFAULT),
                Bytes.of("record " + revision));
    }

    private static RecordTable.Step put(String key, long expected, String value) {
        return new RecordTable.Step(RecordTable.Action.PUT, Bytes.of(key), expected, Bytes.of(value));
    }

    private static RecordTable.Step delete(String key) {
        return new RecordTable.Step(RecordTable.Action.DELETE, Bytes.of(key), RecordTable.ANY, Bytes.EMPTY);
    }

    private static List<String> keysOf(RecordTable.Page page) {
        return page.entries().stream()
                .map(entry -> (entry.value() == null ? "-" : "+") + entry.key())
                .toList();
    }

    @Test
    void aRotatedTokenNeitherWritesNorReads() {
        var _ = us.open(SHOP, copy(2, 1));
        CommandBatch batch = us.entries.batch();
        for (long generation : new long[] {0, 1, 2, Provenance.NONE}) {
            batch.provenance(new Provenance(generation, 1_798_609_200));
            Batches.write(batch, SHOP, 0, Args.of("INCR", "n"));
            batch.read(SHOP, 0, TokenCheck.around(_ -> Reply.OK, SHOP, generation));
        }
        batch.provenance(new Provenance(0, Provenance.NONE));
        batch.transaction(
                SHOP, new Transaction(List.of(), List.of(new Transaction.Queued(0, Args.of("DEL", "n")))), true);
        Batches.write(batch, SHOP, 0, Args.of("INCR", "n"));

        Golden.assertSame("item-provenance", batch.bytes().toBytes());
        Reply refused = Errors.TOKEN_ROTATED;
        assertThat(Entries.apply(us.state, us.entries.entry(1_000, batch), batch))
                .containsExactly(
                        refused,
                        refused,
                        Reply.ONE,
                        Reply.OK,
                        Reply.Int.of(2),
                        Reply.OK,
                        Reply.Int.of(3),
                        Reply.OK,
                        refused,
                        Reply.Int.of(4));
    }

    @Test
    void oneWrongRevisionFailsTheWholeChange() {
        assertThat(us.write(put("a", RecordTable.ABSENT, "1"))).isEqualTo(Reply.ONE);

        assertThat(us.write(put("b", RecordTable.ABSENT, "2"), put("a", RecordTable.ABSENT, "2")))
                .isEqualTo(Reply.NIL);
        assertThat(keysOf(us.changes(0, 1_000))).containsExactly("+a");
        assertThat(us.write(put("b", RecordTable.ABSENT, "2"), put("a", 1, "2")))
                .isEqualTo(Reply.Int.of(3));
    }

    @Test
    void changesComeInPagesAndIncludeDeletions() {
        us.write(put("a", RecordTable.ANY, "1"), put("b", RecordTable.ANY, "1"), put("c", RecordTable.ANY, "1"));
        us.write(delete("a"), delete("never"), put("b", RecordTable.ANY, "2"));

        assertThat(keysOf(us.changes(3, 1_000))).containsExactly("-a", "+b");
        assertThat(keysOf(us.changes(0, 1))).containsExactly("+c");
        assertThat(us.changes(0, 1).hasMore()).isTrue();
        assertThat(us.changes(5, 1)).isEqualTo(new RecordTable.Page(5, 0, false, List.of()));
    }

    @Test
    void oldDeletionsAreForgottenEquallyAfterASnapshot() throws IOException {
        for (int i = 0; i < 5_000; i++) {
            RecordTable.Step[] steps = {put("k" + i, RecordTable.ANY, "v"), delete("k" + i)};
            us.write(steps);
            eu.write(steps);
            if (i == 4_500) {
                eu.restart();
            }
        }

        assertThat(us.changes(0, Long.MAX_VALUE).entries()).hasSize(4_096);
        assertThat(us.changes(0, 1).compactedRevision()).isEqualTo(2 * (5_000 - 4_096));
        assertThat(eu.state.digest()).isEqualTo(us.state.digest());
    }

    @Test
    @Tag("long")
    void aFullTableAcceptsOnlyWhatFreesSpace() {
        RecordTable table = new RecordTable(new MemoryAccount());
        RecordTable.Step large = put("large", RecordTable.ANY, "x".repeat((int) RecordTable.BYTES_MAX - 300));
        assertThat(table.apply(List.of(large), false)).isTrue();
        List<RecordTable.Step> more = List.of(put("more", RecordTable.ANY, ""));

        assertThatThrownBy(() -> table.apply(more, false)).hasMessageContaining("128 MiB");
        assertThat(table.revision()).isOne();
        assertThat(table.apply(more, true)).isTrue();
        assertThat(table.apply(List.of(put("large", RecordTable.ANY, "smaller")), false))
                .isTrue();
    }

    @Test
    void aCreatedDatabaseAcceptsWritesOnlyWhileItIsOpen() {
        assertThat(us.run(SHOP, "SET k v")).isEqualTo(Errors.DATABASE_NOT_OPEN);
        assertThat(us.run(0, "SET k v")).isEqualTo(Reply.OK);

        us.open(SHOP, copy(2, 1));

        assertThat(us.run(SHOP, "SET k v")).isEqualTo(Reply.OK);
        assertThat(us.run(SHOP + 1, "SET k v")).isEqualTo(Errors.DATABASE_NOT_OPEN);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, SHOP})
    void aDropFreesEverythingAndIsFinal(int id) throws IOException {
        List<String> writes = List.of(
                "SET k v EX 100",
                "SCRIPT LOAD 'return 1'",
                "ACL SETUSER bob on",
                "MERIDIAN PUBSUB-REPORT a 1 FULL CHANNEL news 2");
        us.open(id, copy(2, 1));
        writes.forEach(line -> assertThat(us.run(id, line)).as(line).isNotInstanceOf(Reply.Failure.class));

        us.status(CatalogCommands.dropLine(id));
        us.restart();

        assertThat(us.open(id, copy(9, 9))).isNull();
        Stream.concat(writes.stream(), Stream.of("GET k", "DBSIZE", "SCAN 0", "ACL USERS"))
                .forEach(line -> assertThat(us.run(id, line)).as(line).isEqualTo(Errors.DATABASE_DELETED));
        assertThat(us.run(id, MoveCommands.line(Step.ADOPT, "us/0", 0, FIRST))).isEqualTo(Errors.DATABASE_DELETED);
        assertThat(us.state.memoryBytes()).isZero();
        assertThat(us.state.users()).isEmpty();
    }

    @Test
    void aConditionalDropRemovesAnOpenDatabaseThatWasNeverUsed() {
        assertThat(us.status(CatalogCommands.dropIfUnusedLine(SHOP)).isDropped())
                .isFalse();
        us.open(SHOP, copy(2, 1));

        assertThat(us.status(CatalogCommands.dropIfUnusedLine(SHOP)).isDropped())
                .isTrue();
        assertThat(us.run(SHOP, "SET k v")).isEqualTo(Errors.DATABASE_DELETED);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SET k v",
                "SCRIPT LOAD 'return 1'",
                "ACL SETUSER bob on",
                "QUEUE.PUBLISH https://example.com/ job"
            })
    void aConditionalDropKeepsADatabaseThatHasEverStoredAnything(String write) throws IOException {
        us.open(SHOP, copy(2, 1));
        us.run(SHOP, write);
        us.run(SHOP, "FLUSHALL");
        us.restart();

        assertThat(us.status(CatalogCommands.dropIfUnusedLine(SHOP)).copy()).isEqualTo(copy(2, 1));
    }

    @Test
    void aConditionalDropSeesAWriteInItsOwnEntry() {
        us.open(SHOP, copy(2, 1));
        CommandBatch batch = us.entries.batch();
        Batches.write(batch, SHOP, 0, Args.of("SET", "k", "v"));
        Batches.write(batch, OpenDatabases.SYSTEM_ID, 0, CatalogCommands.dropIfUnusedLine(SHOP));

        var _ = Entries.apply(us.state, us.entries.entry(1_000, batch), batch);

        assertThat(us.state.size(SHOP)).isOne();
    }

    @Test
    void aLateOpenChangesNothing() {
        us.open(SHOP, copy(5, 7));

        assertThat(us.open(SHOP, copy(4, 7))).isEqualTo(copy(5, 7));
        assertThat(us.open(SHOP, copy(6, 6))).isEqualTo(copy(5, 7));
        assertThat(us.open(SHOP, new DatabaseCopy(Bytes.of("other"), 9, 9, Long.MAX_VALUE, 0, List.of(), Bytes.EMPTY)))
                .isEqualTo(copy(5, 7));
    }

    @Test
    void onlyARotationResetsUsersAndOnlyThoseOfTheRecord() {
        us.open(SHOP, copy(2, 1));
        us.run(SHOP, "ACL SETUSER default on");
        us.run(SHOP, "ACL SETUSER bob on");

        us.open(SHOP, copy(3, 1));
        assertThat(us.run(SHOP, "ACL USERS").toString()).contains("default", "bob");
        us.open(SHOP, copy(4, 2));
        assertThat(us.run(SHOP, "ACL USERS").toString()).contains("bob").doesNotContain("default");
    }

    private OutboundKeys beginMove() {
        us.open(SHOP, copy(2, 1));
        us.run(SHOP, "SET k v");
        us.step(Step.ADOPT, FIRST);
        eu.step(Step.ADOPT, FIRST);
        eu.step(Step.EXPECT, FIRST);
        OutboundKeys outbound = us.state.beginOutboundKeys(SHOP, FIRST, MOVED, eu.name);
        while (!outbound.isScanComplete()) {
            eu.receive(outbound.takeNext());
        }
        return outbound;
    }

    @Test
    void theCopyTravelsWithAMoveAndLeavesTheSource() {
        OutboundKeys outbound = beginMove();
        us.step(Step.LEAVE, MOVED);
        eu.receive(outbound.takeRound(0));
        eu.step(Step.OPEN, MOVED);
        assertThat(us.copyOf(SHOP)).as("the old keys may still be needed").isEqualTo(copy(2, 1));

        us.step(Step.ADOPT, MOVED);
        us.step(Step.SWEEP, MOVED);

        assertThat(eu.copyOf(SHOP)).isEqualTo(copy(2, 1));
        assertThat(eu.run(SHOP, "APPEND k w")).isEqualTo(Reply.Int.of(2));
        assertThat(us.open(SHOP, copy(3, 1))).isNull();
        assertThat(us.run(SHOP, "SET k v")).isEqualTo(Errors.KEYS_MOVING);
    }

    @Test
    void aMoveDoesNotUndoARotationThatOvertakesIt() {
        OutboundKeys outbound = beginMove();
        us.run(SHOP, "ACL SETUSER default on");
        OutboundKeys.Batch late = outbound.takeRound(0);
        eu.open(SHOP, copy(3, 2));

        eu.receive(late);
        eu.step(Step.OPEN, MOVED);

        assertThat(eu.copyOf(SHOP)).isEqualTo(copy(3, 2));
        assertThat(eu.run(SHOP, "ACL USERS")).isEqualTo(Reply.EMPTY_ARRAY);
    }

    @Test
    void aDropDuringAMoveFreesBothCopies() {
        OutboundKeys outbound = beginMove();

        assertThat(us.status(CatalogCommands.dropLine(SHOP)).ownership()).isNotNull();
        eu.status(CatalogCommands.dropLine(SHOP));

        assertThat(outbound.failure()).isPresent();
        assertThat(us.state.memoryBytes() + eu.state.memoryBytes()).isZero();
        assertThat(eu.state.ownerships()).isEmpty();
    }

    @Test
    void aListingSpansSeveralPages() {
        IntStream.range(0, 5_000).forEach(i -> us.open(SHOP + 2 * i, copy(2, 1)));
        us.status(CatalogCommands.dropLine(SHOP + 1));
        us.status(CatalogCommands.dropLine(SHOP + 20_000));
        DatabaseListing listing = new DatabaseListing();

        assertThat(listing.add(us.bulk(listing.nextLine()))).isTrue();
        assertThat(listing.add(us.bulk(listing.nextLine()))).isFalse();

        assertThat(listing.recordHashes())
                .hasSize(5_000)
                .containsEntry(SHOP, copy(2, 1).record().hashCode());
        assertThat(listing.dropped().stream()).containsExactly(SHOP + 1, SHOP + 20_000);
    }

    @Test
    void theStoredFormatsDoNotChange() throws IOException {
        us.write(put("a", RecordTable.ANY, "1"), put("b", RecordTable.ANY, "2"), delete("a"));
        us.open(SHOP, copy(2, 1));
        Stream.of(3, SHOP + 1, SHOP + 2).forEach(id -> us.status(CatalogCommands.dropLine(id)));
        ByteWriter out = new ByteWriter(256);

        us.state.keys().parts().frozen().accept(out);

        Golden.assertSame("catalog-state", out.toBytes());
        eu.state.keys().parts().readFrom(new ByteReader(Bytes.of(Golden.read("catalog-state"))));
        assertThat(eu.changes(0, 1_000)).isEqualTo(us.changes(0, 1_000));
        assertThat(eu.copyOf(SHOP)).isEqualTo(copy(2, 1));
        assertThat(eu.status(CatalogCommands.statusLine(SHOP + 2)).isDropped()).isTrue();
        us.restart();
    }
}
