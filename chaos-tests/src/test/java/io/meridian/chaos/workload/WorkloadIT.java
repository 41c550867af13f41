// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.chaos.Redis;
import io.meridian.chaos.check.ExactlyOnce;
import io.meridian.chaos.check.Expiry;
import io.meridian.chaos.check.Limits;
import io.meridian.chaos.check.Linearizability;
import io.meridian.chaos.check.Locks;
import io.meridian.chaos.check.Messages;
import io.meridian.chaos.check.ProgramOrder;
import io.meridian.chaos.check.Queues;
import io.meridian.chaos.check.RateLimits;
import io.meridian.chaos.check.SessionGuarantees;
import io.meridian.chaos.check.Verdict;
import io.meridian.chaos.client.RespConnection;
import io.meridian.chaos.cluster.Cluster;
import io.meridian.chaos.cluster.ClusterLayout;
import io.meridian.chaos.cluster.ProcessCluster;
import io.meridian.chaos.history.Call;
import io.meridian.chaos.history.Operation;
import io.meridian.chaos.history.Outcome;
import io.meridian.chaos.history.Recorder;
import io.meridian.testkit.Await;
import io.meridian.testkit.Program;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the workload and the checkers against stores with known guarantees. */
class WorkloadIT {
    private static final String NODE = "us-east-1";
    private static final String REPLICA = "eu-west-1";

    private final Recorder recorder = new Recorder(System::nanoTime, 200_000);

    @TempDir
    Path folder;

    @BeforeEach
    void needs() {
        Program.require("redis-server", "apt install redis-server");
    }

    private static Workload.Settings settings() {
        return new Workload.Settings(7, 4, Duration.ofMillis(4), Duration.ofMillis(800), 2, 400);
    }

    private Workload workload(Cluster cluster) {
        return new Workload(new ClusterConnector(cluster, true), recorder, settings());
    }

    private void awaitOperations(int more) {
        int before = recorder.size();
        Await.until(more + " more operations", () -> recorder.size() >= before + more);
    }

    @Test
    void singleRedisPassesAllChecksWhenKilledAndPaused() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(ClusterLayout.of(1, 0), Redis.launcher(), folder)) {
            cluster.start();
            Redis.awaitAnswer(cluster, NODE);
            Workload workload = workload(cluster);
            workload.start();
            for (int i = 0; i < 3; i++) {
                awaitOperations(400);
                cluster.pause(NODE);
                Await.until("a client gives up", () -> unknown() > 0);
                cluster.resume(NODE);
                awaitOperations(400);
                cluster.kill(NODE);
                cluster.start(NODE);
            }
            awaitOperations(400);
            workload.stop();
            Redis.awaitAnswer(cluster, NODE);
            List<Operation> finals = workload.finalReads();

            List<Operation> history = recorder.operations();
            assertThat(workload.problems()).isEmpty();
            assertThat(unknown()).isPositive();
            assertThat(Queues.check(history)).isInstanceOf(Verdict.Holds.class);
            assertThat(Locks.check(history)).isInstanceOf(Verdict.Holds.class);
            assertThat(RateLimits.check(history)).isInstanceOf(Verdict.Holds.class);
            assertThat(Messages.check(history)).isInstanceOf(Verdict.Holds.class);
            List<Operation> plain = plain(history);
            List<Operation> lasting = Expiry.withoutExpiringKeys(plain);
            assertThat(Linearizability.check(lasting, Limits.DEFAULT)).isInstanceOf(Verdict.Holds.class);
            assertThat(SessionGuarantees.check(lasting)).isInstanceOf(Verdict.Holds.class);
            assertThat(ProgramOrder.check(plain)).isInstanceOf(Verdict.Holds.class);
            assertThat(Expiry.check(plain)).isInstanceOf(Verdict.Holds.class);
            assertThat(ExactlyOnce.check(plain, plain(finals))).isInstanceOf(Verdict.Holds.class);
        }
    }

    @Test
    void readsFromAStaleReplicaAreDetected() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(ClusterLayout.of(1, 1), Redis.launcher(), folder)) {
            cluster.start();
            Redis.awaitAnswer(cluster, NODE);
            Redis.awaitAnswer(cluster, REPLICA);
            try (RespConnection replica = Redis.open(cluster, REPLICA, Duration.ofSeconds(5))) {
                follow(replica, cluster.resp(NODE).port());
                Await.until("the replica follows", () -> isLinked(replica));
                Workload workload = workload(cluster);
                workload.start();
                awaitOperations(500);
                // The replica keeps serving reads from its old data.
                follow(replica, 1);
                awaitOperations(1_500);
                workload.stop();
            }

            List<Operation> history = Expiry.withoutExpiringKeys(plain(recorder.operations()));
            assertThat(history).anyMatch(operation -> operation.outcome() == Outcome.FAIL);
            assertThat(Linearizability.check(history, Limits.DEFAULT)).isInstanceOf(Verdict.Broken.class);
            assertThat(SessionGuarantees.check(history)).isInstanceOf(Verdict.Broken.class);
        }
    }

    private static List<Operation> plain(List<Operation> operations) {
        return operations.stream()
                .filter(operation -> !(operation.call() instanceof Call.Recipe))
                .toList();
    }

    private long unknown() {
        return recorder.operations().stream()
                .filter(operation ->
                        operation.isUnknown() && !operation.describe().contains("still running"))
                .count();
    }

    private static void follow(RespConnection replica, int port) {
        replica.require("REPLICAOF", "127.0.0.1", Integer.toString(port));
    }

    private static boolean isLinked(RespConnection replica) {
        return replica.require("INFO", "replication").toString().contains("master_link_status:up");
    }
}
