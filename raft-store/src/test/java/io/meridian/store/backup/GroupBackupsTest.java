// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.family.AllCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** What leaders write to a folder, read back by {@link Recovery} and compared with their history. */
final class GroupBackupsTest extends BackupFixture {
    @Test
    void everyIndexAndTimeIsRecoveredAcrossLeadersWhoseSegmentsOverlap() throws IOException {
        Random random = new Random(SEED);
        Leader leader = new Leader(history);
        long first = history.appliedIndex();
        for (int term = 11; term < 16; term++) {
            leader.write(1 + random.nextInt(5));
            history.write(random.nextInt(4));
            history.elect(term);
            Leader next = new Leader(history);
            next.write(random.nextInt(3));
            history.write(1);
            // The previous leader notices late that it has been deposed.
            leader.leaderWork.end();
            leader = next;
        }
        leader.work();

        assertThat(history.saves()).isEqualTo(1);
        for (long index = first; index <= history.appliedIndex(); index++) {
            recovers(RestorePoint.ofIndex(index), history, index);
            assertThat(recover(at(history.millisAt(index) + 999)).digest()).isEqualTo(history.digestAt(index));
        }
        recovers(RestorePoint.NEWEST, history, history.appliedIndex());
        refuses(RestorePoint.ofIndex(first - 1), "there is no complete backup");
        refuses(RestorePoint.ofIndex(history.appliedIndex() + 1), "there is no complete backup");
        refuses(at(history.millisAt(first) - 1), "there is no complete backup from before");
        Instant earliest = Instant.ofEpochMilli(reaches().getFirst().backup().millis());
        refuses(RestorePoint.ofTime(earliest.minusMillis(1)), "the earliest possible time is " + earliest);
        recovers(RestorePoint.ofTime(earliest), history, first);
    }

    @Test
    void aRestoreTimeIsWallClockTimeEvenIfGroupTimeIsAhead() throws IOException {
        Leader leader = new Leader(history);
        history.pass(Duration.ofHours(1));
        history.setAgreedClockBack(Duration.ofHours(1));
        long applied = history.appliedIndex();
        leader.write(3);

        recovers(at(history.millisAt(applied)), history, applied);
        recovers(at(history.millisAt(applied + 2)), history, applied + 2);
        assertThat(reaches().getFirst().untilMillis()).isEqualTo(history.agreedClockMillis());
    }

    @Test
    void aSegmentUploadedLateIsDatedByItsEntries() throws IOException {
        Leader leader = new Leader(history);
        history.write(3);
        long written = history.appliedIndex();
        history.elect(11);
        history.pass(Duration.ofHours(1));
        history.setAgreedClockBack(Duration.ofHours(1));

        leader.work();

        recovers(at(history.millisAt(written - 2)), history, written - 2);
    }

    /** Otherwise everything written after a clock had been ahead would be silently omitted. */
    @Test
    void aTimeThatOccurredTwiceIsNotGuessed() throws IOException {
        Leader leader = new Leader(history);
        long beforeLeap = history.appliedIndex();
        history.pass(Duration.ofHours(1));
        leader.write(1);
        history.setAgreedClockBack(Duration.ofHours(1));
        leader.write(3);

        refuses(at(history.agreedClockMillis()), "--index " + beforeLeap);
        refuses(at(history.agreedClockMillis()), "--index " + history.appliedIndex());
    }

    @Test
    void aSegmentIsUploadedWhenFullOrDueAndLargeStatesAreSplit() throws IOException {
        Leader leader = new Leader(history);
        long archived = leader.backups.archivedMillis();
        history.write(1);
        leader.leaderWork.tick(leader.nanos + POLICY.archiveInterval().toNanos() - 1);
        assertThat(leader.backups.archivedMillis()).isEqualTo(archived);
        assertThat(recover(RestorePoint.NEWEST).index()).isEqualTo(history.appliedIndex() - 1);

        history.run("SET large " + "x".repeat(GroupFiles.FILE_BYTES.standard()));
        leader.leaderWork.tick(leader.nanos + 1);
        assertThat(leader.backups.archivedMillis()).isEqualTo(history.agreedClockMillis());
        recovers(RestorePoint.NEWEST, history, history.appliedIndex());

        Backup large = leader.backups.backUp(history, ProgressListener.NONE);
        assertThat(large.snapshotParts()).isEqualTo(2);
        recovers(RestorePoint.ofBackup(large.id()), history, large.position().index());
    }

    @Test
    void aLostEndOfTheArchiveIsNoticedAndWrittenAgain() throws IOException {
        Leader leader = new Leader(history);
        leader.write(3);
        long kept = history.appliedIndex();
        List<Path> before = named("/log/");
        leader.write(2);
        history.elect(11);
        leader.write(2);
        assertThat(named("/end/")).hasSize(1);
        for (Path segment : named("/log/")) {
            if (!before.contains(segment)) {
                Files.delete(segment);
            }
        }

        refuses(RestorePoint.NEWEST, "the archive has lost its end");
        refuses(at(history.agreedClockMillis()), "does not cover");
        recovers(RestorePoint.ofIndex(kept), history, kept);

        history.elect(12);
        new Leader(history).work();
        recovers(RestorePoint.NEWEST, history, history.appliedIndex());
    }

    @Test
    void aBackupAfterALostEndIsComplete() throws IOException {
        Leader leader = new Leader(history);
        leader.write(3);
        for (Path segment : named("/log/")) {
            Files.delete(segment);
        }

        Backup later = leader.backups.backUp(history, ProgressListener.NONE);

        recovers(RestorePoint.NEWEST, history, later.position().index());
    }

    @Test
    void theArchiveCatchesUpAfterATargetOutage() throws IOException {
        Leader leader = new Leader(history);
        long archived = leader.backups.archivedMillis();
        target.putsLeft = 0;
        leader.write(3);
        history.elect(11);
        leader.write(3);
        assertThat(leader.backups.archivedMillis()).isEqualTo(archived);

        target.putsLeft = Integer.MAX_VALUE;
        history.pass(Duration.ofMinutes(5));
        leader.work();

        assertThat(leader.backups.archivedMillis()).isEqualTo(history.agreedClockMillis());
        assertThat(leader.backups.gaps()).isZero();
        assertThat(history.saves()).isEqualTo(1);
        recovers(RestorePoint.NEWEST, history, history.appliedIndex());
    }

    @Test
    void aNewLeaderResumesIfItsLogWasCompactedExactlyAtTheArchivesEnd() throws IOException {
        new Leader(history).write(3);
        long archived = history.appliedIndex();
        history.write(2);
        history.compactUpTo(archived);
        history.elect(11);

        Leader next = new Leader(history);

        assertThat(next.backups.gaps()).isZero();
        recovers(RestorePoint.ofIndex(archived + 1), history, archived + 1);
    }

    /** A manual backup is what an operator tries first, and every snapshot compacts the log. */
    @Test
    void aManualBackupSavesNoSnapshotUntilAFailingArchiveHasCaughtUp() throws IOException {
        Leader leader = new Leader(history);
        target.putsLeft = 0;
        leader.write(3);
        long written = history.appliedIndex();

        assertThatThrownBy(() -> leader.backups.backUp(history, ProgressListener.NONE))
                .hasMessage("it is away");
        assertThat(history.saves()).isEqualTo(1);

        target.putsLeft = Integer.MAX_VALUE;
        var _ = leader.backups.backUp(history, ProgressListener.NONE);
        recovers(RestorePoint.ofIndex(written), history, written);
    }

    @Test
    void aBackupAheadOfTheArchiveIsDistinguishedFromAGap() throws IOException {
        Leader leader = new Leader(history);
        leader.write(3);
        long archived = history.appliedIndex();
        history.write(5);
        var _ = leader.backups.backUp(history, ProgressListener.NONE);

        assertThat(reaches()).extracting(Inventory.Coverage::mayCatchUp).containsExactly(true, false);
        refuses(at(history.millisAt(archived + 2)), "not be archived yet");

        leader.work();

        assertThat(reaches()).noneMatch(reach -> reach.mayCatchUp() || reach.isBeforeGap());
    }

    @Test
    void aGapIsCountedIsNeverCrossedAndIsHealedByABackup() throws IOException {
        Leader leader = new Leader(history);
        leader.write(3);
        long before = history.appliedIndex();
        history.write(5);
        history.compact();
        target.putsLeft = 0;
        leader.work();
        // The target accepts segments after the gap, but no backup.
        target.putsLeft = 1;
        leader.write(1);

        assertThat(leader.backups.gaps()).isEqualTo(1);
        assertThat(leader.backups.archivedMillis()).isEqualTo(history.millisAt(before));
        refuses(RestorePoint.NEWEST, "--index " + before);
        recovers(RestorePoint.ofIndex(before), history, before);

        target.putsLeft = Integer.MAX_VALUE;
        leader.work();
        leader.write(2);

        assertThat(leader.backups.archivedMillis()).isEqualTo(history.agreedClockMillis());
        assertThat(reaches()).extracting(Inventory.Coverage::isBeforeGap).containsExactly(true, false);
        assertThat(reaches()).noneMatch(Inventory.Coverage::mayCatchUp);
        recovers(RestorePoint.NEWEST, history, history.appliedIndex());
        recovers(at(history.millisAt(before)), history, before);
        refuses(at(history.millisAt(before + 2)), "the last time before its gap");
        refuses(RestorePoint.ofIndex(before + 2), "there is no complete backup");
        // Even if the group had no database before the gap, since one may have been moved in.
        RestorePoint inGap = at(history.millisAt(before + 2));
        assertThatThrownBy(() ->
                        Recovery.recover(files, inGap, AllCommands.TABLE, ProgressListener.NONE, _ -> true, scratch()))
                .hasMessageContaining("the last time before its gap");
    }

    @Test
    void aGroupThatContinuesFromAnEarlierIndexIsNeverMixedWithItsLostHistory() throws IOException {
        Leader old = new Leader(history);
        long fork = history.appliedIndex() + 3;
        old.write(10);
        Backup lost = old.backups.backUp(history, ProgressListener.NONE);
        old.write(10);

        History promoted = history.upTo(fork);
        promoted.elect(20);
        Leader next = new Leader(promoted);
        next.write(14);
        // The old leader is partitioned, but still reaches the target.
        history.pass(Duration.ofMinutes(1));
        old.write(2);

        assertThat(next.backups.gaps()).isZero();
        recovers(RestorePoint.NEWEST, promoted, promoted.appliedIndex());
        for (long index = fork - 1; index <= promoted.appliedIndex(); index++) {
            recovers(RestorePoint.ofIndex(index), promoted, index);
        }
        assertThat(recover(at(lost.millis())).digest()).isEqualTo(promoted.digestAt(fork));
        recovers(
                new RestorePoint(Optional.of(lost.id()), OptionalLong.of(fork + 15), Optional.empty()),
                history,
                fork + 15);
    }

    @Test
    void theLastEpochIsRestoredAndKeptAlthoughAbandonedVotersHaveHigherTerms() throws IOException {
        new Leader(history).write(3);
        History givenUp = history.upTo(history.appliedIndex());
        History promoted = history.upTo(history.appliedIndex());
        givenUp.beginEpoch(5, 30);
        new Leader(givenUp).write(2);
        promoted.beginEpoch(6, 20);
        Leader leader = new Leader(promoted);
        leader.write(2);
        long early = promoted.appliedIndex();
        // A sole voter that restarts and can reach only the target.
        history.elect(1_000);
        Leader old = new Leader(history);
        old.write(9);
        var _ = old.backups.backUp(history, ProgressListener.NONE);

        recovers(RestorePoint.NEWEST, promoted, early);

        promoted.pass(Duration.ofDays(3));
        leader.work();
        recovers(RestorePoint.ofIndex(early), promoted, early);
        recovers(RestorePoint.NEWEST, promoted, promoted.appliedIndex());
    }

    @Test
    void aFailoverUndoneByAHigherVersionIsNotRestoredEvenWithoutLaterWrites() throws IOException {
        history.follow(3);
        Leader stays = new Leader(history);
        History undone = history.upTo(history.appliedIndex());
        stays.write(3);
        undone.beginEpoch(5, 30);
        Leader beyondCut = new Leader(undone);
        undone.follow(6);
        beyondCut.write(9);
        var _ = beyondCut.backups.backUp(undone, ProgressListener.NONE);
        recovers(RestorePoint.NEWEST, undone, undone.appliedIndex());

        // This side fails over the other side's group.
        history.follow(1_000_000);
        stays.work();

        long early = history.appliedIndex();
        recovers(RestorePoint.NEWEST, history, early);

        // The next leader does not know the latest version yet.
        History next = history.upTo(early);
        next.elect(11);
        next.follow(3);
        Leader leader = new Leader(next);
        leader.write(2);
        recovers(RestorePoint.NEWEST, next, next.appliedIndex());

        next.pass(Duration.ofDays(3));
        leader.work();
        recovers(RestorePoint.ofIndex(early), next, early);
        recovers(RestorePoint.NEWEST, next, next.appliedIndex());
        assertThat(Inventory.read(files).markers(1))
                .containsExactlyInAnyOrder(new EpochMarker(1, 0, 1_000_000), new EpochMarker(1, 5, 6));
    }

    @Test
    void anEarlierIncarnationIsNotTheNewestJustBecauseALaterOneHasNoCompleteBackup() throws IOException {
        new Leader(history).write(2);
        History again = new History(2, SEED);
        again.pass(Duration.ofHours(1));
        var _ = new Leader(again.started());

        Files.delete(named(GroupFiles.folderOf(2) + "backups/").getFirst());
        refuses(RestorePoint.NEWEST, "after a gap");
        for (Path segment : named(GroupFiles.folderOf(2) + "log/")) {
            Files.delete(segment);
        }
        refuses(RestorePoint.NEWEST, "after a gap");
        recovers(at(history.agreedClockMillis()), history, history.appliedIndex());
    }

    @Test
    void aDamagedNewerBackupIsSkippedAndReported() throws IOException {
        Leader leader = new Leader(history);
        Backup newer = leader.backups.backUp(history, ProgressListener.NONE);
        leader.write(1);
        assertThat(recover(RestorePoint.NEWEST).damage()).isEmpty();

        Files.delete(named(newer.id()).getLast());

        recovers(RestorePoint.NEWEST, history, history.appliedIndex());
        assertThat(recover(RestorePoint.NEWEST).damage().orElseThrow()).contains(newer.id(), "is missing");
    }

    @Test
    void aNewDatabaseTriggersOneBackupWhichAlsoNamesItForEarlierTimes() throws IOException {
        new Leader(history).write(2);
        long before = history.appliedIndex();
        Map<Integer, String> more = Map.of(0, "default", 1, "tenant");

        new Leader(history, more).write(1);
        new Leader(history, more).write(1);

        assertThat(history.saves()).isEqualTo(2);
        assertThat(recover(RestorePoint.ofIndex(before)).databases()).isEqualTo(more);
    }

    @Test
    void failuresAndHangsAreReportedWhileTheyLastAndTheNodeLeads() {
        Leader leader = new Leader(history);
        assertThat(leader.backups.errors(leader.nanos)).isEmpty();
        assertThat(leader.backups.errors(leader.nanos + Duration.ofHours(1).toNanos()))
                .singleElement()
                .asString()
                .contains("blocked archiving");

        target.putsLeft = 0;
        leader.write(1);
        assertThat(leader.backups.errors(leader.nanos))
                .singleElement()
                .asString()
                .contains("cannot be archived", "it is away");
        target.putsLeft = Integer.MAX_VALUE;
        leader.work();
        assertThat(leader.backups.errors(leader.nanos)).isEmpty();

        target.putsLeft = 0;
        history.pass(Duration.ofDays(1));
        leader.leaderWork.tick(++leader.nanos);
        leader.leaderWork.tick(++leader.nanos);
        assertThat(leader.backups.errors(leader.nanos))
                .singleElement()
                .asString()
                .contains("no new backup");
        leader.leaderWork.end();
        assertThat(leader.backups.errors(leader.nanos)).isEmpty();
    }

    @Test
    void aGroupWhoseOnlyBackupIsOfTheLostHistoryGetsANewOne() throws IOException {
        history.write(5);
        var _ = new Leader(history);

        History promoted = history.upTo(4);
        promoted.elect(20);
        new Leader(promoted).write(1);

        assertThat(promoted.saves()).isEqualTo(1);
        recovers(RestorePoint.NEWEST, promoted, promoted.appliedIndex());
    }

    @Test
    void aDamagedTruncatedMissingOrRenamedFileIsNeverUsed() throws IOException {
        Leader leader = new Leader(history);
        leader.write(2);
        long last = history.appliedIndex();
        byte[] other = Files.readAllBytes(named("/log/").getFirst());
        List<Path> needed = new ArrayList<>(named("/backups/"));
        needed.add(named("/log/").getLast());

        assertThat(needed).hasSize(4);
        for (Path file : needed) {
            byte[] complete = Files.readAllBytes(file);
            byte[] flipped = complete.clone();
            flipped[complete.length / 2] ^= 1;
            for (byte[] wrong : List.of(flipped, Arrays.copyOf(complete, complete.length - 1), new byte[0], other)) {
                Files.write(file, wrong);
                refuses(RestorePoint.ofIndex(last), file.endsWith("description") ? "no complete backup" : "is damaged");
            }
            Files.delete(file);
            refuses(RestorePoint.ofIndex(last), "no complete backup");
            Files.write(file, complete);
        }
        recovers(RestorePoint.ofIndex(last), history, last);
    }

    @Test
    void aBackupThatDoesNotMatchTheReplicasDigestIsRefused() {
        history.reportWrongDigest();
        var _ = new Leader(history);

        refuses(RestorePoint.NEWEST, "but the replica that it was made of had");
    }

    @Test
    void anInterruptedBackupDoesNotCountAndItsFilesAreDeleted() throws IOException {
        GroupBackups backups = new GroupBackups(files, POLICY, Map.of(), List::of);
        target.putsLeft = 2;
        assertThatThrownBy(() -> backups.backUp(history, ProgressListener.NONE)).hasMessage("it is away");
        assertThat(named("")).isEmpty();

        target.putsLeft = 2;
        target.deletes = false;
        assertThatThrownBy(() -> backups.backUp(history, ProgressListener.NONE)).hasMessage("it is away");
        assertThat(named("")).hasSize(2);
        assertThat(reaches()).isEmpty();
        assertThat(backups.succeededMillis()).isZero();

        target.putsLeft = Integer.MAX_VALUE;
        target.deletes = true;
        history.pass(Duration.ofDays(3));
        Backup complete = backups.backUp(history, ProgressListener.NONE);
        assertThat(named("/backups/")).hasSize(3).isEqualTo(named(complete.id()));
    }

    @Test
    void aFolderThatIsMissingOrNearlyFullIsNotWrittenTo() {
        Path missing = folder.resolve("not-mounted");

        assertThatThrownBy(() -> new FolderTarget(missing).put("a/b", new byte[1]))
                .hasMessageContaining("there is no folder");
        assertThatThrownBy(() -> new FolderTarget(folder, Long.MAX_VALUE).put("a/b", new byte[1]))
                .hasMessageContaining("would be left free");
        assertThat(folder).isEmptyDirectory();
    }
}
