// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.dump;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Args;
import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.apply.SleepFile;
import io.meridian.engine.apply.SnapshotCursor;
import io.meridian.engine.apply.SnapshotReader;
import io.meridian.engine.command.Blocking;
import io.meridian.engine.database.RestoreLock;
import io.meridian.engine.database.RestoreLock.Stage;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.placement.Layout;
import io.meridian.engine.testing.CommandLine;
import io.meridian.engine.testing.RedisCli;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A restore refuses clients from its lock until the whole backup is loaded, whatever order its steps arrive in. */
class RestoreCommandsTest {
    private static final Layout LAYOUT = Layout.first("us/0");
    private static final Bytes JOB = Bytes.of("job");

    private final RedisCli redis = RedisCli.atLevel(FeatureLevels.LEVEL_3);

    @BeforeEach
    void fill() {
        redis.run("SET old 1").is(Reply.OK);
    }

    private RestoreLock send(Args line) {
        Reply reply = redis.reply(line.bytesFrom(0));
        if (reply instanceof Reply.Bulk(Bytes encoded)) {
            return RestoreLock.readFrom(new ByteReader(encoded));
        }
        throw new AssertionError("expected a lock, but got " + reply);
    }

    private RestoreLock lock(long id, long revision) {
        return send(RestoreCommands.lockLine(id, revision, "us/0", LAYOUT, JOB));
    }

    private RestoreLock load(long id, long before, String... lines) {
        ByteWriter out = new ByteWriter(16);
        for (String line : lines) {
            ImportBatch.write(out, 0, CommandLine.split(line));
        }
        return send(RestoreCommands.loadLine(id, before, out.toBytes()));
    }

    private void refusesClients() {
        for (String line : List.of(
                "GET old",
                "SET other 1",
                "DBSIZE",
                "KEYS *",
                "FLUSHALL",
                "FUNCTION FLUSH",
                "EVAL \"return redis.call('set', 'other', 1)\" 0",
                "MERIDIAN IMPORT-BEGIN 1 MERGE")) {
            redis.run(line).failsWith(Errors.DATABASE_RESTORING);
        }
        assertThatThrownBy(() -> redis.state().beginWalk(0)).isInstanceOf(CommandException.class);
    }

    @Test
    void clientsSeeTheOldKeysOrAllNewOnes() {
        var _ = lock(7, 0);
        refusesClients();
        var _ = send(RestoreCommands.flushLine(7));
        assertThat(load(7, 0, "RPUSH l a").commands()).isOne();
        refusesClients();
        redis.run("PUBLISH channel message").is(0);

        // Repeated steps change nothing, and the lock stays until the count is right.
        assertThat(lock(7, 0).commands()).isOne();
        assertThat(send(RestoreCommands.flushLine(7)).commands()).isOne();
        assertThat(load(7, 0, "RPUSH l a").commands()).isOne();
        assertThat(send(RestoreCommands.unlockLine(7, 2)).isHeld()).isTrue();
        assertThat(send(RestoreCommands.cancelLine(7, 1)).isHeld()).isTrue();

        var _ = load(7, 1, "RPUSH l b");
        assertThat(send(RestoreCommands.unlockLine(7, 2)).stage()).isEqualTo(Stage.RESTORED);
        redis.run("LLEN l").is(2);
        redis.run("EXISTS old").is(0);

        assertThat(lock(7, 0).isHeld()).isFalse();
        assertThat(lock(7, 1).isHeld()).isFalse();
    }

    /** Otherwise the leader would take the key for empty, and not read it again. */
    @Test
    void aBlockedClientsKeyIsUnreadableRatherThanEmptyOrOfAnotherType() {
        List<Blocking.Availability> waits = Stream.of("BLPOP old 0", "XREADGROUP GROUP g c BLOCK 0 STREAMS old >")
                .map(line -> Args.of(CommandLine.split(line)))
                .map(line -> AllCommands.TABLE
                        .require(line)
                        .parseBlocking(line)
                        .orElseThrow()
                        .availability())
                .toList();
        Bytes key = Bytes.of("old");
        assertThat(waits.getFirst().count().of(redis.state().view(0, 0, 1_000, 0), key, false))
                .isZero();

        var _ = lock(7, 0);

        KeyspaceView keys = redis.state().view(0, 0, 1_000, 0);
        for (Blocking.Availability wait : waits) {
            assertThatThrownBy(() -> wait.count().of(keys, key, false)).hasMessageContaining("being restored");
            assertThat(wait.count().of(keys, key, true)).isEqualTo(Blocking.Availability.ALL_CLIENTS);
        }
    }

    @Test
    void aCancelledRestoreChangesNothingEvenIfItsStepsArriveLate() {
        var _ = send(RestoreCommands.cancelLine(7, 0));
        assertThat(lock(7, 0).isHeld()).isFalse();

        var _ = lock(8, 1);
        assertThat(send(RestoreCommands.cancelLine(7, 2)).isAt(8, Stage.LOCKED)).isTrue();
        var _ = send(RestoreCommands.cancelLine(8, 0));
        assertThat(send(RestoreCommands.flushLine(8)).stage()).isEqualTo(Stage.CANCELLED);
        redis.run("EXISTS old").is(1);
    }

    @Test
    void aRestoreThatReplacesAnUnfinishedOneCannotBeCancelled() {
        var _ = lock(7, 0);
        var _ = send(RestoreCommands.flushLine(7));
        var _ = load(7, 0, "SET half 1");

        assertThat(lock(8, 1).isAt(8, Stage.LOADING)).isTrue();
        assertThat(send(RestoreCommands.cancelLine(8, 2)).isHeld()).isTrue();
        assertThat(load(7, 1, "SET late 1").commands()).isZero();
        var _ = send(RestoreCommands.unlockLine(8, 0));
        redis.run("DBSIZE").is(0);
    }

    @Test
    void aRestoreAndAMoveExcludeEachOther() {
        Layout moved = LAYOUT.moved(Bytes.EMPTY, "us/1");
        var _ = redis.reply(
                MoveCommands.line(MoveCommands.Step.ADOPT, "us/0", 0, LAYOUT).bytesFrom(0));
        List<Bytes> leave =
                MoveCommands.line(MoveCommands.Step.LEAVE, "us/0", 1, moved).bytesFrom(0);
        var _ = lock(7, 0);
        redis.runArgs(leave).failsWith(new Reply.Failure("ERR a backup is being restored into the database"));

        var _ = send(RestoreCommands.cancelLine(7, 1));
        assertThat(redis.reply(leave)).isInstanceOf(Reply.Bulk.class);
        redis.runArgs(RestoreCommands.lockLine(8, 2, "us/0", LAYOUT, JOB).bytesFrom(0))
                .failsWith(Errors.KEYS_MOVING);
    }

    @Test
    void aSleepingDatabaseIsEmptiedWithoutItsFile() {
        redis.run("SET large " + "v".repeat(10_000)).is(Reply.OK);
        assertThat(SleepFile.write(redis.state(), 0, _ -> {})).isPresent();

        var _ = lock(7, 0);
        var _ = send(RestoreCommands.flushLine(7));
        var _ = load(7, 0, "SET new 1");
        var _ = send(RestoreCommands.unlockLine(7, 1));

        redis.run("DBSIZE").is(1);
    }

    @Test
    void theLockSurvivesASnapshotInAStableFormat() throws IOException {
        var _ = lock(7, 0);
        var _ = send(RestoreCommands.flushLine(7));
        RestoreLock lock = load(7, 0, "SET new 1");
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        SnapshotCursor cursor = redis.state().beginSnapshot();
        for (boolean more = true; more; ) {
            more = cursor.take(SnapshotCursor.BLOCK_BYTES);
            cursor.write(block -> file.write(block.array(), block.offset(), block.length()));
        }
        cursor.close();

        GroupState loaded =
                SnapshotReader.read(new ByteArrayInputStream(file.toByteArray()), AllCommands.TABLE, Runnable::run);

        assertThat(loaded.view(0, 0, 0, 0).restoreLocks().held()).containsExactly(0);
        assertThat(loaded.digest()).isEqualTo(redis.state().digest());
        ByteWriter out = new ByteWriter(32);
        lock.writeTo(out);
        assertThat(HexFormat.of().formatHex(out.toArray())).isEqualTo("010000000000000007074c4f4144494e4701036a6f62");
    }
}
