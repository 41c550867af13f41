// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge;

import static io.meridian.edge.RawHttp.sourceOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.RunningCluster;
import io.meridian.cluster.Tenants;
import io.meridian.edge.RawTunnel.Response;
import io.meridian.edge.common.EdgeEvent;
import io.meridian.router.acl.SigningKey;
import io.meridian.testkit.Await;
import io.meridian.testkit.Program;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The REST port of an edge, compared with that of its origin. */
class EdgeRestIT {
    private static final String NODE = "us-1";
    private static final String TOKEN = LocalCluster.token("us");

    @RegisterExtension
    static final RunningCluster CLUSTER = new RunningCluster(ClusterPlan.oneRegion(1)
            .with("  listed: {id: 7, home: us, allowed-ips: 127.0.0.1, users: {default: {token: listed-token}}}\n"
                    + Tenants.TOKEN_KEY + "\n"));

    private static EdgeFixture fixture;
    private static RawHttp edge;
    private static RawHttp node;

    @BeforeAll
    static void startEdge() {
        // Low limits, so that tests reach them.
        fixture = EdgeFixture.start(
                Map.of("limits.request-bytes", "1MiB", "limits.connections", "150"),
                CLUSTER.get().resp(NODE));
        edge = new RawHttp(fixture.restUrl(), TOKEN);
        node = new RawHttp(CLUSTER.get().restUrl(NODE), TOKEN);
    }

    @AfterAll
    static void stopEdge() {
        fixture.close();
    }

    private static Response awaitHit(String request) {
        Response[] last = new Response[1];
        Await.until(() -> "a hit for " + request + ", but got " + last[0], () -> {
            last[0] = edge.exchange(request);
            return sourceOf(last[0]).equals("hit");
        });
        return last[0];
    }

    /** Everything but the edge's own headers, and the values that change with time. */
    private static Response comparable(Response response) {
        Map<String, String> headers = new HashMap<>(response.headers());
        headers.keySet().removeAll(List.of("age", "meridian-cache", "cache-control"));
        headers.computeIfPresent("meridian-staleness-ms", (_, _) -> "some");
        headers.computeIfPresent("upstash-sync-token", (_, _) -> "some");
        headers.computeIfPresent("meridian-nonce", (_, _) -> "some");
        return new Response(response.status(), headers, response.body());
    }

    @Test
    void hitsEqualTheResponsesOfANode() {
        node.post("/pipeline", """
                [["SET","s","a\\"\\u00e9"],["HSET","h","f","1"],["ZADD","z","1.5","m"],["SET","big","%s"]]
                """.formatted("x".repeat(3000)));
        node.get("/set/\u00ff/\u00fe");
        String pipeline = "[[\"GET\",\"s\"],[\"hgetall\",\"h\"],[\"GET\",\"none\"],[\"TYPE\",\"z\"]]";

        for (String request : List.of(
                edge.request("GET", "/get/s", ""),
                edge.request("GET", "/get/\u00ff", "", "Upstash-Response-Format: resp2"),
                edge.request("PUT", "/hget/h", "f"),
                edge.request("GET", "/zrange/z/0/-1?WITHSCORES", "", "Origin: https://app.example"),
                edge.request("GET", "/get/big", "", "Accept-Encoding: gzip"),
                edge.request("GET", "/get/s", "", "Meridian-Consistency: bounded=60000"),
                new RawHttp("", "").request("GET", "/get/s?_token=" + TOKEN, ""),
                "GET /get/s HTTP/1.0\r\nAuthorization: " + TOKEN + "\r\n\r\n",
                edge.request("POST", "/", "[\"ZSCORE\",\"z\",\"m\"]", "Upstash-Encoding: base64"),
                edge.request("POST", "/", "MGET s none"),
                edge.request("POST", "/", "[\"R0VU\",\"cw==\"]", "Meridian-Request-Encoding: base64"),
                edge.request("POST", "/pipeline", pipeline, "Upstash-Encoding: base64", "Upstash-Sync-Token: "),
                edge.request("POST", "/pipeline", pipeline, "Upstash-Response-Format: resp2"))) {
            Response hit = awaitHit(request);

            assertThat(comparable(hit)).as(request).isEqualTo(comparable(node.exchange(request)));
            assertThat(hit.headers()).containsEntry("cache-control", "private").containsKey("age");
        }
    }

    @Test
    void otherResponsesAreTheOrigins() {
        node.get("/rpush/list/a");

        for (String request : List.of(
                edge.request("GET", "/set/k/v", "", "Meridian-Edge-Client: 192.0.2.1"),
                edge.request("GET", "/get/list", ""),
                edge.request("GET", "/get", ""),
                edge.request("GET", "/get/%zz", ""),
                edge.request("GET", "/get/k", "", "Meridian-Consistency: strong"),
                edge.request("GET", "/get/k", "", "Idempotency-Key: a b"),
                edge.request("GET", "/get/k", "", "Upstash-Response-Format: xml"),
                edge.request("POST", "/pipeline", "[[\"GET\",\"k\"],[\"GET\",\"list\"]]"),
                edge.request("POST", "/pipeline", "[[\"GET\""),
                edge.request("POST", "/multi-exec", "[[\"SET\",\"k\",\"v\"],[\"GET\",\"k\"]]"),
                edge.request("POST", "/", "SET k v\nGET k"),
                edge.request("DELETE", "/get/k", ""),
                edge.request("OPTIONS", "/pipeline", "", "Origin: https://app.example"),
                edge.request("GET", "/openapi.json", ""),
                edge.request("GET", "/v2/queues", ""),
                edge.request(
                        "POST",
                        "/graphql",
                        "{\"query\":\"{redisGet(key: \\\"k\\\")}\"}",
                        "Content-Type: application/json"),
                new RawHttp("", "wrong").request("GET", "/get/k", ""),
                new RawHttp("", TOKEN + "-reader").request("GET", "/del/k", ""),
                "GET /get/k HTTP/1.1\r\n\r\n",
                edge.request("POST", "/", "", "Transfer-Encoding: gzip, chunked") + "0\r\n\r\n",
                edge.request("POST", "/", "0\r\n\r\n", "Transfer-Encoding: chunked"),
                edge.request("POST", "/set/k", "", "Transfer-Encoding: chunked") + "zz\r\n")) {
            Response passed = comparable(edge.exchange(request));
            Response direct = comparable(node.exchange(request));
            // An origin closes after a 401, but then the client's connection is the edge's to keep.
            passed.headers().remove("connection");
            direct.headers().remove("connection");

            assertThat(passed).as(request).isEqualTo(direct);
        }
    }

    @Test
    void readsThatPassThroughSayMiss() {
        awaitHit(edge.request("GET", "/get/passing", ""));

        for (Response passed : List.of(
                edge.get("/ttl/passing"),
                edge.get("/get/passing", "Cache-Control: max-age=5, no-cache"),
                edge.get("/get/passing", "Meridian-Consistency: linearizable"),
                edge.post("/multi-exec", "[[\"GET\",\"passing\"]]"))) {
            assertThat(passed.headers())
                    .containsEntry("meridian-cache", "miss")
                    .containsEntry("age", "0")
                    .containsEntry("cache-control", "private");
        }
        assertThat(sourceOf(edge.get("/del/passing"))).isEmpty();
    }

    @Test
    @Tag("long")
    void aGraphqlQuerySaysMiss() {
        Response query = edge.post("/graphql", "{\"query\":\"{redisPing}\"}");
        Response mutation = edge.post("/graphql", "{\"query\":\"mutation{redisIncr(key:\\\"n\\\")}\"}");

        assertThat(List.of(query.status(), mutation.status())).containsOnly(200);
        assertThat(query.headers())
                .containsEntry("meridian-cache", "miss")
                .containsEntry("age", "0")
                .containsEntry("cache-control", "private");
        assertThat(sourceOf(mutation)).isEmpty();
    }

    @Test
    @Tag("long")
    void unfinishedRequestsWithLargeHeadsAreBoundedAndSpareOrdinaryOnes() throws IOException {
        String[] headers = Collections.nCopies(2_000, "a: b").toArray(String[]::new);
        String unfinished = edge.request("POST", "/echo", "hello", headers).replaceFirst("hello$", "");
        List<RawTunnel> waiting = new ArrayList<>();
        try {
            while (waiting.size() < 80) {
                waiting.add(edge.connect().send(unfinished));
            }

            Await.until(
                    "a large head is refused", () -> edge.get("/ping", headers).status() == 429);
            assertThat(edge.get("/ping").status()).isEqualTo(200);
        } finally {
            for (RawTunnel client : waiting) {
                client.close();
            }
        }
        Await.until("the budget is free", () -> edge.get("/ping", headers).status() == 200);
    }

    @Test
    void pipelinedRequestsAreAnsweredInOrderAndSeeEarlierWrites() throws IOException {
        String read = edge.request("GET", "/get/n", "");
        awaitHit(read);
        try (RawTunnel client = edge.connect()) {
            client.send((edge.request("GET", "/incr/n", "") + read).repeat(20)
                    + edge.request("HEAD", "/ping", "")
                    + edge.request("GET", "/livez", ""));

            for (int n = 1; n <= 20; n++) {
                assertThat(client.response().body()).isEqualTo("{\"result\":" + n + "}");
                assertThat(client.response().body()).isEqualTo("{\"result\":\"" + n + "\"}");
            }
            assertThat(client.line()).isEqualTo("HTTP/1.1 200 OK");
            Await.until("the end of the head", () -> lineOf(client).isEmpty());
            assertThat(client.response().body()).isEqualTo("ok\n");
        }
    }

    private static String lineOf(RawTunnel client) {
        try {
            return client.line();
        } catch (IOException failed) {
            throw new AssertionError(failed);
        }
    }

    @Test
    void largeBodiesAreStreamedAndStillInvalidate() {
        String part = "y".repeat(1 << 20);
        awaitHit(edge.request("GET", "/strlen/large", ""));

        assertThat(edge.post("/set/large", part.repeat(2)).status()).isEqualTo(200);
        assertThat(edge.get("/strlen/large").body()).isEqualTo("{\"result\":2097152}");

        String chunks = ("100000\r\n" + part + "\r\n").repeat(3) + "0\r\n\r\n";
        Response chunked = edge.exchange(edge.request("POST", "/set/large", "", "Transfer-Encoding: chunked") + chunks);
        assertThat(chunked.status()).isEqualTo(200);
        assertThat(edge.get("/strlen/large").body()).isEqualTo("{\"result\":3145728}");

        Response refused = edge.exchange(edge.request("POST", "/set/large", "", "Content-Length: 9999999999") + "y");
        assertThat(refused.status()).isEqualTo(413);
        assertThat(refused.headers()).containsEntry("connection", "close");
    }

    @Test
    void aDisconnectReachesTheOrigin() throws IOException {
        try (Client observer = CLUSTER.get().client(NODE)) {
            try (RawTunnel blocked = edge.connect();
                    RawTunnel events = edge.connect()) {
                blocked.send(edge.request("GET", "/blpop/jobs/0", ""));
                assertThat(events.get("/subscribe/news", TOKEN).headers())
                        .containsEntry("content-type", "text/event-stream");
                assertThat(List.of(events.line(), events.line())).containsExactly("data: subscribe,news,1", "");
                observer.run("PUBLISH news hello");
                assertThat(events.line()).isEqualTo("data: message,news,hello");
                Await.until("it blocks", () -> observer.run("INFO clients").contains("blocked_clients:1"));
            }

            Await.until("it unsubscribes", () -> observer.number("PUBLISH news again") == 0);
            Await.until("it unblocks", () -> observer.run("INFO clients").contains("blocked_clients:0"));
        }
    }

    @Test
    void aRefusedWriteInvalidatesNothing() {
        awaitHit(edge.request("GET", "/get/kept", ""));

        RawHttp reader = new RawHttp(edge.url(), TOKEN + "-reader");
        long invalidations = fixture.total(EdgeEvent.INVALIDATION);
        assertThat(reader.post("/pipeline", "[[\"DEL\",\"kept\"],[\"FLUSHALL\"]]")
                        .body())
                .contains("NOPERM");
        assertThat(fixture.total(EdgeEvent.INVALIDATION)).isEqualTo(invalidations);
    }

    /** The headers that sign a GET request. */
    private static String[] signature(SigningKey key, String path, String query) {
        String input = "(\"@method\" \"@authority\" \"@path\" \"@query\");created=%d;nonce=\"n\";keyid=\"%s\""
                .formatted(Instant.now().getEpochSecond(), key.id());
        String base = """
                "@method": GET
                "@authority": edge
                "@path": %s
                "@query": %s
                "@signature-params": %s""".formatted(path, query, input);
        String value = Base64.getEncoder().encodeToString(key.sign(base.getBytes(StandardCharsets.UTF_8)));
        return new String[] {"Signature-Input: sig=" + input, "Signature: sig=:" + value + ":"};
    }

    @Test
    void aSignedRequestArrivesIntactAndIsNeverCached() {
        SigningKey key;
        try (Client client = CLUSTER.get().client(NODE)) {
            key = new SigningKey("default/default", client.field("ACL SIGNINGKEY default " + TOKEN, "default/default"));
        }
        RawHttp anonymous = new RawHttp(edge.url(), "");
        String[] write = signature(key, "/set/signed/yes", "?EX=100");
        String[] read = signature(key, "/get/signed", "?");

        awaitHit(edge.request("GET", "/get/signed", ""));

        assertThat(anonymous.get("/set/signed/yes?EX=100", write).body()).isEqualTo("{\"result\":\"OK\"}");
        assertThat(edge.get("/get/signed").body()).isEqualTo("{\"result\":\"yes\"}");
        assertThat(anonymous.get("/get/signed", read).body()).isEqualTo("{\"result\":\"yes\"}");
        assertThat(anonymous.get("/get/signed", read).status()).isEqualTo(401);
    }

    @Test
    void anAllowListAppliesToTheClientBehindAProxy() {
        Map<String, String> settings = Map.of("proxies.trusted", "127.0.0.1", "proxies.rest", "x-forwarded-for");
        try (EdgeFixture proxied = EdgeFixture.start(settings, CLUSTER.get().resp(NODE))) {
            RawHttp listed = new RawHttp(proxied.restUrl(), "listed-token");
            Await.until("a hit", () -> sourceOf(listed.get("/get/k")).equals("hit"));

            assertThat(listed.get("/get/k", "X-Forwarded-For: 192.0.2.1").status())
                    .isEqualTo(401);
            assertThat(listed.get("/del/k", "X-Forwarded-For: 192.0.2.1", "Meridian-Edge-Client: 127.0.0.1")
                            .status())
                    .isEqualTo(401);
        }
    }

    @Test
    @Tag("long")
    void upstashClientAndHttp2Work() {
        Map<String, String> environment = Map.of(
                "HOME_URL", node.url(), "FAR_URL", edge.url(), "TOKEN", TOKEN, "READER_TOKEN", TOKEN + "-reader");
        fixture.link(0).roundTripMillis(4);
        try {
            Program.requireNode().runChecks("js/edge-rest.mjs", 8, environment);
            Program.requireNode().runChecks("js/upstash.mjs", 27, environment);
        } finally {
            fixture.link(0).roundTripMillis(0);
        }
    }
}
