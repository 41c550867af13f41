// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Reply;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.CommandBatch.Outcome;
import io.meridian.proto.Epoch;
import io.meridian.store.TestClient.Result;
import io.meridian.store.common.Membership;
import io.meridian.store.lost.LostFolder;
import io.meridian.store.membership.Members;
import io.meridian.testkit.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Across leader changes, acknowledged writes survive, and each batch is applied once and in order. */
final class FailoverTest {
    @TempDir
    Path directory;

    @Test
    @Tag("long")
    void acknowledgedWritesAreVisibleRightAfterEachElection() throws Exception {
        try (StoreCluster cluster = StoreCluster.started(directory)) {
            TestClient client = new TestClient();
            for (int round = 0; round < 3; round++) {
                client.run(cluster, "SET k " + round);
                String old = cluster.leaderName();

                cluster.crash(old);
                Replica next = cluster.leader();

                assertThat(TestClient.newest(next, "GET k")).isEqualTo(Reply.Bulk.of(Integer.toString(round)));
                cluster.start(old);
            }
            cluster.awaitEqualDigests();
        }
    }

    /** It would acknowledge a write that the group's new epoch will never have. */
    @Test
    void aLeaderRefusesWritesFromANodeThatKnowsALaterEpoch() throws Exception {
        try (StoreCluster cluster = StoreCluster.steady(directory)) {
            new TestClient().run(cluster, "SET k before");
            CommandBatch late = new TestClient().batch("SET k lost");
            late.epoch(1);

            assertThat(TestClient.get(TestClient.submit(cluster.leader(), late)))
                    .isInstanceOfSatisfying(TestClient.Result.Failed.class, failed -> {
                        assertThat(failed.outcome()).isEqualTo(CommandBatch.Outcome.NOT_APPLIED);
                        assertThat(failed.toString()).contains("predates a failover");
                    });
            assertThat(TestClient.newest(cluster.leader(), "GET k")).isEqualTo(Reply.Bulk.of("before"));
        }
    }

    /** That node may have sent the same batch to the old leader, whose lost writes will be replayed. */
    @Test
    @Tag("long")
    void aLeaderRefusesWritesFromANodeThatKnowsOnlyAnEarlierEpoch() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a"), List.of("x"))) {
            cluster.startAll();
            new TestClient().run(cluster, "SET k old");
            cluster.awaitEqualDigests();
            cluster.crash("a");
            Epoch.Builder epoch = Epoch.newBuilder()
                    .addAllTerms(cluster.replica("x").members().report(true).getTermsList());
            cluster.want(List.of("x"), epoch.setNumber(1).setSource("x").build());
            new TestClient().run(cluster, "SET k new");

            assertThat(TestClient.get(TestClient.submitUnchanged(cluster.leader(), new TestClient().batch("DEL k"))))
                    .isInstanceOfSatisfying(
                            TestClient.Result.Failed.class,
                            failed -> assertThat(failed.outcome()).isEqualTo(CommandBatch.Outcome.NOT_APPLIED));
            assertThat(TestClient.newest(cluster.leader(), "GET k")).isEqualTo(Reply.Bulk.of("new"));
        }
    }

    /** Later entries would survive, and yet be saved as lost writes. */
    @Test
    @Tag("long")
    void aFrozenLogEntersTheEpochAsItWasReported() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a"), List.of("x", "y"))) {
            cluster.startAll();
            new TestClient().run(cluster, "SET k reported");
            cluster.awaitEqualDigests();
            Replica source = cluster.replica("x");
            Replica other = cluster.replica("y");
            source.members().freezeLog(Duration.ofMinutes(10));
            other.members().freezeLog(Duration.ofMinutes(10));
            Epoch.Builder epoch =
                    Epoch.newBuilder().addAllTerms(source.members().report(true).getTermsList());

            new TestClient().run(cluster, "SET k late");
            long late = cluster.leader().appliedIndex();
            Await.until("the source hears its leader", () -> source.leaderIndex() >= late);
            other.members().freezeLog(Duration.ZERO);
            Await.until("a log that is no longer frozen catches up", () -> other.appliedIndex() >= late);
            cluster.crash("a");
            cluster.crash("y");
            cluster.want(List.of("x"), epoch.setNumber(1).setSource("x").build());

            assertThat(new TestClient().run(cluster, "GET k").replies()).containsExactly(Reply.Bulk.of("reported"));
        }
    }

    /** As after a restart of the source while its log was frozen. */
    @Test
    @Tag("long")
    void aSourceWithMoreThanTheRecordedEntriesWaitsAndNoneOfThemIsSavedAsLost() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a"), List.of("x"))) {
            cluster.startAll();
            new TestClient().run(cluster, "INCR n");
            cluster.awaitEqualDigests();
            Members source = cluster.replica("x").members();
            Epoch early = Epoch.newBuilder()
                    .setNumber(1)
                    .setSource("x")
                    .addAllTerms(source.report(true).getTermsList())
                    .build();
            new TestClient().run(cluster, "INCR n");
            cluster.awaitEqualDigests();
            cluster.crash("a");

            cluster.want(List.of("x"), early);
            Await.until(
                    "the source reports its longer log",
                    () -> source.report(false).getOutgrownEpoch() == 1);
            assertThat(cluster.start("a").replica().members().hasDiverged()).isFalse();
            assertThat(cluster.replica("x").isLeader()).isFalse();

            cluster.stop("a");
            cluster.want(
                    List.of("x"),
                    early.toBuilder()
                            .setNumber(2)
                            .clearTerms()
                            .addAllTerms(source.report(true).getTermsList())
                            .build());
            cluster.start("a");
            assertThat(new TestClient().run(cluster, "GET n").replies()).containsExactly(Reply.Bulk.of("2"));
            cluster.awaitEqualDigests();
            assertThat(LostFolder.allIn(cluster.directoryOf("a"))).isEmpty();
        }
    }

    @Test
    void aFollowerAnswersLinearizableReadsThroughItsLeader() throws Exception {
        try (StoreCluster cluster = StoreCluster.started(directory)) {
            TestClient client = new TestClient();
            Await.until("all know the time", () -> cluster.replicas().stream().allMatch(Replica::isServing));
            for (int i = 0; i < 50; i++) {
                client.run(cluster, "SET k " + i);
                for (String node : cluster.nodes()) {
                    assertThat(TestClient.newest(cluster.replica(node), "GET k"))
                            .isEqualTo(Reply.Bulk.of(Integer.toString(i)));
                }
            }
        }
    }

    @Test
    @Tag("long")
    void aLeaderAsksOneVoterAndFallsBackToAllWhenThatOneIsDown() throws Exception {
        try (StoreCluster cluster = StoreCluster.started(directory)) {
            TestClient client = new TestClient();
            client.run(cluster, "SET k v");
            Replica leader = cluster.leader();
            for (int i = 0; i < 200; i++) {
                assertThat(TestClient.newest(leader, "GET k")).isEqualTo(Reply.Bulk.of("v"));
            }
            assertThat(leader.counters().fullReadIndexes())
                    .isLessThan(leader.counters().readIndexes() / 2);

            for (String node : cluster.nodes()) {
                if (!node.equals(cluster.leaderName())) {
                    cluster.crash(node);
                    break;
                }
            }

            for (int i = 0; i < 20; i++) {
                assertThat(TestClient.newest(leader, "GET k")).isEqualTo(Reply.Bulk.of("v"));
            }
        }
    }

    /**
     * The leader announces a commit before it applies it. A later linearizable read on the leader must still see it.
     */
    @Test
    @Tag("long")
    void aLaggingLeaderReturnsWhatAFollowerHasAlreadyReturned() throws Exception {
        try (StoreCluster cluster = StoreCluster.steady(directory)) {
            TestClient client = new TestClient();
            client.run(cluster, "SET k old");
            Replica leader = cluster.leader();
            Replica follower = cluster.replica(cluster.nodes().stream()
                    .filter(node -> !node.equals(cluster.leaderName()))
                    .findFirst()
                    .orElseThrow());
            CountDownLatch applying = new CountDownLatch(1);
            CountDownLatch release = new CountDownLatch(1);
            CommandBatch slow = client.batch("SET other v");
            slow.read(0, 0, _ -> {
                applying.countDown();
                awaited(release);
                return Reply.OK;
            });
            CompletableFuture<Result> held = TestClient.submit(leader, slow);
            awaited(applying);
            CompletableFuture<Result> behind = TestClient.submit(leader, client.batch("SET k new", "GET k"));
            Await.until(
                    "the follower shows it",
                    () -> follower.read(0, 0, TestClient.query("GET k")).equals(Reply.Bulk.of("new")));

            // Before it answers, the leader waits for at least the index that the follower has exposed.
            long told = cluster.running(cluster.leaderName())
                    .transport()
                    .highestSentCommit(Membership.raftNameOf(leader.group()));
            assertThat(told).isGreaterThanOrEqualTo(follower.appliedIndex()).isGreaterThan(leader.appliedIndex());
            CompletableFuture<Reply> shown = TestClient.readLinearizable(leader, "GET k");
            // Its quorum round is complete; it only waits for the apply.
            CompletableFuture<Reply> elsewhere = TestClient.readLinearizable(follower, "GET k");
            assertThat(TestClient.get(elsewhere)).isEqualTo(Reply.Bulk.of("new"));
            release.countDown();

            assertThat(TestClient.get(shown)).isEqualTo(Reply.Bulk.of("new"));
            assertThat(TestClient.get(held)).isInstanceOf(Result.Applied.class);
            assertThat(TestClient.get(behind)).isInstanceOf(Result.Applied.class);
        }
    }

    private static void awaited(CountDownLatch latch) {
        try {
            assertThat(latch.await(30, TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException interrupted) {
            throw new AssertionError(interrupted);
        }
    }

    @Test
    void aBatchSentToTwoLeadersIsAppliedOnce() throws Exception {
        try (StoreCluster cluster = StoreCluster.started(directory)) {
            TestClient client = new TestClient();
            client.run(cluster, "SET list x");
            CommandBatch batch = client.batch("APPEND list y", "STRLEN list");

            Result.Applied first = TestClient.untilApplied(cluster::leader, batch);
            cluster.crash(cluster.leaderName());
            Result.Applied second = TestClient.untilApplied(cluster::leader, batch);

            assertThat(second.replies()).isEqualTo(first.replies()).containsExactly(new Reply.Int(2), new Reply.Int(2));
            assertThat(first.isRepetition()).isFalse();
            assertThat(second.isRepetition()).isTrue();
            assertThat(TestClient.newest(cluster.leader(), "GET list")).isEqualTo(Reply.Bulk.of("xy"));
        }
    }

    @Test
    void aDeposedLeadersInFlightBatchesAreUnknownOrAppliedWithoutGaps() throws Exception {
        try (StoreCluster cluster = StoreCluster.started(directory)) {
            TestClient client = new TestClient();
            client.run(cluster, "SET log .");
            Replica leader = cluster.leader();
            List<CompletableFuture<Result>> fates = new ArrayList<>();
            List<CommandBatch> batches = new ArrayList<>();
            for (int i = 0; i < 400; i++) {
                if (i == 200) {
                    TestClient.get(fates.getFirst());
                    cluster.crash(cluster.leaderName());
                }
                CommandBatch batch = client.batch("APPEND log " + i + ",");
                batches.add(batch);
                fates.add(TestClient.submit(leader, batch));
            }

            int applied = 0;
            for (CompletableFuture<Result> fate : fates) {
                applied += TestClient.get(fate) instanceof Result.Applied ? 1 : 0;
            }
            StringBuilder expected = new StringBuilder(".");
            for (int i = 0; i < batches.size(); i++) {
                // Resent in order, as a router does. Those already applied are not applied again.
                batches.get(i).attempt(1);
                TestClient.untilApplied(cluster::leader, batches.get(i));
                expected.append(i).append(',');
            }

            assertThat(applied).isPositive();
            assertThat(fates.subList(applied, fates.size()))
                    .as("after the first that failed none is applied")
                    .allMatch(fate -> TestClient.get(fate) instanceof Result.Failed);
            assertThat(TestClient.newest(cluster.leader(), "GET log")).isEqualTo(Reply.Bulk.of(expected.toString()));
            cluster.awaitEqualDigests();
        }
    }

    /**
     * Its log ends in entries that no other replica has. The next leader has fewer, different entries at those indexes.
     */
    @Test
    void aDeposedLeaderTruncatesEntriesThatOnlyItHas() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a", "b", "c"), List.of("far"))) {
            cluster.tuning(cluster.tuning().withElectionTimeoutMillis(1_000).withEntriesInFlightMax(8));
            cluster.startAll();
            new TestClient().run(cluster, "SET kept before");
            cluster.awaitEqualDigests();
            String old = cluster.leaderName();
            Replica deposed = cluster.leader();
            long shared = deposed.raft().getLastLogIndex();

            cluster.isolate(old);
            TestClient client = new TestClient();
            List<CompletableFuture<Result>> fates = new ArrayList<>();
            for (int i = 0; i < 8; i++) {
                fates.add(client.send(deposed, "SET cut" + i + " off"));
            }
            Await.until(
                    "its log has entries that nobody else has",
                    () -> deposed.raft().getLastLogIndex() == shared + fates.size());

            for (CompletableFuture<Result> fate : fates) {
                assertThat(TestClient.get(fate))
                        .isInstanceOfSatisfying(
                                Result.Failed.class,
                                failed -> assertThat(failed.outcome()).isEqualTo(Outcome.UNKNOWN));
            }
            Await.until("it leads no longer", () -> !deposed.isLeader());
            new TestClient().run(cluster, "SET kept after");
            Replica next = cluster.leader();
            assertThat(next).isNotSameAs(deposed);
            assertThat(next.raft().getLastLogIndex()).isLessThan(shared + fates.size());
            assertThat(TestClient.read(deposed, "GET kept")).isEqualTo(Reply.Bulk.of("before"));

            cluster.heal(old);
            assertItFollows(cluster, deposed, fates.size());
            // Restarts from its log, which must be the next leader's and not what it once wrote.
            cluster.crash(old);
            assertItFollows(cluster, cluster.start(old).replica(), fates.size());
        }
    }

    private static void assertItFollows(StoreCluster cluster, Replica deposed, int cutOff) {
        Await.until("its log is that of the leader", () -> {
            try {
                return deposed.raft().getLastLogIndex()
                        == cluster.leader().raft().getLastLogIndex();
            } catch (IllegalStateException recordsTheNewTerm) {
                return false;
            }
        });
        cluster.awaitEqualDigests();
        for (Replica replica : cluster.replicas()) {
            Await.until("it serves", replica::isServing);
            assertThat(TestClient.read(replica, "GET kept")).isEqualTo(Reply.Bulk.of("after"));
            for (int i = 0; i < cutOff; i++) {
                assertThat(TestClient.read(replica, "GET cut" + i)).isEqualTo(Reply.NIL);
            }
        }
    }

    @Test
    void aReplicaThatDoesNotLeadRefusesAsNotApplied() throws Exception {
        try (StoreCluster cluster = StoreCluster.started(directory)) {
            Replica learner = cluster.replica("far");

            Result fate = TestClient.get(new TestClient().send(learner, "SET k v"));

            assertThat(fate).isEqualTo(new Result.Failed(Outcome.NOT_APPLIED, "not the leader"));
        }
    }

    @Test
    void leadershipIsTransferredOnRequestAndWhenANodeCloses() throws Exception {
        try (StoreCluster cluster = StoreCluster.steady(directory)) {
            TestClient client = new TestClient();
            client.run(cluster, "SET k v");
            String first = cluster.leaderName();
            String other = cluster.nodes().stream()
                    .filter(node -> !node.equals(first) && !node.equals("far"))
                    .findFirst()
                    .orElseThrow();

            assertThat(cluster.replica(first).transferLeadership(java.util.Optional.of(other), Duration.ofSeconds(10)))
                    .isTrue();
            Await.until("the other leads", () -> cluster.replica(other).isLeader());
            cluster.stop(other);

            Await.until(
                    "a third or the first leads",
                    () -> cluster.replicas().stream().anyMatch(Replica::isLeader));
            assertThat(client.run(cluster, "GET k").replies()).containsExactly(Reply.Bulk.of("v"));
        }
    }

    @Test
    @Tag("long")
    void aClusterKeepsEverythingAcrossAFullRestart() throws Exception {
        try (StoreCluster cluster = StoreCluster.started(directory)) {
            TestClient client = new TestClient();
            for (int i = 0; i < 100; i++) {
                client.run(cluster, "SET k" + i + " v" + i);
            }
            long incarnation = cluster.leader().incarnation();
            for (String node : cluster.nodes()) {
                cluster.stop(node);
            }

            cluster.startAll();

            for (int i = 0; i < 100; i++) {
                assertThat(TestClient.newest(cluster.leader(), "GET k" + i)).isEqualTo(Reply.Bulk.of("v" + i));
            }
            assertThat(cluster.leader().incarnation()).isEqualTo(incarnation);
            cluster.awaitEqualDigests();
        }
    }
}
