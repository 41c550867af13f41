// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Bytes;
import io.meridian.engine.apply.SleepFile;
import io.meridian.engine.database.SleepingKeys;
import io.meridian.store.segment.LostSegments;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Backs up and recovers groups whose databases are asleep. */
final class SleeperBackupsTest extends BackupFixture {
    private static final int DATABASES = 12;
    private static final String VALUE = "v".repeat(10_000);

    @BeforeEach
    void fill() {
        history.allowSleep();
        for (int database = 1; database <= DATABASES; database++) {
            history.runIn(database, "SET a " + VALUE, "SET n " + database);
            history.sleep(database);
        }
    }

    private Backup backUp(History source) {
        try {
            return new GroupBackups(files, POLICY, Map.of(), List::of).backUp(source, ProgressListener.NONE);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private void change(int database) {
        history.runIn(database, "INCR n");
        history.sleep(database);
    }

    private void requireIntact(Backup backup) throws IOException {
        try (Recovery.Recovered recovered = recover(RestorePoint.ofBackup(backup.id()))) {
            readSleepers(recovered);
            assertThat(recovered.state().residency().sleepingCount()).isEqualTo(backup.sleepers());
        }
    }

    @Test
    void eachFileIsUploadedOnceAndDeletedWithTheLastBackupThatNeedsIt() throws Exception {
        Backup first = backUp(history);
        change(1);
        history.pass(Duration.ofDays(1));
        Backup second = backUp(history);

        assertThat(named("/sleeping/")).hasSize(DATABASES + 1);
        requireIntact(first);
        requireIntact(second);

        for (int day = 0; day < 4; day++) {
            history.pass(Duration.ofDays(1));
            requireIntact(backUp(history));
        }
        assertThat(named(first.id() + "/")).isEmpty();
        assertThat(named("/sleeping/")).hasSize(DATABASES);
    }

    @Test
    void backupsGoOnButNoneIsDeletedWhileAKeyIsMissing() throws Exception {
        Backup first = backUp(history);
        target.ofMissingKey = first.id();

        for (int day = 0; day < 5; day++) {
            history.pass(Duration.ofDays(1));
            requireIntact(backUp(history));
        }

        target.ofMissingKey = "no file";
        requireIntact(first);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/sleepers", "/description"})
    void aBackupKeepsItsFilesWhileAnotherLeaderPrunesTheBackupThatUploadedThem(String step) throws Exception {
        Backup first = backUp(history);
        History awake = history.upTo(history.appliedIndex());
        // The other leader has no sleeping database, and its retention removes the first backup.
        target.beforePut = name -> {
            if (name.endsWith(step)) {
                target.beforePut = _ -> {};
                for (int i = 0; i < 3; i++) {
                    awake.pass(Duration.ofHours(1));
                    pruneEarly(awake);
                }
            }
        };
        history.pass(Duration.ofHours(5));

        Backup overlapping = backUp(history);

        assertThat(named(first.id() + "/")).isEmpty();
        requireIntact(overlapping);
    }

    private static void readSleepers(Recovery.Recovered recovered) throws IOException {
        for (SleepingKeys stub : recovered.state().residency().sleepers()) {
            if (!recovered.sleepers().isLost(stub)) {
                try (InputStream in = recovered.sleepers().open(stub)) {
                    SleepFile.check(in, stub);
                }
            }
        }
    }

    @Test
    void largeDatabasesThatTheArchiveFillsInTurnSleepAsTheyDidOnTheNode() throws Exception {
        Leader leader = new Leader(history);
        for (int database = 101; database <= 106; database++) {
            history.runIn(database, "SETRANGE k 400000 x");
        }
        history.runIn(101, "APPEND k y");
        leader.work();
        residentBytesMax = 1_000_000;

        try (Recovery.Recovered recovered = recover(RestorePoint.NEWEST)) {
            assertThat(recovered.digest()).isEqualTo(history.digestAt(history.appliedIndex()));
            assertThat(recovered.state().residentBytes()).isLessThanOrEqualTo(residentBytesMax * 9 / 8);
            assertThat(recovered.state().residency().stubOf(101)).isNull();
        }
    }

    private void pruneEarly(History source) {
        BackupPolicy brief = new BackupPolicy(Duration.ofDays(1), Duration.ofSeconds(10), Duration.ofMinutes(1));
        try {
            var _ = new GroupBackups(files, brief, Map.of(), List::of).backUp(source, ProgressListener.NONE);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Test
    void archivedEntriesWakeTheirDatabasesWithinTheMemoryLimit() throws Exception {
        Leader leader = new Leader(history);
        Random random = new Random(SEED);
        for (int i = 0; i < 100; i++) {
            history.runIn(1 + random.nextInt(DATABASES), "INCR n");
        }
        leader.work();
        residentBytesMax = 50_000;

        try (Recovery.Recovered recovered = recover(RestorePoint.NEWEST)) {
            assertThat(recovered.digest()).isEqualTo(history.digestAt(history.appliedIndex()));
            assertThat(recovered.state().memoryBytes()).isGreaterThan(2 * residentBytesMax);
            assertThat(recovered.state().residentBytes()).isLessThanOrEqualTo(residentBytesMax);

            recovered.sleepers().sleepAgain(recovered.state());

            assertThat(recovered.state().residency().sleepingCount()).isEqualTo(DATABASES);
            assertThat(recovered.state().digest().toString()).isEqualTo(recovered.digest());
            readSleepers(recovered);
        }
        assertThat(folder.resolve("scratch")).isEmptyDirectory();
    }

    @Test
    void aDamagedOrMissingFileIsNamedAndAMissingOneIsUploadedAgain() throws Exception {
        Leader leader = new Leader(history);
        Backup first = reaches().getFirst().backup();
        change(3);
        leader.work();
        Path file = named("/sleeping/db-3-").getFirst();
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);

        assertThatThrownBy(() -> requireIntact(first)).hasMessageContainingAll("is damaged", "sleeping database 3");
        refuses(RestorePoint.NEWEST, file.getFileName() + " is damaged");

        Path other = named("/sleeping/db-4-").getFirst();
        Files.delete(other);
        refuses(RestorePoint.NEWEST, other.getFileName() + " is missing");
        requireIntact(backUp(history));
    }

    @Test
    void aFileThatIsDamagedOnEveryNodeIsLeftOutUntilItIsRepaired() throws Exception {
        history.lostSleepers.add(3);

        Backup partial = backUp(history);

        assertThat(reaches().getFirst().backup().lostSleepers()).containsExactly(3);
        requireIntact(partial);
        try (Recovery.Recovered recovered = recover(RestorePoint.NEWEST)) {
            assertThat(recovered.sleepers().describeLost(recovered.state()))
                    .get()
                    .asString()
                    .contains("[3]");
        }

        history.lostSleepers.clear();
        assertThat(backUp(history).omissions()).isEmpty();
        assertThat(named("/sleeping/")).hasSize(DATABASES);
    }

    @Test
    void theLastBackupWithADamagedDatabaseIsKeptAndPreferred() throws Exception {
        Leader leader = new Leader(history);
        Backup complete = reaches().getFirst().backup();
        change(3);
        history.lostSleepers.add(3);

        for (int day = 0; day < 6; day++) {
            history.pass(Duration.ofDays(1));
            leader.write(1);
        }

        assertThat(reaches().getLast().backup().lostSleepers()).containsExactly(3);
        try (Recovery.Recovered recovered = recover(RestorePoint.NEWEST)) {
            assertThat(recovered.backup()).isEqualTo(complete);
            assertThat(recovered.digest()).isEqualTo(history.digestAt(history.appliedIndex()));
            assertThat(recovered.sleepers().describeLost(recovered.state())).isEmpty();
        }
    }

    @Test
    void aFailedBackupLeavesNoFile() throws Exception {
        target.putsLeft = 6;

        assertThatThrownBy(() -> backUp(history)).hasMessageContaining("it is away");

        assertThat(named("/")).isEmpty();
    }

    @Test
    void storedFormatsStayReadable() {
        Backup.Names names = new Backup.Names(1, "20260301T000000Z-abcdef");
        String earlier = "00050a" + "0000000000000007" + "0164" + "010209" + "01000161";

        assertThat(Backup.decoded(names, hex(earlier)))
                .isEqualTo(new Backup(
                        1,
                        names.id(),
                        0,
                        new Position(5, 10),
                        7,
                        "d",
                        1,
                        2,
                        9,
                        Map.of(0, "a"),
                        0,
                        0,
                        LostSegments.NONE,
                        List.of(),
                        LostKeys.NONE));
        assertThat(Backup.decoded(names, hex(earlier + "03")).sleepers()).isEqualTo(3);
        assertThat(SleeperFile.decoded(hex("0161016205"))).containsExactly(new SleeperFile("a", "b", 5));
    }

    private static Bytes hex(String digits) {
        return Bytes.of(HexFormat.of().parseHex(digits));
    }
}
