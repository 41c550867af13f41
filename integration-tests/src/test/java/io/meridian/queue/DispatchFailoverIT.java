// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.cluster.Tenants;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.queue.model.Attempt;
import io.meridian.queue.dispatch.DispatchStats;
import io.meridian.server.node.StartException;
import io.meridian.testkit.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a new leader, a move, a shutdown and a crash deliver twice. */
@Tag("long")
class DispatchFailoverIT {
    private static final String FIRST = "us-1";
    private static final int PARALLELISM = 10;

    /** Without accounts, so that the admin port needs no token. */
    private static final String SETTINGS = "queue: {destinations: {allow: '127.0.0.0/8, no-public'}}";

    private static final ClusterPlan PLAN = ClusterPlan.oneRegion(3).with(SETTINGS);

    @TempDir
    Path folder;

    private static Backlog backlogIn(LocalCluster cluster) {
        return new Backlog(cluster, new Tenants(cluster).create(FIRST, "jobs"));
    }

    private static DispatchStats statsOf(LocalCluster cluster, String node) {
        return cluster.node(node).queue().deliveries().stats();
    }

    private static void transfer(Backlog backlog) {
        Await.until(
                "another node leads",
                () -> backlog.awaitLeader().replica().transferLeadership(Optional.empty(), Duration.ofSeconds(5)));
    }

    private static void assertNoLeaseExpired(LocalCluster cluster) {
        assertThat(cluster.plan().nodes())
                .allMatch(node -> statsOf(cluster, node).expiredLeases() == 0);
    }

    @Test
    void leaderTransfersCauseNoDuplicate() throws StartException {
        try (LocalCluster cluster = LocalCluster.start(PLAN, folder);
                Backlog backlog = backlogIn(cluster)) {
            backlog.publish(FIRST, 100, PARALLELISM);
            for (int round = 1; round <= 6; round++) {
                backlog.publish(FIRST, 100, PARALLELISM);
                // Claims and reports race with the transfer, and the last requests outlast it.
                backlog.respond(100);
                transfer(backlog);
                backlog.receiver().await(100 * round + PARALLELISM);
            }

            backlog.finishWithDuplicates();
            assertNoLeaseExpired(cluster);
        }
    }

    @Test
    void formerLeaderKeepsItsLeaseForAsLongAsItsRequestRuns() throws StartException {
        try (LocalCluster cluster = LocalCluster.start(PLAN, folder);
                Backlog backlog = backlogIn(cluster)) {
            backlog.publish(FIRST, 1, 1);
            backlog.receiver().await(1);
            DispatchStats holder = cluster.plan().nodes().stream()
                    .map(node -> statsOf(cluster, node))
                    .filter(stats -> stats.inFlight() == 1)
                    .findFirst()
                    .orElseThrow();
            transfer(backlog);

            long before = holder.syncs() - holder.failedSyncs();
            Await.until("the renewals outlast a lease", () -> holder.syncs() - holder.failedSyncs() > before + 3);

            backlog.finishWithDuplicates();
            assertThat(holder.attempts(Attempt.Outcome.DELIVERED)).isEqualTo(1);
        }
    }

    @Test
    void movesCauseNoDuplicate() throws StartException {
        try (LocalCluster cluster = LocalCluster.start(PLAN.withGroups(2), folder);
                Operator operator = new Operator(cluster);
                Backlog backlog = backlogIn(cluster)) {
            backlog.publish(FIRST, 100, PARALLELISM);
            for (int round = 1; round <= 3; round++) {
                backlog.publish(FIRST, 200, PARALLELISM);
                String target = backlog.awaitLeader().replica().group().equals("us/0") ? "us/1" : "us/0";
                backlog.respond(200);
                operator.runUntilDone(
                        FIRST,
                        "move-database?pause-ms=5000&name=%s&to=%s&run=%d"
                                .formatted(backlog.tenant().name(), target, round));
                assertThat(backlog.awaitLeader().replica().group()).isEqualTo(target);
                backlog.receiver().await(200 * round + PARALLELISM);
            }

            backlog.finishWithDuplicates();
            assertNoLeaseExpired(cluster);
        }
    }

    @Test
    void rollingRestartCausesNoDuplicate() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(PLAN, folder);
                Backlog backlog = backlogIn(cluster)) {
            backlog.publish(FIRST, 100, PARALLELISM);
            for (int round = 0; round < 3; round++) {
                backlog.receiver().await(PARALLELISM * (round + 1));
                Backlog.Leader leader = backlog.awaitLeader();
                Thread stopping = Thread.ofPlatform().start(() -> cluster.stop(leader.node()));

                // The node passes its group on while it waits, so that other messages need not.
                Await.until("the leader has changed", () -> !leader.replica().isLeader());
                backlog.respond(PARALLELISM);
                stopping.join();
                backlog.awaitUnfinished(100 - PARALLELISM * (round + 1L));
                cluster.ensureRunning(leader.node());
            }

            backlog.finishWithDuplicates();
            assertNoLeaseExpired(cluster);
        }
    }

    @Test
    void requestThatOutlastsTheShutdownIsReturnedWithoutWaitingForItsLease() throws StartException {
        ClusterPlan plan = ClusterPlan.oneRegion(1).with("timeouts: {shutdown: 1s}\n" + SETTINGS);
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Backlog backlog = backlogIn(cluster)) {
            backlog.publish(FIRST, 3, 1);
            backlog.receiver().await(1);

            cluster.stop(FIRST);
            cluster.ensureRunning(FIRST);

            backlog.finishWithDuplicates("0");
            assertThat(backlog.receiver().requests())
                    .extracting(Receiver.Request::body)
                    .containsExactly("0", "0", "1", "2");
            assertNoLeaseExpired(cluster);
        }
    }

    @Test
    void nodeSendsNoMoreAtOnceThanItsLimit() throws StartException {
        ClusterPlan plan = ClusterPlan.oneRegion(1).with(SETTINGS.replace("queue: {", "queue: {deliveries-max: 16, "));
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Backlog backlog = backlogIn(cluster)) {
            backlog.publish(FIRST, 100, 100);
            for (int answered = 0; answered < 50; answered++) {
                assertThat(backlog.receiver().await(answered + 4)).hasSizeLessThanOrEqualTo(answered + 16);
                backlog.respond(1);
            }

            backlog.finishWithDuplicates();
        }
    }

    @Test
    void crashDuplicatesOnlyWhatWasInFlight() throws StartException {
        try (LocalCluster cluster = LocalCluster.start(PLAN, folder);
                Backlog backlog = backlogIn(cluster)) {
            backlog.publish(FIRST, 20, 1);
            backlog.respond(5);
            backlog.receiver().await(6);
            String sender = cluster.plan().nodes().stream()
                    .filter(node -> statsOf(cluster, node).inFlight() == 1)
                    .findFirst()
                    .orElseThrow();

            cluster.kill(sender);

            backlog.finishWithDuplicates("5");
            assertThat(cluster.plan().nodes().stream()
                            .filter(cluster::isRunning)
                            .mapToLong(node -> statsOf(cluster, node).expiredLeases())
                            .sum())
                    .isEqualTo(1);
        }
    }

    @Test
    void fifoQueueKeepsItsShortLeaseAndContinuesSoonAfterACrash() throws StartException {
        try (LocalCluster cluster = LocalCluster.start(PLAN, folder);
                Backlog backlog = backlogIn(cluster)) {
            QueueClient client = QueueClient.of(cluster, FIRST, backlog.tenant());
            Await.until("the queue is served", () -> client.get("/v2/keys").status() == 200);
            Await.until(
                    "the groups are at level 4",
                    () -> cluster.node(FIRST).store().replicas().stream()
                            .allMatch(replica -> replica.featureLevel() >= FeatureLevels.LEVEL_4));
            client.post("/v2/enqueue/fifo/" + backlog.receiver().url("/"), "0").ok();
            backlog.receiver().await(1);
            String sender = cluster.plan().nodes().stream()
                    .filter(node -> statsOf(cluster, node).inFlight() == 1)
                    .findFirst()
                    .orElseThrow();
            long before = statsOf(cluster, sender).syncs();
            Await.until(
                    "the renewals outlast a lease",
                    () -> statsOf(cluster, sender).syncs() > before + 6);
            assertThat(backlog.receiver().requests()).hasSize(1);

            cluster.kill(sender);
            backlog.awaitLeader();
            long electedNanos = System.nanoTime();

            backlog.receiver().await(2);
            assertThat(Duration.ofNanos(System.nanoTime() - electedNanos)).isLessThan(Duration.ofSeconds(8));
        }
    }

    @ParameterizedTest
    @CsvSource({"3, 0", "4, 1"})
    void nodeWithoutAMajorityAbortsItsFifoRequestsFirstFromLevel4(int level, int outlasting) throws StartException {
        try (LocalCluster cluster = LocalCluster.start(PLAN.with("raft: {level-max: " + level + "}"), folder);
                Backlog backlog = backlogIn(cluster)) {
            backlog.publish(FIRST, 1, 1);
            QueueClient.of(cluster, FIRST, backlog.tenant())
                    .post("/v2/enqueue/fifo/" + backlog.receiver().url("/"), "1")
                    .ok();
            backlog.receiver().await(2);
            String leader = backlog.awaitLeader().node();
            DispatchStats stats = statsOf(cluster, leader);

            cluster.kill(cluster.plan().nodes().stream()
                    .filter(node -> !node.equals(leader))
                    .toArray(String[]::new));

            Await.until(
                    "the first abort leaves " + outlasting + " requests",
                    () -> stats.abandonedLeases() == 1 && stats.inFlight() == outlasting);
        }
    }

    @Test
    void nodeWithoutAMajorityAbortsItsRequestsAndKeepsItsResults() throws StartException {
        try (LocalCluster cluster = LocalCluster.start(PLAN, folder);
                Backlog backlog = backlogIn(cluster)) {
            backlog.publish(FIRST, 1, 2);
            backlog.receiver().await(1);
            backlog.publish(FIRST, 1, 2);
            backlog.receiver().await(2);
            String leader = backlog.awaitLeader().node();
            DispatchStats stats = statsOf(cluster, leader);
            List<String> others = cluster.plan().nodes().stream()
                    .filter(node -> !node.equals(leader))
                    .toList();

            cluster.kill(others.toArray(String[]::new));
            backlog.respond(1);
            Await.until("the other request is aborted", () -> stats.abandonedLeases() == 1 && stats.inFlight() == 0);
            for (String node : others) {
                cluster.start(node);
            }

            backlog.finishWithDuplicates("1");
        }
    }
}
