// SPDX-License-Identifier: Apache-2.0
package io.meridian.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.testkit.Await;
import java.nio.file.Path;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A node loses its disk under load. It rejoins other regions' groups as a learner automatically, and votes again once
 * an operator replaces it.
 */
@Tag("long")
final class ReplaceNodeIT {
    @TempDir
    private Path folder;

    @Test
    void aNodeThatLostItsDiskServesAgainAndNoWriteIsLost() throws Exception {
        ClusterPlan plan = ClusterPlan.threeRegions(3).with("timeouts: {request: 40s}");
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                ExecutorService threads = Executors.newCachedThreadPool();
                Operator operator = new Operator(cluster)) {
            AtomicBoolean shouldStop = new AtomicBoolean();
            AtomicInteger written = new AtomicInteger();
            Future<?> writer = threads.submit(() -> {
                try (Client client = cluster.client("eu-1")) {
                    while (!shouldStop.get()) {
                        assertThat(client.run("RPUSH list " + written)).isEqualTo(String.valueOf(written.get() + 1));
                        written.incrementAndGet();
                    }
                }
            });
            Await.until("writes are acknowledged", () -> written.get() > 100);
            String lost = cluster.awaitLeader("us");
            cluster.kill(lost);
            cluster.loseDisk(lost);
            cluster.start(lost);
            Await.until(
                    "the readiness check suggests replace-node",
                    () -> operator.read(lost, "readyz").contains("admin replace-node " + lost));
            int before = written.get();
            Await.until("writes continue without the node", () -> written.get() > before + 100);

            operator.runUntilDone("ap-1", "replace-node?name=" + lost);

            cluster.awaitServing();
            Await.until(
                    "the node is ready", () -> !operator.read(lost, "readyz").contains("[-]"));
            // With another node stopped, the group has a majority only if the replaced node votes.
            String other = plan.nodesOf("us").stream()
                    .filter(node -> !node.equals(lost))
                    .findFirst()
                    .orElseThrow();
            cluster.kill(other);
            int after = written.get();
            Await.until("writes continue with the replaced node", () -> written.get() > after + 100);
            shouldStop.set(true);
            writer.get();
            try (Client client = cluster.client(lost)) {
                client.run("MERIDIAN CONSISTENCY linearizable");
                assertThat(client.run("LLEN list")).isEqualTo(written.toString());
            }
        }
    }
}
