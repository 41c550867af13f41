// SPDX-License-Identifier: Apache-2.0
package io.meridian.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.engine.Bytes;
import io.meridian.engine.family.script.ScriptCommands;
import io.meridian.store.lost.LostFolder;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Region ap accepts writes while partitioned, is failed over, and returns. The tests replay its writes in order. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SuppressWarnings("NullAway.Init")
final class ReplayLostIT {
    private static final String PASSWORD = "p".repeat(40);
    private static final String STATE = "MGET old paid retried n admin:flag bob:loot bob:own checked";

    private LocalCluster cluster;
    private Operator operator;
    private Path lost;

    @BeforeAll
    void loseWrites(@TempDir Path folder) throws Exception {
        ClusterPlan plan = new ClusterPlan(List.of("ap", "eu"), 1, 0, "")
                .with("raft: {election: 700ms}")
                .with("limits: {maxmemory: 4MiB}");
        cluster = LocalCluster.start(plan, folder);
        operator = new Operator(cluster);
        try (Client admin = cluster.client("ap-1")) {
            admin.run("MSET secret s admin:flag keep");
            admin.run("ACL SETUSER bob on >" + PASSWORD + " ~bob:* +set +get +eval +evalsha");
            request("ap-1", "old", "incr/old");
            assertThat(admin.pipeline(List.of("SET last v", "WAITAOF 1 1 30000")))
                    .endsWith("[1, 1]");
            cluster.kill("eu-1");

            request("ap-1", "old", "incr/old");
            for (int i = 0; i < 3; i++) {
                request("ap-1", "pay", "incrby/paid/100");
            }
            request("ap-1", "retry", "incr/retried");
            try (Client bob = Client.open("bob", cluster.resp("ap-1"), 2, "bob", PASSWORD)) {
                assertThat(bob.run(
                                "EVAL \"redis.call('set', 'bob:own', 'u') redis.call('set', 'bob:loot', redis.call('get', 'secret'))"
                                        + " redis.call('del', 'admin:flag')\" 0"))
                        .startsWith("-");
                String script = "return redis.call('set', 'bob:own', 'v')";
                assertThat(bob.run("EVALSHA " + ScriptCommands.digestOf(Bytes.of(script)) + " 0"))
                        .startsWith("-NOSCRIPT");
                assertThat(bob.run("EVAL \"" + script + "\" 0")).isEqualTo("OK");
            }
            admin.pipeline(Collections.nCopies(600, "INCR n"));
            admin.pipeline(List.of("WATCH checked", "MULTI", "INCR checked", "EXEC"));
        }
        cluster.kill("ap-1");
        cluster.start("eu-1");
        operator.runUntilDone("eu-1", "fail-over?from=ap&to=eu&run=1&accept-loss");
        assertThat(request("eu-1", "retry", "incr/retried")).contains("1");
        cluster.start("ap-1");
        Path store = folder.resolve("ap-1/store");
        Await.until("the old leader has set its replica aside", () -> Files.isDirectory(LostFolder.parentIn(store)));
        cluster.awaitServing();
        lost = LostFolder.allIn(store).getFirst().path();
    }

    @AfterAll
    void stop() {
        operator.close();
        cluster.close();
    }

    @Test
    @Order(1)
    void aDryRunCountsTheCommandsAndChangesNothing() {
        assertThat(replay("&dry-run"))
                .contains(
                        "2 EVAL",
                        "3 INCRBY",
                        "1 writes are skipped: the old group had refused",
                        "this would replay 607 writes")
                .doesNotContain("EVALSHA", "unknown");
        assertThat(state()).isEqualTo("[1, (nil), 1, (nil), keep, (nil), (nil), (nil)]");
        assertThat(operator.refusal("ap-1", "replay-lost?run=0&database=none"))
                .contains("no database none", "DATABASE column");
    }

    @Test
    @Order(2)
    @Tag("long")
    void replayStopsWhenMemoryIsFull() {
        try (Client admin = cluster.client("eu-1")) {
            String piece = "x".repeat(100_000);
            Await.until(
                    "memory is full", () -> admin.run("RPUSH ballast " + piece).startsWith("-OOM"));
            Await.until(
                    "the replay stops",
                    () -> operator.post("ap-1", "replay-lost?run=full").statusCode() == 424);
            assertThat(operator.post("ap-1", "replay-lost?run=full").body()).contains("to resume it", "OOM");
            assertThat(admin.run("DEL ballast")).isEqualTo("1");
            Await.until(
                    "memory is available again", () -> admin.run("SET last v").equals("OK"));
        }
    }

    @Test
    @Order(3)
    void replayHonoursPermissionsAndIdempotencyKeysOnEveryRun() throws IOException {
        String once = "[1, 100, 1, 600, keep, (nil), v, (nil)]";
        assertThat(replayInPart("")).contains("1 transactions with WATCH");
        assertThat(state()).isEqualTo(once);

        assertThat(replayInPart("")).contains("replayed 0 writes; 1 failed", "the first error was at write 6 (EVAL)");
        // Simulate a crash before progress was recorded, or a replay from another node.
        Files.delete(lost.resolve("replayed"));
        assertThat(replayInPart("")).contains("the first error was at write 6 (EVAL)", "replayed 607 writes");
        assertThat(state()).isEqualTo(once);
    }

    @Test
    @Order(4)
    void transactionsWithWatchAreReplayedOnRequest() {
        // Nothing is held back now, but the write that failed is still only in the folder.
        assertThat(replayInPart("&watched")).contains("replayed 1 writes; 1 failed");
        assertThat(state()).endsWith("v, 1]");
    }

    @Test
    @Order(5)
    void pipedFileOmitsRestrictedScriptsAndDuplicateRequests() throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(cluster.resp("eu-1"));
            socket.getOutputStream().write(bytes("AUTH " + LocalCluster.token("ap") + "\r\n"));
            socket.getOutputStream().write(Files.readAllBytes(lost.resolve("database-0.resp")));
            socket.getOutputStream().write(bytes("QUIT\r\n"));
            assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .doesNotContain("-");
        }
        assertThat(state()).isEqualTo("[1, 100, 1, 1200, keep, (nil), v, 1]");

        Files.delete(lost.resolve("replayed"));
        assertThat(replayInPart("&after-pipe")).contains("replayed 2 writes");
        assertThat(replayInPart("")).contains("replayed 0 writes");
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private String replay(String options) {
        return operator.runUntilDone("ap-1", "replay-lost?run=" + UUID.randomUUID() + options);
    }

    private String replayInPart(String options) {
        return operator.runUntilIncomplete("ap-1", "replay-lost?run=" + UUID.randomUUID() + options);
    }

    private String state() {
        try (Client client = cluster.client("eu-1")) {
            return client.run(STATE);
        }
    }

    private String request(String node, String key, String path) throws IOException, InterruptedException {
        try (HttpClient http = HttpClient.newHttpClient()) {
            HttpResponse<String> answer = http.send(
                    HttpRequest.newBuilder(URI.create(cluster.restUrl(node) + "/" + path))
                            .header("Authorization", "Bearer " + LocalCluster.token("ap"))
                            .header("Idempotency-Key", key)
                            .POST(HttpRequest.BodyPublishers.noBody())
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
            assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
            return answer.body();
        }
    }
}
