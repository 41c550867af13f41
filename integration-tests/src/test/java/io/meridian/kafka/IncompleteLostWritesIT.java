// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static io.meridian.kafka.RelocatedTopic.assertValues;
import static io.meridian.kafka.RelocatedTopic.send;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.queue.QueueClient;
import io.meridian.queue.Receiver;
import io.meridian.store.lost.LostFolder;
import io.meridian.testkit.Await;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the operator gets if a partitioned region could not retain its log. */
@Tag("long")
final class IncompleteLostWritesIT {
    private static final String IDLE =
            "  idle: {id: 7, home: ap, sleep-after: 1s, users: {default: {token: idle-token}}}\n";
    private static final String SETTINGS = """
            raft: {election: 700ms, retained-log-bytes: 0}
            queue: {destinations: {allow: "127.0.0.0/8, no-public"}}
            """;

    @Test
    void keysMessagesAndRecordsAreExportedAndTheReplayAndTheDoctorSayIncomplete(@TempDir Path folder) throws Exception {
        ClusterPlan plan = KafkaFixture.plan(new ClusterPlan(List.of("ap", "eu"), 1, 0, IDLE + SETTINGS));
        try (Receiver receiver = Receiver.start();
                LocalCluster cluster = LocalCluster.start(plan, folder);
                Operator operator = new Operator(cluster)) {
            RelocatedTopic.create(cluster, "ap-1", Map.of());
            try (KafkaProducer<String, String> producer =
                            KafkaClients.of(cluster, "ap-1").producer();
                    Client client = cluster.client("ap-1")) {
                send(producer, "kept");
                assertValues(cluster, "eu-1", List.of("kept"));
                cluster.kill("eu-1");
                send(producer, "lost");
                assertThat(new QueueClient(cluster.restUrl("ap-1"), LocalCluster.token("ap"), "")
                                .post("/v2/publish/" + receiver.url("/hook"), "missed", "Upstash-Delay", "1h")
                                .status())
                        .isLessThan(300);
                try (Client idle = Client.open("idle", cluster.resp("ap-1"), 2, "default", "idle-token")) {
                    assertThat(idle.run("SET asleep " + "v".repeat(10_000))).isEqualTo("OK");
                }
                Await.until(
                        "a database sleeps",
                        () -> cluster.replica("ap-1", "ap").sleepers().isAsleep(7));
                for (String key : List.of("early", "later")) {
                    client.run("SET " + key + " v");
                    Await.until("a snapshot is saved", () -> {
                        CompletableFuture<Boolean> saved = new CompletableFuture<>();
                        cluster.replica("ap-1", "ap").snapshot(saved::complete);
                        return saved.join();
                    });
                }
                client.run("SET last v");
            }
            cluster.kill("ap-1");
            cluster.start("eu-1");
            operator.runUntilDone("eu-1", "fail-over?from=ap&to=eu&run=1&accept-loss");
            cluster.start("ap-1");
            Path store = folder.resolve("ap-1/store");
            Await.until(
                    "the doctor warns",
                    () -> operator.post("eu-1", "doctor").body().contains("is incomplete"));
            cluster.awaitServing();

            Await.until(
                    "the replay ends",
                    () -> operator.post("ap-1", "replay-lost?run=2").statusCode() == 424);

            Path lost = LostFolder.incompleteIn(store).getFirst().path();
            try (Client client = cluster.client("ap-1")) {
                // The snapshot includes the first write in the log, so the old group may have refused that one.
                assertThat(operator.post("ap-1", "replay-lost?run=2").body()).contains("unknown-outcome");
                assertThat(client.run("MGET early last")).isEqualTo("[(nil), (nil)]");
                Await.until(
                        "the second replay ends",
                        () -> operator.post("ap-1", "replay-lost?run=3&include=unknown-outcome")
                                        .statusCode()
                                == 424);
                Await.until(
                        "the rest is replayed",
                        () -> client.run("MGET early last").equals("[(nil), v]"));
            }
            assertThat(operator.post("ap-1", "replay-lost?run=3&include=unknown-outcome")
                            .body())
                    .doesNotContain("cannot be exported");
            assertThat(Files.readString(lost.resolve("database-0-old-keys.rdb"), StandardCharsets.ISO_8859_1))
                    .startsWith("REDIS")
                    .contains("early", "last");
            assertThat(lost.resolve("database-7-old-keys.rdb"))
                    .content(StandardCharsets.ISO_8859_1)
                    .contains("asleep");
            assertThat(lost.resolve("database-0-old-messages.jsonl")).content().contains("\"bodyBase64\":\"bWlzc2Vk\"");
            assertThat(Files.readAllLines(lost.resolve("database-0-old-records.jsonl")))
                    .hasSize(2)
                    .anyMatch(line -> line.contains("\"topic\":\"clicks\",\"partition\":0,\"baseOffset\":1,"));
        }
    }
}
