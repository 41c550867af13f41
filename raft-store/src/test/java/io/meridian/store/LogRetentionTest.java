// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.family.AllCommands;
import io.meridian.proto.Epoch;
import io.meridian.proto.EpochEnd;
import io.meridian.store.backup.BackupPolicy;
import io.meridian.store.backup.FolderTarget;
import io.meridian.store.backup.GroupBackups;
import io.meridian.store.backup.GroupFiles;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.log.Folders;
import io.meridian.store.lost.LostFolder;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replicas keep the entries that another region or the archive lacks, however many snapshots they save. */
final class LogRetentionTest {
    private static final List<String> VOTERS = List.of("a", "b", "c");

    @TempDir
    Path directory;

    private final TestClient client = new TestClient();

    private StoreCluster twoRegions(List<String> voters) {
        StoreCluster cluster = new StoreCluster(directory, voters, List.of("far"));
        cluster.regions(Map.of("a", "home", "b", "home", "c", "home", "far", "away"), false);
        return cluster;
    }

    /** Writes a key, and has each of the running nodes save a snapshot with it. */
    private void writeAndSave(StoreCluster cluster, String key) {
        client.run(cluster, "SET " + key + " v");
        long index = cluster.leader().appliedIndex();
        for (Replica replica : cluster.replicas()) {
            Await.until("a snapshot is saved", () -> {
                CompletableFuture<Boolean> saved = new CompletableFuture<>();
                if (replica.appliedIndex() < index) {
                    return false;
                }
                replica.snapshot(saved::complete);
                return saved.join();
            });
        }
    }

    private static Set<Long> retainedOn(StoreCluster cluster, String node) {
        return ReplicaFolder.snapshotsIn(cluster.groupDirectoryOf(node).resolve("retained"));
    }

    /** Stops the other region once it has everything, and returns the epoch of a finished failover to it. */
    private Epoch loseOtherRegion(StoreCluster cluster, List<String> voters) {
        writeAndSave(cluster, "first");
        writeAndSave(cluster, "second");
        voters.forEach(node -> Await.until(
                "nothing is retained", () -> retainedOn(cluster, node).isEmpty()));
        Epoch epoch = Epoch.newBuilder()
                .setNumber(1)
                .addAllTerms(cluster.replica("far").members().report(true).getTermsList())
                .addEarlier(EpochEnd.newBuilder()
                        .setIndex(cluster.replica("far").raft().getLastLogIndex()))
                .build();
        cluster.stop("far");
        return epoch;
    }

    private static LostFolder setAside(StoreCluster cluster, String node) throws Exception {
        cluster.start(node);
        cluster.stop(node);
        return LostFolder.allIn(cluster.directoryOf(node)).getFirst();
    }

    /** The keys that a replay would write. */
    private static List<String> keysIn(LostFolder folder) throws IOException {
        List<String> keys = new ArrayList<>();
        folder.<IOException>read(
                AllCommands.TABLE,
                (write, _) -> write.commands()
                        .forEach(command -> keys.add(command.args().textAt(1))));
        return keys;
    }

    @Test
    @Tag("long")
    void everyVoterHasAllLostWritesAndTheirOutcomesAfterElectionsRestartsAndASnapshotInstall() throws Exception {
        try (StoreCluster cluster = twoRegions(VOTERS)) {
            cluster.startAll();
            cluster.lead("a");
            client.run(cluster, "SET text v");
            // So far behind that it needs a snapshot.
            cluster.stop("c");
            Epoch epoch = loseOtherRegion(cluster, List.of("a", "b"));

            client.run(cluster, "INCR text");
            List<String> lost = List.of("k0", "k1", "k2", "k3", "k4", "k5", "k6");
            lost.subList(0, 4).forEach(key -> writeAndSave(cluster, key));
            cluster.start("c");
            writeAndSave(cluster, "k4");
            for (String node : VOTERS) {
                cluster.crash(node);
                cluster.start(node);
            }
            cluster.lead("c");
            writeAndSave(cluster, "k5");
            writeAndSave(cluster, "k6");
            Await.until(
                    "two snapshots are retained", () -> retainedOn(cluster, "c").size() == 2);
            VOTERS.forEach(cluster::stop);

            cluster.want(List.of("far"), epoch);
            for (String node : VOTERS) {
                LostFolder folder = setAside(cluster, node);
                assertThat(folder.checkOutcomes(AllCommands.TABLE, _ -> true))
                        .as(node)
                        .isEmpty();
                assertThat(keysIn(folder)).as(node).isEqualTo(lost);
                assertThat(folder.lacksWrites()).as(node).isFalse();
            }
        }
    }

    @Test
    void aRegionThatReturnsCatchesUpAndTheOldSnapshotsGo() throws Exception {
        try (StoreCluster cluster = twoRegions(List.of("a"))) {
            cluster.startAll();
            long lastShared = loseOtherRegion(cluster, List.of("a")).getTerms(0).getIndex();
            List.of("k0", "k1", "k2").forEach(key -> writeAndSave(cluster, key));
            assertThat(cluster.leader().source().entry(lastShared + 1)).isPresent();

            cluster.start("far");

            Await.until("nothing is retained", () -> retainedOn(cluster, "a").isEmpty());
            Await.until(
                    "the log is compacted",
                    () -> cluster.leader().source().entry(lastShared + 1).isEmpty());
            cluster.awaitEqualDigests();
        }
    }

    @Test
    void pastTheBoundTheLogIsCompactedAndTheFolderSaysSo() throws Exception {
        try (StoreCluster cluster = twoRegions(List.of("a"))) {
            cluster.tuning(cluster.tuning().withSnapshots(StoreCluster.cadence(100_000)));
            cluster.startAll();
            Epoch epoch = loseOtherRegion(cluster, List.of("a"));
            for (int i = 0; i < 8; i++) {
                client.run(cluster, "SET large " + "x".repeat(60_000));
                writeAndSave(cluster, "k" + i);
            }
            long firstLost = epoch.getTerms(0).getIndex() + 1;
            Await.until(
                    "the log is compacted",
                    () -> cluster.leader().source().entry(firstLost).isEmpty());
            cluster.stop("a");

            cluster.want(List.of("far"), epoch);
            LostFolder folder = setAside(cluster, "a");

            assertThat(keysIn(folder)).contains("k7").doesNotContain("k0");
            assertThat(folder.lacksWrites()).isTrue();
            assertThat(asOfVersion030(cluster, folder).lacksWrites()).isTrue();
        }
    }

    @Test
    void aCompleteFolderOfAnEarlierVersionIsRecognized() throws Exception {
        try (StoreCluster cluster = twoRegions(List.of("a"))) {
            cluster.startAll();
            Epoch epoch = loseOtherRegion(cluster, List.of("a"));
            client.run(cluster, "SET k v");
            cluster.stop("a");
            cluster.want(List.of("far"), epoch);

            assertThat(asOfVersion030(cluster, setAside(cluster, "a")).lacksWrites())
                    .isFalse();
        }
    }

    /** Removes what that version did not write, and restarts the node. */
    private static LostFolder asOfVersion030(StoreCluster cluster, LostFolder folder) throws Exception {
        Files.delete(folder.path().resolve("coverage"));
        Folders.deleteAll(folder.path().resolve("replica/retained"));
        return setAside(cluster, "a");
    }

    @Test
    @Tag("long")
    void anElectionDuringAnOutageOfTheBackupTargetLeavesNoGap() throws Exception {
        GroupFiles files = new GroupFiles(
                new FolderTarget(Files.createDirectories(directory.resolve("target"))), "shop", StoreCluster.GROUP);
        BackupPolicy policy = new BackupPolicy(Duration.ofDays(1), Duration.ofSeconds(1), Duration.ofDays(2));
        GroupBackups backups = new GroupBackups(files, policy, Map.of(), List::of);
        try (StoreCluster cluster = new StoreCluster(directory, VOTERS, List.of())) {
            cluster.archived();
            cluster.startAll();
            writeAndSave(cluster, "first");
            GroupBackups.LeaderWork before = backups.lead(cluster.leader().source(), Runnable::run);
            before.tick(0);
            client.run(cluster, "SET archived v");
            before.end();

            // Nothing is archived meanwhile.
            List.of("k0", "k1", "k2").forEach(key -> writeAndSave(cluster, key));
            cluster.crash(cluster.leaderName());
            writeAndSave(cluster, "k3");
            backups.lead(cluster.leader().source(), Runnable::run).tick(0);

            assertThat(backups.gaps()).isZero();
            for (String node : VOTERS) {
                Await.until(
                        "nothing is retained",
                        () -> !cluster.isRunning(node)
                                || retainedOn(cluster, node).isEmpty());
            }
        }
    }
}
