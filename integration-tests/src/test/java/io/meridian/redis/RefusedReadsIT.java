// SPDX-License-Identifier: Apache-2.0
package io.meridian.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.engine.Bytes;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.budget.Use;
import io.meridian.metadata.Database;
import io.meridian.testkit.Await;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A read that is refused for its size or for lack of memory never makes a client skip rows. */
final class RefusedReadsIT {
    private static final String LOST = "its cursor is closed";
    private static final String GONE = "Cursor not found";

    private static LocalCluster cluster;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        cluster =
                LocalCluster.start(new ClusterPlan(List.of("us", "eu"), 1, 0, "limits: {reply-bytes: 1MiB}\n"), folder);
        try (Client redis = cluster.client("us-1")) {
            Await.until(
                    "the index is created",
                    () -> redis.run("FT.CREATE i PREFIX 1 d: SCHEMA n NUMERIC").equals("OK"));
            for (int i = 0; i < 20; i++) {
                assertThat(redis.run("HSET d:" + i + " n " + i + " text " + "x".repeat(100_000)))
                        .isEqualTo("2");
            }
        }
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static String open(Client redis) {
        String page = redis.run("FT.AGGREGATE i * LOAD 2 n text SORTBY 2 @n ASC MAX 100 WITHCURSOR COUNT 1");
        return page.substring(page.lastIndexOf(' ') + 1, page.length() - 1);
    }

    private static String post(String node, String path, String body) throws Exception {
        try (HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            HttpRequest request = HttpRequest.newBuilder(URI.create(cluster.restUrl(node) + path))
                    .header("Authorization", "Bearer " + LocalCluster.token("us"))
                    .POST(HttpRequest.BodyPublishers.ofString(body))
                    .build();
            return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
        }
    }

    private static String readOverRest(String node, String id, int count) throws Exception {
        return post(node, "/", "[\"FT.CURSOR\",\"READ\",\"i\",\"%s\",\"COUNT\",\"%d\"]".formatted(id, count));
    }

    /** Runs a request while its database's unread replies take all of the node's budget. */
    private static String withoutMemory(String node, Callable<String> request) throws Exception {
        NodeBudget budget = cluster.node(node).router().budget();
        long bytes = 2 * budget.bytesMax();
        List<Database> databases = cluster.node(node).router().catalog().databases();
        databases.forEach(database -> budget.acquire(Use.REPLIES, database.id(), bytes));
        try {
            return request.call();
        } finally {
            databases.forEach(database -> budget.release(Use.REPLIES, database.id(), bytes));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"us-1", "eu-1"})
    void aPageThatIsTooLargeClosesItsCursor(String node) throws Exception {
        try (Client redis = cluster.client(node)) {
            String id = open(redis);
            assertThat(redis.pipeline(
                            List.of("FT.CURSOR READ i " + id + " COUNT 15", "FT.CURSOR READ i " + id, "PING")))
                    .satisfiesExactly(
                            lost -> assertThat(lost).contains(LOST),
                            gone -> assertThat(gone).contains(GONE),
                            pong -> assertThat(pong).isEqualTo("PONG"));

            String other = open(redis);
            assertThat(readOverRest(node, other, 15)).contains(LOST);
            assertThat(readOverRest(node, other, 1)).contains(GONE);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"us-1", "eu-1"})
    void aPageWithoutMemoryClosesItsCursor(String node) throws Exception {
        try (Client redis = cluster.client(node)) {
            String id = open(redis);
            assertThat(withoutMemory(node, () -> redis.run("FT.CURSOR READ i " + id + " COUNT 4")))
                    .contains(LOST);
            assertThat(redis.run("FT.CURSOR READ i " + id)).contains(GONE);

            String other = open(redis);
            assertThat(withoutMemory(node, () -> readOverRest(node, other, 4))).contains(LOST);
            assertThat(readOverRest(node, other, 1)).contains(GONE);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"us-1", "eu-1"})
    void pipelinedPagesArriveInOrder(String node) {
        try (Client redis = cluster.client(node)) {
            String read = "FT.CURSOR READ i " + open(redis);
            List<String> pages =
                    redis.pipeline(IntStream.range(1, 20).mapToObj(_ -> read).toList());

            for (int i = 1; i < 20; i++) {
                assertThat(pages.get(i - 1).replace("x", "")).contains("n, " + i + ",");
            }
        }
    }

    /** The hits are small enough to be read without memory, but their vectors take four times as much as text. */
    @Test
    void aVectorQueryKeepsAPageWithoutMemory() throws Exception {
        String rest = ",0.5".repeat(999);
        String records = IntStream.range(0, 12)
                .mapToObj(i -> "{\"id\":\"r%d\",\"vector\":[%d%s]}".formatted(i, 12 - i, rest))
                .collect(Collectors.joining(",", "[", "]"));
        assertThat(post("us-1", "/vector/v/create", "{\"dimension_count\":1000}"))
                .doesNotContain("error");
        assertThat(post("us-1", "/vector/v/upsert", records)).contains("Success");
        String first = post(
                "us-1",
                "/vector/v/resumable-query",
                "{\"topK\":1,\"includeVectors\":true,\"vector\":[1" + ",0".repeat(999) + "]}");
        String next = "{\"additionalK\":8,\"uuid\":\"" + first.split("\"", -1)[5] + "\"}";

        assertThat(withoutMemory("us-1", () -> post("us-1", "/vector/v/resumable-query-next", next)))
                .contains("BUSY");

        assertThat(post("us-1", "/vector/v/resumable-query-next", next).replace(rest, ""))
                .contains("\"r1\"", "\"r8\"");
    }

    @Test
    void aReadOnlyScriptDrawsOnlyItsLiveMemoryFromTheBudget() throws Exception {
        String keeps = "local t = {} for i = 1, 20 do t[i] = string.rep('x', 500000) end return #t";
        String discards = "local n = 0 for i = 1, 200 do n = n + #string.rep('x', 100000) end return n";
        try (Client redis = cluster.client("us-1")) {
            assertThat(withoutMemory("us-1", () -> evalReadOnly(redis, keeps))).startsWith("-BUSY");
            assertThat(withoutMemory("us-1", () -> evalReadOnly(redis, discards)))
                    .isEqualTo("20000000");
            assertThat(evalReadOnly(redis, keeps)).isEqualTo("20");
            assertThat(cluster.node("us-1").router().budget().used(Use.SCRIPTS)).isZero();
        }
    }

    private static String evalReadOnly(Client redis, String script) {
        return Client.text(redis.send(Bytes.of("EVAL_RO"), Bytes.of(script), Bytes.of("0")));
    }
}
