// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.entity.Task;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.EntryWriter;
import io.meridian.engine.entry.Section;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.family.NextVersion;
import io.meridian.store.Replica;
import io.meridian.store.ReplicaInternals;
import io.meridian.store.StoreCluster;
import io.meridian.store.TestClient;
import io.meridian.store.TestClient.Result;
import io.meridian.store.files.StoreException;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Replicas of two versions in one group: the newer version's commands are accepted once all support them, and never
 * lost.
 */
final class GroupFeatureLevelTest {
    @TempDir
    Path directory;

    private StoreCluster mixed(String... newer) throws IOException, StoreException {
        StoreCluster cluster = new StoreCluster(directory, List.of("a", "b", "c"), List.of("far"));
        for (String node : newer) {
            cluster.version(node, NextVersion.TABLE);
        }
        cluster.startAll();
        return cluster;
    }

    private static void awaitLevel(StoreCluster cluster, int level) {
        Await.until(
                "all replicas are at level " + level,
                () -> cluster.replicas().stream().allMatch(replica -> replica.featureLevel() == level));
    }

    private static boolean hasRecordedNextLevel(StoreCluster cluster, String node) {
        Path file = cluster.directoryOf(node).resolve("level");
        try {
            return Files.exists(file) && Files.readString(file).contains("99.1.0");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void upgrade(StoreCluster cluster, String node) throws IOException, StoreException {
        cluster.stop(node);
        upgradeStopped(cluster, node);
    }

    private static void upgradeStopped(StoreCluster cluster, String node) throws IOException, StoreException {
        cluster.version(node, NextVersion.TABLE);
        cluster.start(node);
    }

    /**
     * Without feature levels: a new leader acknowledges the write, two older voters skip it, the leader crashes, and it
     * is lost.
     */
    @Test
    void aNewWriteIsRefusedUntilEveryReplicaKnowsItAndThenSurvivesItsLeader() throws Exception {
        try (StoreCluster cluster = mixed("a")) {
            cluster.lead("a");
            for (String line : List.of("PUT k v", "GETSET k v LOUD")) {
                Result refused =
                        new Result.Failed(CommandBatch.Outcome.NOT_APPLIED, "needs group level " + NextVersion.LEVEL);
                Await.until(
                        line + " is refused",
                        () -> TestClient.get(new TestClient(NextVersion.TABLE).send(cluster.leader(), line))
                                .equals(refused));
            }
            TestClient client = new TestClient(NextVersion.TABLE);
            assertThat(client.run(cluster, "GETSET k old").replies()).containsExactly(Reply.NIL);

            upgrade(cluster, "b");
            upgrade(cluster, "c");
            Await.until(
                    "the learner is what is missing",
                    () -> cluster.leader()
                            .nodesBelowLevel(NextVersion.LEVEL)
                            .equals(List.of("far (runs an earlier version than 99.1.0)")));
            assertThat(cluster.leader().featureLevel()).isLessThan(NextVersion.LEVEL);

            upgrade(cluster, "far");
            awaitLevel(cluster, NextVersion.LEVEL);
            assertThat(client.run(cluster, "GETSET k new LOUD", "PUT put v").replies())
                    .containsExactly(Reply.Bulk.of("old"), Reply.OK);
            cluster.crash(cluster.leaderName());

            assertThat(TestClient.newest(cluster.leader(), "MGET k put"))
                    .isEqualTo(new Reply.Array(List.of(Reply.Bulk.of("new!"), Reply.Bulk.of("v"))));
            cluster.awaitEqualDigests();
        }
    }

    @Test
    void aNodeCanHoldTheLevel() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a", "b"), List.of())) {
            cluster.version("a", NextVersion.TABLE);
            cluster.version("b", NextVersion.TABLE);
            cluster.hold("b", true);
            cluster.startAll();
            Await.until(
                    "it is known who holds the level",
                    () -> cluster.leader()
                            .nodesBelowLevel(NextVersion.LEVEL)
                            .equals(List.of("b (its settings hold the level)")));
            assertThat(cluster.leader().featureLevel()).isEqualTo(FeatureLevels.BASE);

            // Up to here a downgrade is possible.
            cluster.stop("a");
            cluster.version("a", AllCommands.TABLE);
            cluster.start("a");
            assertThat(new TestClient().run(cluster, "SET k v").replies()).containsExactly(Reply.OK);

            upgrade(cluster, "a");
            cluster.stop("b");
            cluster.hold("b", false);
            cluster.start("b");
            awaitLevel(cluster, NextVersion.LEVEL);
        }
    }

    @Test
    void anEarlierVersionRefusesADirectoryWhoseGroupsItDoesNotUnderstand() throws Exception {
        try (StoreCluster cluster = mixed("a", "b", "c", "far")) {
            awaitLevel(cluster, NextVersion.LEVEL);
            Await.until("the level is noted", () -> hasRecordedNextLevel(cluster, "c"));
            cluster.stop("c");
            cluster.version("c", AllCommands.TABLE);

            assertThatThrownBy(() -> cluster.start("c"))
                    .isInstanceOf(StoreException.class)
                    .hasMessageEndingWith("has groups at level 6, and this version of Meridian knows level 5:"
                            + " start 99.1.0 or newer");

            upgradeStopped(cluster, "c");
            cluster.awaitEqualDigests();
        }
    }

    /** Its directory records no level, so the other nodes must keep it out. */
    @Test
    @Tag("long")
    void anEarlierVersionWithoutADirectoryIsNotAdmitted() throws Exception {
        try (StoreCluster cluster = mixed("a", "b", "c", "far")) {
            awaitLevel(cluster, NextVersion.LEVEL);
            // Until then a node admits it, and it stops at the log entry that raises the level.
            Await.until(
                    "all keep earlier versions out",
                    () -> Stream.of("a", "b", "c").allMatch(node -> hasRecordedNextLevel(cluster, node)));
            cluster.stop("far");
            try (Stream<Path> all = Files.walk(cluster.directoryOf("far"))) {
                for (Path each : all.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(each);
                }
            }
            cluster.version("far", AllCommands.TABLE);
            long refused = cluster.running("a").transport().counters().hellosRefused();
            Replica far = cluster.start("far").replica();
            Await.until(
                    "it is refused",
                    () -> cluster.running("a").transport().counters().hellosRefused() > refused);

            assertThat(far.appliedIndex()).isZero();
            assertThat(cluster.leader().nodesBelowLevel(NextVersion.LEVEL)).containsExactly("far (not connected)");
            upgrade(cluster, "far");
            cluster.awaitEqualDigests();
        }
    }

    /**
     * As when a node returns with an older version just as the level is raised: the entry is in its log, and it stops
     * there.
     */
    @Test
    @Tag("long")
    void aReplicaStopsAtAnUnknownLevelAndResumesThereWithTheRightVersion() throws Exception {
        try (StoreCluster cluster = mixed("a", "b", "far")) {
            cluster.lead("a");
            assertThat(new TestClient().run(cluster, "SET k 0").replies()).containsExactly(Reply.OK);
            cluster.awaitEqualDigests();
            EntryWriter entry = new EntryWriter();
            entry.begin(System.currentTimeMillis(), 1);
            entry.add(new Section.FeatureLevel(NextVersion.LEVEL, "99.1.0"));
            ReplicaInternals.raftOf(cluster.leader())
                    .apply(new Task(ByteBuffer.wrap(entry.finish().toArray()), _ -> {}));

            Await.until(
                    "c has stopped",
                    () -> cluster.replica("c").status().problem().isPresent());
            assertThat(cluster.replica("c").status().problem().orElseThrow())
                    .endsWith(
                            "could not be applied: the group is at level 6, and this version of Meridian knows level 5:"
                                    + " start 99.1.0 or newer");
            TestClient client = new TestClient(NextVersion.TABLE);
            assertThat(client.run(cluster, "PUT k v").replies()).containsExactly(Reply.OK);
            cluster.stop("c");
            upgradeStopped(cluster, "c");
            cluster.awaitEqualDigests();
            Await.until("c serves", () -> cluster.replica("c").isServing());
            assertThat(TestClient.read(cluster.replica("c"), "GET k")).isEqualTo(Reply.Bulk.of("v"));
        }
    }

    /** Raft's queue to the applier is then full, and reporting the failure to Raft would need a slot in it. */
    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    @Tag("long")
    void aReplicaThatStopsFarBehindBlocksNothingElse() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a"), List.of("far"))) {
            cluster.version("a", NextVersion.TABLE);
            cluster.startAll();
            TestClient client = new TestClient();
            client.run(cluster, "SET k v");
            Replica far = cluster.replica("far");
            Await.until("it serves", far::isServing);
            CountDownLatch isReading = new CountDownLatch(1);
            CountDownLatch mayEnd = new CountDownLatch(1);
            Thread reader = Thread.ofPlatform()
                    .start(() -> far.read(0, 0, _ -> {
                        isReading.countDown();
                        while (mayEnd.getCount() > 0) {
                            Thread.onSpinWait();
                        }
                        return Reply.OK;
                    }));
            isReading.await();

            EntryWriter entry = new EntryWriter();
            entry.begin(System.currentTimeMillis(), 1);
            entry.add(new Section.FeatureLevel(NextVersion.LEVEL, "99.1.0"));
            ReplicaInternals.raftOf(cluster.leader())
                    .apply(new Task(ByteBuffer.wrap(entry.finish().toArray()), _ -> {}));
            for (int i = 0; i < 4_000; i++) {
                client.run(cluster, "SET k " + i);
            }
            mayEnd.countDown();
            reader.join();

            Await.until("it has stopped", () -> far.status().problem().isPresent());
            cluster.stop("far");
        }
    }
}
