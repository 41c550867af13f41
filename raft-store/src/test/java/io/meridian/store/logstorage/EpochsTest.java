// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.logstorage;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.LogId;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.EntryWriter;
import io.meridian.engine.family.AllCommands;
import io.meridian.proto.Epoch;
import io.meridian.proto.EpochEnd;
import io.meridian.proto.TermEnd;
import io.meridian.store.TestClient;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.log.LogRecord;
import io.meridian.store.log.SegmentLog;
import io.meridian.store.lost.LostWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class EpochsTest {
    // By index; index 0 is not an entry.
    private static final long[] TERMS = {0, 1, 1, 1, 4, 6, 6};
    private static final Epoch EPOCH = Epoch.newBuilder()
            .addAllTerms(Epochs.termEnds(new LogId(6, 6), index -> TERMS[(int) index]))
            .build();

    @TempDir
    private Path folder;

    @Test
    void aLogIsKeptOnlyIfItIsAPrefixOfTheSourceLog() {
        assertThat(EPOCH.getTermsList()).extracting(TermEnd::getIndex).containsExactly(6L, 4L, 3L);

        assertThat(Epochs.has(EPOCH, 6, 6)).isTrue();
        assertThat(Epochs.has(EPOCH, 1, 2)).isTrue();
        assertThat(Epochs.has(EPOCH, 6, 7)).isFalse();
        assertThat(Epochs.has(EPOCH, 1, 4))
                .as("an entry that a later leader replaced")
                .isFalse();
        assertThat(Epochs.has(EPOCH, 5, 5))
                .as("of a leader that the source has never heard of")
                .isFalse();
    }

    @Test
    void aSourceThatLostItsDiskSinceItWasChosenStartsNoEpoch() {
        assertThat(Epochs.reaches(EPOCH, new LogId(6, 6))).isTrue();
        assertThat(Epochs.reaches(EPOCH, new LogId())).isFalse();
    }

    @Test
    void lostWritesAreSavedOnceEachAndInOrder() throws Exception {
        try (SegmentLog log = SegmentLog.open(Files.createDirectories(folder.resolve("log")), _ -> {})) {
            TestClient client = new TestClient();
            log.append(List.of(
                    record(1, 1, client.batch("SET kept v")),
                    record(2, 1, client.batch("SET kept v")),
                    record(3, 1, client.batch("SET kept v"))));
            CommandBatch twice = client.batch("INCR n");
            log.append(List.of(record(4, 1, twice), record(5, 7, twice), record(6, 7, client.batch("DEL k"))));
        }

        assertThat(lostWrites(EPOCH)).isEqualTo(new LostWrites.Found(2, true));
        assertThat(folder.resolve("lost/database-0.resp"))
                .content()
                .isEqualTo("*2\r\n$4\r\nINCR\r\n$1\r\nn\r\n*2\r\n$3\r\nDEL\r\n$1\r\nk\r\n");
    }

    @Test
    void aRetryOfABatchThatTheGroupHasIsNotLost() throws Exception {
        try (SegmentLog log = SegmentLog.open(Files.createDirectories(folder.resolve("log")), _ -> {})) {
            TestClient client = new TestClient();
            log.append(List.of(record(1, 1, client.batch("SET k v")), record(2, 1, client.batch("SET k v"))));
            CommandBatch twice = client.batch("INCR n");
            log.append(List.of(record(3, 1, twice), record(4, 7, twice)));
        }

        assertThat(lostWrites(EPOCH)).isEqualTo(new LostWrites.Found(0, true));
    }

    @Test
    void aBatchThatArrivedAfterALaterOneIsStillLost() throws Exception {
        try (SegmentLog log = SegmentLog.open(Files.createDirectories(folder.resolve("log")), _ -> {})) {
            TestClient client = new TestClient();
            log.append(List.of(record(1, 1, client.batch("SET k v")), record(2, 1, client.batch("SET k v"))));
            CommandBatch late = client.batch("INCR n");
            log.append(List.of(record(3, 1, client.batch("SET k v")), record(4, 7, late)));
        }

        assertThat(lostWrites(EPOCH)).isEqualTo(new LostWrites.Found(1, true));
    }

    /** A later leader did not have them, so their origins have resent them to it. */
    @Test
    void theUncommittedEntriesOfADeposedLeaderAreNotLost() throws Exception {
        try (SegmentLog log = SegmentLog.open(Files.createDirectories(folder.resolve("log")), _ -> {})) {
            TestClient client = new TestClient();
            log.append(List.of(record(1, 1, client.batch("SET k v")), record(2, 1, client.batch("SET k v"))));
            log.append(List.of(record(3, 1, client.batch("SET k v")), record(4, 1, client.batch("INCR n"))));
        }
        Epoch first =
                EPOCH.toBuilder().addEarlier(EpochEnd.newBuilder().setIndex(6)).build();

        assertThat(lostWrites(first)).isEqualTo(new LostWrites.Found(0, true));
        assertThat(lostWrites(first, 3)).isEqualTo(new LostWrites.Found(0, true));
        assertThat(lostWrites(first, 4))
                .as("a sole voter that was given an older copy of its directory lacks committed entries")
                .isEqualTo(new LostWrites.Found(1, true));

        Epoch second = Epoch.newBuilder()
                .addTerms(TermEnd.newBuilder().setTerm(1L << 33).setIndex(900))
                .addTerms(TermEnd.newBuilder().setTerm(1).setIndex(3))
                .addEarlier(EpochEnd.newBuilder().setIndex(3))
                .addEarlier(EpochEnd.newBuilder().setNumber(7).setIndex(900))
                .build();
        assertThat(lostWrites(second))
                .as("the leader of a later epoch need not have all committed entries")
                .isEqualTo(new LostWrites.Found(1, true));
    }

    /** The old voters replaced the source's last entry, and got its batch again. */
    @Test
    void aBatchThatTheSourceHasInAnUncommittedEntryIsNotLost() throws Exception {
        TestClient client = new TestClient();
        LogRecord common = record(1, 1, client.batch("SET k v"));
        CommandBatch twice = client.batch("INCR n");
        List<LogRecord> source = List.of(common, record(2, 1, twice));
        try (SegmentLog log = SegmentLog.open(Files.createDirectories(folder.resolve("log")), _ -> {})) {
            log.append(List.of(common, record(2, 2, client.batch("DEL k")), record(3, 2, twice)));
        }
        Epoch.Builder epoch = Epoch.newBuilder()
                .addTerms(TermEnd.newBuilder().setTerm(1).setIndex(2))
                .addEarlier(EpochEnd.newBuilder()
                        .setIndex(2)
                        .addAllUncommitted(
                                Epochs.uncommittedBatches(1, 2, index -> Optional.of(source.get((int) index - 1)))));

        assertThat(lostWrites(epoch.build())).isEqualTo(new LostWrites.Found(1, true));
        assertThat(folder.resolve("lost/database-0.resp")).content().contains("DEL");

        epoch.getEarlierBuilder(0).setIndex(1);
        assertThat(lostWrites(epoch.build()).writes())
                .as("after a second failover has lost that entry")
                .isEqualTo(2);
    }

    @Test
    void aReplicaKnowsWhereItsPrecedingEpochsEnd() throws Exception {
        ReplicaFolder replica = ReplicaFolder.open(folder, "test", "a", "us/0", List.of("a"));
        replica.enterEpoch(
                Epoch.newBuilder()
                        .setNumber(9)
                        .addEarlier(EpochEnd.newBuilder().setNumber(0).setIndex(40))
                        .addEarlier(EpochEnd.newBuilder().setNumber(5).setIndex(100))
                        .build(),
                0);

        ReplicaFolder again = ReplicaFolder.open(folder, "test", "a", "us/0", List.of("a"));
        assertThat(again.lastIndexIn(0)).hasValue(40);
        assertThat(again.lastIndexIn(5)).hasValue(100);
        assertThat(again.lastIndexIn(7)).as("of the other side of a cut").isEmpty();
        assertThat(again.lastIndexIn(9)).isEmpty();
    }

    /** This happens after a second failover, when the source's log no longer reaches back to the first. */
    @Test
    void aLogOlderThanAllTermsOfTheEpochIsReportedAsIncomplete() throws Exception {
        try (SegmentLog log = SegmentLog.open(Files.createDirectories(folder.resolve("log")), _ -> {})) {
            log.append(List.of(record(1, 1, new TestClient().batch("SET k v"))));
        }
        Epoch second = Epoch.newBuilder()
                .addTerms(TermEnd.newBuilder().setTerm(1L << 33).setIndex(900))
                .build();

        assertThat(lostWrites(second).isComplete()).isFalse();
    }

    /** The first failover's source had an entry 3 that was never committed, and that the old voters replaced. */
    @Test
    void aReplicaThatReturnsAfterASecondFailoverFindsItsLostWrites() throws Exception {
        try (SegmentLog log = SegmentLog.open(Files.createDirectories(folder.resolve("log")), _ -> {})) {
            TestClient client = new TestClient();
            log.append(List.of(record(1, 1, client.batch("SET k v")), record(2, 1, client.batch("SET k v"))));
            log.append(List.of(record(3, 2, client.batch("INCR n")), record(4, 2, client.batch("INCR n"))));
        }
        Epoch.Builder second = Epoch.newBuilder()
                .addTerms(TermEnd.newBuilder().setTerm(1L << 33).setIndex(900))
                .addEarlier(EpochEnd.newBuilder()
                        .setIndex(3)
                        .addTerms(TermEnd.newBuilder().setTerm(1).setIndex(3)))
                .addEarlier(EpochEnd.newBuilder().setNumber(7).setIndex(900));

        assertThat(lostWrites(second.build())).isEqualTo(new LostWrites.Found(2, true));

        second.getEarlierBuilder(0).clearTerms();
        assertThat(lostWrites(second.build()))
                .as("in a topology of version 0.3.0")
                .isEqualTo(new LostWrites.Found(1, false));
    }

    private LostWrites.Found lostWrites(Epoch epoch) throws IOException {
        return lostWrites(epoch, 0);
    }

    private LostWrites.Found lostWrites(Epoch epoch, long committedIndex) throws IOException {
        return new LostWrites(folder.resolve("log"), 0, OptionalLong.empty(), Map.of(), committedIndex)
                .save(epoch, new LostWriter(folder.resolve("lost"), AllCommands.TABLE, "us/0", 0));
    }

    private static LogRecord record(long index, long term, CommandBatch batch) {
        EntryWriter entry = new EntryWriter();
        entry.begin(0, 0);
        entry.add(batch);
        return new LogRecord(index, term, false, ByteBuffer.wrap(entry.finish().array()));
    }
}
