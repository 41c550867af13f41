// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import static io.meridian.store.FullDiskTest.WRITES_MAX;
import static io.meridian.store.FullDiskTest.awaitTick;
import static io.meridian.store.FullDiskTest.set;
import static io.meridian.store.FullDiskTest.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.store.common.SnapshotCadence;
import io.meridian.store.files.SmallDisk;
import io.meridian.testkit.Await;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How a replica frees space on a nearly full disk. */
final class FreeingDiskSpaceTest {
    @TempDir
    Path directory;

    /** A client that filled a disk can empty it again, here by deleting the state; the log is at most half as large. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("long")
    void removalsFreeSpaceOnAFullDisk(boolean atOnce) throws Exception {
        try (SmallDisk disk = SmallDisk.mount(directory.resolve("disk"), 400);
                StoreCluster cluster = new StoreCluster(disk.folder(), List.of("a"), List.of())) {
            SnapshotCadence usual = new SnapshotCadence(256 * SmallDisk.MIB, 1L << 40, 50, 3_600_000);
            cluster.tuning(cluster.tuning().withSnapshots(usual).withFreeBytesMin(128 * SmallDisk.MIB));
            cluster.startAll();
            Replica leader = cluster.leader();
            TestClient client = new TestClient();
            int applied = write(client, leader, 0, WRITES_MAX);
            assertThat(applied).isBetween(10, WRITES_MAX - 1);

            if (atOnce) {
                client.run(cluster, "FLUSHALL");
            } else {
                for (int i = 0; i < applied; i++) {
                    client.run(cluster, "DEL k" + i);
                }
            }

            client.run(cluster, "SET k v");
        }
    }

    /** With this much space the node still accepts writes, but stops following other regions' groups. */
    @Test
    @Tag("long")
    void removalsFreeSpaceOnADiskThatIsOnlyShort() throws Exception {
        try (SmallDisk disk = SmallDisk.mount(directory.resolve("disk"), 400);
                StoreCluster cluster = new StoreCluster(disk.folder(), List.of("a"), List.of())) {
            cluster.tuning(cluster.tuning()
                    .withSnapshots(StoreCluster.cadence(1 << 30))
                    .withFreeBytesMin(64 * SmallDisk.MIB));
            cluster.startAll();
            TestClient client = new TestClient();
            for (int i = 0; i < 40; i++) {
                TestClient.untilApplied(cluster::leader, set(client, i, (int) SmallDisk.MIB));
            }
            CompletableFuture<Boolean> saved = new CompletableFuture<>();
            cluster.leader().snapshot(saved::complete);
            assertThat(TestClient.get(saved)).isTrue();
            disk.fill(110 * SmallDisk.MIB);
            long before = cluster.leader().appliedIndex();
            for (int i = 0; i < 12; i++) {
                awaitTick(cluster.leader());
            }
            assertThat(cluster.leader().source().entry(before - 1))
                    .as("what an archive may not have read")
                    .isPresent();

            client.run(cluster, "FLUSHALL");

            Await.until("there is space again", () -> disk.folder().toFile().getUsableSpace() > 128 * SmallDisk.MIB);
        }
    }

    /** Another snapshot does not fit, and without one JRaft would keep the log that the last snapshot covers. */
    @Test
    void aFullDiskWithALargeStateCompactsTheLogUpToItsSnapshot() throws Exception {
        try (SmallDisk disk = SmallDisk.mount(directory.resolve("disk"), 400);
                StoreCluster cluster = new StoreCluster(disk.folder(), List.of("a"), List.of())) {
            cluster.tuning(cluster.tuning()
                    .withSnapshots(StoreCluster.cadence(1 << 30))
                    .withFreeBytesMin(64 * SmallDisk.MIB));
            cluster.startAll();
            TestClient client = new TestClient();
            for (int i = 0; i < 100; i++) {
                TestClient.untilApplied(cluster::leader, set(client, i, (int) SmallDisk.MIB));
            }
            disk.fill(150 * SmallDisk.MIB);
            CompletableFuture<Boolean> saved = new CompletableFuture<>();
            cluster.leader().snapshot(saved::complete);
            client.run(cluster, "DEL k0");
            assertThat(TestClient.get(saved)).isTrue();

            client.run(cluster, "SET after snapshot");

            assertThat(cluster.leader().counters().snapshotsSaved()).isEqualTo(1);
        }
    }

    /** The learner would get the snapshot instead, if it ever accepted anything again. */
    @Test
    @Tag("long")
    void aFullDiskKeepsNoLogForALearnerThatAcceptsNothing() throws Exception {
        try (SmallDisk disk = SmallDisk.mount(directory.resolve("a"), 400);
                StoreCluster cluster = new StoreCluster(directory, List.of("a"), List.of("far"))) {
            cluster.tuning(cluster.tuning()
                    .withSnapshots(StoreCluster.cadence(1 << 30))
                    .withFreeBytesMin(64 * SmallDisk.MIB));
            cluster.startAll();
            TestClient client = new TestClient();
            client.run(cluster, "SET k v");
            Replica learner = cluster.replica("far");
            Await.until(
                    "it follows",
                    () -> learner.appliedIndex() >= cluster.leader().appliedIndex());
            learner.raft().shutdown();
            for (int i = 0; i < 100; i++) {
                TestClient.untilApplied(cluster::leader, set(client, i, (int) SmallDisk.MIB));
            }
            CompletableFuture<Boolean> saved = new CompletableFuture<>();
            cluster.leader().snapshot(saved::complete);
            assertThat(TestClient.get(saved)).isTrue();

            disk.fill(50 * SmallDisk.MIB);

            Await.until("there is space again", () -> disk.folder().toFile().getUsableSpace() > 100 * SmallDisk.MIB);
            client.run(cluster, "SET after cut");
        }
    }

    /** Integer sets are four times as large in a snapshot as in memory, so the next snapshot is no smaller. */
    @Test
    @Tag("long")
    void aLowDiskIsNotFilledWithSnapshotsThatFreeNothing() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a"), List.of())) {
            cluster.tuning(cluster.tuning().withSnapshots(StoreCluster.cadence(1 << 20)));
            cluster.startAll();
            TestClient client = new TestClient();
            String members = IntStream.range(0, 512).mapToObj(Integer::toString).collect(Collectors.joining(" "));
            client.run(cluster, "SADD s0 " + members);
            String[] copies =
                    IntStream.range(1, 5_000).mapToObj(i -> "COPY s0 s" + i).toArray(String[]::new);
            client.run(cluster, copies);
            CompletableFuture<Boolean> saved = new CompletableFuture<>();
            cluster.leader().snapshot(saved::complete);
            assertThat(TestClient.get(saved)).isTrue();
            cluster.stop("a");
            cluster.tuning(cluster.tuning().withFreeBytesMin(directory.toFile().getUsableSpace() / 2 * 3));
            cluster.start("a");
            Replica leader = cluster.leader();

            for (int i = 0; i < 12; i++) {
                client.run(cluster, "DEL s" + i);
                awaitTick(leader);
            }

            assertThat(leader.counters().snapshotsSaved()).isLessThanOrEqualTo(2);
        }
    }

    /** The log that the newest snapshot covers is kept for other replicas until the disk needs the space. */
    @Test
    @Tag("long")
    void aReplicaWithNothingToSaveCompactsItsLogWhenTheDiskIsLow() throws Exception {
        try (SmallDisk disk = SmallDisk.mount(directory.resolve("far"), 600);
                StoreCluster cluster = new StoreCluster(directory, List.of("a", "far"), List.of())) {
            cluster.tuning(cluster.tuning()
                    .withElectionTimeoutMillis(3_000)
                    .withSnapshots(StoreCluster.cadence(1 << 30))
                    .withFreeBytesMin(64 * SmallDisk.MIB));
            cluster.prefer("a");
            cluster.startAll();
            cluster.lead("a");
            TestClient client = new TestClient();
            for (int i = 0; i < 200; i++) {
                TestClient.untilApplied(cluster::leader, set(client, 0, (int) SmallDisk.MIB));
            }
            long last = cluster.leader().appliedIndex();
            Replica far = cluster.replica("far");
            Await.until("it follows", () -> far.appliedIndex() >= last);
            CompletableFuture<Boolean> saved = new CompletableFuture<>();
            far.snapshot(saved::complete);
            assertThat(TestClient.get(saved)).isTrue();

            disk.fill(60 * SmallDisk.MIB);

            Await.until("there is space again", () -> disk.folder().toFile().getUsableSpace() > 130 * SmallDisk.MIB);
            assertThat(cluster.leader().appliedIndex()).isEqualTo(last);
        }
    }
}
