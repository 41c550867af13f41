// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Bytes;
import io.meridian.engine.segment.BatchBuilder;
import io.meridian.engine.segment.BatchHeader;
import io.meridian.engine.topic.Append;
import io.meridian.engine.topic.EnsureTopic;
import io.meridian.engine.topic.TopicOperation;
import io.meridian.engine.topic.TopicState;
import io.meridian.engine.topic.admin.AdminOperations.DeleteRecords;
import io.meridian.engine.topic.group.CoordinatorOperations.ClaimGroups;
import io.meridian.engine.topic.group.CoordinatorOperations.GroupRecords;
import io.meridian.engine.topic.group.CoordinatorOperations.LoadGroups;
import io.meridian.engine.topic.group.CoordinatorOperations.WriteGroups;
import io.meridian.engine.topic.group.GroupRecord;
import io.meridian.engine.topic.model.TopicLimits;
import io.meridian.store.segment.SegmentName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The segments of topics in a group's backups. */
final class SegmentBackupsTest extends BackupFixture {
    private static final String PIECES = "/segments/";

    private final Random random = new Random(SEED);
    private final GroupBackups backups = new GroupBackups(files, POLICY, Map.of(0, "default"), List::of);

    @BeforeEach
    void createTopic() {
        history.allowSleep();
        history.runOnTopics(new EnsureTopic("clicks", 3));
    }

    private void produce(History replica, int partition, int bytes) {
        byte[] value = new byte[bytes];
        random.nextBytes(value);
        long millis = replica.agreedClockMillis();
        Bytes batch = new BatchBuilder(millis)
                .add(Bytes.of("k"), Bytes.of(value), List.of())
                .build();
        replica.runOnTopics(new Append(List.of(new Append.Batch("clicks", partition, batch, false, millis))));
    }

    private Backup backUp(History replica) throws IOException {
        return backups.backUp(replica, ProgressListener.NONE);
    }

    private Map<String, Bytes> restoredFiles(RestorePoint goal) throws IOException {
        Path restored = Files.createTempDirectory(folder, "restored");
        try (Recovery.Recovered recovered = recover(goal)) {
            recovered
                    .segments()
                    .writeTo(restored, RecoveredSegments.neededBy(recovered.state()), ProgressListener.NONE);
        }
        Map<String, Bytes> contents = new HashMap<>();
        try (Stream<Path> all = Files.list(restored)) {
            for (Path file : all.toList()) {
                String name = file.getFileName().toString();
                if (SegmentName.parse(name).isPresent()) {
                    contents.put(name, Bytes.of(Files.readAllBytes(file)));
                }
            }
        }
        return contents;
    }

    private void assertRestores(RestorePoint goal, Map<String, Bytes> expected) throws IOException {
        Map<String, Bytes> restored = restoredFiles(goal);
        assertThat(restored.keySet()).isNotEmpty().isEqualTo(expected.keySet());
        expected.forEach((name, content) -> assertThat(content.equals(restored.getOrDefault(name, Bytes.EMPTY)))
                .as(name)
                .isTrue());
    }

    private long pieceBytes() throws IOException {
        return named(PIECES).stream()
                .mapToLong(piece -> piece.toFile().length())
                .sum();
    }

    @Test
    void everyIndexIsRestoredFromTheBackupAndTheArchive() throws IOException {
        produce(history, 0, 100);
        produce(history, 1, 100);
        Leader leader = new Leader(history);
        Map<Long, Map<String, Bytes>> expected = new HashMap<>();
        for (Runnable step : List.<Runnable>of(
                () -> produce(history, 0, 200),
                () -> produce(history, 2, 300),
                () -> history.runOnTopics(new DeleteRecords("clicks", 0, 2)),
                () -> produce(history, 0, 400))) {
            step.run();
            leader.work();
            expected.put(history.appliedIndex(), history.segmentFiles());
        }

        for (Map.Entry<Long, Map<String, Bytes>> point : expected.entrySet()) {
            assertRestores(RestorePoint.ofIndex(point.getKey()), point.getValue());
        }
        assertThat(folder.resolve("scratch")).isEmptyDirectory();
    }

    @Test
    void aRestoredGroupHasNoMembersOfConsumerGroups() throws IOException {
        GroupRecords member = new GroupRecords("g", List.of(new GroupRecord(Bytes.of("key"), Bytes.of("value"), 1)));

        try (Recovery.Recovered recovered =
                recover(RestorePoint.ofBackup(backUp(history).id()))) {
            long fence = run(recovered, new ClaimGroups());
            var _ = run(recovered, new WriteGroups(fence, List.of(member), List.of(), List.of(), List.of()));
            assertThat(run(recovered, new LoadGroups(fence, "")).groups()).containsExactly(member);

            var _ = recovered.prepareRestore("us/0", Map.of());

            assertThat(run(recovered, new LoadGroups(fence, "")).groups())
                    .containsExactly(new GroupRecords("g", List.of()));
        }
    }

    private static <R> R run(Recovery.Recovered recovered, TopicOperation<R> operation) {
        return recovered
                .state()
                .changeRestored(0, keys -> new TopicState(keys, TopicLimits.DEFAULT, List.of()).apply(operation));
    }

    @Test
    @Tag("long")
    void aLaterBackupSendsOnlyNewBytesInBoundedPieces() throws IOException {
        for (int i = 0; i < 9; i++) {
            produce(history, 0, 1_000_000);
        }
        Backup first = backUp(history);
        Map<String, Bytes> atFirst = history.segmentFiles();
        long sent = pieceBytes();
        assertThat(named(PIECES)).hasSize(2);

        var _ = backUp(history);
        assertThat(pieceBytes()).isEqualTo(sent);
        produce(history, 0, 1_000);
        Backup third = backUp(history);

        assertThat(pieceBytes() - sent).isBetween(1_000L, 1_200L);
        assertThat(third.bytes()).isGreaterThan(9_001_000);
        assertRestores(RestorePoint.ofBackup(first.id()), atFirst);
        assertRestores(RestorePoint.ofBackup(third.id()), history.segmentFiles());
    }

    @Test
    void anInterruptedBackupDoesNotCountAndTheNextOneResumes() throws IOException {
        for (int partition = 0; partition < 3; partition++) {
            produce(history, partition, 100);
        }
        AtomicInteger pieces = new AtomicInteger();
        target.beforePut = name -> {
            if (name.contains(PIECES) && pieces.incrementAndGet() < 3) {
                target.putsLeft = 0;
            }
        };
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(() -> backUp(history)).hasMessage("it is away");
            target.putsLeft = Integer.MAX_VALUE;
        }
        assertThat(reaches()).isEmpty();
        assertThat(named("/backups/")).as("only the last attempt's list").hasSize(1);

        Backup backup = backUp(history);

        assertThat(pieces).hasValue(3);
        assertRestores(RestorePoint.ofBackup(backup.id()), history.segmentFiles());
    }

    @Test
    void aLostSegmentIsLeftOutUntilANodeHasItAgain() throws IOException {
        produce(history, 0, 100);
        String file = history.segmentFiles().keySet().iterator().next();
        history.lostSegments.add(SegmentName.parse(file).orElseThrow().id());
        Backup onlyLost = backUp(history);
        assertThat(onlyLost.lostSegments().describe()).endsWith("offsets 0 to 0 of database 0 (" + file + ")");
        assertThat(restoredFiles(RestorePoint.ofBackup(onlyLost.id()))).isEmpty();

        produce(history, 1, 100);
        Leader leader = new Leader(history);
        var _ = backUp(history);
        produce(history, 0, 100);
        produce(history, 1, 100);
        leader.work();

        RestorePoint latest = RestorePoint.ofIndex(history.appliedIndex());
        Map<String, Bytes> others = new HashMap<>(history.segmentFiles());
        Bytes whole = others.getOrDefault(file, Bytes.EMPTY);
        byte[] withHole = whole.toArray().clone();
        Arrays.fill(withHole, 0, BatchHeader.of(whole).totalBytes(), (byte) 0);
        others.put(file, Bytes.of(withHole));
        assertRestores(latest, others);
        try (Recovery.Recovered recovered = recover(latest)) {
            assertThat(recovered
                            .segments()
                            .lost(RecoveredSegments.neededBy(recovered.state()))
                            .describe())
                    .endsWith(": offsets 0 to 0 of database 0 (" + file + ")");
        }

        history.lostSegments.clear();
        assertRestores(RestorePoint.ofBackup(backUp(history).id()), history.segmentFiles());
    }

    @Test
    void aKeyRotationSendsTheSegmentsAgainButKeepsOneThatOnlyABackupHas() throws IOException {
        produce(history, 0, 100);
        String lost = history.segmentFiles().keySet().iterator().next();
        produce(history, 1, 100);
        var _ = backUp(history);
        target.ofOldKey.addAll(target.list(""));
        List<Path> oldPieces = named(PIECES);
        history.lostSegments.add(SegmentName.parse(lost).orElseThrow().id());

        Backup rotated = backUp(history);

        assertThat(rotated.lostSegments().all()).isEmpty();
        for (Path piece : oldPieces) {
            Files.delete(piece);
        }
        assertRestores(RestorePoint.ofBackup(rotated.id()), history.segmentFiles());
    }

    @Test
    void aKeyRotationKeepsTheValidCopyOfALostSegmentRatherThanALongerOneFromBeforeAFailover() throws IOException {
        produce(history, 0, 100);
        History survivor = history.upTo(history.appliedIndex());
        produce(history, 0, 1_000);
        var _ = backUp(history);
        survivor.beginEpoch(1, 20);
        produce(survivor, 0, 100);
        var _ = backUp(survivor);
        target.ofOldKey.addAll(target.list(""));
        String file = survivor.segmentFiles().keySet().iterator().next();
        survivor.lostSegments.add(SegmentName.parse(file).orElseThrow().id());

        assertRestores(RestorePoint.ofBackup(backUp(survivor).id()), survivor.segmentFiles());
    }

    @Test
    void anotherNodeNeverPrunesWhatABackupHasCopiedToTheNewKey() throws IOException {
        for (int i = 0; i < 4; i++) {
            produce(history, 0, 100);
        }
        String file = history.segmentFiles().keySet().iterator().next();
        long id = SegmentName.parse(file).orElseThrow().id();
        history.lostBatches.add(new History.LostBatch(id, 0));
        Backup old = backUp(history);
        target.ofOldKey.addAll(target.list(""));
        history.lostBatches.add(new History.LostBatch(id, 2));
        target.beforePut = _ -> {
            try {
                var _ = StoredSegment.ofGroup(files, old.incarnation()).deleteUnused();
            } catch (IOException failed) {
                throw new AssertionError(failed);
            }
        };

        Backup rotated = backUp(history);

        byte[] expected =
                history.segmentFiles().getOrDefault(file, Bytes.EMPTY).toArray().clone();
        Arrays.fill(expected, 0, expected.length / 4, (byte) 0);
        assertRestores(RestorePoint.ofBackup(rotated.id()), Map.of(file, Bytes.of(expected)));
    }

    @Test
    void aPartlyLostSegmentKeepsWhatAnyNodeOrAnEarlierBackupHas() throws IOException {
        produce(history, 0, 100);
        var _ = backUp(history);
        for (int i = 1; i < 6; i++) {
            produce(history, 0, 100);
        }
        String file = history.segmentFiles().keySet().iterator().next();
        for (long offset : new long[] {0, 2, 3, 5}) {
            history.lostBatches.add(
                    new History.LostBatch(SegmentName.parse(file).orElseThrow().id(), offset));
        }
        Leader leader = new Leader(history);
        Backup partial = backUp(history);
        produce(history, 0, 100);
        leader.work();

        assertThat(partial.lostSegments().all())
                .extracting(lost ->
                        List.of(lost.segment().baseOffset(), lost.segment().endOffset()))
                .containsExactly(List.of(2L, 4L), List.of(5L, 6L));
        byte[] expected =
                history.segmentFiles().getOrDefault(file, Bytes.EMPTY).toArray().clone();
        int batchBytes = expected.length / 7;
        Arrays.fill(expected, 2 * batchBytes, 4 * batchBytes, (byte) 0);
        Arrays.fill(expected, 5 * batchBytes, 6 * batchBytes, (byte) 0);
        assertRestores(RestorePoint.ofIndex(history.appliedIndex()), Map.of(file, Bytes.of(expected)));

        history.lostBatches.clear();
        assertRestores(RestorePoint.ofBackup(backUp(history).id()), history.segmentFiles());
    }

    @Test
    void recordsThatAreLostLaterAreKeptFromABackupThatHasAHoleBeforeThem() throws IOException {
        for (int i = 0; i < 4; i++) {
            produce(history, 0, 100);
        }
        String file = history.segmentFiles().keySet().iterator().next();
        long id = SegmentName.parse(file).orElseThrow().id();
        history.lostBatches.add(new History.LostBatch(id, 0));
        var _ = backUp(history);
        history.lostBatches.add(new History.LostBatch(id, 2));
        produce(history, 0, 100);

        Backup later = backUp(history);

        assertThat(later.lostSegments().describe()).endsWith(": offsets 0 to 0 of database 0 (" + file + ")");
        byte[] expected =
                history.segmentFiles().getOrDefault(file, Bytes.EMPTY).toArray().clone();
        Arrays.fill(expected, 0, expected.length / 5, (byte) 0);
        assertRestores(RestorePoint.ofBackup(later.id()), Map.of(file, Bytes.of(expected)));
    }

    @Test
    void aDamagedPieceIsNamedAndUploadedAgainOnceItIsDeleted() throws IOException {
        produce(history, 0, 100);
        Backup first = backUp(history);
        Path piece = named(PIECES).getFirst();
        byte[] content = Files.readAllBytes(piece);
        content[content.length / 2] ^= 1;
        Files.write(piece, content);

        assertThatThrownBy(() -> restoredFiles(RestorePoint.ofBackup(first.id())))
                .isInstanceOf(UnusableException.class)
                .hasMessageContaining(piece.getFileName() + " is damaged");

        Files.delete(piece);
        assertThat(Inventory.read(files).damaged().get(first.id())).endsWith(piece.getFileName() + " is missing");
        assertRestores(RestorePoint.ofBackup(backUp(history).id()), history.segmentFiles());
    }

    @Test
    void aSegmentThatContinuedDifferentlyAfterAFailoverIsNotTakenForTheUploadedOne() throws IOException {
        produce(history, 0, 100);
        produce(history, 1, 100);
        History survivor = history.upTo(history.appliedIndex());
        produce(history, 0, 100);
        produce(history, 1, 100);
        Backup lost = backUp(history);
        survivor.beginEpoch(1, 20);
        // One segment gets the same length as in the lost history, and one a greater length.
        produce(survivor, 0, 100);
        produce(survivor, 1, 100);
        produce(survivor, 1, 100);

        assertRestores(RestorePoint.ofBackup(backUp(survivor).id()), survivor.segmentFiles());
        assertRestores(RestorePoint.ofBackup(lost.id()), history.segmentFiles());
    }

    @Test
    void retentionDeletesOnlyThePiecesThatNoBackupNames() throws IOException {
        produce(history, 0, 50_000);
        produce(history, 1, 100);
        var _ = backUp(history);
        history.runOnTopics(new DeleteRecords("clicks", 0, 1));
        history.pass(Duration.ofDays(1));
        Backup last = backUp(history);
        assertThat(named(PIECES)).hasSize(2);

        for (int day = 0; day < 3; day++) {
            history.pass(Duration.ofDays(1));
            last = backUp(history);
        }

        assertThat(pieceBytes()).isBetween(100L, 300L);
        assertRestores(RestorePoint.ofBackup(last.id()), history.segmentFiles());
    }

    @Test
    void aBackupDoesNotRelyOnPiecesThatAnotherNodeHasJustPruned() throws IOException {
        produce(history, 0, 100);
        Backup old = backUp(history);
        target.beforePut = name -> {
            if (name.endsWith("/" + StoredSegment.LIST)) {
                target.beforePut = _ -> {};
                prune(old);
            }
        };

        assertRestores(RestorePoint.ofBackup(backUp(history).id()), history.segmentFiles());
    }

    private void prune(Backup backup) {
        try {
            for (String name : backup.files()) {
                files.delete(name);
            }
            assertThat(StoredSegment.ofGroup(files, backup.incarnation()).deleteUnused())
                    .isTrue();
            assertThat(named(PIECES)).isEmpty();
        } catch (IOException failed) {
            throw new AssertionError(failed);
        }
    }
}
