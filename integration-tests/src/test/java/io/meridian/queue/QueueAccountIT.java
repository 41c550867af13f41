// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.ManagementClient;
import io.meridian.cluster.ManagementClient.Answer;
import io.meridian.cluster.RunningCluster;
import io.meridian.cluster.Tenants;
import io.meridian.control.doctor.QueueStatuses;
import io.meridian.engine.family.queue.QueueCommands;
import io.meridian.engine.queue.RestoreOperations;
import io.meridian.engine.queue.model.QueueLimits;
import io.meridian.queue.common.QueueToken;
import io.meridian.server.node.Serving;
import io.meridian.store.Store;
import io.meridian.testkit.Await;
import io.meridian.testkit.Program;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** What an account sees of its queues: QStash users, quotas, usage, bills and metrics. */
@Tag("long")
final class QueueAccountIT {
    private static final String NODE = "us-1";
    private static final String QSTASH = "/v2/qstash/";

    @RegisterExtension
    static final RunningCluster CLUSTER =
            new RunningCluster(ClusterPlan.oneRegion(1).with(ManagementClient.SETTINGS + """

              regions:
                us: {aliases: us-east-1}
              plans:
                tiny: {messages-per-day: 2}
            billing: {per-100k-messages: 25000}
            queue:
              source-addresses: 203.0.113.0/28, 2001:db8::/64
              destinations:
                allow: 127.0.0.0/8, ::1, no-public"""));

    private final LocalCluster cluster = CLUSTER.get();
    private final ManagementClient alice = ManagementClient.of(cluster, NODE, "alice");
    private final ManagementClient root = ManagementClient.of(cluster, NODE, "root");
    private final Receiver receiver = Receiver.start();

    @AfterEach
    void deleteDatabases() {
        root.get("/v2/redis/databases")
                .ok()
                .valueStream()
                .filter(database -> !database.get("configured").asBoolean())
                .forEach(database ->
                        root.delete(ManagementClient.pathOf(database)).ok());
        receiver.close();
    }

    private JsonNode create(String label, String moreFields) {
        return alice.get(QSTASH + "user/" + ManagementClient.idOf(alice.create(label, moreFields)))
                .ok();
    }

    private static String idOf(JsonNode user) {
        return user.get("id").asText();
    }

    private static QueueClient clientOf(JsonNode user, String field) {
        return new QueueClient(user.get("qstash_url").asText(), user.get(field).asText(), "");
    }

    private Answer publish(JsonNode user, String... headers) {
        return clientOf(user, "token").post("/v2/publish/" + receiver.url("/hook"), "Hello", headers);
    }

    private Client redis(JsonNode user) {
        return Client.open(NODE, cluster.resp(NODE), 3, "default", passwordOf(user, "token"));
    }

    private static String passwordOf(JsonNode user, String field) {
        return QueueToken.parse(user.get(field).asText()).orElseThrow().password();
    }

    private String nodeMetrics() {
        return new QueueClient(cluster.adminUrl(NODE), "root-key", "")
                .get("/metrics")
                .body();
    }

    @Test
    void anAccountHasOneUserPerDatabaseAndTheOldestIsItsDefault() {
        assertThat(alice.get(QSTASH + "users").ok()).isEmpty();
        alice.get(QSTASH + "user").fails(404, "create a database first");

        JsonNode first = create("first", "");
        JsonNode second = create("second", "");

        assertThat(alice.get(QSTASH + "users").ok()).containsExactly(first, second);
        assertThat(alice.get(QSTASH + "user").ok()).isEqualTo(first);
        assertThat(first.get("region").asText()).isEqualTo("us-east-1");
        assertThat(alice.get("/v2/redis/database/" + idOf(first)).ok().has("user_tokens"))
                .isFalse();
        ManagementClient bob = ManagementClient.of(cluster, NODE, "bob");
        assertThat(bob.get(QSTASH + "users").ok()).isEmpty();
        bob.get(QSTASH + "user/" + idOf(first)).fails(404, "");
        bob.get(QSTASH + "stats/" + idOf(first)).fails(404, "");
        bob.post(QSTASH + "rotate-token/" + idOf(first), "").fails(404, "");
        root.get(QSTASH + "user").fails(400, "operator");
        assertThat(root.get(QSTASH + "users").ok().findValues("token")).isEmpty();
        assertThat(alice.get(QSTASH + "ipv4").body()).isEqualTo("[\"203.0.113.0/28\"]");
    }

    @Test
    void eachCallerSeesOnlyTheTokensThatGiveItNoNewRights() {
        JsonNode user = create("secrets", "");
        String path = QSTASH + "user/" + idOf(user);
        String key = alice.post("/v2/api-key", "{'name':'reader','read_only':true}")
                .ok()
                .get("api_key")
                .asText();
        ManagementClient reader = alice.with("Authorization", "Bearer " + key);
        String publicToken = alice.get("/v2/redis/database/" + idOf(user))
                .ok()
                .get("read_only_rest_token")
                .asText();

        assertThat(reader.get(path).ok().has("token")).isFalse();
        assertThat(reader.get(path).ok().get("read_only_token")).isEqualTo(user.get("read_only_token"));
        reader.post(QSTASH + "rotate-token/" + idOf(user), "").fails(403, "Readonly API key");
        assertThat(ManagementClient.of(cluster, NODE, "viewer").get(path).ok().has("read_only_token"))
                .isFalse();
        ManagementClient page = alice.with("Authorization", "Bearer " + publicToken);
        page.get(path).fails(403, "");
        page.get("/v2/redis/database/" + idOf(user) + "/qstash/v2/dlq").fails(403, "may not read the queue");
    }

    @Test
    void aRotationReplacesBothTokensAndIsAudited() {
        JsonNode before = create("rotated", "");

        JsonNode after = alice.post(QSTASH + "rotate-token/" + idOf(before), "").ok();

        for (String field : List.of("token", "read_only_token")) {
            clientOf(before, field).get("/v2/dlq").fails(401, "");
            clientOf(after, field).get("/v2/dlq").ok();
        }
        assertThat(alice.get("/v2/auditlogs").ok().get(0).toString()).contains("Reset Password", idOf(before));
    }

    @Test
    void aPlansQuotaAppliesToRedisCommandsFromTheFirstOneUntilThePlanChanges() {
        JsonNode user = create("limited", ",'plan':'tiny'");
        String line = "QUEUE.PUBLISH " + receiver.url("/hook") + " job DELAY 1h";
        assertThat(user.get("max_requests_per_day").asInt()).isEqualTo(2);
        try (Client redis = redis(user)) {
            assertThat(List.of(redis.run(line), redis.run(line))).allMatch(id -> id.startsWith("msg_"));
            assertThat(redis.run(line)).contains("daily quota of 2 messages");
            Answer refused = publish(user);
            refused.fails(429, "daily quota");
            assertThat(refused.headers().firstValue("ratelimit-limit")).hasValue("2");
            alice.send("PATCH", "/v2/redis/database/" + idOf(user), "{'limits':{'messages_per_day':3}}")
                    .fails(403, "exceeds");

            alice.post(QSTASH + "set-plan/" + idOf(user), "{'plan_name':'paid'}")
                    .ok();

            Await.until("the quota is lifted", () -> redis.run(line).startsWith("msg_"));
        }
    }

    @Test
    void aSleepingQueueIsReportedWithoutAWakeAndIsBilledAfterItsDeletion() {
        JsonNode user = create("billed", ",'limits':{'sleep_after_millis':1000}");
        String id = idOf(user);
        int number = new Tenants(cluster).on(NODE).find(id).orElseThrow().getId();
        Store store = cluster.node(NODE).store();
        receiver.respond(_ -> 500);
        publish(user, "Upstash-Retries", "1", "Upstash-Retry-Delay", "10").ok();
        clientOf(user, "token")
                .post("/v2/publish/" + receiver.url("/hook"), "x".repeat(20_000), "Upstash-Delay", "1d")
                .ok();
        Await.until(
                "the message fails",
                () -> alice.get(QSTASH + "stats/" + id)
                                .ok()
                                .get("dlq_message_count")
                                .asInt()
                        == 1);
        Await.until("the database sleeps", () -> store.isAsleep(number));

        JsonNode statistics = alice.get(QSTASH + "stats/" + id + "?period=30d").ok();
        JsonNode usage = alice.get("/v2/redis/usage/" + id).ok();
        alice.get(QSTASH + "users").ok();
        String own = clientOf(user, "token")
                .withToken(passwordOf(user, "read_only_token"))
                .get("/-/metrics")
                .body();
        String ofNode = nodeMetrics();

        assertThat(store.isAsleep(number)).isTrue();
        assertThat(statistics.get("daily_used")).hasSize(30);
        assertThat(statistics.get("total_monthly_billing").asDouble()).isEqualTo(0.5);
        assertThat(List.of("messages", "message_attempts", "message_bytes"))
                .map(field -> usage.get("usage").get(field).asInt())
                .containsExactly(2, 2, 20_005);
        assertThat(own)
                .containsPattern("meridian_tenant_queue_messages_total\\{.*event=\"failed\"} 1.0")
                .containsPattern("meridian_tenant_queue_backlog\\{.*} 1.0");
        assertThat(ofNode)
                .containsPattern("meridian_queue_backlog\\{.*} 1.0")
                .containsPattern("meridian_queue_dead_letters\\{.*} 1.0")
                .containsPattern("meridian_queue_attempts_total\\{result=\"retryable\"} [1-9]")
                .containsPattern("meridian_queue_requests_total\\{status=\"200\"} [1-9]")
                .containsPattern("meridian_queue_delivery_duration_seconds_count [1-9]");

        alice.delete("/v2/redis/database/" + id).ok();

        assertThat(alice.get("/v2/billing/statement").ok().at("/owners/0/databases"))
                .filteredOn(line -> line.get("database_id").asText().equals(id))
                .singleElement()
                .satisfies(line -> {
                    assertThat(line.get("state").asText()).isEqualTo("deleted");
                    assertThat(line.at("/usage/message_bytes").asInt()).isEqualTo(20_005);
                    assertThat(line.at("/cost/total").asText()).isEqualTo("0.500000");
                });
    }

    @Test
    void messagesUseUpTheBudget() {
        JsonNode user = create("budgeted", "");
        alice.send("PATCH", QSTASH + "update-budget/" + idOf(user), "{'budget':1}")
                .ok();

        Await.until(
                "publishing is throttled",
                () -> IntStream.range(0, 20)
                        .anyMatch(
                                _ -> publish(user, "Upstash-Delay", "1h").body().contains("monthly budget")));
    }

    @Test
    void aQueueThatARestoreHasPausedIsReportedUntilItsOwnerDecides() {
        JsonNode user = create("restored", "");
        int number =
                new Tenants(cluster).on(NODE).find(idOf(user)).orElseThrow().getId();
        publish(user, "Upstash-Delay", "1h").ok();
        Serving node = cluster.node(NODE);
        String group =
                node.router().catalog().find(number).orElseThrow().firstLayout().main();
        var _ = node.catalog()
                .groups()
                .write(group, number, QueueCommands.lineOf(new RestoreOperations.PauseRestored(), QueueLimits.INITIAL));

        assertThat(nodeMetrics()).containsPattern("meridian_queue_paused\\{cause=\"restore\".*} 1.0");
        assertThat(QueueStatuses.findings(node.store(), node.router().catalog()))
                .singleElement()
                .satisfies(finding -> assertThat(finding.problem()).contains("restored-" + number, "messages: 1"));

        clientOf(user, "token").post("/v2/meridian/pause", "").ok();

        assertThat(nodeMetrics()).containsPattern("meridian_queue_paused\\{cause=\"request\".*} 1.0");
        assertThat(QueueStatuses.findings(node.store(), node.router().catalog()))
                .isEmpty();
    }

    @Test
    void upstashsCliAndMcpServerWorkUnchanged(@TempDir Path folder) {
        String readOnly = alice.post("/v2/api-key", "{'name':'mcp','read_only':true}")
                .ok()
                .get("api_key")
                .asText();
        Program.requireNode()
                .runChecks(
                        "js/upstash-qstash.mjs",
                        7,
                        Map.of(
                                "API_URL", alice.url(),
                                "ACCOUNT", "alice@example.com",
                                "KEY", "alice-key",
                                "READ_ONLY_KEY", readOnly,
                                "DATABASE_ID", idOf(create("tools", "")),
                                "RECEIVER_URL", receiver.url("/hook"),
                                "EMPTY_FOLDER", folder.toString()));
        assertThat(receiver.await(1).getFirst().body()).contains("from MCP");
    }
}
