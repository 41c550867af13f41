// SPDX-License-Identifier: Apache-2.0
package io.meridian.management;

import static io.meridian.cluster.ManagementClient.idOf;
import static io.meridian.cluster.ManagementClient.pathOf;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.ManagementClient;
import io.meridian.cluster.RunningCluster;
import io.meridian.metadata.AccessToken;
import io.meridian.router.common.RequestBudget;
import io.meridian.server.node.StartException;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A database's REST API on the console port, and a database's token as a caller of that port. */
final class RestMountIT {
    private static final String BINARY = "\0\u00ff\r\n,\u0080\"";

    @RegisterExtension
    static final RunningCluster CLUSTER =
            new RunningCluster(new ClusterPlan(List.of("us"), 1, 0, "").with(ManagementClient.SETTINGS));

    private final LocalCluster cluster = CLUSTER.get();
    private final ManagementClient alice = ManagementClient.of(cluster, "us-1", "alice");
    private final ManagementClient root = ManagementClient.of(cluster, "us-1", "root");

    private static String restOf(JsonNode database) {
        return pathOf(database) + "/rest";
    }

    private ManagementClient bearer(JsonNode holder, String field) {
        return new ManagementClient(
                alice.url(),
                Map.of("Authorization", "Bearer " + holder.get(field).asText()));
    }

    private static ManagementClient exact(ManagementClient caller) {
        return caller.with("Meridian-Request-Encoding", "base64").with("Upstash-Response-Format", "resp2");
    }

    private static String base64(String... words) {
        return Stream.of(words)
                .map(word -> Base64.getEncoder().encodeToString(word.getBytes(ISO_8859_1)))
                .collect(Collectors.joining("\",\"", "[\"", "\"]"));
    }

    private static String bulk(String value) {
        return "$" + value.length() + "\r\n" + value + "\r\n";
    }

    private static String result(ManagementClient.Answer answer) {
        return answer.ok().get("result").asText();
    }

    @Test
    void commandsAndManagementRequestsShareAConnection() throws IOException {
        JsonNode database = alice.create("Shared");
        String rest = restOf(database);
        try (RawConnection page = new RawConnection(
                alice.with("Origin", "https://elsewhere.example").with("Meridian-Consistency", "linearizable"))) {
            assertThat(page.send("POST", rest, "[\"SET\",\"a\",\"1\"]").body()).isEqualTo("{\"result\":\"OK\"}");
            assertThat(page.send("GET", "/v2/account", "").body()).contains("alice");
            assertThat(page.send("POST", rest, "[\"NOSUCH\"]").status()).isEqualTo(400);
            assertThat(page.send("POST", rest + "/set/b?EX=100", "two").status())
                    .isEqualTo(200);
            page.write(page.head("POST", rest + "/pipeline", "Transfer-Encoding: chunked")
                    + "d\r\n[[\"GET\",\"b\"]]\r\n0\r\n\r\n");
            assertThat(page.read().body()).isEqualTo("[{\"result\":\"two\"}]");

            RawConnection.Answer read = page.send("GET", rest + "/get/a", "");
            assertThat(read.body()).isEqualTo("{\"result\":\"1\"}");
            assertThat(read.headers())
                    .containsEntry("meridian-served-by", "us/us-1")
                    .containsEntry("meridian-consistency", "linearizable")
                    .containsEntry("cache-control", "no-store")
                    .containsKeys("upstash-sync-token", "meridian-staleness-ms", "x-content-type-options")
                    .doesNotContainKeys("access-control-allow-origin", "connection");
        }
        ManagementClient retrying = alice.with("Idempotency-Key", "once");
        assertThat(result(retrying.post(rest, "['INCR','a']"))).isEqualTo("2");
        assertThat(result(retrying.post(rest, "['INCR','a']"))).isEqualTo("2");
    }

    @Test
    void aPipelinedRequestIsNotRunAndTheConnectionCloses() throws IOException {
        String rest = restOf(alice.create("Pipelined"));
        try (RawConnection client = new RawConnection(alice)) {
            client.write(client.request("GET", rest + "/incr/n", "") + client.request("GET", rest + "/incr/n", ""));

            assertThat(client.read().body()).isEqualTo("{\"result\":1}");
            assertThat(client.isAtEnd()).isTrue();
        }
        assertThat(result(alice.get(rest + "/incr/n"))).isEqualTo("2");
    }

    @Test
    void everyByteSurvivesInCommandsTransactionsAndEvents() throws IOException {
        String rest = restOf(alice.create("Binary"));
        try (RawConnection client = new RawConnection(exact(alice));
                RawConnection listener = new RawConnection(exact(alice))) {
            String commands = "[" + base64("SET", BINARY, BINARY) + "," + base64("GET", BINARY) + "]";
            for (String path : List.of("/pipeline", "/multi-exec")) {
                assertThat(client.send("POST", rest + path, commands).body()).isEqualTo("+OK\r\n" + bulk(BINARY));
            }
            assertThat(client.send("POST", rest, "[\"GET\",\"?\"]").body())
                    .startsWith("-ERR")
                    .contains("base64");

            assertThat(listener.send("GET", rest + "/subscribe/%00%FF%2F", "").status())
                    .isEqualTo(200);
            assertThat(listener.event()).isEqualTo("data: " + base64("subscribe", "\0\u00ff/", "1"));
            client.send("POST", rest, base64("PUBLISH", "\0\u00ff/", BINARY));
            assertThat(listener.event()).isEqualTo("data: " + base64("message", "\0\u00ff/", BINARY));
        }
        try (RawConnection client = new RawConnection(exact(alice))) {
            assertThat(client.send("POST", rest, base64("XADD", "log", "1-0", "field", BINARY))
                            .headers())
                    .containsEntry("meridian-served-by", "us/us-1");
            client.send("GET", rest + "/stream/log?from=0", "");
            assertThat(client.event()).isEqualTo("id: 1-0 data: " + base64("field", BINARY));
        }
    }

    @Test
    void theAuditLogNamesTheAccountBehindACommand() {
        alice.get(restOf(alice.create("Audited")) + "/flushall").ok();

        assertThat(root.get("/v2/cluster/audit?kind=command").ok().findValuesAsText("who"))
                .contains("account alice as default");
    }

    @Test
    @Tag("long")
    void oneAccountsEventStreamsLeaveRoomForOthers() throws IOException {
        ManagementClient bob = alice.as("bob", "bob-key");
        String rest = restOf(bob.create("Crowded"));
        List<RawConnection> listeners = new ArrayList<>();
        try {
            for (int i = 0; i < 64; i++) {
                listeners.add(new RawConnection(bob));
                assertThat(listeners
                                .getLast()
                                .send("GET", rest + "/subscribe/news", "")
                                .status())
                        .isEqualTo(200);
            }
            bob.get(rest + "/ping").fails(429, "64 requests in flight");
            bob.get("/v2/account").ok();
            root.get(rest + "/ping").ok();
        } finally {
            for (RawConnection listener : listeners) {
                listener.close();
            }
        }
        Await.until("the streams have ended", () -> bob.get(rest + "/ping").status() == 200);
    }

    @Test
    @Tag("long")
    void aBodyWaitsForTheNodesRequestBudget() throws IOException {
        JsonNode database = alice.create("Waiting");
        String rest = restOf(database);
        alice.get(rest + "/ping").ok();
        int id = cluster.node("us-1")
                .router()
                .catalog()
                .login(AccessToken.of(database.get("rest_token").asText()))
                .orElseThrow()
                .database()
                .id();
        RequestBudget budget = cluster.node("us-1").router().requestBudget();
        RequestBudget.Share everything = budget.share(() -> id, () -> {});
        assertThat(everything.request(Long.MAX_VALUE / 2)).isTrue();
        try (RawConnection client = new RawConnection(alice)) {
            try {
                client.write(client.request("POST", rest + "/append/k", "x".repeat(40_000)));
                Await.until("the body waits", everything::blocksOthers);
                assertThat(result(alice.get(rest + "/exists/k"))).isEqualTo("0");
            } finally {
                everything.release();
            }
            assertThat(client.read().body()).isEqualTo("{\"result\":40000}");
        }
        Await.until("the budget is released", () -> budget.heldBytes() == 0);
    }

    @Test
    void unfinishedBodiesOfOneDatabaseDoNotStallAnother() throws IOException {
        String stalled = restOf(alice.create("Unfinished"));
        String rest = restOf(alice.create("Bystander"));
        List<RawConnection> uploads = new ArrayList<>();
        try (RawConnection client = new RawConnection(alice)) {
            for (int i = 0; i < 40; i++) {
                RawConnection upload = new RawConnection(alice);
                uploads.add(upload);
                upload.write(upload.head("POST", stalled, "Expect: 100-continue\r\nContent-Length: 9000000"));
                assertThat(upload.read().status()).isEqualTo(100);
            }
            assertThat(client.send("POST", rest + "/append/k", "x".repeat(200_000))
                            .body())
                    .isEqualTo("{\"result\":200000}");
        } finally {
            for (RawConnection upload : uploads) {
                upload.close();
            }
        }
    }

    @Test
    @Tag("long")
    void aStoppingNodeEndsItsEventStreamsAndBlockedCommandsWithAReason() throws IOException, StartException {
        JsonNode database = alice.create("Stopped");
        String rest = restOf(database);
        try (RawConnection listener = new RawConnection(alice);
                RawConnection monitor = new RawConnection(alice);
                RawConnection blocked = new RawConnection(alice)) {
            blocked.write(blocked.request("GET", rest + "/blpop/jobs/0", ""));
            Await.until(
                    "it blocks", () -> result(alice.get(rest + "/info/clients")).contains("blocked_clients:1"));
            assertThat(monitor.send("GET", pathOf(database) + "/monitor", "").status())
                    .isEqualTo(200);
            listener.send("GET", rest + "/subscribe/news", "");
            assertThat(listener.event()).isEqualTo("data: subscribe,news,1");
            cluster.stop("us-1");

            assertThat(listener.event()).contains("this node is stopping");
            assertThat(blocked.read().body()).contains("the blocked command had no effect");
            String event = monitor.event();
            while (!event.contains("event: error")) {
                event = monitor.event();
            }
            assertThat(event).contains("the node is stopping");
        } finally {
            cluster.ensureRunning("us-1");
            cluster.awaitServing();
        }
    }

    @Test
    @Tag("long")
    void aValueOfTenMebibytesIsWrittenAndReadBack() throws IOException {
        String rest = restOf(alice.create("Large"));
        byte[] bytes = new byte[10 * 1024 * 1024 - "SETk".length()];
        new Random(1).nextBytes(bytes);
        String value = new String(bytes, ISO_8859_1);
        try (RawConnection client = new RawConnection(exact(alice).with("Meridian-Consistency", "linearizable"))) {
            assertThat(client.send("POST", rest, base64("SET", "k", value)).body())
                    .isEqualTo("+OK\r\n");
            assertThat(client.send("POST", rest, base64("GET", "k")).body().equals(bulk(value)))
                    .isTrue();
            assertThat(client.send("GET", "/v2/account", "").status()).isEqualTo(200);
        }
    }

    @Test
    void aBodyIsRefusedBeforeItIsReadIfItIsTooLargeOrNotTheCallers() throws IOException {
        String rest = restOf(alice.create("Refusing"));
        Map<Integer, ManagementClient> callers =
                Map.of(401, new ManagementClient(alice.url(), Map.of()), 404, alice.as("bob", "bob-key"), 413, alice);
        for (Map.Entry<Integer, ManagementClient> caller : callers.entrySet()) {
            try (RawConnection client = new RawConnection(caller.getValue())) {
                client.write(client.head("POST", rest, "Content-Length: 2000000000"));

                assertThat(client.read().status()).isEqualTo(caller.getKey());
                assertThat(client.isAtEnd()).isTrue();
            }
        }
    }

    @Test
    void eachCallerActsAsItsOwnUser() {
        JsonNode database = alice.create("Users");
        String rest = restOf(database);
        ManagementClient readOnlyKey = bearer(
                alice.post("/v2/api-key", "{'name':'ro','read_only':true}").ok(), "api_key");

        for (ManagementClient writer : List.of(alice, root, bearer(database, "rest_token"))) {
            assertThat(result(writer.post(rest, "['SET','k','v']"))).isEqualTo("OK");
        }
        for (ManagementClient reader : List.of(readOnlyKey, bearer(database, "read_only_rest_token"))) {
            assertThat(result(
                            reader.with("Meridian-Consistency", "linearizable").get(rest + "/get/k")))
                    .isEqualTo("v");
            reader.post(rest, "['DEL','k']").fails(400, "NOPERM");
        }
        alice.as("viewer", "viewer-key").get(rest + "/get/k").fails(403, "requires the role 'admin'");
        alice.as("bob", "bob-key").get(rest + "/get/k").fails(404, "no such database");
        bearer(alice.create("Neighbour"), "rest_token").get(rest + "/get/k").fails(404, "no such database");
    }

    @Test
    void aReadOnlyKeyListsKeysAndWritesNothingWhateverItsUserMayDo() throws IOException {
        JsonNode database = alice.create("Widened");
        String rest = restOf(database);
        ManagementClient key = bearer(
                        alice.post("/v2/api-key", "{'name':'reader','read_only':true}")
                                .ok(),
                        "api_key")
                .with("Meridian-Consistency", "linearizable");
        ManagementClient token = bearer(database, "read_only_rest_token");
        alice.get(rest + "/set/k/v").ok();

        assertThat(key.get(rest + "/scan/0").ok().at("/result/1/0").asText()).isEqualTo("k");
        token.get(rest + "/scan/0").fails(400, "NOPERM");
        key.get(rest + "/keys/*").fails(400, "NOPERM");

        for (String rules : List.of("'+set','+publish','+eval','+keys','(+del ~*)','+flushall|sync'", "'+@all'")) {
            try (RawConnection late = new RawConnection(key)) {
                late.write(late.head("POST", rest, "Expect: 100-continue\r\nContent-Length: 7"));
                assertThat(late.read().status()).isEqualTo(100);
                alice.post(rest, "['ACL','SETUSER','default_ro'," + rules + "]").ok();
                Await.until(
                        "the token may write",
                        () -> token.get(rest + "/set/k/v").status() == 200);
                late.write("SET k w");
                assertThat(late.read().body()).contains("NOPERM");
            }
            for (String write :
                    List.of("set/k/w", "del/k", "publish/c/m", "eval/return/0", "flushall/sync", "acl/setuser/x")) {
                key.get(rest + "/" + write).fails(400, "NOPERM");
            }
            for (String write : List.of("redis.call([[SET]],[[k]],1)", "redis.call([[PUBLISH]],[[c]],1)")) {
                key.post(rest, "['EVAL_RO','" + write + "',0]").fails(400, "read-only scripts");
            }
            key.get(rest + "/keys/*").ok();
            assertThat(result(key.get(rest + "/get/k"))).isEqualTo("v");
        }
    }

    @Test
    void oneDatabasesTokensLeaveRoomForItsOwnersOthers() throws IOException {
        JsonNode database = alice.create("Public");
        JsonNode other = alice.create("Private");
        String rest = restOf(database);
        alice.post(rest, "['ACL','SETUSER','app','on','>secret','+ping']").ok();
        ManagementClient app =
                bearer(alice.post(rest, "['ACL','RESTTOKEN','app','secret']").ok(), "result");
        List<RawConnection> listeners = new ArrayList<>();
        try {
            for (String field : List.of("read_only_rest_token", "rest_token")) {
                for (int i = 0; i < 16; i++) {
                    listeners.add(new RawConnection(bearer(database, field)));
                    assertThat(listeners
                                    .getLast()
                                    .send("GET", rest + "/subscribe/news", "")
                                    .status())
                            .isEqualTo(200);
                }
                bearer(database, field).get(rest + "/ping").fails(429, "a database's user may have 16");
            }
            app.get(rest + "/ping").fails(429, "the tokens of one database may have 32");
            bearer(other, "rest_token").get(restOf(other) + "/ping").ok();
        } finally {
            for (RawConnection listener : listeners) {
                listener.close();
            }
        }
    }

    @Test
    void aKeyWhoseRequestIsOvertakenByARotationIsToldToRetry() throws IOException {
        JsonNode database = alice.create("Overtaken");
        String rest = restOf(database);
        try (RawConnection client = new RawConnection(alice)) {
            client.write(client.head("POST", rest, "Expect: 100-continue\r\nContent-Length: 6"));
            assertThat(client.read().status()).isEqualTo(100);
            alice.post("/v2/redis/reset-password/" + idOf(database), "").ok();
            client.write("INCR n");

            assertThat(client.read().status()).isEqualTo(503);
        }
        assertThat(result(alice.get(rest + "/incr/n"))).isEqualTo("1");
    }

    @Test
    void theFinanceRoleReadsNoData() {
        String team = alice.post("/v2/team", "{'team_name':'Books'}")
                .ok()
                .get("team_id")
                .asText();
        alice.post("/v2/teams/member", "{'team_id':'" + team + "','member_email':'carol','member_role':'finance'}")
                .ok();
        JsonNode key = alice.as("carol", "carol-key")
                .post("/v2/api-key", "{'name':'f','team_id':'" + team + "'}")
                .ok();
        JsonNode database = root.create("Ledger", ",'team_id':'" + team + "'");

        bearer(key, "api_key").get(restOf(database) + "/ping").fails(403, "'finance'");
    }

    @Test
    void anOperatorOpensAConfiguredDatabaseAndAnAccountDoesNot() {
        JsonNode configured = root.get("/v2/redis/databases").ok().get(0);

        assertThat(configured.get("configured").asBoolean()).isTrue();
        assertThat(result(root.post(restOf(configured), "['SET','k','v']"))).isEqualTo("OK");
        alice.get(restOf(configured) + "/get/k").fails(404, "no such database");
    }

    @Test
    void theAllowListAppliesToEveryCallerAtItsRealAddress() {
        JsonNode database = alice.create("Fenced", ",'allowed_ips':['192.0.2.0/24']");
        String ping = restOf(database) + "/ping";
        ManagementClient token = bearer(database, "rest_token");

        for (ManagementClient caller : List.of(alice, root, token)) {
            assertThat(result(caller.with("X-Forwarded-For", "192.0.2.7").get(ping)))
                    .isEqualTo("PONG");
        }
        for (ManagementClient caller : List.of(alice, root)) {
            caller.with("X-Forwarded-For", "198.51.100.9").get(ping).fails(403, "your address, 198.51.100.9");
        }
        token.with("X-Forwarded-For", "198.51.100.9").get(ping).fails(401, "token is wrong");
        token.with("X-Forwarded-For", "198.51.100.9").get("/v2/account").fails(401, "token is wrong");
    }

    @Test
    void aDatabaseThatRequiresSignaturesRefusesItsTokenButNotAKey() {
        JsonNode database = alice.create("Signed", ",'requires_signature':true");

        bearer(database, "rest_token").get("/v2/account").fails(401, "only signed requests");
        assertThat(result(alice.get(restOf(database) + "/ping"))).isEqualTo("PONG");
    }

    @Test
    void revokingAKeyOrRotatingATokenEndsItsEventStreams() throws IOException {
        JsonNode database = alice.create("Revoked");
        JsonNode key = alice.post("/v2/api-key", "{'name':'short-lived'}").ok();
        try (RawConnection byKey = new RawConnection(bearer(key, "api_key"));
                RawConnection byToken = new RawConnection(bearer(database, "rest_token"))) {
            for (RawConnection listener : List.of(byKey, byToken)) {
                listener.send("GET", restOf(database) + "/psubscribe/*", "");
                assertThat(listener.event()).isEqualTo("data: psubscribe,*,1");
            }

            alice.delete("/v2/api-key/" + key.get("api_key_id").asText()).ok();
            assertThat(byKey.event()).startsWith("event: error");
            assertThat(byKey.isAtEnd()).isTrue();
            alice.get(restOf(database) + "/publish/news/still").ok();
            assertThat(byToken.event()).isEqualTo("data: pmessage,*,news,still");

            alice.post("/v2/redis/reset-password/" + idOf(database), "").ok();
            assertThat(byToken.event()).startsWith("event: error");
            assertThat(byToken.isAtEnd()).isTrue();
        }
        assertThat(result(alice.get(restOf(database) + "/ping"))).isEqualTo("PONG");
    }

    @Test
    void aKeyThatIsRevokedWhileItsBodyArrivesRunsNothing() throws IOException {
        String rest = restOf(alice.create("Late"));
        JsonNode key = alice.post("/v2/api-key", "{'name':'late'}").ok();
        try (RawConnection client = new RawConnection(bearer(key, "api_key"))) {
            client.write(client.head("POST", rest, "Expect: 100-continue\r\nContent-Length: 6"));
            assertThat(client.read().status()).isEqualTo(100);
            alice.delete("/v2/api-key/" + key.get("api_key_id").asText()).ok();
            client.write("INCR n");

            assertThat(client.read().status()).isEqualTo(401);
        }
        assertThat(result(alice.get(rest + "/incr/n"))).isEqualTo("1");
    }

    @Test
    void aClientThatLeavesWhileBlockedGivesUpItsPlace() throws IOException {
        String rest = restOf(alice.create("Blocked"));
        try (RawConnection client = new RawConnection(alice)) {
            client.write(client.request("GET", rest + "/blpop/jobs/0", ""));
            Await.until(
                    "it blocks", () -> result(alice.get(rest + "/info/clients")).contains("blocked_clients:1"));
        }
        Await.until(
                "it is gone", () -> result(alice.get(rest + "/info/clients")).contains("blocked_clients:0"));
    }

    @Test
    void aTokenSeesOnlyItsDatabaseAndNoOtherSecret() {
        JsonNode database = alice.create("Own", ",'allowed_ips':['127.0.0.0/8']");
        JsonNode other = alice.create("Other");
        ManagementClient reader = bearer(database, "read_only_rest_token");
        ManagementClient writer = bearer(database, "rest_token");

        JsonNode caller = reader.get("/v2/account").ok();
        assertThat(caller.get("database_id").asText()).isEqualTo(idOf(database));
        assertThat(caller.get("read_only").asBoolean()).isTrue();
        assertThat(writer.get("/v2/account").ok().get("read_only").asBoolean()).isFalse();
        assertThat(reader.labels()).containsExactly("Own");
        for (String path : List.of(pathOf(database), "/v2/redis/databases?credentials=show")) {
            String standard = database.get("rest_token").asText();
            String readOnly = database.get("read_only_rest_token").asText();
            assertThat(reader.get(path).body()).contains(readOnly).doesNotContain(standard, "signing_key", "alice");
            assertThat(writer.get(path).body()).contains(standard).doesNotContain(readOnly, "signing_key", "alice");
        }
        for (String path : List.of("/v2/redis/database/", "/v2/redis/stats/", "/v2/redis/usage/")) {
            reader.get(path + idOf(database)).ok();
            reader.get(path + idOf(other)).fails(404, "no such database");
        }
        assertThat(reader.get(pathOf(database)).ok().get("allowed_ip_ranges")).isEmpty();
        for (String path : List.of(
                "/v2/api-keys",
                "/v2/teams",
                "/v2/auditlogs",
                "/v2/billing/statement",
                "/v2/redis/list-backup/" + idOf(database))) {
            writer.get(path).fails(403, "needs an API key");
        }
        writer.delete(pathOf(database)).fails(403, "needs an API key");
        writer.post("/v2/redis/reset-password/" + idOf(database), "").fails(403, "needs an API key");
    }

    @Test
    void wrongTokensCountAsFailedLoginsButDoNotLockOutARightOne() {
        JsonNode database = alice.create("Guessed");
        ManagementClient right = bearer(database, "rest_token").with("X-Forwarded-For", "203.0.113.5");
        String token = database.get("rest_token").asText();
        ManagementClient wrong =
                right.with("Authorization", "Bearer " + token.substring(0, token.length() - 8) + "AAAAAAAA");

        wrong.get("/v2/account").fails(401, "token is wrong");
        Await.until("the address must wait", () -> wrong.get("/v2/account").status() == 429);
        right.get("/v2/account").ok();
    }
}
