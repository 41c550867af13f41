// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.dump;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.apply.SleepFile;
import io.meridian.engine.apply.SnapshotCursor;
import io.meridian.engine.apply.SnapshotReader;
import io.meridian.engine.database.RestoreLock;
import io.meridian.engine.database.RestoreLock.Stage;
import io.meridian.engine.entry.Section;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.family.catalog.CatalogCommands;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.keyspace.Residency;
import io.meridian.engine.lock.ReaderGate;
import io.meridian.engine.placement.Layout;
import io.meridian.engine.testing.CommandLine;
import io.meridian.engine.testing.RedisCli;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A restore loads its backup beside the database's contents, which stay until one step replaces them. */
class StagedRestoreTest {
    private static final long ID = 7;
    private static final String[] BACKUP = {"SET new 1", "SET brief 1 PX 5000", library("restored")};

    private final RedisCli redis = new RedisCli();
    private long oldBytes;

    private static String library(String name) {
        return "FUNCTION LOAD \"#!lua name=" + name + "\\nredis.register_function('f', function() return '" + name
                + "' end)\"";
    }

    @BeforeEach
    void fillAndLock() {
        redis.run("SET old " + "v".repeat(10_000)).is(Reply.OK);
        redis.run(library("own")).is("own");
        oldBytes = redis.state().memoryBytes();
        var _ = lock(ID, 0);
    }

    private RestoreLock send(Args line) {
        Reply reply = redis.reply(line.bytesFrom(0));
        if (reply instanceof Reply.Bulk(Bytes encoded)) {
            return RestoreLock.readFrom(new ByteReader(encoded));
        }
        throw new AssertionError("expected a lock, but got " + reply);
    }

    private RestoreLock lock(long id, long revision) {
        return send(RestoreCommands.lockLine(id, revision, "us/0", Layout.first("us/0"), Bytes.of("job")));
    }

    private static Args stageLine(long id, long before, String... lines) {
        ByteWriter out = new ByteWriter(16);
        for (String line : lines) {
            ImportBatch.write(out, 0, CommandLine.split(line));
        }
        return RestoreCommands.stageLine(id, before, out.toBytes());
    }

    private void stageAndPrepare() {
        assertThat(send(stageLine(ID, 0, BACKUP)).commands()).isEqualTo(BACKUP.length);
        assertThat(send(RestoreCommands.prepareLine(ID, BACKUP.length)).stage()).isEqualTo(Stage.PREPARED);
    }

    private void hasTheOldContents() {
        assertThat(redis.state().memoryBytes()).isEqualTo(oldBytes);
        assertThat(redis.state().size()).isOne();
        redis.run("KEYS *").isArray("old");
        redis.run("FCALL f 0").is("own");
    }

    private void hasTheBackup() {
        redis.run("DBSIZE").is(2);
        redis.run("GET new").is("1");
        redis.run("FCALL f 0").is("restored");
    }

    @Test
    void onlyACompleteBackupIsSwappedIn() {
        var _ = send(stageLine(ID, 0, BACKUP));
        assertThat(send(stageLine(ID, 0, "SET repeated 1")).job()).isEqualTo(Bytes.of("job"));
        assertThat(send(RestoreCommands.swapLine(ID)).stage()).isEqualTo(Stage.LOCKED);
        assertThat(send(RestoreCommands.prepareLine(ID, 4)).stage()).isEqualTo(Stage.LOCKED);
        var _ = send(RestoreCommands.prepareLine(ID, 3));
        assertThat(send(stageLine(ID, 3, "SET late 1")).commands()).isEqualTo(3);
        redis.run("GET old").failsWith(Errors.DATABASE_RESTORING);

        assertThat(send(RestoreCommands.swapLine(ID)).stage()).isEqualTo(Stage.RESTORED);

        assertThat(send(RestoreCommands.swapLine(ID)).stage()).isEqualTo(Stage.RESTORED);
        assertThat(send(RestoreCommands.cancelLine(ID, 1)).stage()).isEqualTo(Stage.RESTORED);
        hasTheBackup();
        redis.run("FLUSHALL");
        redis.run("FUNCTION FLUSH");
        assertThat(redis.state().memoryBytes()).isZero();
    }

    @Test
    void aCancelledRestoreLeavesNothingAndNotifiesOfNoKey() {
        redis.listen();
        stageAndPrepare();
        assertThat(redis.notifications("A")).isEmpty();

        assertThat(send(RestoreCommands.cancelLine(ID, 1)).stage()).isEqualTo(Stage.CANCELLED);

        assertThat(send(RestoreCommands.swapLine(ID)).stage()).isEqualTo(Stage.CANCELLED);
        hasTheOldContents();
    }

    @Test
    void fullMemoryStopsTheStagingButNotTheCancellation() {
        var _ = send(stageLine(ID, 0, BACKUP));
        redis.precedeWrites(new Section.Budget(0));

        redis.runArgs(stageLine(ID, 3, "SET more 1").bytesFrom(0)).failsWith(Errors.OUT_OF_MEMORY);
        var _ = send(RestoreCommands.cancelLine(ID, 1));

        redis.precedeWrites();
        hasTheOldContents();
    }

    @Test
    void theSwapNeedsNoMemory() {
        stageAndPrepare();
        redis.precedeWrites(new Section.Budget(0));

        var _ = send(RestoreCommands.swapLine(ID));

        redis.precedeWrites();
        hasTheBackup();
    }

    @Test
    void aRestoreThatTakesOverStartsWithNothingStaged() {
        stageAndPrepare();

        assertThat(lock(8, 1).commands()).isZero();

        assertThat(send(RestoreCommands.swapLine(ID)).stage()).isEqualTo(Stage.LOCKED);
        var _ = send(RestoreCommands.prepareLine(8, 0));
        var _ = send(RestoreCommands.swapLine(8));
        redis.run("DBSIZE").is(0);
        assertThat(redis.state().memoryBytes()).isZero();
    }

    @Test
    void stagedKeysExpireOnlyAfterTheSwap() {
        stageAndPrepare();
        assertThat(redis.state().earliestExpiry()).isEqualTo(KeyspaceView.NEVER);
        var _ = send(RestoreCommands.swapLine(ID));

        redis.pass(5_001);
        redis.removeExpired();

        assertThat(redis.state().size()).isOne();
    }

    @Test
    void aSleepingDatabaseIsReplacedWithoutWaking() {
        // The file is thrown away, so a wake would fail.
        assertThat(SleepFile.write(redis.state(), 0, _ -> {})).isPresent();
        stageAndPrepare();
        assertThat(redis.state().residency().sleepingCount()).isOne();

        var _ = send(RestoreCommands.swapLine(ID));

        assertThat(redis.state().residency().sleepingCount()).isZero();
        hasTheBackup();
    }

    @Test
    void theOldKeysMaySleepWhateverTheirRuleOnlyWhileTheyAreLocked() {
        Residency residency = redis.state().residency();
        stageAndPrepare();
        assertThat(residency.sleepableBytes() + redis.state().coldValues().coldBytes(0))
                .isGreaterThan(10_000);
        assertThat(residency.largestSleepableBytes()).isZero();

        var _ = send(RestoreCommands.cancelLine(ID, 1));

        assertThat(residency.sleepableBytes()).isZero();
    }

    @Test
    void aRefusedWriteDoesNotWakeTheOldKeys() {
        assertThat(SleepFile.write(redis.state(), 0, _ -> {})).isPresent();
        redis.state().readers(new ReaderGate() {
            @Override
            public <T> T runShared(Supplier<T> work) {
                return work.get();
            }

            @Override
            public void admitWaiting() {}

            @Override
            public void wake(int database) {
                throw new AssertionError("the database was woken");
            }
        });

        redis.run("SET k v").failsWith(Errors.DATABASE_RESTORING);
        redis.run("GET old").failsWith(Errors.DATABASE_RESTORING);

        assertThat(redis.state().residency().sleepingCount()).isOne();
    }

    @Test
    void deletingTheDatabaseFreesWhatIsStaged() {
        stageAndPrepare();

        var _ = redis.reply(CatalogCommands.dropLine(0).bytesFrom(0));

        assertThat(redis.state().size()).isZero();
        assertThat(redis.state().memoryBytes()).isZero();
    }

    @Test
    void aReplicaThatLoadsASnapshotFromTheMiddleReachesTheSameEnd() throws IOException {
        for (long id = ID; id <= ID + 1; id++) {
            var _ = lock(id, send(RestoreCommands.statusLine(0)).revision());
            var _ = send(stageLine(id, 0, BACKUP));
            GroupState before = redis.state();
            SnapshotCursor cursor = before.beginSnapshot();
            List<Args> rest = List.of(
                    stageLine(id, 3, "APPEND new 2"),
                    RestoreCommands.prepareLine(id, 4),
                    id == ID ? RestoreCommands.cancelLine(id, 0) : RestoreCommands.swapLine(id));
            // The snapshot is still being saved meanwhile.
            rest.forEach(this::send);

            RedisCli replica = RedisCli.continuing(saveAndLoad(cursor));
            rest.forEach(line -> replica.reply(line.bytesFrom(0)));

            assertThat(replica.state().digest()).isEqualTo(before.digest());
            assertThat(replica.state().memoryBytes()).isEqualTo(before.memoryBytes());
            replica.run("KEYS [no]*").isArray(id == ID ? "old" : "new");
        }
    }

    private static GroupState saveAndLoad(SnapshotCursor cursor) throws IOException {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        for (boolean more = true; more; ) {
            more = cursor.take(SnapshotCursor.BLOCK_BYTES);
            cursor.write(block -> file.write(block.array(), block.offset(), block.length()));
        }
        cursor.close();
        return SnapshotReader.read(new ByteArrayInputStream(file.toByteArray()), AllCommands.TABLE, Runnable::run);
    }
}
