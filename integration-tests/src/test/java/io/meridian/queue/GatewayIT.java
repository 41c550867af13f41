// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.cluster.Client;
import io.meridian.cluster.ManagementClient;
import io.meridian.cluster.ManagementClient.Answer;
import io.meridian.cluster.Tenants;
import io.meridian.queue.common.QueueToken;
import io.meridian.testkit.Await;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The queue's API on one node: routing, credentials, rights, quotas, the audit log and the console port. */
final class GatewayIT {
    private static final String KEYS = "/v2/keys";
    private static final String DLQ = "/v2/dlq";

    @RegisterExtension
    final QueueFixture queue = new QueueFixture();

    private String publishPath() {
        return "/v2/publish/" + queue.receiver().url("/hook");
    }

    private ManagementClient management(String name) {
        return ManagementClient.of(queue.cluster(), QueueFixture.NODE, name);
    }

    private String databasePath() {
        return "/v2/redis/database/" + queue.tenant().uuid();
    }

    private void change(String fields) {
        management("root").send("PATCH", databasePath(), "{" + fields + "}").ok();
    }

    /** Publishes until the status matches, because a change of settings takes a moment to apply. */
    private Answer publishUntil(IntPredicate status, String body) {
        return Stream.generate(() -> queue.client().post(publishPath(), body, "Upstash-Delay", "1h"))
                .limit(10_000)
                .filter(answer -> status.test(answer.status()))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void unknownRoutesAreJsonErrorsForThoseWhoHaveAToken() {
        queue.client().get("/v2/nothing").fails(404, "not found: the queue has no route /v2/nothing");
        queue.client().get("/" + DLQ).fails(404, "remove the slash at the end of QSTASH_URL");
        queue.client().get(publishPath()).fails(405, "use POST");
        management("root").post(publishPath(), "Hello").fails(404, "REST port");
        Answer wrongMethod = queue.client().send("PATCH", KEYS, "{}");
        wrongMethod.fails(405, "method not allowed");
        assertThat(wrongMethod.headers().firstValue("allow")).hasValue("GET, HEAD");
        for (String token : List.of("", "wrong", new QueueToken(queue.tenant().uuid(), "wrong").text())) {
            queue.client().withToken(token).get("/v2/nothing").fails(401, "docs/guides/queue.md");
        }
    }

    @Test
    void aBrowserMaySendAnyHeaderAndReadErrors() {
        Answer preflight = queue.client()
                .withToken("")
                .send(
                        "OPTIONS",
                        publishPath() + "x".repeat(400),
                        "",
                        "Origin",
                        "https://app.example",
                        "Access-Control-Request-Method",
                        "POST");
        assertThat(preflight.status()).isEqualTo(200);
        assertThat(preflight.headers().map())
                .containsEntry("access-control-allow-origin", List.of("https://app.example"))
                .containsEntry("access-control-allow-headers", List.of("authorization, content-type, *"));
        assertThat(preflight
                        .headers()
                        .firstValue("access-control-allow-methods")
                        .orElseThrow())
                .contains("DELETE", "PATCH");
        Answer refused = queue.client().withToken("wrong").send("GET", KEYS, "", "Origin", "https://app.example");
        assertThat(refused.headers().firstValue("access-control-allow-origin")).isPresent();
    }

    @Test
    void bothFormsOfATokenWorkAndNeitherReachesTheDestination() {
        String target = "/a//b/../%2F?x=%20&y";
        String path = "/v1/publish/" + queue.receiver().url(target);
        String inQuery = "&qstash_token=" + URLEncoder.encode(queue.client().token(), StandardCharsets.UTF_8);
        queue.client()
                .withToken(queue.tenant().token())
                .post(path, "a", "Upstash-Header-Forward", "true")
                .ok();
        queue.client()
                .withToken(queue.tenant().token())
                .post(path + inQuery, "b", "Upstash-Header-Forward", "true")
                .ok();

        assertThat(queue.receiver().await(2)).allSatisfy(delivery -> {
            assertThat(delivery.target()).isEqualTo(target);
            assertThat(delivery.header("Authorization")).isEmpty();
            assertThat(delivery.header("Upstash-Caller-Ip")).isEqualTo("127.0.0.1");
        });
        for (String userId : List.of("default", queue.tenant().name())) {
            queue.client()
                    .withToken(new QueueToken(userId, queue.tenant().token()).text())
                    .get(KEYS)
                    .fails(401, "UserID must be the database_id");
        }
    }

    @Test
    void aReadOnlyTokenReadsButNeitherChangesNorSeesKeys() {
        QueueClient reader = queue.client().withToken(queue.tenant().queueReaderToken());
        assertThat(reader.get(DLQ).ok().get("messages")).isEmpty();
        assertThat(reader.send("HEAD", DLQ, "").status()).isEqualTo(200);
        reader.get(KEYS).fails(403, "QUEUE.PUBLISH");
        reader.post(publishPath(), "x").fails(403, "may not change the queue");
        reader.delete(DLQ).fails(403, "may not change the queue");
    }

    @Test
    void thePublicReadOnlyTokenReadsNoJobAndTheQueuesReadsNoKey() {
        queue.client().withToken(queue.tenant().readOnlyToken()).get(DLQ).fails(403, "may not read the queue");
        QueueClient reader = queue.client().withToken(queue.tenant().queueReaderToken());
        reader.post("/", "[\"QUEUE.INFO\"]").ok();
        for (String command :
                List.of("'GET','k'", "'SCAN','0'", "'DBSIZE'", "'EVAL_RO','return 1','0'", "'SET','k','v'")) {
            assertThat(reader.post("/", "[" + command.replace('\'', '"') + "]").body())
                    .contains("NOPERM");
        }
    }

    @Test
    void aclRulesGrantAndRevokeTheQueue() {
        try (Client redis = new Tenants(queue.cluster()).client(QueueFixture.NODE, queue.tenant())) {
            assertThat(redis.run("ACL SETUSER app on >secret")).isEqualTo("OK");
            QueueClient app = queue.client().withToken(redis.run("ACL RESTTOKEN app secret"));
            for (String rules :
                    List.of("~cache:* +@all", "~* -@all +get +set", "~* +@all -queue.publish -queue.info")) {
                assertThat(redis.run("ACL SETUSER app resetkeys " + rules)).isEqualTo("OK");
                app.get(DLQ).fails(403, "QUEUE.INFO");
                app.post(publishPath(), "x").fails(403, "QUEUE.PUBLISH");
            }
            assertThat(redis.run("ACL SETUSER app -@all +queue.publish")).isEqualTo("OK");
            app.post(publishPath(), "x").ok();
            app.get(DLQ).fails(403, "QUEUE.INFO");
            assertThat(redis.run("ACL DELUSER app")).isEqualTo("1");
            // That also closes the user's connection, and the client repeats only a GET on a new one.
            app.get(DLQ).fails(401, "WRONGPASS");
        }
    }

    @Test
    void theDatabasesAccessPolicyApplies() {
        change("'requires_signature':true");
        publishUntil(status -> status != 200, "x").fails(401, "accepts only signed");
        management("root").get(databasePath() + "/qstash" + DLQ).ok();

        change("'requires_signature':false,'allowed_ips':['192.0.2.0/24']");
        Await.until(
                "the address is refused", () -> queue.client().get(DLQ).body().contains("WRONGPASS"));
        management("root").get(databasePath() + "/qstash" + DLQ).fails(403, "allow-list");
    }

    @Test
    @Tag("long")
    void theDatabasesQuotasApply() {
        change("'limits':{'request_bytes':8192}");
        publishUntil(status -> status != 200, "x".repeat(4_097)).fails(412, "maxMessageSize");
        queue.client()
                .post(publishPath(), "x".repeat(4_096), "Upstash-Delay", "1h")
                .ok();
        queue.client()
                .post(publishPath(), "x".repeat(4_096), "Upstash-Forward-Padding", "x".repeat(4_096))
                .fails(413, "max request size exceeded");

        change("'limits':{'commands_per_day':3}");
        Answer refused = publishUntil(status -> status != 200, "x");
        refused.fails(429, "max daily request limit exceeded");
        assertThat(refused.headers().firstValue("RateLimit-Limit")).hasValue("3");
    }

    @Test
    @Tag("long")
    void aFullDatabaseRefusesMessagesButCanBeEmptied() {
        change("'limits':{'memory_bytes':1048576}");
        Answer refused = publishUntil(status -> status != 200, "x".repeat(100_000));
        refused.fails(429, "OOM");
        JsonNode overview = queue.client().get("/v2/meridian/overview").ok();
        assertThat(overview.get("memoryBytes").asLong()).isGreaterThan(900_000);
        refused.fails(
                429,
                "queue holds %s bytes, with %s unfinished messages and 0 dead letters"
                        .formatted(overview.get("memoryBytes"), overview.get("backlog")));
        assertThat(queue.client().delete("/v2/messages").ok().get("cancelled").asInt())
                .isPositive();
        publishUntil(status -> status == 200, "x").ok();
    }

    @Test
    @Tag("long")
    void keysDeletionsAndDenialsAreAudited() {
        String key = queue.client().post(KEYS + "/rotate", "").ok().get("next").asText();
        queue.client().delete(DLQ + "?url=http://127.0.0.1/private").ok();
        queue.client()
                .withToken(queue.tenant().queueReaderToken())
                .post(publishPath(), "x")
                .fails(403, "");
        queue.client().get(DLQ).ok();

        Await.until("three audit lines", () -> auditLines().size() >= 3);
        assertThat(auditLines())
                .map(line -> line.get("who").asText() + " " + line.get("what").asText() + " "
                        + line.get("result").asText())
                .containsExactlyInAnyOrder(
                        "default POST /v2/keys/rotate done",
                        "default DELETE /v2/dlq done",
                        "queue_ro POST /v2/publish/{destination...} denied");
        assertThat(auditLines().toString()).doesNotContain(key);
    }

    private List<JsonNode> auditLines() {
        return management("root")
                .get("/v2/cluster/audit?kind=command")
                .ok()
                .get("lines")
                .valueStream()
                .filter(line ->
                        line.path("database").asText().equals(queue.tenant().name()))
                .toList();
    }

    @Test
    void theConsolePortTakesATokenInQstashsForm() {
        String database = "/v2/redis/database/" + queue.tenant().uuid();
        ManagementClient client = management("alice")
                .with("Authorization", "Bearer " + queue.client().token());

        client.get(database + "/qstash" + DLQ).ok();
        assertThat(client.get(database).ok().get("rest_token").asText())
                .isEqualTo(queue.tenant().token());
        client.with(
                        "Authorization",
                        "Bearer " + new QueueToken("other", queue.tenant().token()).text())
                .get(database)
                .fails(401, "this database's token is wrong");
    }

    @Test
    void theConsolePortServesTheApiWithItsOwnCredentials() {
        ManagementClient alice = management("alice");
        String database = ManagementClient.pathOf(alice.post(
                        "/v2/redis/database",
                        "{'database_name':'mounted','primary_region':'" + QueueFixture.REGION + "'}")
                .ok());
        String base = database + "/qstash";
        try {
            alice.with("Upstash-Header-Forward", "true")
                    .post(base + "/v2/publish/" + queue.receiver().url("/a//b?c=1&qstash_token=other"), "Hello")
                    .ok();
            Receiver.Request delivery = queue.receiver().await(1).getFirst();
            assertThat(delivery.body()).isEqualTo("Hello");
            assertThat(delivery.header("Authorization")).isEmpty();
            alice.delete(base + DLQ).ok();
            alice.get(base + "/get/city").fails(404, "start with v1/ or v2/");
            management("bob").get(base + DLQ).fails(404, "");

            String key = alice.post("/v2/api-key", "{'name':'queue-reader','read_only':true}")
                    .ok()
                    .get("api_key")
                    .asText();
            ManagementClient reader = alice.with("Authorization", "Bearer " + key);
            reader.get(base + DLQ).ok();
            reader.get(base + KEYS).fails(403, "see its keys");
            reader.delete(base + DLQ).fails(403, "may not change the queue");
        } finally {
            alice.delete(database).ok();
        }
        assertThat(alice.get("/v2/openapi.json").ok().get("paths").has("/v2/redis/database/{id}/qstash/{path}"))
                .isTrue();
    }

    @Test
    @Tag("long")
    void aWebhookRevealsNoDatabaseAndUsesNoQuota() {
        change("'limits':{'commands_per_day':20}");
        QueueClient stranger = queue.client().withToken("");
        for (String userId : List.of(queue.tenant().uuid(), queue.tenant().name(), "default", "nobody")) {
            String path = "/v2/workflows/hooks/" + userId + "/wfr_1/event";
            Answer missed = stranger.send("PUT", path, "data");
            assertThat(missed.status()).isEqualTo(404);
            assertThat(missed.body()).isEqualTo("{\"error\":\"webhook not found\"}");
            assertThat(missed.headers().map().keySet()).containsExactlyInAnyOrder("content-length", "content-type");
        }
        for (String userId : List.of(queue.tenant().uuid(), queue.tenant().uuid() + "0")) {
            String path = "/v2/workflows/hooks/" + userId + "/wfr_1/event";
            Await.until("the caller is limited", () -> stranger.post(path, "").status() == 429);
            stranger.post(path, "x".repeat((1 << 20) + 1)).fails(413, "a webhook's body");
        }
        queue.client().post(publishPath(), "x").ok();
    }

    @Test
    @Tag("long")
    void http2AndPipeliningWork() {
        queue.runChecks("qstash-gateway.mjs", 5);
    }
}
