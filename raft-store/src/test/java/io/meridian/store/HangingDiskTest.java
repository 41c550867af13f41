// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Reply;
import io.meridian.engine.family.AllCommands;
import io.meridian.store.common.Membership;
import io.meridian.store.common.ReplicaStatus;
import io.meridian.store.disk.PeerDisks;
import io.meridian.store.files.SmallDisk;
import io.meridian.testkit.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replicas on a disk that blocks all writers, like a detached volume. */
final class HangingDiskTest {
    private static final int ELECTION_MILLIS = 1_000;

    @TempDir
    Path directory;

    @Test
    @Tag("long")
    void aKeyExtendedInTimeIsNotReadAsExpiredWhileTheWriteWaitsForTheDisk() throws Exception {
        try (SmallDisk disk = SmallDisk.mountOnDevice(directory.resolve("b"), 700);
                StoreCluster cluster = new StoreCluster(directory, List.of("a", "b"), List.of())) {
            cluster.tuning(cluster.tuning().withElectionTimeoutMillis(3 * ELECTION_MILLIS));
            cluster.prefer("a");
            cluster.startAll();
            cluster.lead("a");
            Replica leader = cluster.replica("a");
            TestClient client = new TestClient();
            client.run(cluster, "SET k v PX 1500");
            long longAfterMicros = leader.agreedClockMicros() + 2_200_000;
            CompletableFuture<TestClient.Result> kept;
            CompletableFuture<Reply> read;

            try (SmallDisk.Hanging _ = disk.hang()) {
                kept = client.send(leader, "PERSIST k");
                Await.until("its end is long past", () -> leader.agreedClockMicros() > longAfterMicros);
                long misses = leader.counters().misses();
                read = TestClient.readLinearizable(leader, "GET k");
                Await.until(
                        "it has looked",
                        () -> read.isDone() || leader.counters().misses() > misses);
            }

            // On a busy machine the write may have come too late, and the read may have failed.
            var _ = TestClient.get(kept);
            Reply lasting = TestClient.newest(cluster.leader(), "GET k");
            assertThat(TestClient.get(read.exceptionally(_ -> lasting))).isEqualTo(lasting);
        }
    }

    @Test
    @Tag("long")
    void aStreamOfWritesOutlastsAFollowerWhoseDiskHangs() throws Exception {
        try (SmallDisk disk = SmallDisk.mountOnDevice(directory.resolve("b"), 700);
                StoreCluster cluster = new StoreCluster(directory, List.of("a", "b", "c"), List.of())) {
            cluster.prefer("a");
            cluster.startAll();
            cluster.lead("a");
            TestClient client = new TestClient();
            Runnable writes = () -> IntStream.range(0, 100).forEach(_ -> client.run(cluster, "INCR n"));
            writes.run();

            try (SmallDisk.Hanging _ = disk.hang()) {
                writes.run();
                assertThat(TestClient.newest(cluster.leader(), "GET n")).isEqualTo(Reply.Bulk.of("200"));
            }

            writes.run();
            cluster.awaitEqualDigests();
        }
    }

    @Test
    void aLeaderWhoseDiskHangsTransfersLeadershipUntilItRecovers() throws Exception {
        try (SmallDisk disk = SmallDisk.mountOnDevice(directory.resolve("a"), 700);
                StoreCluster cluster = new StoreCluster(directory, List.of("a", "b", "c"), List.of())) {
            cluster.tuning(cluster.tuning().withElectionTimeoutMillis(ELECTION_MILLIS));
            cluster.prefer("a");
            cluster.startAll();
            Replica hanging = cluster.replica("a");
            cluster.lead("a");
            TestClient client = new TestClient();
            client.run(cluster, "SET k before");
            Membership elsewhere = new Membership("elsewhere/0", List.of("b"), List.of("a"));
            var _ = cluster.running("b").store().start(elsewhere);
            Replica learner = cluster.running("a").store().start(elsewhere);
            Await.until("the node has a copy of another group", learner::isServing);
            // The copy could not store that entry on the hanging disk, and so would stay behind.
            Await.until(
                    "that group's feature level is raised",
                    () -> learner.featureLevel() == AllCommands.TABLE.levels().highest());

            try (SmallDisk.Hanging _ = disk.hang()) {
                Await.until("another voter leads", () -> {
                    client.run(cluster, "INCR n");
                    return !hanging.isLeader();
                });
                client.run(cluster, "SET k meanwhile");

                // The rest of the node keeps working: the transfer took longer than this.
                Await.until("the other group's copy is fresh", () -> learner.stalenessMillis() < ELECTION_MILLIS);
                CompletableFuture<Boolean> isApplied = new CompletableFuture<>();
                var _ = hanging.whenApplied(1L << 60, 0, isApplied::complete);
                assertThat(TestClient.get(isApplied)).isFalse();
                assertThat(hanging.status().role()).isEqualTo(ReplicaStatus.Role.FOLLOWER);
            }

            Await.until("its disk works, and it is not preferred so soon", () -> {
                String leader = cluster.replica("b").isLeader() ? "b" : "c";
                PeerDisks disks = cluster.running(leader).store().peerDisks();
                return disks.shouldNotLead("a") && !disks.refusesWrites("a");
            });
            Await.until("it can lead again when it is told to", () -> {
                if (!hanging.isLeader()) {
                    var _ = cluster.leader()
                            .transferLeadership(Optional.of("a"), Duration.ofMillis(2L * ELECTION_MILLIS));
                }
                return hanging.isLeader();
            });
            assertThat(TestClient.newest(hanging, "GET k")).isEqualTo(Reply.Bulk.of("meanwhile"));
            cluster.awaitEqualDigests();
        }
    }
}
