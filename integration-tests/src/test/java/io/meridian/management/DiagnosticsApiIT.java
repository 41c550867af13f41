// SPDX-License-Identifier: Apache-2.0
package io.meridian.management;

import static io.meridian.cluster.ManagementClient.idOf;
import static io.meridian.cluster.ManagementClient.pathOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.ManagementClient;
import io.meridian.cluster.Tenants;
import io.meridian.engine.Bytes;
import io.meridian.management.json.Json;
import io.meridian.server.node.StartException;
import io.meridian.testkit.Await;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The diagnostics routes, asked at us-1 about clients of other nodes. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(120)
final class DiagnosticsApiIT {
    private static final List<String> NODES = List.of("us-1", "us-2", "us-3");
    private static final List<String> ROUTES = List.of("/slowlog", "/clients", "/monitor", "/hotkeys");
    private static final Bytes BINARY = Bytes.of(new byte[] {0, (byte) 0xff, '\n', '"'});
    private static final String BINARY_BASE64 = "AP8KIg==";
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private LocalCluster cluster;
    private ManagementClient alice;
    private JsonNode neighbour;

    @BeforeAll
    void start(@TempDir Path folder) throws StartException {
        cluster = LocalCluster.start(ClusterPlan.oneRegion(3).with(ManagementClient.SETTINGS), folder);
        alice = ManagementClient.of(cluster, "us-1", "alice");
        neighbour = ManagementClient.of(cluster, "us-1", "bob").create("neighbour");
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    private Client connect(String node, JsonNode database) {
        String token = database.get("password").asText();
        Await.until("the token is known", () -> new Tenants(cluster).knowsToken(node, token));
        return Client.open(node, cluster.resp(node), 3, "default", token);
    }

    private ManagementClient bearer(String token) {
        return new ManagementClient(alice.url(), Map.of("Authorization", "Bearer " + token));
    }

    private void awaitTaps(List<String> nodes, int count) {
        Await.until(
                count + " taps on " + nodes,
                () -> nodes.stream()
                        .allMatch(node -> cluster.node(node)
                                        .router()
                                        .diagnostics()
                                        .local()
                                        .openTaps()
                                == count));
    }

    private static List<String> texts(JsonNode array) {
        return array.valueStream().map(JsonNode::asText).toList();
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    /** An open monitor route. */
    private static final class Monitor implements AutoCloseable {
        final List<JsonNode> commands = new ArrayList<>();
        long dropped;
        private final BufferedReader lines;

        Monitor(ManagementClient caller, JsonNode database) throws IOException, InterruptedException {
            HttpRequest.Builder request =
                    HttpRequest.newBuilder(URI.create(caller.url() + pathOf(database) + "/monitor"));
            caller.headers().forEach(request::header);
            HttpResponse<InputStream> response = HTTP.send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
            assertThat(response.statusCode()).isEqualTo(200);
            lines = new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8));
        }

        JsonNode readUntil(Predicate<JsonNode> isLast) throws IOException {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.startsWith("data: ")) {
                    JsonNode event =
                            Json.parse(line.substring("data: ".length()).getBytes(StandardCharsets.UTF_8));
                    event.path("commands").forEach(commands::add);
                    dropped += event.path("dropped").asLong();
                    if (isLast.test(event)) {
                        return event;
                    }
                }
            }
            throw new AssertionError("the stream ended");
        }

        void awaitAllNodes() throws IOException {
            readUntil(event -> texts(event.get("nodes")).equals(NODES));
        }

        void awaitEnd() throws IOException {
            assertThat(readUntil(event -> event.has("error")).get("error").asText())
                    .contains("access has ended");
            assertThat(lines.lines()).allMatch(String::isEmpty);
        }

        @Override
        public void close() throws IOException {
            lines.close();
        }
    }

    private void awaitAudited(String action) {
        Await.until(
                "the audit log has " + action,
                () -> alice.get("/v2/auditlogs")
                        .ok()
                        .at("/0/action_string")
                        .asText()
                        .equals(action));
    }

    @Test
    void theSlowLogHasOtherNodesCommandsUntilItIsReset() {
        JsonNode database = alice.create("slow");
        String path = pathOf(database) + "/slowlog";
        try (Client client = connect("us-3", database)) {
            client.run("CLIENT SETNAME worker");
            client.send(Bytes.of("SET"), BINARY, Bytes.of("ab".repeat(2_000)));
            Await.until("a command is slow", () -> {
                client.send(Bytes.of("LCS"), BINARY, BINARY, Bytes.of("LEN"));
                return alice.get(path)
                        .ok()
                        .at("/commands/0/arguments/0")
                        .asText()
                        .equals(base64("LCS"));
            });
        }

        JsonNode log = alice.get(path + "?limit=1").ok();
        assertThat(log.get("commands")).hasSize(1);
        assertThat(log.at("/commands/0/client_name").asText()).isEqualTo("worker");
        assertThat(log.at("/commands/0/node").asText()).isEqualTo("us-3");
        assertThat(log.at("/commands/0/duration_micros").asLong()).isGreaterThanOrEqualTo(10_000);
        assertThat(texts(log.at("/commands/0/arguments")))
                .containsExactly(base64("LCS"), BINARY_BASE64, BINARY_BASE64, base64("LEN"));
        assertThat(log.findValuesAsText("threshold_micros")).containsExactly("10000", "10000", "10000");
        ManagementClient root = ManagementClient.of(cluster, "us-2", "root");
        assertThat(root.get(pathOf(neighbour) + "/slowlog").ok().findValuesAsText("client_name"))
                .doesNotContain("worker");

        assertThat(texts(alice.delete(path).ok().get("nodes"))).isEqualTo(NODES);
        assertThat(alice.get(path).ok().get("total").asLong()).isZero();
        awaitAudited("Reset Slow Log");
    }

    @Test
    void aReadThatTheLeaderServesIsInTheSlowLogOfTheNodeThatReceivedIt() {
        JsonNode database = alice.create("forwarded", ",'consistent':true");
        for (String node : NODES) {
            try (Client client = connect(node, database)) {
                client.run("SET long " + "ab".repeat(2_000));
                Await.until("LCS is logged on " + node, () -> {
                    client.run("LCS long long LEN");
                    return client.run("SLOWLOG GET").contains("LCS");
                });
            }
        }
    }

    @Test
    void clientsOfAllNodesAreListedAndOnlyOwnOnesCanBeKilled() {
        JsonNode database = alice.create("clients");
        String path = pathOf(database) + "/clients";
        try (Client near = connect("us-1", database);
                Client far = connect("us-2", database);
                Client other = connect("us-2", neighbour)) {
            near.run("CLIENT SETNAME near");
            far.run("CLIENT SETNAME Far=away");
            long farId = far.number("CLIENT ID");

            assertThat(alice.get(path).ok().findValuesAsText("name")).containsExactlyInAnyOrder("near", "Far=away");
            JsonNode first = alice.get(path + "?limit=1").ok();
            assertThat(first.get("clients")).hasSize(1);
            assertThat(first.get("total").asInt()).isEqualTo(2);
            JsonNode found = alice.get(path + "?search=fAR").ok();
            assertThat(found.findValuesAsText("node")).containsExactly("us-2");
            assertThat(found.at("/clients/0/id").asLong()).isEqualTo(farId);
            assertThat(found.at("/clients/0/last_command").asText()).isEqualTo("client|id");

            alice.delete(path + "/" + other.number("CLIENT ID")).fails(404, "no such client");
            assertThat(other.run("PING")).isEqualTo("PONG");
            assertThat(alice.delete(path + "/" + farId).ok().get("node").asText())
                    .isEqualTo("us-2");
            Await.until("it is gone", () -> alice.get(path).ok().get("total").asInt() == 1);
            awaitAudited("Kill Client");
        }
    }

    @Test
    void theMonitorMergesAllNodesAndEndsWithItsToken() throws Exception {
        JsonNode database = alice.create("monitored");
        try (Client second = connect("us-2", database);
                Client third = connect("us-3", database);
                Client other = connect("us-2", neighbour);
                Monitor monitor = new Monitor(bearer(database.get("password").asText()), database)) {
            monitor.awaitAllNodes();
            other.run("SET foreign value");
            second.send(Bytes.of("GET"), BINARY);
            second.run("AUTH default " + database.get("password").asText());
            third.run("EVAL \"redis.call('INCR', 'n')\" 0");
            monitor.readUntil(_ -> monitor.commands.size() >= 4);

            assertThat(monitor.commands)
                    .map(command -> command.get("node").asText() + " " + texts(command.get("arguments")))
                    .containsExactlyInAnyOrder(
                            "us-2 " + List.of(base64("GET"), BINARY_BASE64),
                            "us-2 " + List.of(base64("AUTH"), base64("(redacted)"), base64("(redacted)")),
                            "us-3 " + List.of(base64("EVAL"), base64("redis.call('INCR', 'n')"), base64("0")),
                            "us-3 " + List.of(base64("INCR"), base64("n")));

            alice.post("/v2/redis/reset-password/" + idOf(database), "").ok();
            monitor.awaitEnd();
            awaitTaps(NODES, 0);
        }
    }

    @Test
    @Tag("long")
    void everyCommandOfAFloodIsShownOrCountedAsDropped() throws Exception {
        JsonNode database = alice.create("flooded");
        int count = 10_000;
        try (Client client = connect("us-2", database);
                Monitor monitor = new Monitor(alice, database)) {
            monitor.awaitAllNodes();
            for (int sent = 0; sent < count; sent += 100) {
                client.pipeline(Collections.nCopies(100, "EXISTS" + " k".repeat(40)));
            }
            monitor.readUntil(_ -> monitor.commands.size() + monitor.dropped >= count);

            assertThat(monitor.commands.size() + monitor.dropped).isEqualTo(count);
            assertThat(texts(monitor.commands.getFirst().get("arguments")))
                    .hasSize(32)
                    .endsWith(base64("... (10 more arguments)"));
        }
        awaitTaps(NODES, 0);
    }

    @Test
    void hotKeysAddUpOverAllNodes() {
        JsonNode database = alice.create("hot");
        try (Client second = connect("us-2", database);
                Client third = connect("us-3", database);
                Client other = connect("us-2", neighbour)) {
            CompletableFuture<ManagementClient.Answer> sample = CompletableFuture.supplyAsync(
                    () -> alice.get(pathOf(database) + "/hotkeys?seconds=2"), Thread::startVirtualThread);
            while (!sample.isDone()) {
                second.send(Bytes.of("GET"), BINARY);
                third.send(Bytes.of("MGET"), BINARY, Bytes.of("warm"));
                other.run("GET foreign");
            }

            JsonNode result = sample.join().ok();
            assertThat(result.findValuesAsText("key")).containsExactly(BINARY_BASE64, base64("warm"));
            assertThat(result.at("/keys/0/nodes").findValuesAsText("node")).containsExactly("us-2", "us-3");
            assertThat(result.at("/keys/0/commands")).isEqualTo(result.get("commands"));
            assertThat(cluster.node("us-2").router().counters().timesAll()).isFalse();
        }
        awaitTaps(NODES, 0);
    }

    @Test
    void onlyCallersWhoMayRunTheCommandGetAnAnswer() {
        JsonNode database = alice.create("guarded");
        String path = pathOf(database);
        String readOnlyKey = alice.post("/v2/api-key", "{'name':'view','read_only':true}")
                .ok()
                .get("api_key")
                .asText();
        Map<ManagementClient, Integer> refused = Map.of(
                ManagementClient.of(cluster, "us-1", "bob"), 404,
                bearer(neighbour.get("password").asText()), 404,
                ManagementClient.of(cluster, "us-1", "viewer"), 403,
                bearer(readOnlyKey), 403,
                bearer(database.get("read_only_rest_token").asText()), 403);

        refused.forEach((caller, status) -> {
            ROUTES.forEach(route -> caller.get(path + route).fails(status, ""));
            caller.delete(path + "/slowlog").fails(status, "");
            caller.delete(path + "/clients/1").fails(status, "");
        });
        bearer(database.get("password").asText()).delete(path + "/slowlog").ok();
    }

    @Test
    void badParametersAreRefused() {
        String path = pathOf(alice.create("strict"));

        alice.get(path + "/slowlog?limit=0").fails(400, "from 1 to 1000");
        alice.get(path + "/clients?limit=1001").fails(400, "from 1 to 1000");
        alice.get(path + "/clients?search=" + "x".repeat(201)).fails(400, "200 characters");
        alice.get(path + "/hotkeys?seconds=11").fails(400, "from 1 to 10");
        alice.get(path + "/hotkeys?seconds=soon").fails(400, "from 1 to 10");
        alice.delete(path + "/clients/-1").fails(400, "positive whole number");
    }

    @Test
    @Tag("long")
    void oneOwnerCannotTakeAllTaps() throws Exception {
        JsonNode database = alice.create("greedy");
        awaitTaps(NODES, 0);
        List<Monitor> monitors = new ArrayList<>();
        try {
            while (monitors.size() < 16) {
                monitors.add(new Monitor(alice, database));
            }
            alice.get(pathOf(database) + "/monitor").fails(429, "may have 16");
            alice.get(pathOf(database) + "/hotkeys").fails(429, "may have 16");
            monitors.add(new Monitor(ManagementClient.of(cluster, "us-1", "bob"), neighbour));
        } finally {
            for (Monitor monitor : monitors) {
                monitor.close();
            }
        }
        awaitTaps(NODES, 0);
    }

    @Test
    @Tag("long")
    void aSleepingDatabaseStaysAsleep() throws Exception {
        JsonNode database = alice.create("sleepy", ",'limits':{'sleep_after_millis':1000}");
        String path = pathOf(database);
        try (Client client = connect("us-1", database)) {
            // A tiny database never sleeps.
            client.run("SETRANGE key 99999 x");
        }
        Await.until("it is asleep", () -> alice.get(path).ok().get("asleep").asBoolean());
        alice.send("PATCH", path, "{'limits':{'sleep_after_millis':600000}}").ok();

        try (Monitor monitor = new Monitor(alice, database)) {
            monitor.awaitAllNodes();
            for (String route : List.of("/slowlog", "/clients", "/hotkeys?seconds=1")) {
                alice.get(path + route).ok();
                assertThat(alice.get(path).ok().get("asleep").asBoolean())
                        .as(route)
                        .isTrue();
            }
            alice.delete(path).ok();
            monitor.awaitEnd();
        }
    }

    @Test
    @Tag("long")
    void aSilentNodeIsNamedAndItsTapsEnd() throws Exception {
        JsonNode database = alice.create("partial");
        String path = pathOf(database);
        List<String> others = List.of("us-1", "us-2");
        try (Monitor surviving = new Monitor(alice, database);
                Monitor lost = new Monitor(alice.at(cluster.consoleUrl("us-3")), database)) {
            surviving.awaitAllNodes();
            lost.awaitAllNodes();
            cluster.kill("us-3");

            surviving.readUntil(event -> texts(event.get("missing_nodes")).equals(List.of("us-3")));
            awaitTaps(others, 1);
            for (String route : List.of("/slowlog", "/clients", "/hotkeys?seconds=1")) {
                assertThat(texts(alice.get(path + route).ok().get("missing_nodes")))
                        .containsExactly("us-3");
            }
            alice.delete(path + "/clients/1").fails(504, "did not answer: us-3");

            cluster.ensureRunning("us-3");
            surviving.awaitAllNodes();
        } finally {
            cluster.ensureRunning("us-3");
        }
    }
}
