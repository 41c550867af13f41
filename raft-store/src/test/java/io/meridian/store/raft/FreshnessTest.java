// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Reply;
import io.meridian.store.Replica;
import io.meridian.store.StoreCluster;
import io.meridian.store.TestClient;
import io.meridian.store.common.ReplicaCounters;
import io.meridian.store.propose.CommitPush;
import io.meridian.testkit.Await;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How soon a write is visible on other replicas, and the staleness that they report. */
final class FreshnessTest {
    @TempDir
    Path directory;

    @Test
    void aLoneWriteIsPushedToEveryReplica() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a", "b", "c"), List.of("far"))) {
            cluster.tuning(cluster.tuning().withElectionTimeoutMillis(1_000));
            cluster.startAll();
            TestClient client = new TestClient();
            for (int i = 0; i < 20; i++) {
                long pushesBefore = cluster.leader().counters().commitPushes();
                long index = client.run(cluster, "SET k " + i).index();
                for (Replica replica : cluster.replicas()) {
                    CountDownLatch applied = new CountDownLatch(1);
                    var _ = replica.whenApplied(index, 20_000, _ -> applied.countDown());
                    assertThat(applied.await(20, TimeUnit.SECONDS)).isTrue();
                }
                // Not always all three: an entry that is sent late carries its own commit index.
                Await.until(
                        "commit indexes are pushed",
                        () -> cluster.leader().counters().commitPushes() > pushesBefore);
            }
        }
    }

    @Test
    void theCommitIndexIsPushedIfTheEntryExpectedToCarryItNeverComes() {
        try (ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor()) {
            ReplicaCounters counters = new ReplicaCounters();
            CommitPush push = new CommitPush(timer, counters, () -> 1);
            for (int i = 1; i <= 3; i++) {
                push.applied(false);

                int pushes = i;
                Await.until("it is pushed", () -> counters.commitPushes() == pushes);
            }
        }
    }

    @Test
    void aWaiterForAnIndexIsNotifiedOfItsTimeout() throws Exception {
        try (StoreCluster cluster = StoreCluster.started(directory)) {
            Replica replica = cluster.leader();
            CompletableFuture<Boolean> notified = new CompletableFuture<>();

            var _ = replica.whenApplied(replica.appliedIndex() + 1_000, 1, notified::complete);

            assertThat(notified.get(20, TimeUnit.SECONDS)).isFalse();
        }
    }

    @Test
    void stalenessIsKnownOnceCaughtUpAndGrowsDuringAPartition() throws Exception {
        try (StoreCluster cluster = StoreCluster.started(directory)) {
            long index = new TestClient().run(cluster, "SET k v").index();
            Replica far = cluster.replica("far");
            Await.until("it serves", () -> far.isServing() && far.appliedIndex() >= index);
            Await.until("it is fresh", () -> far.stalenessMillis() < 1_000);
            Await.until("the leader is not stale", () -> cluster.leader().stalenessMillis() < 1_000);

            String leader = cluster.leaderName();
            for (String node : cluster.nodes()) {
                if (!node.equals("far")) {
                    cluster.stop(node);
                }
            }

            assertThat(leader).isNotEqualTo("far");
            Await.until("it knows that it grows old", () -> far.stalenessMillis() > 1_500);
            assertThat(TestClient.read(far, "GET k")).isEqualTo(Reply.Bulk.of("v"));
        }
    }

    /** Voters that restart remember no leader, and could elect another at once. */
    @Test
    void aLeaderIsNoFresherThanItsLastContactWithAMajority() throws Exception {
        try (StoreCluster cluster = new StoreCluster(directory, List.of("a", "b", "c"), List.of())) {
            cluster.tuning(cluster.tuning().withElectionTimeoutMillis(3_000));
            cluster.startAll();
            new TestClient().run(cluster, "SET k v");
            Replica leader = cluster.leader();
            String name = cluster.leaderName();
            cluster.nodes().stream().filter(node -> !node.equals(name)).forEach(cluster::stop);

            long aloneNanos = System.nanoTime();
            Await.until("some time has passed", () -> System.nanoTime() - aloneNanos > 50_000_000);

            assertThat(leader.stalenessMillis()).isGreaterThan(25);
        }
    }

    @Test
    void aReplicaThatHasNotCaughtUpDoesNotAnswer() throws Exception {
        try (StoreCluster cluster = StoreCluster.started(directory)) {
            new TestClient().run(cluster, "SET k v");
            for (String node : cluster.nodes()) {
                cluster.stop(node);
            }

            Replica alone = cluster.start("far").replica();

            assertThat(alone.isServing()).isFalse();
            assertThat(alone.stalenessMillis()).isEqualTo(Long.MAX_VALUE);
            assertThat(TestClient.read(alone, "GET k")).isInstanceOf(Reply.Failure.class);
        }
    }
}
