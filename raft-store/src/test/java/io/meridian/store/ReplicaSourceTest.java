// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.family.AllCommands;
import io.meridian.proto.Epoch;
import io.meridian.store.backup.BackupPolicy;
import io.meridian.store.backup.FolderTarget;
import io.meridian.store.backup.GroupBackups;
import io.meridian.store.backup.GroupFiles;
import io.meridian.store.backup.ProgressListener;
import io.meridian.store.backup.RecoveredSleepers;
import io.meridian.store.backup.Recovery;
import io.meridian.store.backup.RestorePoint;
import io.meridian.store.backup.Target;
import io.meridian.store.common.SnapshotCadence;
import io.meridian.store.state.ReplicaDigest;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups of a real replica, whose log compaction and snapshots wait for them only for a limited time. */
final class ReplicaSourceTest {
    @TempDir
    private Path folder;

    /** Blocks every upload until it is released. */
    private record HangingTarget(Target real, CompletableFuture<Boolean> goesOn, AtomicBoolean isAsked)
            implements Target {
        @Override
        public void put(String name, byte[] content) throws IOException {
            isAsked.set(true);
            var _ = goesOn.join();
            real.put(name, content);
        }

        @Override
        public byte[] get(String name) throws IOException {
            return real.get(name);
        }

        @Override
        public List<String> list(String below) throws IOException {
            return real.list(below);
        }

        @Override
        public void delete(String name) throws IOException {
            real.delete(name);
        }

        @Override
        public void close() {}
    }

    @Test
    void aHungTargetBlocksNothingAndTheResultingGapIsHealed() throws Exception {
        HangingTarget target = new HangingTarget(
                new FolderTarget(Files.createDirectory(folder.resolve("saved"))),
                new CompletableFuture<>(),
                new AtomicBoolean());
        GroupFiles files = new GroupFiles(target, "shop", "us/0");
        GroupBackups backups = new GroupBackups(
                files, new BackupPolicy(Duration.ofDays(1), Duration.ZERO, Duration.ofDays(1)), Map.of(), List::of);
        try (StoreCluster cluster = new StoreCluster(folder.resolve("data"), List.of("a"), List.of())) {
            cluster.startAll();
            new TestClient().run(cluster, "SET k first");
            ReplicaDigest first = cluster.leader().digest();
            GroupBackups.LeaderWork leaderWork = backups.lead(
                    cluster.leader().source(), task -> Thread.ofPlatform().start(task));
            try {
                leaderWork.tick(System.nanoTime());
                Await.until("the first backup is being sent", target.isAsked()::get);
                new TestClient().run(cluster, "SET k second");
                cluster.compactLog();
            } finally {
                target.goesOn().complete(true);
            }

            long cutMillis = cluster.leader().source().agreedClockMillis();
            Await.until("the archive counts again", () -> {
                leaderWork.tick(System.nanoTime());
                return backups.archivedMillis() > cutMillis;
            });
            new TestClient().run(cluster, "SET k third");
            leaderWork.end();

            assertThat(backups.gaps()).isEqualTo(1);
            assertThat(digestOf(files, RestorePoint.ofIndex(first.index())))
                    .isEqualTo(first.value().toString());
            assertThat(digestOf(files, RestorePoint.NEWEST))
                    .isEqualTo(cluster.leader().digest().value().toString());

            cluster.want(List.of("a"), Epoch.getDefaultInstance());
            assertThat(cluster.leader().source().versionWith(0)).isOne();
            assertThat(cluster.leader().source().versionWith(1)).isZero();
        }
    }

    /** Snapshots are also due by time, and would compact a log that is far shorter than the disk allows. */
    @Test
    @Tag("long")
    void everyReplicaKeepsTheLogForAnUnavailableTarget() throws Exception {
        Path saved = Files.createDirectory(folder.resolve("saved"));
        GroupFiles files = new GroupFiles(new FolderTarget(saved), "shop", "us/0");
        GroupBackups backups = new GroupBackups(
                files, new BackupPolicy(Duration.ofDays(1), Duration.ZERO, Duration.ofDays(1)), Map.of(), List::of);
        try (StoreCluster cluster = new StoreCluster(folder.resolve("data"), List.of("a", "b"), List.of())) {
            cluster.tuning(cluster.tuning()
                    .withElectionTimeoutMillis(3_000)
                    .withSnapshots(new SnapshotCadence(1 << 30, 1 << 30, 50, 1)));
            cluster.archived();
            cluster.startAll();
            TestClient client = new TestClient();
            client.run(cluster, "SET k first");
            Replica leader = cluster.leader();
            Replica follower = cluster.replica(cluster.leaderName().equals("a") ? "b" : "a");
            GroupBackups.LeaderWork leaderWork = backups.lead(leader.source(), Runnable::run);
            Await.until("there is a backup", () -> {
                leaderWork.tick(System.nanoTime());
                return backups.archivedMillis() > 0;
            });
            Files.move(saved, folder.resolve("away"));
            Await.until("the archive fails", () -> {
                client.run(cluster, "INCR n");
                leaderWork.tick(System.nanoTime());
                return !backups.errors(System.nanoTime()).isEmpty();
            });
            // It gets no ticks meanwhile and so stops reading, as when it cannot upload a full segment.
            long read = leader.appliedIndex();

            for (Replica replica : List.of(leader, follower)) {
                long snapshots = replica.counters().snapshotsSaved();
                Await.until("it saves three more snapshots", () -> {
                    client.run(cluster, "INCR n");
                    return replica.counters().snapshotsSaved() >= snapshots + 3;
                });
                assertThat(replica.source().entry(read + 1)).isPresent();
            }

            Files.move(folder.resolve("away"), saved);
            Await.until("both compact their logs", () -> {
                client.run(cluster, "INCR n");
                leaderWork.tick(System.nanoTime());
                return leader.source().entry(read + 1).isEmpty()
                        && follower.source().entry(read + 1).isEmpty();
            });
            leaderWork.end();
            assertThat(backups.gaps()).isZero();
            assertThat(digestOf(files, RestorePoint.NEWEST))
                    .isEqualTo(leader.digest().value().toString());
        }
    }

    private static String digestOf(GroupFiles files, RestorePoint goal) throws IOException {
        return Recovery.recover(
                        files,
                        goal,
                        AllCommands.TABLE,
                        ProgressListener.NONE,
                        _ -> false,
                        RecoveredSleepers.Scratch.in(Path.of(System.getProperty("java.io.tmpdir"))))
                .state()
                .digest()
                .toString();
    }
}
