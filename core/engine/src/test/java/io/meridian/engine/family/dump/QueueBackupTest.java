// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.dump;

import static io.meridian.engine.family.queue.TestQueue.bodies;
import static io.meridian.engine.family.queue.TestQueue.spec;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Args;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.Errors;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.apply.DatabaseCursor;
import io.meridian.engine.apply.SleepFile;
import io.meridian.engine.family.queue.TestQueue;
import io.meridian.engine.keyspace.OutboundKeys;
import io.meridian.engine.ordered.Alarms;
import io.meridian.engine.ordered.HiddenKeyspace;
import io.meridian.engine.placement.Layout;
import io.meridian.engine.queue.Delivery;
import io.meridian.engine.queue.QueueState;
import io.meridian.engine.queue.SigningKeyOperations;
import io.meridian.engine.queue.model.DailyCounts;
import io.meridian.engine.queue.model.Progress;
import io.meridian.engine.queue.model.Receipt;
import io.meridian.engine.queue.model.SigningKeys;
import io.meridian.engine.usage.QueueUsage;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The queue in exports, and in the backups and restores of one database. */
class QueueBackupTest {
    private static final String GROUP = "us/0";
    private static final Layout LAYOUT = Layout.first(GROUP);
    private static final SigningKeys KEYS = new SigningKeys("secret-1", "secret-2");

    private static final int LINE_BYTES_MAX = 20_000;

    private final TestQueue queue = new TestQueue();
    private long restores;

    private byte[] write(boolean isBackup) {
        ByteWriter file = new ByteWriter(256);
        Consumer<Bytes> sink = chunk -> file.raw(chunk.array(), chunk.offset(), chunk.length());
        DatabaseCursor cursor = queue.redis.state().beginWalk(0);
        RdbExport rdb = new RdbExport(LAYOUT, 1_000);
        if (isBackup) {
            rdb.writeFile(GROUP, cursor, cursor::take, sink);
        } else {
            rdb.write(GROUP, cursor, cursor::take, sink);
        }
        assertThat(rdb.keys()).isEqualTo(cursor.keyCount());
        cursor.close();
        return file.toArray();
    }

    /** The commands that load a backup. */
    private static final class Loader implements RdbImport.Receiver {
        final ByteWriter batch = new ByteWriter(256);
        final List<String> problems = new ArrayList<>();
        long count;

        Loader read(byte[] backup, int level) throws IOException {
            var _ = new RdbImport(
                            new ByteArrayInputStream(backup), LINE_BYTES_MAX, new ValueCheck(level, 1 << 20), this)
                    .read();
            return this;
        }

        @Override
        public void line(int number, List<Bytes> args) {
            ImportBatch.write(batch, number, args);
            count++;
        }

        @Override
        public void hidden(Bytes key, Bytes value) {
            line(HiddenKeyspace.NUMBER, List.of(key, value));
        }

        @Override
        public void moreOfHidden(Bytes key, Bytes part) {
            line(RestoreCommands.MORE_NUMBER, List.of(key, part));
        }

        @Override
        public void skipped(long number, Bytes key, String reason) {
            problems.add(reason);
        }
    }

    private void send(Args line) {
        assertThat(queue.redis.reply(line.bytesFrom(0))).isInstanceOf(Reply.Bulk.class);
    }

    private void restore(byte[] backup) throws IOException {
        restore(backup, false);
    }

    private void restore(byte[] backup, boolean isInPlace) throws IOException {
        Loader loader = new Loader().read(backup, FeatureLevels.KNOWN.highest());
        assertThat(loader.problems).isEmpty();
        long id = ++restores;
        send(RestoreCommands.lockLine(id, id - 1, GROUP, LAYOUT, Bytes.EMPTY));
        assertThat(queue.nextAlarm()).isEqualTo(Alarms.NEVER);
        if (isInPlace) {
            send(RestoreCommands.flushLine(id));
            send(RestoreCommands.loadLine(id, 0, loader.batch.toBytes()));
        } else {
            send(RestoreCommands.stageLine(id, 0, loader.batch.toBytes()));
            send(RestoreCommands.prepareLine(id, loader.count));
        }
        assertThat(queue.nextAlarm()).isEqualTo(Alarms.NEVER);
        assertThatThrownBy(queue::claim).hasMessage(Errors.DATABASE_RESTORING.line());
        assertThatThrownBy(queue::state).hasMessage(Errors.DATABASE_RESTORING.line());
        send(isInPlace ? RestoreCommands.unlockLine(id, loader.count) : RestoreCommands.swapLine(id));
    }

    private void resume() {
        queue.redis
                .state()
                .changeRestored(
                        0,
                        keys -> new QueueState(keys, List.of())
                                .apply(
                                        state -> {
                                            state.totals().setPaused(false);
                                            return true;
                                        },
                                        Optional.empty()));
    }

    @Test
    void anExportHasNothingOfTheQueue() {
        queue.redis.run("SET k v").is(Reply.OK);
        byte[] without = write(false);
        queue.publish(spec("a"));
        queue.run(new SigningKeyOperations.InitSigningKeys(KEYS));

        assertThat(write(false)).isEqualTo(without);
    }

    @Test
    void aRestoredStreamStillRecognizesTheEntriesOfItsIdempotentProducers() throws IOException {
        queue.redis.run("XADD s IDMP shop order-1 * f v");
        queue.redis.run("XADD s IDMPAUTO shop * f w");

        restore(write(true));

        queue.redis.run("XADD s IDMP shop order-1 * f v");
        queue.redis.run("XADD s IDMPAUTO shop * f w");
        queue.redis.run("XLEN s").is(2);
    }

    @Test
    void aMessageAboveTheCommandLimitIsRestoredInParts() throws IOException {
        String body = "0123456".repeat(LINE_BYTES_MAX);
        queue.publish(spec(body));
        byte[] backup = write(true);
        queue.publish(spec("later"));

        restore(backup);

        resume();
        assertThat(bodies(queue.claim())).containsExactly(body);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keysAndMessagesReturnToTheSamePointAndTheQueueIsPaused(boolean isInPlace) throws IOException {
        queue.redis.run("SET order 1").is(Reply.OK);
        Receipt sent = queue.publish(spec("sent"));
        Delivery inBackup = queue.claim().getFirst();
        queue.publish(spec("w".repeat(10_000)));
        byte[] backup = write(true);
        queue.redis.run("SET order 2").is(Reply.OK);
        queue.publish(spec("later"));
        List<Delivery> afterBackup = queue.claim();

        restore(backup, isInPlace);
        queue.respond(inBackup, 200);
        afterBackup.forEach(delivery -> queue.respond(delivery, 200));

        queue.redis.run("GET order").is("1");
        assertThat(queue.state().totals().current().isPaused()).isTrue();
        assertThat(queue.claim()).isEmpty();
        assertThat(queue.stageOf(sent)).isEqualTo(Progress.Stage.READY);
        resume();
        assertThat(bodies(queue.claim())).containsExactlyInAnyOrder("sent", "w".repeat(10_000));
    }

    @Test
    void aRestoreKeepsTheCountsAndReportsTheRestoredBacklog() throws IOException {
        byte[] empty = write(true);
        queue.publish(spec("a"));
        byte[] backup = write(true);
        queue.publish(spec("bc"));
        DailyCounts counts = new DailyCounts(2, 0, 0, 0, 0, 3);

        restore(backup);
        queue.publish(spec(""));
        counts = counts.plus(new DailyCounts(1, 0, 0, 0, 0, 0));

        assertThat(queue.state().totals().today()).isEqualTo(counts);
        assertThat(queue.usage().status()).isEqualTo(new QueueUsage.Status(2, 0, QueueUsage.Pause.RESTORED));
        restore(empty);
        assertThat(queue.state().totals().today()).isEqualTo(counts);
        assertThat(queue.usage().status()).isEqualTo(QueueUsage.Status.EMPTY);
    }

    @Test
    void signingKeysAreInNoBackupAndSurviveARestoreWithoutAWake() throws IOException {
        queue.run(new SigningKeyOperations.InitSigningKeys(KEYS));
        queue.publish(spec("a"));
        byte[] backup = write(true);
        SigningKeys rotated = queue.run(new SigningKeyOperations.RotateSigningKeys("secret-3"));
        // The file is thrown away, so a wake would fail.
        assertThat(SleepFile.write(queue.redis.state(), 0, _ -> {})).isPresent();

        restore(backup);

        assertThat(Bytes.of(backup).toString()).doesNotContain("secret-");
        assertThat(queue.run(new SigningKeyOperations.ReadSigningKeys())).contains(rotated);
    }

    @Test
    void aBackupWithoutAQueueLeavesAnEmptyOneThatIsNotPaused() throws IOException {
        queue.redis.run("SET k v").is(Reply.OK);
        byte[] backup = write(true);
        queue.run(new SigningKeyOperations.InitSigningKeys(KEYS));
        queue.publish(spec("old"));

        restore(backup);
        queue.publish(spec("new"));

        assertThat(bodies(queue.claim())).containsExactly("new");
    }

    @Test
    void aCanceledRestoreRingsTheAlarmsAgain() throws IOException {
        queue.publish(spec("saved"));
        Loader loader = new Loader().read(write(true), FeatureLevels.KNOWN.highest());
        queue.claim().forEach(delivery -> queue.respond(delivery, 200));
        queue.publish(spec("a"));
        send(RestoreCommands.lockLine(1, 0, GROUP, LAYOUT, Bytes.EMPTY));
        send(RestoreCommands.stageLine(1, 0, loader.batch.toBytes()));
        send(RestoreCommands.cancelLine(1, 1));

        assertThat(queue.nextAlarm()).isZero();
        assertThat(bodies(queue.claim())).containsExactly("a");
    }

    @Test
    void aRestoreRestartsTheCopyOfADatabaseThatHasOnlyAQueue() throws IOException {
        byte[] backup = write(true);
        queue.publish(spec("a"));
        OutboundKeys outbound =
                queue.redis.state().beginOutboundKeys(0, LAYOUT, LAYOUT.moved(Bytes.EMPTY, "eu/0"), "eu/0");

        restore(backup);

        assertThat(outbound.failure()).isPresent();
    }

    @Test
    void aQueueOfAHigherFeatureLevelIsRefused() throws IOException {
        queue.publish(spec("a"));

        assertThat(new Loader().read(write(true), FeatureLevels.LEVEL_2).problems)
                .containsOnly("a newer version of Meridian has written the queue or the topics");
    }

    @Test
    void anImportCannotWriteHiddenKeys() throws IOException {
        queue.publish(spec("a"));
        Bytes batch = new Loader()
                .read(write(true), FeatureLevels.KNOWN.highest())
                .batch
                .toBytes();
        queue.redis.run("MERIDIAN IMPORT-BEGIN 1 MERGE").is(Reply.OK);

        Reply reply = queue.redis.reply(
                List.of(Bytes.of("MERIDIAN"), Bytes.of("IMPORT"), Bytes.of("1"), Bytes.of("0"), batch));

        assertThat(reply).isInstanceOf(Reply.Failure.class);
    }
}
