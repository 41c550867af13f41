// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.store.Replica;
import io.meridian.store.StoreCluster;
import io.meridian.store.TestClient;
import io.meridian.store.peer.LinkDelay;
import io.meridian.store.wire.TransportStats;
import io.meridian.testkit.Await;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Snapshot installation on a replica 150 ms away, while the group keeps writing and saving new snapshots. */
@Tag("long")
final class SnapshotInstallerTest {
    private static final int KIB = 1 << 10;
    private static final int VALUE_BYTES = 16 * KIB;
    private static final int BATCH_KEYS = 64;
    /** 24 MiB in total. */
    private static final int KEYS = 24 * BATCH_KEYS;

    private static final LinkDelay FAR = (from, to) -> from.equals("far") || to.equals("far") ? 75_000_000 : 0;

    // The machine may be busy, and the leader must not change in these tests.
    private static final int ELECTION_MILLIS = 3_000;

    @TempDir
    Path directory;

    @Test
    void aRemoteLearnerCatchesUpWhileWritesContinue() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a", "b", "c"), List.of("far"))) {
            // The transfer takes longer than the time between two snapshots.
            cluster.tuning(cluster.tuning()
                    .withElectionTimeoutMillis(ELECTION_MILLIS)
                    .withSnapshots(StoreCluster.cadence(KIB * KIB)));
            cluster.startAll();
            cluster.stop("far");
            try (Writing writing = new Writing(cluster)) {
                cluster.compactLog();
                cluster.delay(FAR);

                Replica far = cluster.start("far").replica();

                Await.until("it has loaded a snapshot", () -> far.counters().snapshotsLoaded() > 0);
                long written = writing.index();
                Await.until("it follows", () -> far.appliedIndex() >= written);
                assertThat(far.counters().snapshotsLoaded()).isEqualTo(1);
            }
            cluster.awaitEqualDigests();
        }
    }

    /** The leader's stream to the learner breaks, and with it the InstallSnapshot request. */
    @Test
    void anInterruptedTransferResumesWhereItStopped() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a"), List.of("far"))) {
            cluster.startAll();
            cluster.stop("far");
            new Writing(cluster).close();
            cluster.compactLog();
            TransportStats before = cluster.running("a").transport().counters();
            cluster.delay(FAR);
            Replica far = cluster.start("far").replica();
            Path partial = cluster.groupDirectoryOf("far").resolve("snapshot/partial");
            Await.until("a part of it has come", () -> partial.toFile().length() > 4 * KIB * KIB);

            cluster.cut("far");
            Await.until(
                    "the leader has noticed",
                    () -> !cluster.running("a").transport().isConnected("far"));
            assertThat(far.counters().snapshotsLoaded()).isZero();
            cluster.heal("far");

            Await.until("it has come wholly", () -> far.counters().snapshotsLoaded() == 1);
            long sent = cluster.running("a").transport().counters().bytesSent() - before.bytesSent();
            assertThat(sent).as("bytes sent").isLessThan((long) KEYS * VALUE_BYTES + 4 * KIB * KIB);
            cluster.awaitEqualDigests();
        }
    }

    /** It may hold the files of databases that have been deleted since. */
    @Test
    void aReceivedSnapshotIsDeletedOnceThereIsANewerOne() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a"), List.of("far"))) {
            TestClient client = new TestClient();
            List<Args> write = List.of(Args.of(List.of(Bytes.of("INCR"), Bytes.of("n"))));
            cluster.startAll();
            cluster.stop("far");
            TestClient.untilApplied(cluster::leader, client.batch(write));
            cluster.compactLog();
            cluster.tuning(cluster.tuning().withSnapshots(StoreCluster.cadence(1)));
            Replica far = cluster.start("far").replica();
            Await.until("it has loaded a snapshot", () -> far.counters().snapshotsLoaded() > 0);
            File[] received = cluster.groupDirectoryOf("far")
                    .resolve("snapshot")
                    .toFile()
                    .listFiles((_, name) -> name.startsWith("snapshot_"));
            assertThat(received).isNotEmpty();

            Await.until("the received snapshot is deleted", () -> {
                TestClient.untilApplied(cluster::leader, client.batch(write));
                return Stream.of(received).noneMatch(File::exists);
            });
        }
    }

    /** Fills the group, and keeps writing 1.5 MiB per second until it is closed. */
    private static final class Writing implements AutoCloseable {
        private final StoreCluster cluster;
        private final TestClient client = new TestClient();
        private final Random random = new Random(1);
        private final AtomicBoolean isOver = new AtomicBoolean();
        private final AtomicLong index = new AtomicLong();
        private final Thread thread = new Thread(this::write, "test-writing");

        Writing(StoreCluster cluster) {
            this.cluster = cluster;
            for (int key = 0; key < KEYS; key += BATCH_KEYS) {
                write(IntStream.range(key, key + BATCH_KEYS));
            }
            thread.start();
        }

        /** The index of the last write. */
        long index() {
            return index.get();
        }

        private void write() {
            while (!isOver.get()) {
                write(IntStream.of(random.nextInt(KEYS)));
                LockSupport.parkNanos(10_000_000);
            }
        }

        private void write(IntStream keys) {
            List<Args> lines = keys.mapToObj(key -> {
                        byte[] value = new byte[VALUE_BYTES];
                        random.nextBytes(value);
                        return Args.of(List.of(Bytes.of("SET"), Bytes.of("k" + key), Bytes.of(value)));
                    })
                    .toList();
            index.set(TestClient.untilApplied(cluster::leader, client.batch(lines))
                    .index());
        }

        @Override
        public void close() {
            isOver.set(true);
            while (thread.isAlive()) {
                LockSupport.parkNanos(1_000_000);
            }
        }
    }
}
