// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.cold.ColdRecord;
import io.meridian.engine.cold.ValueVersion;
import io.meridian.engine.entry.Section;
import io.meridian.engine.family.AllCommands;
import io.meridian.proto.Epoch;
import io.meridian.proto.StoredDatabase;
import io.meridian.store.backup.Backup;
import io.meridian.store.backup.BackupPolicy;
import io.meridian.store.backup.FolderTarget;
import io.meridian.store.backup.GroupBackups;
import io.meridian.store.backup.GroupFiles;
import io.meridian.store.backup.Inventory;
import io.meridian.store.backup.ProgressListener;
import io.meridian.store.backup.RecoveredSleepers;
import io.meridian.store.backup.Recovery;
import io.meridian.store.backup.RestorePoint;
import io.meridian.store.cold.ColdFile;
import io.meridian.store.files.StoreException;
import io.meridian.store.log.Folders;
import io.meridian.store.memory.MemoryRules;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Backs up a replica whose cold file is damaged. */
final class DamagedColdBackupTest {
    private static final int KEYS = 40;
    private static final String VALUE = "v".repeat(1_000);
    private static final BackupPolicy BRIEF_RETENTION =
            new BackupPolicy(Duration.ofDays(1), Duration.ZERO, Duration.ofMillis(1));

    private final TestClient client = new TestClient();

    @TempDir
    private Path directory;

    private StoreCluster withColdValues(String... voters) throws IOException, StoreException {
        StoreCluster cluster = new StoreCluster(directory, List.of(voters), List.of());
        cluster.setUp(store -> store.databaseRules(
                0, new MemoryRules.DatabaseRules(Optional.empty(), Optional.empty(), Optional.of(true))));
        cluster.startAll();
        String[] lines = IntStream.range(0, KEYS)
                .mapToObj(i -> "SET k" + i + " " + VALUE)
                .toArray(String[]::new);
        assertThat(client.run(cluster, lines).replies()).noneMatch(Reply.Failure.class::isInstance);
        cluster.awaitEqualDigests();
        cluster.leader().sleep().cold().force(() -> true);
        cluster.compactLog();
        return cluster;
    }

    private static void damage(StoreCluster cluster, String key) throws IOException {
        ColdRecord record = cluster.leader()
                .state()
                .read(group -> Objects.requireNonNull(group.coldValues().stubOf(0, 0, Bytes.of(key))))
                .record();
        Path folder = cluster.groupDirectoryOf(cluster.leaderName()).resolve("cold");
        try (FileChannel file =
                FileChannel.open(folder.resolve(ColdFile.nameOf(record.file())), StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.allocate(8), record.offset() + 10);
        }
    }

    private static long keysOf(StoreCluster cluster) {
        return cluster.leader().state().read(GroupState::size);
    }

    private GroupFiles files() throws IOException {
        return new GroupFiles(
                new FolderTarget(Files.createDirectories(directory.resolve("target"))), "shop", StoreCluster.GROUP);
    }

    private GroupBackups backups() throws IOException {
        return new GroupBackups(files(), BRIEF_RETENTION, Map.of(), List::of);
    }

    private Backup backUp(StoreCluster cluster) throws IOException {
        return backups().backUp(cluster.leader().source(), ProgressListener.NONE);
    }

    /** With so little memory that the database would sleep. */
    private Recovery.Recovered recover(RestorePoint goal) throws IOException {
        RecoveredSleepers.Scratch scratch = new RecoveredSleepers.Scratch(directory.resolve("scratch"), 200_000, true);
        return Recovery.recover(files(), goal, AllCommands.TABLE, ProgressListener.NONE, _ -> false, scratch);
    }

    private List<Backup> stored() throws IOException {
        return Inventory.read(files()).coverages().stream()
                .map(Inventory.Coverage::backup)
                .toList();
    }

    @Test
    void aBackupLacksOnlyTheDamagedKeysAndTheLastCompleteOneIsKept() throws Exception {
        try (StoreCluster cluster = withColdValues("a")) {
            Backup complete = backUp(cluster);
            damage(cluster, "k7");
            damage(cluster, "k9");

            Backup partial = complete;
            for (int i = 0; i < 3; i++) {
                client.run(cluster, "INCR n");
                partial = backUp(cluster);
            }

            assertThat(partial.omissions()).singleElement().asString().contains("\"k7\" of database 0", "\"k9\"");
            assertThat(stored()).contains(complete, partial);
            try (Recovery.Recovered recovered = recover(RestorePoint.ofBackup(partial.id()))) {
                assertThat(recovered.state().size()).isEqualTo(keysOf(cluster));
                assertThat(recovered.state().coldValues().lostCount()).isEqualTo(2);
                assertThat(recovered.lostKeys().names())
                        .containsExactly("key \"k7\" of database 0", "key \"k9\" of database 0");
                assertThat(recovered.state().digest()).hasToString(recovered.digest());
            }

            client.run(cluster, "DEL k7", "SET k9 new");
            assertThat(backUp(cluster).omissions()).isEmpty();
        }
    }

    @Test
    @Tag("long")
    void aDatabaseWithALostValueStaysAwakeAndItsBackupsNameTheKey() throws Exception {
        try (StoreCluster cluster = withColdValues("a")) {
            Backup complete = backUp(cluster);
            Replica replica = cluster.leader();
            ValueVersion value =
                    replica.state().read(group -> group.coldValues().currentVersion(0, 0, Bytes.of("k7")));
            replica.batcher().add(new Section.LoseValues(List.of(value)), null);
            client.run(
                    cluster,
                    IntStream.range(0, KEYS)
                            .mapToObj(i -> "APPEND k" + i + " x")
                            .toArray(String[]::new));
            Await.until(
                    "no cold file is left",
                    () -> replica.sleep().cold().folder().isEmpty());

            assertThat(replica.sleep().sleep(0))
                    .hasValueSatisfying(reason -> assertThat(reason).contains("lost values"));
            assertThat(replica.storedDatabases()).anyMatch(StoredDatabase::getHasUnreadableValues);
            for (int i = 0; i < 3; i++) {
                client.run(cluster, "INCR n");
                assertThat(backUp(cluster).omissions())
                        .singleElement()
                        .asString()
                        .contains("\"k7\"");
            }
            assertThat(stored()).contains(complete);

            client.run(cluster, "DEL k7");
            assertThat(replica.storedDatabases()).noneMatch(StoredDatabase::getHasUnreadableValues);
            assertThat(replica.sleep().sleep(0)).isEmpty();
        }
    }

    @Test
    void archivedEntriesReplaceLostKeys() throws Exception {
        try (StoreCluster cluster = withColdValues("a")) {
            damage(cluster, "k7");
            damage(cluster, "k9");
            GroupBackups.LeaderWork leader = backups().lead(cluster.leader().source(), Runnable::run);
            leader.tick(0);
            client.run(cluster, "SET k7 new", "DEL k9");
            leader.end();

            assertThat(stored())
                    .singleElement()
                    .satisfies(backup -> assertThat(backup.lostKeys().count()).isEqualTo(2));
            try (Recovery.Recovered recovered = recover(RestorePoint.NEWEST)) {
                assertThat(recovered.lostKeys().isEmpty()).isTrue();
                assertThat(recovered.state().size()).isEqualTo(keysOf(cluster));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    @Tag("long")
    void aRestoreDoesNotApplyAWriteThatFailedAfterASkippedReplay(String nextArchiver) throws Exception {
        try (StoreCluster cluster = withColdValues("a")) {
            GroupBackups.LeaderWork before = backups().lead(cluster.leader().source(), Runnable::run);
            before.tick(0);
            client.run(cluster, "APPEND k7 x");
            before.end();
            cluster.crash("a");
            Path group = cluster.groupDirectoryOf("a");
            Folders.deleteAll(group.resolve("replay"));
            Map<Path, byte[]> intact = new HashMap<>();
            for (long id : ColdFile.idsIn(group.resolve("cold"))) {
                Path file = group.resolve("cold").resolve(ColdFile.nameOf(id));
                intact.put(file, Files.readAllBytes(file));
                Files.write(file, new byte[0]);
            }
            cluster.setUp(store -> store.sleep().cold().skipUnreadable(true));
            cluster.start("a");
            assertThat(client.run(cluster, "COPY k7 copy").replies()).allMatch(ValueVersion::isUnreadable);
            // The skip must be remembered across a restart.
            cluster.crash("a");
            // With the files put back, a new replica gets the old snapshot, and the log that was archived.
            for (Map.Entry<Path, byte[]> file : intact.entrySet()) {
                Files.write(file.getKey(), file.getValue());
            }
            cluster.start("a");
            client.run(cluster, "INCR n");
            if (nextArchiver.equals("b")) {
                cluster.addLearner("b");
                cluster.want(List.of("a", "b"), Epoch.getDefaultInstance());
                Replica joined = cluster.start("b").replica();
                Await.until("it votes", () -> joined.members().report(false).getVotes());
                cluster.lead("b");
            }

            GroupBackups.LeaderWork after = backups().lead(cluster.leader().source(), Runnable::run);
            after.tick(0);
            client.run(cluster, "INCR m");
            after.end();

            try (Recovery.Recovered recovered = recover(RestorePoint.NEWEST)) {
                assertThat(recovered.state().size()).isEqualTo(keysOf(cluster));
            }
        }
    }

    @Test
    @Tag("long")
    void aPeerSuppliesTheValue() throws Exception {
        try (StoreCluster cluster = withColdValues("a", "b", "c")) {
            damage(cluster, "k7");

            Backup backup = backUp(cluster);

            assertThat(backup.omissions()).isEmpty();
            try (Recovery.Recovered recovered = recover(RestorePoint.ofBackup(backup.id()))) {
                assertThat(recovered.state().size()).isEqualTo(keysOf(cluster));
            }
        }
    }
}
