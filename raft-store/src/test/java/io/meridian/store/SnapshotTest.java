// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Reply;
import io.meridian.engine.notify.Effects;
import io.meridian.store.common.SnapshotCadence;
import io.meridian.store.common.StoreTuning;
import io.meridian.store.raft.Applier;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Snapshots are saved while writes continue, loaded at startup, and sent to replicas that lag too far. */
public final class SnapshotTest {
    private static final int BATCH_KEYS = 50;

    @TempDir
    Path directory;

    @Test
    void aRestartedReplicaLoadsItsSnapshotAndReplaysTheLog() throws Exception {
        try (StoreCluster cluster = StoreCluster.started(directory)) {
            TestClient client = new TestClient();
            fill(client, cluster, 200, 1_000);
            cluster.awaitEqualDigests();
            for (String node : cluster.nodes()) {
                awaitSnapshot(cluster.replica(node));
            }
            client.run(cluster, "SET after snapshot");
            for (String node : cluster.nodes()) {
                cluster.stop(node);
            }

            cluster.startAll();

            assertThat(TestClient.newest(cluster.leader(), "GET after")).isEqualTo(Reply.Bulk.of("snapshot"));
            assertThat(TestClient.newest(cluster.leader(), "STRLEN k199")).isEqualTo(new Reply.Int(1_000));
            assertThat(cluster.replicas())
                    .allMatch(replica -> replica.counters().snapshotsLoaded() == 1);
            cluster.awaitEqualDigests();
        }
    }

    @Test
    @Tag("long")
    void afterALargeSnapshotTheNextIsDueLater() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a"), List.of())) {
            cluster.tuning(StoreTuning.of(400, new SnapshotCadence(64 << 10, 1 << 30, 100, 30 * 60_000L))
                    .withFreeBytesMin(0));
            cluster.startAll();
            TestClient client = new TestClient();
            fill(client, cluster, 400, 20_000);
            Replica replica = cluster.replica("a");
            awaitSnapshot(replica);
            long saved = replica.counters().snapshotsSaved();

            fill(client, cluster, 20, 20_000);
            // No event shows that a snapshot is not started; one that is due starts a second after the last.
            Thread.sleep(2_000);
            assertThat(replica.counters().snapshotsSaved()).isEqualTo(saved);

            fill(client, cluster, 450, 20_000);
            Await.until("the next one is saved", () -> replica.counters().snapshotsSaved() > saved);
        }
    }

    /** A restart would run them again. */
    @Test
    @Tag("long")
    void shortEntriesThatTakeLongToApplyAreWorthASnapshotToo() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a"), List.of())) {
            cluster.tuning(StoreTuning.of(400, StoreCluster.cadence(1 << 20)).withFreeBytesMin(0));
            cluster.startAll();
            TestClient client = new TestClient();

            Await.until("a snapshot is saved", () -> {
                client.run(cluster, "EVAL for\ti=1,1000000\tdo\tend 0");
                return cluster.replica("a").counters().snapshotsSaved() > 0;
            });
        }
    }

    /** The stopped replica delays log compaction, but not until a restart would take hours. */
    @Test
    @Tag("long")
    void slowEntriesTriggerASnapshotEvenWhileAnotherReplicaIsDown() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a"), List.of("far"))) {
            cluster.tuning(StoreTuning.of(400, StoreCluster.cadence(1 << 18)).withFreeBytesMin(0));
            cluster.startAll();
            cluster.replica("far").raft().shutdown();
            TestClient client = new TestClient();

            Await.until("more than the first snapshot is saved", () -> {
                client.run(cluster, "EVAL for\ti=1,1000000\tdo\tend 0");
                return cluster.replica("a").counters().snapshotsSaved() >= 3;
            });
        }
    }

    @Test
    @Tag("long")
    void aReplicaRestoredFromASnapshotReportsItsDigestAtTheSameIndexAsTheOthers() throws Exception {
        try (StoreCluster cluster = StoreCluster.started(directory)) {
            new TestClient().run(cluster, "SET k v");
            String first = cluster.leaderName();
            cluster.stop(first);
            cluster.leader();
            cluster.start(first);
            // The election left an entry without commands, and the snapshot has that index.
            long committed = cluster.leader().status().committedIndex();
            Await.until("it is applied", () -> cluster.replica(first).appliedIndex() >= committed);
            awaitSnapshot(cluster.replica(first));

            cluster.stop(first);
            cluster.start(first);

            assertThat(cluster.replica(first).counters().snapshotsLoaded()).isEqualTo(1);
            cluster.awaitEqualDigests();
        }
    }

    @Test
    void writesContinueWhileASnapshotIsSavedAndAreNotInIt() throws Exception {
        try (StoreCluster cluster = StoreCluster.started(directory)) {
            TestClient client = new TestClient();
            fill(client, cluster, 2_000, 2_000);

            Await.until("a write is sent while a snapshot is saved", () -> {
                client.run(cluster, "SET k0 new");
                CompletableFuture<Boolean> saved = new CompletableFuture<>();
                cluster.leader().snapshot(saved::complete);
                int writes = 0;
                while (!saved.isDone()) {
                    client.run(cluster, "SET k" + writes % 2_000 + " new");
                    writes++;
                }
                assertThat(TestClient.get(saved)).isTrue();
                return writes > 0;
            });

            String leader = cluster.leaderName();
            cluster.stop(leader);
            cluster.start(leader);
            cluster.awaitEqualDigests();
        }
    }

    @Test
    @Tag("long")
    void aLearnerThatIsTooFarBehindGetsASnapshotOverALinkOf150Milliseconds() throws Exception {
        try (StoreCluster cluster = StoreCluster.started(directory)) {
            TestClient client = new TestClient();
            cluster.stop("far");
            fill(client, cluster, 300, 20_000);
            // Twice, because the log is kept back to the previous snapshot.
            for (int i = 0; i < 2; i++) {
                client.run(cluster, "SET snapshot " + i);
                for (String node : List.of("a", "b", "c")) {
                    awaitSnapshot(cluster.replica(node));
                }
            }
            long oneWay = 75_000_000;
            cluster.delay((from, to) -> from.equals("far") || to.equals("far") ? oneWay : 0);

            Replica far = cluster.start("far").replica();
            AtomicInteger timesMissed = new AtomicInteger();
            AtomicBoolean wasUndelivered = new AtomicBoolean();
            Runnable missed = () -> {
                wasUndelivered.compareAndSet(false, far.deliveredIndex() < far.appliedIndex());
                timesMissed.incrementAndGet();
            };
            far.onEffects(_ -> {}, missed, Effects.Interest.NONE);

            Await.until("it has the snapshot", () -> far.counters().snapshotsLoaded() == 1);
            Await.until("existing listeners are notified of the gap", () -> timesMissed.get() > 0);
            Await.until("it serves", far::isServing);
            assertThat(wasUndelivered)
                    .as("the snapshot's index counts as delivered only after that")
                    .isTrue();
            assertThat(TestClient.read(far, "STRLEN k299")).isEqualTo(new Reply.Int(20_000));
            client.run(cluster, "SET after install");
            Await.until("it follows", () -> Reply.Bulk.of("install").equals(TestClient.read(far, "GET after")));
            cluster.awaitEqualDigests();
        }
    }

    /**
     * While one snapshot is in transit the log after it is compacted, so a second follows as soon as the first is
     * loaded.
     */
    @Test
    @Tag("long")
    void aReplicaInstallsTwoSnapshotsInQuickSuccession() throws Exception {
        try (StoreCluster cluster = StoreCluster.steady(directory)) {
            TestClient client = new TestClient();
            Replica far = startBehind(client, cluster);

            // Only the leader's log matters, and six snapshots can take longer than the transfer.
            snapshotTwice(client, cluster, List.of(cluster.leaderName()));
            assertThat(far.counters().snapshotsLoaded())
                    .as("the first is still on its way")
                    .isZero();

            Await.until("it has taken both", () -> far.counters().snapshotsLoaded() == 2);
            Await.until("it serves", far::isServing);
            client.run(cluster, "SET after both");
            Await.until("it follows", () -> Reply.Bulk.of("both").equals(TestClient.read(far, "GET after")));
            cluster.awaitEqualDigests();
        }
    }

    /** The new leader's snapshot arrives while the old leader's is still being copied. */
    @Test
    @Tag("long")
    void aReplicaInstallsTheSnapshotOfTheNextLeader() throws Exception {
        try (StoreCluster cluster = StoreCluster.steady(directory)) {
            TestClient client = new TestClient();
            Replica far = startBehind(client, cluster);

            cluster.crash(cluster.leaderName());
            client.run(cluster, "SET after election");

            assertThat(far.counters().snapshotsLoaded())
                    .as("the first is still on its way")
                    .isZero();
            Await.until("it follows", () -> Reply.Bulk.of("election").equals(TestClient.read(far, "GET after")));
            assertThat(far.status().problem()).isEmpty();
            cluster.awaitEqualDigests();
        }
    }

    /** Restarts the learner behind a slow link, and returns it once part of its snapshot has arrived. */
    private static Replica startBehind(TestClient client, StoreCluster cluster) throws Exception {
        cluster.stop("far");
        fill(client, cluster, 600, 20_000);
        snapshotTwice(client, cluster, List.of("a", "b", "c"));
        long oneWay = 500_000_000;
        cluster.delay((from, to) -> from.equals("far") || to.equals("far") ? oneWay : 0);
        Replica far = cluster.start("far").replica();
        Path arriving = cluster.groupDirectoryOf("far").resolve("snapshot/partial");
        Await.until("the first snapshot is on its way", () -> Files.exists(arriving));
        return far;
    }

    /** Twice, because the log is kept back to the previous snapshot. */
    private static void snapshotTwice(TestClient client, StoreCluster cluster, List<String> nodes) {
        for (int i = 0; i < 2; i++) {
            long index = client.run(cluster, "SET snapshot " + i).index();
            for (String node : nodes) {
                Await.until("it is applied", () -> cluster.replica(node).appliedIndex() >= index);
                awaitSnapshot(cluster.replica(node));
            }
        }
    }

    @Test
    @Tag("long")
    void readersSeeTheOldStateUntilTheSnapshotIsCompletelyInstalled() throws Exception {
        try (StoreCluster cluster = StoreCluster.started(directory)) {
            assertThat(readsWhileACopyIsInstalled(cluster)).isEmpty();
        }
    }

    /** Otherwise its process would run out of memory, again on every restart. */
    @Test
    @Tag("long")
    void aReplicaWithoutMemoryForTwoStatesServesNothingUntilTheNewOneIsLoaded() throws Exception {
        Logger log = (Logger) LoggerFactory.getLogger(Applier.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        log.setLevel(Level.INFO);
        log.addAppender(lines);
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a", "b", "c"), List.of("far"))) {
            cluster.tuning(cluster.tuning().withMemoryBytesMax(4_000_000));
            cluster.startAll();

            assertThat(readsWhileACopyIsInstalled(cluster))
                    .allMatch(other -> other.toString().contains("LOADING"));

            assertThat(lines.list).anyMatch(line -> line.getFormattedMessage().contains("not enough memory for both"));
        } finally {
            log.detachAppender(lines);
            log.setLevel(null);
        }
    }

    /** Reads the length of a key that is equal in the old and the new state, and returns all other replies. */
    private static Set<Reply> readsWhileACopyIsInstalled(StoreCluster cluster) {
        TestClient client = new TestClient();
        fill(client, cluster, 500, 5_000);
        cluster.awaitEqualDigests();
        Replica far = cluster.replica("far");
        Await.until("it serves", far::isServing);
        cluster.cut("far");
        for (int i = 0; i < 2; i++) {
            client.run(cluster, "SET k0 " + i);
            for (String node : List.of("a", "b", "c")) {
                awaitSnapshot(cluster.replica(node));
            }
        }

        cluster.heal("far");

        Set<Reply> others = new HashSet<>();
        int reads = 0;
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        while (far.counters().snapshotsLoaded() == 0 || !Reply.Bulk.of("1").equals(read(far, "GET k0"))) {
            others.add(read(far, "STRLEN k499"));
            assertThat(System.nanoTime() - deadline).as("installed in time").isNegative();
            reads++;
        }
        assertThat(reads).isPositive();
        cluster.awaitEqualDigests();
        others.remove(new Reply.Int(5_000));
        return others;
    }

    private static Reply read(Replica replica, String line) {
        try {
            return TestClient.read(replica, line);
        } catch (CommandException refused) {
            return refused.reply();
        }
    }

    @Test
    void snapshotsAreTriggeredByLogSize() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a"), List.of())) {
            cluster.tuning(cluster.tuning().withSnapshots(StoreCluster.cadence(100_000)));
            cluster.startAll();

            fill(new TestClient(), cluster, 300, 1_000);

            Await.until(
                    "a snapshot was taken", () -> cluster.leader().counters().snapshotsSaved() > 0);
        }
    }

    @Test
    void aLearnerWithACorruptSnapshotIsCopiedAgain() throws Exception {
        try (StoreCluster cluster = StoreCluster.started(directory)) {
            TestClient client = new TestClient();
            fill(client, cluster, 100, 1_000);
            // A replica that has applied nothing yet has no snapshot.
            cluster.awaitEqualDigests();
            awaitSnapshot(cluster.replica("far"));
            cluster.stop("far");
            Path file = snapshotFile(cluster.groupDirectoryOf("far"));
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                channel.write(ByteBuffer.wrap(new byte[] {1, 2, 3}), channel.size() / 2);
            }

            cluster.start("far");

            cluster.awaitEqualDigests();
        }
    }

    private static void fill(TestClient client, StoreCluster cluster, int keys, int bytes) {
        Bytes value = Bytes.of("x".repeat(bytes));
        for (int from = 0; from < keys; from += BATCH_KEYS) {
            List<Args> lines = IntStream.range(from, Math.min(keys, from + BATCH_KEYS))
                    .mapToObj(i -> Args.of(List.of(Bytes.of("SET"), Bytes.of("k" + i), value)))
                    .toList();
            TestClient.untilApplied(cluster::leader, client.batch(lines));
        }
    }

    public static void awaitSnapshot(Replica replica) {
        Await.until("a snapshot is saved", () -> {
            CompletableFuture<Boolean> saved = new CompletableFuture<>();
            replica.snapshot(saved::complete);
            return TestClient.get(saved);
        });
    }

    private static Path snapshotFile(Path group) throws IOException {
        try (Stream<Path> files = Files.walk(group)) {
            return files.filter(file -> file.endsWith("keyspace")).findFirst().orElseThrow();
        }
    }
}
