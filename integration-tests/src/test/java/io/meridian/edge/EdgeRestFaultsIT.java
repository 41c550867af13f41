// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge;

import static io.meridian.edge.RawHttp.sourceOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.RunningCluster;
import io.meridian.edge.RawTunnel.Response;
import io.meridian.edge.common.EdgeEvent;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The REST port of an edge whose origins lag, fail or cannot be reached, or whose clients are slow. */
@Tag("long")
class EdgeRestFaultsIT {
    private static final String HOME = "us-1";
    private static final String TOKEN = LocalCluster.token("us");
    private static final Pattern NUMBER = Pattern.compile("[0-9]+");

    @RegisterExtension
    static final RunningCluster CLUSTER = new RunningCluster(new ClusterPlan(List.of("us", "eu"), 1, 0, ""));

    private static InetSocketAddress home() {
        return CLUSTER.get().resp(HOME);
    }

    private static void awaitBlocked(Client observer, int clients) {
        Await.until(
                clients + " are blocked", () -> observer.run("INFO clients").contains("blocked_clients:" + clients));
    }

    @Test
    void aLostReadGoesToTheNextOriginButALostWriteIsUnknown() throws IOException {
        try (EdgeFixture fixture = EdgeFixture.start(home(), home());
                Client observer = CLUSTER.get().client(HOME)) {
            RawHttp edge = new RawHttp(fixture.restUrl(), TOKEN);
            try (RawTunnel reader = edge.connect();
                    RawTunnel writer = edge.connect()) {
                reader.send(edge.request("GET", "/xread/BLOCK/0/STREAMS/log/0", ""));
                writer.send(edge.request("POST", "/pipeline", "[[\"INCR\",\"once\"],[\"BLPOP\",\"none\",0]]"));
                awaitBlocked(observer, 2);

                fixture.link(0).refuse();

                Response unknown = writer.response();
                assertThat(unknown.status()).isEqualTo(503);
                assertThat(unknown.body()).startsWith("{\"error\":\"UNKNOWN ");
                observer.run("XADD log 1-1 f v");
                assertThat(reader.response().body()).contains("1-1");
                assertThat(writer.get("/incr/once", TOKEN).body()).isEqualTo("{\"result\":2}");
                assertThat(fixture.total(EdgeEvent.UNKNOWN_OUTCOME)).isEqualTo(1);
            }
        }
    }

    @Test
    void aWriteThatAFullOriginRefusesGoesToAnother(@TempDir Path folder) throws Exception {
        // Two clusters in one process need different node names.
        String token = LocalCluster.token("ap");
        ClusterPlan plan = new ClusterPlan(List.of("ap", "sa"), 1, 0, "limits.connections: 3\n");
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                EdgeFixture both = EdgeFixture.start(cluster.resp("ap-1"), cluster.resp("sa-1"))) {
            RawHttp node = new RawHttp(cluster.restUrl("ap-1"), token);
            RawHttp edge = new RawHttp(both.restUrl(), token);
            try (RawTunnel first = node.connect();
                    RawTunnel second = node.connect();
                    RawTunnel third = node.connect()) {
                for (RawTunnel held : List.of(first, second, third)) {
                    assertThat(held.get("/ping", token).status()).isEqualTo(200);
                }

                Await.until("the other origin is known", () -> edge.get("/ping").status() == 200);
                assertThat(edge.get("/incr/n").body()).isEqualTo("{\"result\":1}");

                both.link(1).refuse();
                Await.until("no origin accepts", () -> edge.get("/ping").body().contains("CLUSTERDOWN"));
                assertThat(edge.get("/incr/n").body()).contains("CLUSTERDOWN", "max number of clients");
                assertThat(first.get("/get/n", token).body()).isEqualTo("{\"result\":\"1\"}");
            }
        }
    }

    @Test
    void duringAnOutageReadsAreStaleWithinTheirMaxAgeAndLevel() {
        try (EdgeFixture fixture = EdgeFixture.start(home())) {
            RawHttp edge = new RawHttp(fixture.restUrl(), TOKEN);
            edge.get("/set/city/Lima");
            Await.until("a hit", () -> sourceOf(edge.get("/get/city")).equals("hit"));

            fixture.link(0).refuse();
            fixture.awaitOutage();

            Response stale = edge.get("/get/city", "Cache-Control: max-age=600");
            assertThat(sourceOf(stale)).isEqualTo("stale");
            assertThat(stale.body()).isEqualTo("{\"result\":\"Lima\"}");
            for (Response refused : List.of(
                    edge.get("/get/city", "Cache-Control: max-age=0"),
                    edge.get("/get/city", "Cache-Control: no-cache"),
                    edge.get("/get/city", "Meridian-Consistency: bounded=1"),
                    edge.get("/get/city", "Meridian-Consistency: linearizable"),
                    edge.get("/get/other"),
                    edge.get("/set/city/Quito"))) {
                assertThat(refused.status()).isEqualTo(503);
                assertThat(refused.body()).startsWith("{\"error\":\"CLUSTERDOWN ");
            }
            // An EventSource gives up for good after any other status.
            assertThat(edge.get("/subscribe/news", "Accept: text/event-stream").status())
                    .isEqualTo(200);
            assertThat(edge.get("/readyz").status()).isEqualTo(200);

            fixture.link(0).heal();
            Await.until("a write works", () -> edge.get("/set/city/Quito").status() == 200);
            assertThat(edge.get("/get/city").body()).isEqualTo("{\"result\":\"Quito\"}");
        }
    }

    @Test
    void aSessionWithoutTokensSurvivesAFailoverToALaggingOrigin() throws IOException {
        try (EdgeFixture fixture = EdgeFixture.start(home(), CLUSTER.get().resp("eu-1"));
                RawTunnel client = new RawHttp(fixture.restUrl(), TOKEN).connect()) {
            CLUSTER.get().cut("us", "eu");
            try {
                assertThat(client.get("/set/mine/1", TOKEN).status()).isEqualTo(200);
                fixture.link(0).refuse();
                Await.until(
                        "the lagging origin answers",
                        () -> new RawHttp(fixture.restUrl(), TOKEN + "-reader")
                                .get("/ttl/mine")
                                .body()
                                .equals("{\"result\":-2}"));
                long passed = fixture.total(EdgeEvent.REST_PASSED);

                client.send(RawTunnel.request("/get/mine", TOKEN, "Meridian-Consistency: session"));
                Await.until("the read is passed on", () -> fixture.total(EdgeEvent.REST_PASSED) > passed);
                // The same read at the eventual level is answered meanwhile.
                assertThat(new RawHttp(fixture.restUrl(), TOKEN)
                                .get("/ttl/mine")
                                .body())
                        .isEqualTo("{\"result\":-2}");
            } finally {
                CLUSTER.get().endCuts();
            }

            // A connection that was used during the cut stays stuck until its keepalive fails, which outlasts a
            // request.
            String body = client.response().body();
            for (int retries = 0; retries < 3 && body.startsWith("{\"error\":\"CLUSTERDOWN "); retries++) {
                client.send(RawTunnel.request("/get/mine", TOKEN, "Meridian-Consistency: session"));
                body = client.response().body();
            }
            assertThat(body).isEqualTo("{\"result\":\"1\"}");
        }
    }

    @Test
    void theReadsOfAPipelineNeverGoBackInTime() {
        AtomicBoolean isDone = new AtomicBoolean();
        try (EdgeFixture fixture = EdgeFixture.start(home());
                Client writer = CLUSTER.get().client(HOME)) {
            fixture.link(0).roundTripMillis(10);
            RawHttp edge = new RawHttp(fixture.restUrl(), TOKEN);
            writer.run("SET counter 0");
            CompletableFuture<Void> writing = CompletableFuture.runAsync(() -> {
                while (!isDone.get()) {
                    writer.run("INCR counter");
                }
            });
            try {
                for (int i = 0; i < 200; i++) {
                    // The first command always misses, and the second may hit.
                    String pipeline = "[[\"MGET\",\"counter\",\"unique:" + i + "\"],[\"GET\",\"counter\"]]";
                    String body = edge.post("/pipeline", pipeline, "Meridian-Consistency: session")
                            .body();

                    assertThat(NUMBER.matcher(body).results().map(found -> Long.valueOf(found.group())))
                            .hasSize(2)
                            .isSorted();
                }
            } finally {
                isDone.set(true);
                writing.join();
            }
        }
    }

    @Test
    void aSubscriberThatDoesNotReadHoldsBackItsOriginInsteadOfFillingTheEdge() throws IOException {
        try (EdgeFixture fixture = EdgeFixture.start(home());
                Client publisher = CLUSTER.get().client(HOME);
                RawTunnel slow = new RawHttp(fixture.restUrl(), TOKEN).connect()) {
            slow.get("/subscribe/flood", TOKEN);
            String publish = "PUBLISH flood " + "x".repeat(200_000);
            for (int i = 0; i < 500; i++) {
                publisher.run(publish);
            }
            publisher.run("PUBLISH flood last");

            String line = slow.line();
            while (!line.startsWith("data: error") && !line.endsWith(",last")) {
                line = slow.line();
            }
            assertThat(line).contains("reads too slowly");
        }
    }

    @Test
    void aStoppingEdgeAnswersTheRequestInFlight() throws IOException {
        EdgeFixture fixture = EdgeFixture.start(home());
        RawHttp edge = new RawHttp(fixture.restUrl(), TOKEN);
        try (fixture;
                Client observer = CLUSTER.get().client(HOME);
                RawTunnel idle = edge.connect();
                RawTunnel busy = edge.connect()) {
            idle.get("/ping", TOKEN);
            busy.send(edge.request("GET", "/blpop/last/0", ""));
            awaitBlocked(observer, 1);

            CompletableFuture<Void> stopped = CompletableFuture.runAsync(fixture.node()::close);
            assertThat(idle.isClosedByOrigin()).isTrue();
            observer.run("RPUSH last job");

            assertThat(busy.response().body()).contains("job");
            assertThat(busy.isClosedByOrigin()).isTrue();
            stopped.join();
        }
    }
}
