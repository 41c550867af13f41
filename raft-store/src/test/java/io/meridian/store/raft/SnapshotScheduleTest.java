// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Bytes;
import io.meridian.engine.apply.SnapshotCursor;
import io.meridian.store.Replica;
import io.meridian.store.ReplicaInternals;
import io.meridian.store.SnapshotTest;
import io.meridian.store.StoreCluster;
import io.meridian.store.TestClient;
import io.meridian.store.state.AppliedState;
import io.meridian.store.state.DatabaseWalk;
import io.meridian.store.state.DigestCoordinator;
import io.meridian.testkit.Await;
import io.meridian.time.NodeClock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The priorities among snapshots, digests, exports, and replicas that need the log. */
final class SnapshotScheduleTest {
    @TempDir
    Path directory;

    @Test
    void aDigestIsAnsweredWhileASnapshotWaitsForADiskThatHangs() throws Exception {
        AppliedState state = new StandaloneApplier(directory).state;
        SnapshotCursor hanging = state.beginSnapshot().orElseThrow();
        try {
            assertThatThrownBy(() -> new DigestCoordinator(state, NodeClock.ofSystem()).now(() -> 0, Duration.ZERO))
                    .hasMessageContaining("busy with a snapshot");
        } finally {
            state.close(hanging);
        }
    }

    @Test
    @Tag("long")
    void repeatedDigestsDoNotStarveASnapshot() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a"), List.of())) {
            cluster.tuning(cluster.tuning().withSnapshots(StoreCluster.cadence(1 << 20)));
            cluster.startAll();
            fill(cluster, 30);
            Replica replica = cluster.leader();
            SnapshotTest.awaitSnapshot(replica);
            AtomicBoolean isOver = new AtomicBoolean();
            Thread asking = Thread.ofPlatform().start(() -> {
                while (!isOver.get()) {
                    replica.digest();
                }
            });
            try {
                for (int i = 0; i < 3; i++) {
                    long saved = replica.counters().snapshotsSaved();
                    fill(cluster, 30);
                    Await.until("a snapshot is saved", () -> replica.counters().snapshotsSaved() > saved);
                }
                // Nor a backup's snapshot.
                replica.source().save().snapshot().close();
            } finally {
                isOver.set(true);
                asking.join();
            }
        }
    }

    /** Two threads ask, so that a digest is always requested. */
    @Test
    @Tag("long")
    void repeatedDigestsDoNotStarveAnExport() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a"), List.of())) {
            cluster.startAll();
            fill(cluster, 10);
            Replica replica = cluster.leader();
            AtomicBoolean isOver = new AtomicBoolean();
            CountDownLatch bothAsk = new CountDownLatch(2);
            Runnable asking = () -> {
                bothAsk.countDown();
                while (!isOver.get()) {
                    replica.digest();
                }
            };
            List<Thread> threads = List.of(
                    Thread.ofPlatform().start(asking), Thread.ofPlatform().start(asking));
            try {
                bothAsk.await();
                for (int i = 0; i < 3; i++) {
                    Await.until("a digest is wanted", ReplicaInternals.digestCoordinatorOf(replica)::isRequested);
                    Await.until("a walk begins", () -> {
                        Optional<DatabaseWalk> walk = replica.walk(0);
                        walk.ifPresent(DatabaseWalk::close);
                        return walk.isPresent();
                    });
                }
            } finally {
                isOver.set(true);
                for (Thread thread : threads) {
                    thread.join();
                }
            }
        }
    }

    @Test
    void aBackupWaitsForASnapshotThatHasNotStartedItsWalkYet() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a"), List.of())) {
            cluster.tuning(cluster.tuning().withElectionTimeoutMillis(3_000));
            cluster.startAll();
            new TestClient().run(cluster, "SET k v");
            Replica replica = cluster.leader();
            CountDownLatch isHeld = new CountDownLatch(1);
            var _ = replica.whenChanged(0, 0, Bytes.of("k"), () -> {
                isHeld.countDown();
                // An applier that is busy for longer than all attempts of a backup take.
                LockSupport.parkNanos(1_500_000_000);
            });
            var _ = new TestClient().send(replica, "SET k w");
            isHeld.await();
            replica.snapshot(_ -> {});

            assertThatNoException()
                    .isThrownBy(() -> replica.source().save().snapshot().close());
        }
    }

    @Test
    @Tag("long")
    void aLeaderSavesNoSnapshotWhileAnotherReplicaNeedsTheLog() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a"), List.of("far"))) {
            cluster.tuning(cluster.tuning().withSnapshots(StoreCluster.cadence(1 << 20)));
            cluster.startAll();
            ReplicaInternals.raftOf(cluster.replica("far")).shutdown();
            fill(cluster, 8);
            Replica replica = cluster.leader();
            SnapshotTest.awaitSnapshot(replica);
            long saved = replica.counters().snapshotsSaved();

            fill(cluster, 4);
            // There is no event to wait for: a snapshot that is due starts within a second or two.
            Thread.sleep(2_500);
            assertThat(replica.counters().snapshotsSaved()).isEqualTo(saved);

            fill(cluster, 30);
            Await.until("but not for ever", () -> replica.counters().snapshotsSaved() > saved);
        }
    }

    private static void fill(StoreCluster cluster, int mebibytes) {
        TestClient client = new TestClient();
        for (int i = 0; i < mebibytes; i++) {
            client.run(cluster, "SET k" + i + " " + "x".repeat(1 << 20));
        }
    }
}
