// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.testkit.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The REST API for topics on several nodes, none of which has a Kafka port. */
@Tag("long")
class RestClusterIT {
    @TempDir
    Path folder;

    private LocalCluster start(ClusterPlan plan, String... nodes) throws Exception {
        LocalCluster cluster = LocalCluster.start(plan, folder);
        Stream.of(nodes).forEach(node -> KafkaFixture.awaitTopics(cluster, node));
        return cluster;
    }

    @Test
    void callsAlternateBetweenRegionsWhileTheDatabaseMoves() throws Exception {
        try (LocalCluster cluster = start(new ClusterPlan(List.of("ap", "eu"), 1, 40, ""), "ap-1", "eu-1");
                Operator operator = new Operator(cluster)) {
            List<KafkaRest> nodes = List.of(KafkaRest.of(cluster, "ap-1"), KafkaRest.of(cluster, "eu-1"));
            for (int i = 0; i < 12; i++) {
                if (i == 6) {
                    operator.runUntilDone("ap-1", "move-database?pause-ms=20000&name=default&to=eu&run=1");
                }
                nodes.get(i / 2 % 2).produce("t", 0, "v" + i);
                assertThat(nodes.get(i % 2).fromEarliest().withoutAutoCommit().consumeAtLeast(1, "g/i", "t"))
                        .containsExactly("v" + i);
                var _ = nodes.get((i + 1) % 2).post("/commit/g/i", "").ok();
                assertThat(nodes.get(i % 2).committed("g/i", "t", 0)).isEqualTo(i + 1);
            }
        }
    }

    @Test
    void instancesKeepTheirSettingsAndPositionsWhileTheLeaderChanges() throws Exception {
        List<String> names = List.of("ap-1", "ap-2", "ap-3");
        try (LocalCluster cluster = start(new ClusterPlan(List.of("ap"), 3, 0, ""), "ap-1", "ap-2", "ap-3")) {
            Supplier<KafkaRest> follower = () -> {
                String leader = cluster.awaitLeader("ap");
                return KafkaRest.of(
                        cluster,
                        names.stream()
                                .filter(node -> cluster.isRunning(node) && !node.equals(leader))
                                .findFirst()
                                .orElseThrow());
            };
            Runnable transfer = () -> Await.until(
                    "the leadership is transferred",
                    () -> cluster.leader("ap")
                            .filter(node -> cluster.replica(node, "ap")
                                    .transferLeadership(Optional.empty(), Duration.ofSeconds(5)))
                            .isPresent());
            follower.get().produce("t", 0, "old");
            assertThat(follower.get().consume("latest/i", "t", 0)).isEmpty();
            assertThat(follower.get().fromEarliest().withoutAutoCommit().consumeAtLeast(1, "explicit/i", "t"))
                    .containsExactly("old");

            long consumed = 1;
            for (Runnable fault : List.of(transfer, transfer, () -> cluster.kill(cluster.awaitLeader("ap")))) {
                // These calls return after the earlier responses have been settled.
                assertThat(follower.get().consume("explicit/i", "t", 0)).isEmpty();
                assertThat(follower.get().consume("latest/i", "t", 0)).isEmpty();
                follower.get().produce("t", 0, "v" + consumed);
                String last = "{'topic':'t','partition':0,'offset':%d}".formatted(consumed);
                var _ = follower.get().post("/commit/lossless/i", last).ok();
                DroppingProxy.SWALLOWS.post(
                        follower.get().repeatingUncommitted(), "/consume/lossless/i", "{'topic':'t','timeout':30000}");
                fault.run();

                KafkaRest rest = follower.get();
                assertThat(rest.repeatingUncommitted().consumeAtLeast(1, "lossless/i", "t"))
                        .containsExactly("v" + consumed);
                assertThat(rest.committed("explicit/i", "t", 0)).isLessThan(consumed);
                var _ = rest.post("/commit/explicit/i", "").ok();
                assertThat(rest.committed("explicit/i", "t", 0)).isEqualTo(consumed);
                assertThat(rest.consumeAtLeast(1, "explicit/i", "t")).containsExactly("v" + consumed);
                assertThat(rest.consumeAtLeast(1, "latest/i", "t")).containsExactly("v" + consumed);
                consumed++;
            }
        }
    }

    @Test
    void aProduceWhoseResponseFromTheLeaderIsLostIsStoredOnce() throws Exception {
        ClusterPlan plan = new ClusterPlan(List.of("ap", "eu"), 1, 600, "").with("timeouts: {request: 2s}");
        try (LocalCluster cluster = start(plan, "ap-1", "eu-1")) {
            KafkaRest home = KafkaRest.of(cluster, "ap-1");
            KafkaRest remote = KafkaRest.of(cluster, "eu-1");
            home.produce("t", 0, "a");
            Await.until(
                    "the other region is connected",
                    () -> remote.get("/topics").text().contains("\"t\""));
            remote.produce("t", 0, "b");

            CompletableFuture<KafkaRest.Answer> produced = CompletableFuture.supplyAsync(
                    () -> remote.get("/produce/t/c"), task -> Thread.ofVirtual().start(task));
            assertThat(home.post("/fetch", "{'topic':'t','partition':0,'offset':2,'timeout':30000}")
                            .each("value"))
                    .containsExactly("c");
            cluster.cut("ap", "eu");
            // This fails after the request timeout, and so after the first attempt of the produce.
            assertThat(remote.post("/committed/g/i", "[]").status()).isGreaterThan(500);
            cluster.endCuts();

            assertThat(produced.join().ok().get("offset").asLong()).isEqualTo(2);
            assertThat(home.post("/fetch", "{'topic':'t','partition':0,'offset':0}")
                            .each("value"))
                    .containsExactly("a", "b", "c");
        }
    }
}
