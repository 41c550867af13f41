// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.CommandBatch.Outcome;
import io.meridian.store.TestClient.Result;
import io.meridian.store.common.Membership;
import io.meridian.store.common.SnapshotCadence;
import io.meridian.store.disk.PeerDisks;
import io.meridian.store.files.SmallDisk;
import io.meridian.store.transport.LoggedLines;
import io.meridian.testkit.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replicas on a disk that fills up. */
final class FullDiskTest {
    private static final int VALUE_BYTES = 64 << 10;
    private static final int APPENDED_BYTES = 4 << 20;
    /** More than fits on any of these disks. */
    static final int WRITES_MAX = 8_000;

    @TempDir
    Path directory;

    @Test
    void writesAreRefusedBeforeTheDiskIsFullAndNothingIsLost() throws Exception {
        try (SmallDisk disk = SmallDisk.mount(directory.resolve("disk"), 160);
                StoreCluster cluster = new StoreCluster(disk.folder(), List.of("a"), List.of())) {
            cluster.tuning(cluster.tuning().withFreeBytesMin(64 * SmallDisk.MIB));
            cluster.startAll();
            Replica leader = cluster.leader();
            TestClient client = new TestClient();
            Bytes value = Bytes.of(new byte[(int) SmallDisk.MIB]);
            int applied = 0;
            Result last = new Result.Applied(List.of(), 0, false);

            while (last instanceof Result.Applied && applied < 200) {
                last = TestClient.get(TestClient.submit(
                        leader,
                        client.batch(List.of(Args.of(List.of(Bytes.of("SET"), Bytes.of("k" + applied), value))))));
                applied += last instanceof Result.Applied ? 1 : 0;
                keepPace(leader, applied, 2 * SmallDisk.MIB);
            }

            assertThat(last)
                    .isEqualTo(new Result.Failed(Outcome.TAKES_NO_WRITES, "no space left on the leader's disk"));
            assertThat(applied).isBetween(10, 150);
            assertThat(leader.status().problem()).isEmpty();
            cluster.stop("a");
            Replica again = cluster.start("a").replica();
            Await.until("it leads", again::isLeader);
            assertThat(TestClient.newest(again, "STRLEN k" + (applied - 1))).isEqualTo(new Reply.Int(SmallDisk.MIB));
        }
    }

    /** Without a reserve, the log's write is the first to meet the full disk, as when another program is quick. */
    @Test
    void aSoleVoterWhoseLogMeetsAFullDiskServesReadsAndResumes() throws Exception {
        try (SmallDisk disk = SmallDisk.mount(directory.resolve("disk"), 64);
                StoreCluster cluster = new StoreCluster(disk.folder(), List.of("a"), List.of())) {
            cluster.startAll();
            Replica leader = cluster.leader();
            TestClient client = new TestClient();
            assertThat(write(client, leader, 0, 10)).isEqualTo(10);
            // The entry's first write fits, and its second one does so only in part.
            disk.fill(3 * SmallDisk.MIB / 2);

            CompletableFuture<Result> waiting = appendUntilItWaits(client, leader);

            assertThat(TestClient.newest(leader, "STRLEN k9")).isEqualTo(new Reply.Int(VALUE_BYTES));
            assertThat(waiting).isNotDone();
            disk.free();
            assertThat(TestClient.get(waiting)).isInstanceOf(Result.Applied.class);
            client.run(cluster, "SET after x");
            cluster.stop("a");
            Replica again = cluster.start("a").replica();
            Await.until("it leads", again::isLeader);
            assertAllThere(again, 10);
            assertThat(TestClient.newest(again, "STRLEN long")).isEqualTo(new Reply.Int(APPENDED_BYTES));
            assertThat(TestClient.newest(again, "GET after")).isEqualTo(Reply.Bulk.of("x"));
        }
    }

    @Test
    @Tag("long")
    void aSoleVoterThatWaitsForSpaceShutsDownAndReturnsWithAllAcknowledgedWrites() throws Exception {
        try (SmallDisk disk = SmallDisk.mount(directory.resolve("disk"), 160);
                StoreCluster cluster = new StoreCluster(disk.folder(), List.of("a"), List.of())) {
            cluster.startAll();
            TestClient client = new TestClient();
            assertThat(write(client, cluster.leader(), 0, 100)).isEqualTo(100);
            disk.fill(2 * SmallDisk.MIB);
            CompletableFuture<Result> waiting = appendUntilItWaits(client, cluster.leader());

            cluster.stop("a");

            assertThat(TestClient.get(waiting)).isInstanceOf(Result.Failed.class);
            disk.fill(0);
            // It could not persist a new term, so it waits.
            Replica again;
            try (LoggedLines lines = new LoggedLines(Level.INFO)) {
                again = cluster.start("a").replica();
                assertThat(lines.containing("empty directory")).isEmpty();
                assertThat(lines.containing("this node has no disk space")).hasSize(1);
            }
            assertThat(again.degradation().orElseThrow()).contains("no disk space");

            disk.free();

            Await.until("it leads", again::isLeader);
            assertAllThere(again, 100);
            assertThat(TestClient.newest(again, "GET long")).isEqualTo(Reply.NIL);
            assertThat(TestClient.get(client.send(again, "SET after x"))).isInstanceOf(Result.Applied.class);
        }
    }

    /** It can write neither its log nor the next leader's term. Without a reserve, its disk counts as hanging. */
    @ParameterizedTest(name = "a reserve of {0} bytes")
    @ValueSource(longs = {0, SmallDisk.MIB})
    @Tag("long")
    void aGroupContinuesWithoutAFullVoterAndTakesItBack(long reserve) throws Exception {
        try (SmallDisk disk = SmallDisk.mount(directory.resolve("a"), 160);
                StoreCluster cluster = new StoreCluster(directory, List.of("a", "b", "c"), List.of())) {
            cluster.tuning(cluster.tuning().withElectionTimeoutMillis(1_000).withFreeBytesMin(reserve));
            // A follower might notice the lack of space in time, and merely reject entries.
            cluster.prefer("a");
            cluster.startAll();
            cluster.lead("a");
            TestClient client = new TestClient();
            Replica full = cluster.replica("a");
            disk.fill(3 * reserve);

            assertThat(TestClient.get(appendUntilItWaits(client, full))).isInstanceOf(Result.Applied.class);

            Await.until("another voter leads", () -> !cluster.leaderName().equals("a"));
            TestClient.untilApplied(cluster::leader, set(client, 0));
            disk.free();
            cluster.awaitEqualDigests();
            assertThat(full.status().problem()).isEmpty();
            // From now on every write needs the voter that was full.
            cluster.stop(cluster.leaderName().equals("b") ? "c" : "b");
            TestClient.untilApplied(cluster::leader, set(client, 1));
            assertAllThere(cluster.leader(), 2);
            assertThat(TestClient.newest(full, "STRLEN long")).isEqualTo(new Reply.Int(APPENDED_BYTES));
        }
    }

    /** Submits a write that does not fit, and returns once the leader's log has met the full disk. */
    private static CompletableFuture<Result> appendUntilItWaits(TestClient client, Replica leader) {
        Args append = Args.of(List.of(Bytes.of("APPEND"), Bytes.of("long"), Bytes.of(new byte[APPENDED_BYTES])));
        try (LoggedLines lines = new LoggedLines(Level.WARN)) {
            CompletableFuture<Result> result = TestClient.submit(leader, client.batch(List.of(append)));
            Await.until(
                    "the write fails",
                    () -> leader.hasFailed()
                            || !lines.containing("waits for disk space").isEmpty());
            assertThat(leader.status().problem()).isEmpty();
            return result;
        }
    }

    @Test
    @Tag("long")
    void aLeaderWithoutSpaceTransfersLeadershipUntilItHasSpaceAgain() throws Exception {
        try (SmallDisk disk = SmallDisk.mount(directory.resolve("a"), 300);
                StoreCluster cluster = new StoreCluster(directory, List.of("a", "b", "c"), List.of())) {
            cluster.tuning(cluster.tuning().withFreeBytesMin(64 * SmallDisk.MIB));
            cluster.prefer("a");
            cluster.startAll();
            TestClient client = new TestClient();
            cluster.lead("a");

            disk.fill(32 * SmallDisk.MIB);

            // The store checks its disk periodically; until then the full voter still leads and writes.
            Await.until("another voter leads", () -> !cluster.leaderName().equals("a"));
            TestClient.untilApplied(cluster::leader, set(client, 0));
            assertThat(cluster.leaderName()).isNotEqualTo("a");
            disk.free();
            Await.until(
                    "the preferred voter leads again",
                    () -> cluster.replica("a").isLeader());
        }
    }

    /** The leader has space, but the others must also store what it accepts. */
    @Test
    @Tag("long")
    void writesAreRefusedBeforeTheDisksOfAMajorityAreFull() throws Exception {
        try (SmallDisk one = SmallDisk.mount(directory.resolve("a"), 400);
                SmallDisk two = SmallDisk.mount(directory.resolve("b"), 400);
                StoreCluster cluster = new StoreCluster(directory, List.of("a", "b", "c"), List.of())) {
            cluster.tuning(cluster.tuning().withElectionTimeoutMillis(3_000).withFreeBytesMin(128 * SmallDisk.MIB));
            cluster.prefer("c");
            cluster.startAll();
            cluster.lead("c");
            Replica leader = cluster.replica("c");
            TestClient client = new TestClient();
            one.fill(200 * SmallDisk.MIB);
            two.fill(200 * SmallDisk.MIB);

            Result last = new Result.Applied(List.of(), 0, false);
            for (int i = 0; last instanceof Result.Applied && i < 300; i++) {
                last = TestClient.get(TestClient.submit(leader, set(client, i, (int) SmallDisk.MIB)));
                awaitTick(leader);
            }

            assertThat(last).isEqualTo(new Result.Failed(Outcome.TAKES_NO_WRITES, "no space left on a, b"));
            client.run(cluster, "DEL k0");
            assertThat(cluster.replicas())
                    .allSatisfy(
                            replica -> assertThat(replica.status().problem()).isEmpty());
            one.free();
            client.run(cluster, "SET k v");
        }
    }

    /** The new leader's first entry needs that voter, which also lacks the entries written without it. */
    @Test
    @Tag("long")
    void aVoterWithoutSpaceForWritesStillHelpsANewLeader() throws Exception {
        try (SmallDisk disk = SmallDisk.mount(directory.resolve("a"), 300);
                StoreCluster cluster = new StoreCluster(directory, List.of("a", "b", "c"), List.of())) {
            startLedBy("b", cluster);
            fillBelowAQuarter(disk, cluster.replica("a"));
            TestClient client = new TestClient();
            for (int i = 0; i < 20; i++) {
                TestClient.untilApplied(cluster::leader, set(client, i));
            }
            int large = (int) (2 * SmallDisk.MIB);
            TestClient.untilApplied(cluster::leader, set(client, 20, large));

            cluster.stop("b");

            assertThat(TestClient.newest(cluster.replica("c"), "STRLEN k19")).isEqualTo(new Reply.Int(VALUE_BYTES));
            assertThat(TestClient.newest(cluster.replica("c"), "STRLEN k20")).isEqualTo(new Reply.Int(large));
        }
    }

    @Test
    @Tag("long")
    void aMajorityWithoutSpaceForWritesStillHelpsANewLeader() throws Exception {
        try (SmallDisk one = SmallDisk.mount(directory.resolve("a"), 300);
                SmallDisk two = SmallDisk.mount(directory.resolve("c"), 300);
                StoreCluster cluster = new StoreCluster(directory, List.of("a", "b", "c"), List.of())) {
            startLedBy("a", cluster);
            new TestClient().run(cluster, "SET k v");
            fillBelowAQuarter(one, cluster.replica("a"));
            fillBelowAQuarter(two, cluster.replica("c"));

            assertThat(cluster.replica("a").transferLeadership(Optional.of("b"), Duration.ofSeconds(30)))
                    .isTrue();

            assertThat(TestClient.newest(cluster.replica("b"), "GET k")).isEqualTo(Reply.Bulk.of("v"));
        }
    }

    /** Its node is connected, and has reported that it has space. */
    @Test
    @Tag("long")
    void aStoppedVoterDoesNotCountAsHavingSpace() throws Exception {
        try (SmallDisk disk = SmallDisk.mount(directory.resolve("a"), 300);
                StoreCluster cluster = new StoreCluster(directory, List.of("a", "b", "c"), List.of())) {
            startLedBy("b", cluster);
            TestClient client = new TestClient();
            disk.fill(150 * SmallDisk.MIB);
            client.run(cluster, "SET k v");

            cluster.replica("c").raft().shutdown();

            Replica leader = cluster.replica("b");
            Await.until(
                    "the leader takes no writes",
                    () -> TestClient.get(client.send(leader, "SET k w"))
                            .equals(new Result.Failed(Outcome.TAKES_NO_WRITES, "no space left on a")));
            new TestClient().run(cluster, "DEL k");
        }
    }

    /** Only the leader receives others' disk state, which could be weeks old when it leads again. */
    @Test
    @Tag("long")
    void aFormerLeaderForgetsWhichDisksWereFull() throws Exception {
        try (SmallDisk disk = SmallDisk.mount(directory.resolve("a"), 300);
                StoreCluster cluster = new StoreCluster(directory, List.of("a", "b", "c"), List.of())) {
            startLedBy("b", cluster);
            PeerDisks known = cluster.running("b").store().peerDisks();
            disk.fill(150 * SmallDisk.MIB);
            Await.until("the leader has heard of it", () -> known.refusesWrites("a"));

            assertThat(cluster.replica("b").transferLeadership(Optional.of("c"), Duration.ofSeconds(30)))
                    .isTrue();

            Await.until("it forgets", () -> !known.refusesWrites("a"));
        }
    }

    private static void startLedBy(String node, StoreCluster cluster) throws Exception {
        cluster.tuning(cluster.tuning().withElectionTimeoutMillis(3_000).withFreeBytesMin(256 * SmallDisk.MIB));
        cluster.prefer(node);
        cluster.startAll();
        cluster.lead(node);
    }

    private static void fillBelowAQuarter(SmallDisk disk, Replica replica) throws Exception {
        disk.fill(56 * SmallDisk.MIB);
        Await.until("it says so", () -> replica.status().degradation().isPresent());
    }

    /** Otherwise another region's writes would use the space that this region's need. */
    @Test
    @Tag("long")
    void learnersStopWhileTheNodesOwnGroupsNeedTheSpace() throws Exception {
        try (SmallDisk disk = SmallDisk.mount(directory.resolve("far"), 700);
                StoreCluster cluster = new StoreCluster(directory, List.of("a"), List.of("far"))) {
            cluster.tuning(cluster.tuning().withElectionTimeoutMillis(3_000).withFreeBytesMin(128 * SmallDisk.MIB));
            cluster.startAll();
            Membership there = new Membership("there/0", List.of("far"), List.of("a"));
            cluster.running("a").store().start(there);
            Replica own = cluster.running("far").store().start(there);
            Await.until("it leads its own group", own::isLeader);
            TestClient client = new TestClient();
            Replica learner = cluster.replica("far");
            client.run(cluster, "SET k0 v");
            Await.until(
                    "it follows",
                    () -> learner.appliedIndex() >= cluster.leader().appliedIndex());
            disk.fill(200 * SmallDisk.MIB);
            Await.until("it says so", () -> learner.status().degradation().isPresent());

            for (int i = 0; i < 150; i++) {
                TestClient.untilApplied(cluster::leader, set(client, i, (int) SmallDisk.MIB));
            }

            assertThat(learner.status().degradation())
                    .contains("accepts no entries: too little space is left on its disk");
            Await.until("nobody waits for it any more", () -> !learner.isLive());
            assertThat(learner.stoppedError())
                    .hasValue(new Reply.Failure("ERR replication has stopped: this node accepts no entries: too little"
                            + " space is left on its disk"));
            assertThat(TestClient.get(new TestClient().send(own, "SET k v"))).isInstanceOf(Result.Applied.class);
            disk.free();
            cluster.awaitEqualDigests();
            assertThat(learner.status().degradation()).isEmpty();
            assertThat(learner.isLive()).isTrue();
        }
    }

    /** It has the 128 MiB that entries need, but the leader has the first entries only as a snapshot. */
    @Test
    @Tag("long")
    void aLearnerWithoutSpaceForTheSnapshotThatItNeedsSaysSo() throws Exception {
        try (SmallDisk disk = SmallDisk.mount(directory.resolve("far"), 400);
                StoreCluster cluster = new StoreCluster(directory, List.of("a"), List.of("far"))) {
            cluster.tuning(cluster.tuning().withFreeBytesMin(64 * SmallDisk.MIB));
            cluster.startAll();
            cluster.stop("far");
            TestClient client = new TestClient();
            for (int i = 0; i < 80; i++) {
                TestClient.untilApplied(cluster::leader, set(client, i, (int) SmallDisk.MIB));
            }
            cluster.compactLog();
            disk.fill(168 * SmallDisk.MIB);

            Replica learner = cluster.start("far").replica();

            Await.until(
                    "it says so",
                    () -> learner.status()
                            .degradation()
                            .equals(Optional.of("accepts no entries: too little space is left on its disk")));
            assertThat(disk.folder().toFile().getUsableSpace()).isGreaterThan(128 * SmallDisk.MIB);
            assertThat(learner.isLive()).isFalse();
            disk.free();
            cluster.awaitEqualDigests();
            assertThat(learner.status().degradation()).isEmpty();
            assertThat(learner.isLive()).isTrue();
        }
    }

    @Test
    @Tag("long")
    void aVoterRejectsEntriesBeforeItsDiskIsFullAndRecoversOnItsOwn() throws Exception {
        try (SmallDisk disk = SmallDisk.mount(directory.resolve("a"), 400);
                StoreCluster cluster = new StoreCluster(directory, List.of("a", "b", "c"), List.of())) {
            cluster.tuning(cluster.tuning().withElectionTimeoutMillis(3_000).withFreeBytesMin(128 * SmallDisk.MIB));
            cluster.prefer("c");
            cluster.startAll();
            cluster.lead("c");
            TestClient client = new TestClient();
            disk.fill(60 * SmallDisk.MIB);

            for (int i = 0; i < 100; i++) {
                TestClient.untilApplied(cluster::leader, set(client, i, (int) SmallDisk.MIB));
            }

            Replica full = cluster.replica("a");
            Await.until(
                    "it says why it is behind",
                    () -> full.status().degradation().isPresent());
            assertThat(full.appliedIndex()).isLessThan(cluster.leader().appliedIndex());
            disk.free();
            cluster.awaitEqualDigests();
            assertThat(full.status().problem()).isEmpty();
        }
    }

    /** Most of such a node's disk usage is the log of overwritten values. */
    @Test
    @Tag("long")
    void aSmallDiskFitsTheLogOfASmallState() throws Exception {
        try (SmallDisk disk = SmallDisk.mount(directory.resolve("disk"), 400);
                StoreCluster cluster = new StoreCluster(disk.folder(), List.of("a"), List.of())) {
            SnapshotCadence usual = new SnapshotCadence(256 * SmallDisk.MIB, 1L << 40, 50, 3_600_000);
            cluster.tuning(cluster.tuning().withSnapshots(usual).withFreeBytesMin(128 * SmallDisk.MIB));
            cluster.startAll();
            TestClient client = new TestClient();

            // On a fast disk the writes may have to wait occasionally.
            for (int i = 0; i < 600; i++) {
                TestClient.untilApplied(cluster::leader, set(client, 0, (int) SmallDisk.MIB));
                keepPace(cluster.leader(), i, SmallDisk.MIB);
            }
        }
    }

    @Test
    @Tag("long")
    void aSnapshotThatRunsOutOfSpaceIsDroppedAndTheReplicaContinues() throws Exception {
        try (SmallDisk disk = SmallDisk.mount(directory.resolve("disk"), 256);
                StoreCluster cluster = new StoreCluster(disk.folder(), List.of("a"), List.of())) {
            cluster.startAll();
            Replica leader = cluster.leader();
            TestClient client = new TestClient();
            for (int i = 0; i < 400; i++) {
                client.run(cluster, manyKeys(i));
            }
            // Enough space to start the snapshot but not to finish it; the rest is taken once it has started.
            disk.fill(18 * SmallDisk.MIB);
            Path file = cluster.groupDirectoryOf("a").resolve("snapshot/temp/keyspace");
            CompletableFuture<Boolean> saved = new CompletableFuture<>();
            leader.snapshot(saved::complete);
            while (!Files.exists(file) && !saved.isDone()) {
                Thread.onSpinWait();
            }
            disk.fill(0);

            assertThat(TestClient.get(saved)).isFalse();
            disk.free();
            assertThat(leader.status().problem()).isEmpty();
            assertThat(file).doesNotExist();
            client.run(cluster, "SET after x");
            CompletableFuture<Boolean> next = new CompletableFuture<>();
            leader.snapshot(next::complete);
            assertThat(TestClient.get(next)).isTrue();
        }
    }

    /** Lets the store check its disk after every 16 MiB, because an in-memory disk fills faster than it checks. */
    private static void keepPace(Replica leader, int writes, long bytesOfEach) {
        if ((writes + 1) % (16 * SmallDisk.MIB / bytesOfEach) == 0) {
            awaitTick(leader);
        }
    }

    static void awaitTick(Replica leader) {
        long ticks = leader.counters().readIndexes();
        Await.until("time passes", () -> leader.counters().readIndexes() > ticks);
    }

    private static String manyKeys(int from) {
        return IntStream.range(0, 1_000)
                .mapToObj(i -> " k" + from + ':' + i + " a-value-of-some-length-that-takes-sixty-bytes-on-a-disk")
                .collect(Collectors.joining("", "MSET", ""));
    }

    private static CommandBatch set(TestClient client, int number) {
        return set(client, number, VALUE_BYTES);
    }

    static CommandBatch set(TestClient client, int number, int bytes) {
        return client.batch(
                List.of(Args.of(List.of(Bytes.of("SET"), Bytes.of("k" + number), Bytes.of(new byte[bytes])))));
    }

    /** Writes sequentially until a write is not applied; returns how many were. */
    static int write(TestClient client, Replica leader, int from, int max) {
        for (int i = 0; i < max; i++) {
            if (!(TestClient.get(TestClient.submit(leader, set(client, from + i))) instanceof Result.Applied)) {
                return i;
            }
            keepPace(leader, i, VALUE_BYTES);
        }
        return max;
    }

    private static void assertAllThere(Replica replica, int writes) {
        for (int i = 0; i < writes; i++) {
            assertThat(TestClient.newest(replica, "STRLEN k" + i)).as("k" + i).isEqualTo(new Reply.Int(VALUE_BYTES));
        }
    }
}
