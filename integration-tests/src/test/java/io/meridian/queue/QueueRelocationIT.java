// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.ManagementClient;
import io.meridian.cluster.Operator;
import io.meridian.engine.FeatureLevels;
import io.meridian.store.Replica;
import io.meridian.store.lost.LostFolder;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The queue of the default database through moves, snapshot installs and failovers. */
@Tag("long")
final class QueueRelocationIT {
    private static final String SETTINGS = """
            raft: {election: 700ms, retained-log-bytes: 0}
            queue: {destinations: {allow: "127.0.0.0/8, no-public"}}""";
    private static final int BATCH = 50;

    private final Receiver receiver = Receiver.start();

    @TempDir
    private Path folder;

    @AfterEach
    void stop() {
        receiver.close();
    }

    private static QueueClient queueAt(LocalCluster cluster, String node) {
        return new QueueClient(cluster.restUrl(node), LocalCluster.token("ap"), "");
    }

    /** Publishes a message that is not due before the test ends, and retries while the group has no leader. */
    private void publishForLater(QueueClient queue, String body) {
        Await.until(
                "the message is accepted",
                () -> queue.post(
                                        "/v2/publish/" + receiver.url("/hook"),
                                        body,
                                        "Upstash-Delay",
                                        "1h",
                                        "Upstash-Deduplication-Id",
                                        body)
                                .status()
                        < 300);
    }

    private static List<String> pendingBodies(QueueClient queue) {
        return queue.get("/v2/meridian/messages").ok().findValuesAsText("body");
    }

    private Set<String> received() {
        return receiver.requests().stream().map(Receiver.Request::body).collect(Collectors.toSet());
    }

    @Test
    void aBusyQueueMovesAwayAndBackAndLosesNothing() throws Exception {
        ClusterPlan plan = new ClusterPlan(List.of("ap"), 1, 0, SETTINGS).withGroups(2);
        Set<String> accepted = ConcurrentHashMap.newKeySet();
        AtomicBoolean isDone = new AtomicBoolean();
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Operator operator = new Operator(cluster);
                ExecutorService threads = Executors.newSingleThreadExecutor()) {
            QueueClient queue = queueAt(cluster, "ap-1");
            publishForLater(queue, "waits");
            Future<?> publisher = threads.submit(() -> {
                for (int first = 0; !isDone.get(); first += BATCH) {
                    publishBatch(queue, first, accepted);
                }
            });
            try {
                for (String group : List.of("ap/1", "ap/0")) {
                    int before = receiver.requests().size();
                    receiver.await(before + 500);
                    operator.runUntilDone(
                            "ap-1", "move-database?pause-ms=5000&name=default&to=" + group + "&run=" + before);
                }
            } finally {
                isDone.set(true);
            }
            publisher.get();

            Await.until("all accepted messages arrive", () -> received().containsAll(accepted));
            Await.until(
                    "only the delayed message is left",
                    () -> pendingBodies(queue).equals(List.of("waits")));
            assertThat(receiver.requests())
                    .as("no message is sent twice")
                    .hasSize(received().size());
            Await.until(
                    "the old copy is gone",
                    () -> cluster.node("ap-1")
                                    .store()
                                    .replica("ap/1")
                                    .orElseThrow()
                                    .moveSource()
                                    .memoryBytes(0)
                            == 0);
        }
    }

    private void publishBatch(QueueClient queue, int first, Set<String> accepted) {
        List<String> bodies =
                IntStream.range(first, first + BATCH).mapToObj(i -> "m" + i).toList();
        String batch = bodies.stream()
                .map(body -> "{\"destination\":\"" + receiver.url("/hook") + "\",\"body\":\"" + body + "\"}")
                .collect(Collectors.joining(",", "[", "]"));
        ManagementClient.Answer answer = queue.post("/v2/batch", batch);
        assertThat(answer.status()).as(answer.body()).isLessThan(300);
        accepted.addAll(bodies);
        // Keeps the backlog short, so that the test's length does not depend on how fast publishing is.
        receiver.await(accepted.size() - 20 * BATCH);
    }

    @Test
    void publishesThatAFailoverHasLostAreReplayedOnce() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(new ClusterPlan(List.of("ap", "eu"), 1, 0, SETTINGS), folder);
                Operator operator = new Operator(cluster)) {
            QueueClient old = queueAt(cluster, "ap-1");
            publishForLater(old, "survives");
            old.get("/v2/keys").ok();
            try (Client client = cluster.client("ap-1")) {
                assertThat(client.pipeline(List.of("SET last v", "WAITAOF 1 1 30000")))
                        .endsWith("[1, 1]");
                cluster.kill("eu-1");
                publishForLater(old, "over-http");
                assertThat(client.pipeline(List.of(
                                        "MULTI",
                                        "SET order 1",
                                        "QUEUE.PUBLISH " + receiver.url("/hook") + " over-resp DELAY 1h",
                                        "EXEC"))
                                .getLast())
                        .contains("msg_");
            }
            String schedule = old.post("/v2/schedules/" + receiver.url("/tick"), "", "Upstash-Cron", "@yearly")
                    .json()
                    .get("scheduleId")
                    .asText();
            old.delete("/v2/schedules/" + schedule).ok();
            // Applied, but no other region confirms it.
            assertThat(old.post("/v2/keys/rotate", "").status()).isEqualTo(504);
            String lostKey = old.get("/v2/keys").ok().get("next").asText();
            cluster.kill("ap-1");
            cluster.start("eu-1");
            operator.runUntilDone("eu-1", "fail-over?from=ap&to=eu&run=1&accept-loss");
            cluster.start("ap-1");
            Await.until(
                    "the old leader has saved its writes",
                    () -> !lostFiles("ap-1", "writes").isEmpty());
            cluster.awaitServing();
            QueueClient queue = queueAt(cluster, "eu-1");
            assertThat(pendingBodies(queue)).containsExactly("survives");

            assertThat(operator.runUntilDone("ap-1", "replay-lost?run=2&dry-run"))
                    .contains("1 QUEUE Publish", "1 QUEUE.PUBLISH", "1 QUEUE RotateSigningKeys (cannot be replayed)");
            assertThat(operator.runUntilIncomplete("ap-1", "replay-lost?run=3")).contains("replayed 4 writes");
            Path lost = lostFiles("ap-1", "writes").getFirst();
            Files.delete(lost.resolveSibling("replayed"));
            assertThat(operator.runUntilIncomplete("ap-1", "replay-lost?run=4")).contains("replayed 4 writes");

            assertThat(pendingBodies(queue)).containsExactlyInAnyOrder("survives", "over-http", "over-resp");
            assertThat(queue.get("/v2/schedules").ok()).isEmpty();
            assertThat(Files.readString(lost, StandardCharsets.ISO_8859_1)).doesNotContain(lostKey);
        }
    }

    @Test
    void messagesThatWereCanceledBeforeAFailoverStayCanceled() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(new ClusterPlan(List.of("ap", "eu"), 1, 0, SETTINGS), folder);
                Operator operator = new Operator(cluster)) {
            QueueClient old = queueAt(cluster, "ap-1");
            publishForLater(old, "survives");
            try (Client client = cluster.client("ap-1")) {
                assertThat(client.pipeline(List.of("SET last v", "WAITAOF 1 1 30000")))
                        .endsWith("[1, 1]");
                cluster.kill("eu-1");
                String publish = "QUEUE.PUBLISH " + receiver.url("/hook") + " over-resp DELAY 1h";
                old.delete("/v2/messages/" + client.run(publish)).ok();
                client.pipeline(List.of("MULTI", "SET order 1", publish, "EXEC"));
                String script = "EVAL return(redis.call('queue.publish',ARGV[1],'scripted','DELAY','1h')) 0 ";
                assertThat(client.run(script + receiver.url("/hook"))).contains("msg_");
            }
            publishForLater(old, "repeated");
            publishForLater(old, "repeated");
            old.post(
                            "/v2/topics/both/endpoints",
                            "{\"endpoints\":[{\"url\":\"%s\"},{\"url\":\"%s\"}]}"
                                    .formatted(receiver.url("/kept"), receiver.url("/hook")))
                    .ok();
            String item = "{\"destination\":\"%s\",\"body\":\"%s\",\"headers\":{\"Upstash-Delay\":\"1h\"}}";
            old.post(
                            "/v2/batch",
                            "[%s,%s]"
                                    .formatted(
                                            item.formatted("both", "fanned-out"),
                                            item.formatted(receiver.url("/kept"), "in-batch")))
                    .ok();
            for (JsonNode message : old.get("/v2/meridian/messages").ok().get("messages")) {
                if (message.get("url").asText().endsWith("/hook")
                        && !message.get("body").asText().equals("survives")) {
                    old.delete("/v2/messages/" + message.get("messageId").asText())
                            .ok();
                }
            }
            assertThat(pendingBodies(old)).containsExactlyInAnyOrder("survives", "fanned-out", "in-batch");
            cluster.kill("ap-1");
            cluster.start("eu-1");
            operator.runUntilDone("eu-1", "fail-over?from=ap&to=eu&run=1&accept-loss");
            cluster.start("ap-1");
            Await.until(
                    "the old leader has saved its writes",
                    () -> !lostFiles("ap-1", "writes").isEmpty());
            cluster.awaitServing();

            operator.runUntilDone("ap-1", "replay-lost?run=2");

            QueueClient queue = queueAt(cluster, "eu-1");
            assertThat(pendingBodies(queue)).containsExactlyInAnyOrder("survives", "fanned-out", "in-batch");
            assertThat(queue.get("/v2/meridian/messages").ok().findValuesAsText("url"))
                    .containsExactlyInAnyOrder(receiver.url("/hook"), receiver.url("/kept"), receiver.url("/kept"));
            try (Client client = cluster.client("eu-1")) {
                assertThat(client.run("GET order")).isEqualTo("1");
            }
        }
    }

    @Test
    void aHangingReceiverDoesNotKeepAnOldLeaderFromTheNewHistory() throws Exception {
        ClusterPlan plan = new ClusterPlan(List.of("ap", "eu"), 1, 0, SETTINGS + "\ntimeouts: {shutdown: 10m}");
        CompletableFuture<Integer> status = new CompletableFuture<>();
        receiver.respond(_ -> status.join());
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Operator operator = new Operator(cluster)) {
            try {
                cluster.cut("ap", "eu");
                queueAt(cluster, "ap-1")
                        .post("/v2/publish/" + receiver.url("/hook"), "hangs")
                        .ok();
                receiver.await(1);
                operator.runUntilDone("eu-1", "fail-over?from=ap&to=eu&run=1&accept-loss");

                cluster.endCuts();

                Await.until(
                        "the old leader has saved its writes",
                        () -> !lostFiles("ap-1", "writes").isEmpty());
                cluster.awaitServing();
            } finally {
                status.complete(200);
            }
        }
    }

    @Test
    void aReplicaThatGotTheQueueInASnapshotAgreesAndDeliversIt() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(new ClusterPlan(List.of("ap", "eu"), 1, 0, SETTINGS), folder);
                Operator operator = new Operator(cluster)) {
            Replica leader = cluster.replica("ap-1", "ap");
            // The queue needs the level, which does not rise while a node is down.
            Await.until("the feature level is raised", () -> leader.featureLevel() >= FeatureLevels.LEVEL_3);
            cluster.stop("eu-1");
            QueueClient queue = queueAt(cluster, "ap-1");
            Set<String> bodies = new HashSet<>();
            assertThat(queue.post("/v2/meridian/pause", "").status()).isLessThan(300);
            long missedIndex = leader.appliedIndex();
            for (int first = 0; first < 6 * BATCH; first += BATCH) {
                publishBatch(queue, first, bodies);
                Await.until("a snapshot is saved", () -> snapshot(leader));
            }
            assertThat(leader.source().entry(missedIndex)).isEmpty();

            cluster.start("eu-1");
            cluster.awaitServing();
            operator.runUntilDone("ap-1", "switch-over?group=ap/0&to=eu&run=1");
            assertThat(queueAt(cluster, "eu-1").post("/v2/meridian/resume", "").status())
                    .isLessThan(300);

            Await.until("all messages arrive", () -> received().equals(bodies));
            assertThat(operator.runUntilDone("eu-1", "verify?group=ap/0&run=2")).contains("ap-1", "eu-1");
        }
    }

    /** Region us is down while the database moves from ap to eu, and then takes over its old group. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void messagesAtASourceThatMissedTheSwitchAreKept(boolean isLogCompacted) throws Exception {
        // From level 4 the source would keep the database.
        String settings = SETTINGS.replace("raft: {", "raft: {level-max: 3, ");
        try (LocalCluster cluster =
                        LocalCluster.start(new ClusterPlan(List.of("ap", "eu", "us"), 1, 0, settings), folder);
                Operator operator = new Operator(cluster)) {
            operator.runUntilDone("ap-1", "switch-over?group=us/0&to=eu&run=0");
            cluster.stop("us-1");
            operator.runUntilDone("ap-1", "move-database?pause-ms=20000&name=default&to=eu/0&run=1");
            cluster.kill("ap-1", "eu-1");
            cluster.start("us-1");
            operator.runUntilDone("us-1", "fail-over?from=ap&to=us&run=2&accept-loss");
            QueueClient queue = queueAt(cluster, "us-1");
            publishForLater(queue, "missed");
            for (int i = 0; isLogCompacted && i < 2; i++) {
                publishForLater(queue, "filler-" + i);
                Await.until("a snapshot is saved", () -> snapshot(cluster.replica("us-1", "ap")));
            }
            cluster.start("eu-1");

            if (isLogCompacted) {
                Await.until(
                        "the old keys are saved",
                        () -> !lostFiles("us-1", "database-0-old-keys.rdb").isEmpty());
                assertThat(Files.readAllLines(lostFiles("us-1", "database-0-old-messages.jsonl")
                                .getFirst()))
                        .hasSize(3)
                        .anyMatch(line ->
                                line.contains(receiver.url("/hook")) && line.contains("\"bodyBase64\":\"bWlzc2Vk\""));
            } else {
                Await.until(
                        "the writes are saved",
                        () -> !lostFiles("us-1", "writes").isEmpty());
                assertThat(operator.runUntilDone("us-1", "replay-lost?run=3")).contains("replayed 1 writes");
                assertThat(pendingBodies(queueAt(cluster, "eu-1"))).containsExactly("missed");
            }
        }
    }

    private static boolean snapshot(Replica replica) {
        CompletableFuture<Boolean> saved = new CompletableFuture<>();
        replica.snapshot(saved::complete);
        return saved.join();
    }

    /** Empty also while the node is still moving files into the folder. */
    private List<Path> lostFiles(String node, String name) {
        try (Stream<Path> files =
                Files.walk(LostFolder.parentIn(folder.resolve(node).resolve("store")))) {
            return files.filter(file -> file.endsWith(name)).toList();
        } catch (IOException | UncheckedIOException _) {
            return List.of();
        }
    }
}
