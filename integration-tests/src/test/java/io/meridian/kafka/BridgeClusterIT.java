// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.testkit.Await;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The bridge between keys and topics with other settings, in other regions, and while databases move. */
@Tag("long")
class BridgeClusterIT {
    private static final String STREAM = "topic:t:0";

    @TempDir
    Path folder;

    private LocalCluster start(ClusterPlan plan) throws Exception {
        LocalCluster cluster = LocalCluster.start(plan, folder);
        plan.nodes().forEach(node -> KafkaFixture.awaitTopics(cluster, node));
        return cluster;
    }

    private static ClusterPlan twoRegions() {
        return KafkaFixture.plan(new ClusterPlan(List.of("us", "eu"), 1, 0, ""));
    }

    @Test
    void theNodesSettingsApplyHoweverARecordIsSent() throws Exception {
        try (LocalCluster cluster =
                        start(KafkaFixture.plan(ClusterPlan.oneRegion(1)).with("  auto-create: false"));
                Client redis = cluster.client("us-1")) {
            for (String command : List.of("TOPIC.ADD t v", "EVAL \"return redis.call('TOPIC.ADD', 't', 'v')\" 0")) {
                assertThat(redis.run(command)).contains("topic t does not exist");
                assertThat(redis.pipeline(List.of("MULTI", command, "EXEC")).getLast())
                        .contains("topic t does not exist");
            }
            assertThat(redis.run("TOPIC.FEED ADD t *")).contains("topic t does not exist");
        }
    }

    @Test
    void eventsResumeAfterTheLastIdInAnotherRegion() throws Exception {
        try (LocalCluster cluster = start(twoRegions());
                Client home = cluster.client("us-1");
                HttpClient http = HttpClient.newHttpClient()) {
            var _ = home.pipeline(List.of("TOPIC.ADD t a TIMESTAMP 1", "TOPIC.ADD t b TIMESTAMP 2"));
            HttpRequest request = HttpRequest.newBuilder(URI.create(cluster.restUrl("eu-1") + "/stream/" + STREAM))
                    .header("Authorization", "Bearer " + LocalCluster.token("us"))
                    .header("Last-Event-ID", "0-1")
                    .build();
            try (Stream<String> lines =
                    http.send(request, HttpResponse.BodyHandlers.ofLines()).body()) {
                Iterator<String> data =
                        lines.filter(line -> line.startsWith("data: ")).iterator();
                assertThat(data.next()).isEqualTo("data: [\"value\",\"b\",\"timestamp\",\"2\"]");

                var _ = home.run("TOPIC.ADD t c TIMESTAMP 3");

                assertThat(data.next()).isEqualTo("data: [\"value\",\"c\",\"timestamp\",\"3\"]");
            } finally {
                http.shutdownNow();
            }
        }
    }

    @Test
    void aRegionThatIsCutOffReadsItsOwnReplica() throws Exception {
        try (LocalCluster cluster = start(twoRegions());
                Client remote = cluster.client("eu-1")) {
            assertThat(remote.pipeline(List.of("TOPIC.ADD t a", "XRANGE " + STREAM + " - +"))
                            .getLast())
                    .contains("value, a");
            assertThat(remote.run("MERIDIAN SYNC " + remote.run("MERIDIAN TOKEN")))
                    .isEqualTo("OK");

            cluster.cut("us", "eu");

            assertThat(remote.run("XRANGE " + STREAM + " - +")).contains("value, a");
            cluster.endCuts();
        }
    }

    @Test
    void aReaderOfNewRecordsWakesOnANodeWithoutAReplica() throws Exception {
        ClusterPlan plan = KafkaFixture.plan(new ClusterPlan(List.of("us", "eu"), 2, 0, ""));
        try (LocalCluster cluster = start(plan);
                Operator operator = new Operator(cluster);
                Client home = cluster.client("us-1")) {
            var _ = operator.runUntilDone("us-1", "limit-replicas?region=eu&count=1&run=1");
            Supplier<Optional<String>> without = () -> plan.nodesOf("eu").stream()
                    .filter(node -> !cluster.node(node).router().hasReplica("us/0"))
                    .findFirst();
            Await.until("a node has dropped its replica", () -> without.get().isPresent());
            var _ = home.run("TOPIC.ADD t old");
            try (Client reader = cluster.client(without.get().orElseThrow())) {
                assertThat(reader.run("MERIDIAN SYNC " + home.run("MERIDIAN TOKEN")))
                        .isEqualTo("OK");
                CompletableFuture<String> next = CompletableFuture.supplyAsync(
                        () -> reader.run("XREAD BLOCK 0 STREAMS " + STREAM + " $"), Thread::startVirtualThread);

                // Nothing tells when the reader has resolved its position.
                Await.until(
                        "a new record arrives",
                        () -> home.run("TOPIC.ADD t new").startsWith("[0") && next.isDone());

                assertThat(next.join()).contains("value, new").doesNotContain("old");
            }
        }
    }

    @Test
    void aFeedContinuesAfterARestartAndAMove() throws Exception {
        try (LocalCluster cluster = start(twoRegions());
                Operator operator = new Operator(cluster)) {
            try (Client redis = cluster.client("us-1")) {
                var _ = redis.pipeline(List.of("TOPIC.FEED ADD t * WITHVALUES", "INCR n"));
            }
            cluster.kill("us-1");
            cluster.ensureRunning("us-1");
            cluster.awaitServing();
            try (Client redis = cluster.client("us-1");
                    Client reader = cluster.client("eu-1")) {
                assertThat(redis.run("INCR n")).isEqualTo("2");
                CompletableFuture<String> third = CompletableFuture.supplyAsync(
                        () -> reader.run("XREAD BLOCK 0 STREAMS " + STREAM + " 1-1"), Thread::startVirtualThread);

                var _ = operator.runUntilDone("us-1", "move-database?pause-ms=20000&name=default&to=eu&run=1");

                assertThat(redis.run("INCR n")).isEqualTo("3");
                assertThat(third.join()).contains("2-1", "value, 3");
                assertThat(redis.run("XLEN " + STREAM)).isEqualTo("3");
                assertThat(redis.run("XRANGE " + STREAM + " - +"))
                        .containsSubsequence("value, 1", "value, 2", "value, 3");
            }
        }
    }

    @Test
    void feedsAndSplitsExcludeEachOther() throws Exception {
        String split = "place-prefix?pause-ms=20000&name=default&prefix=eu:&to=eu";
        try (LocalCluster cluster = start(twoRegions());
                Operator operator = new Operator(cluster);
                Client redis = cluster.client("us-1")) {
            assertThat(redis.run("TOPIC.FEED ADD t *")).isEqualTo("OK");
            Await.until(
                    "the split is refused",
                    () -> operator.post("us-1", split + "&run=1")
                            .body()
                            .contains("a change feed needs all keys in one group"));
            assertThat(redis.run("TOPIC.FEED DEL t")).isEqualTo("1");

            var _ = operator.runUntilDone("us-1", split + "&run=2");

            assertThat(redis.run("TOPIC.FEED ADD t *")).startsWith("-CROSSREGION a change feed");
            assertThat(redis.pipeline(List.of("MULTI", "SET eu:1 v", "TOPIC.ADD t v", "EXEC"))
                            .getLast())
                    .startsWith("-EXECABORT");
            assertThat(redis.pipeline(List.of("SET eu:1 v", "TOPIC.ADD t v", "XLEN " + STREAM)))
                    .containsExactly("OK", "[0, 0]", "1");
        }
    }
}
