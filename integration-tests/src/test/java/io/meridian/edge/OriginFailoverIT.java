// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Rest;
import io.meridian.cluster.RunningCluster;
import io.meridian.edge.common.EdgeEvent;
import io.meridian.edge.common.OriginAddress;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An edge in front of three nodes, whose links fail. */
@Tag("long")
final class OriginFailoverIT {
    private static final String TOKEN = LocalCluster.token("us");

    @RegisterExtension
    static final RunningCluster CLUSTER = new RunningCluster(ClusterPlan.oneRegion(3));

    private static InetSocketAddress origin(int number) {
        return CLUSTER.get().resp("us-" + number);
    }

    private static HttpResponse<String> admin(EdgeFixture edge, String path) throws IOException, InterruptedException {
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.send(
                    HttpRequest.newBuilder(URI.create(edge.adminUrl() + path)).build(),
                    HttpResponse.BodyHandlers.ofString());
        }
    }

    private static void awaitBlockedClient(int origin) {
        try (Client direct = CLUSTER.get().client("us-" + origin)) {
            Await.until("a client is blocked", () -> direct.run("CLIENT LIST").contains("cmd=blpop"));
        }
    }

    @Test
    void silentOriginIsGivenUpWithItsConnectionsAndUsedAgainOnceItAnswers() throws Exception {
        try (EdgeFixture edge = EdgeFixture.start(origin(1), origin(2));
                Client stuck = edge.client(TOKEN);
                Rest rest = edge.rest(TOKEN)) {
            assertThat(stuck.run("SET silent 0")).isEqualTo("OK");
            CompletableFuture<String> waiting = CompletableFuture.supplyAsync(() -> stuck.run("BLPOP never 0"));
            awaitBlockedClient(1);

            edge.link(0).cut();
            edge.awaitOrigin(1);

            Await.until("the blocked client is released", waiting::isDone);
            assertThat(rest.send("[\"INCR\",\"silent\"]").body()).isEqualTo("{\"result\":1}");
            String second = "{origin=\"redis://127.0.0.1:" + edge.link(1).port() + "\"}";
            assertThat(admin(edge, "/metrics").body())
                    .contains(
                            "meridian_edge_origin_preferred" + second + " 1.0",
                            "meridian_edge_origin_ready{origin=\"redis://127.0.0.1:"
                                    + edge.link(0).port() + "\"} 0.0");

            edge.link(0).heal();
            edge.awaitOrigin(0);

            assertThat(rest.send("[\"INCR\",\"silent\"]").body()).isEqualTo("{\"result\":2}");
        }
    }

    @Test
    void newClientReachesTheNextOriginBeforeTheProbesNoticeARefusal() {
        try (EdgeFixture edge = EdgeFixture.start(Map.of("timeouts.origin", "1m"), origin(1), origin(2))) {
            String second = "redis://127.0.0.1:" + edge.link(1).port();
            Await.until(
                    "the second origin is ready", () -> edge.node().origins().isReady(OriginAddress.parse(second)));

            edge.link(0).refuse();

            try (Client client = edge.client(TOKEN)) {
                assertThat(client.run("SET refused 1")).isEqualTo("OK");
            }
        }
    }

    @Test
    void stoppedNodeIsReplacedAndUsedAgainAfterItsRestart() throws Exception {
        try (EdgeFixture edge = EdgeFixture.start(origin(3), origin(1))) {
            CLUSTER.get().stop("us-3");
            edge.awaitOrigin(1);
            CLUSTER.get().ensureRunning("us-3");
            edge.awaitOrigin(0);

            try (Client client = edge.client(TOKEN)) {
                assertThat(client.run("INFO server"))
                        .contains("tcp_port:" + origin(3).getPort());
            }
        } finally {
            CLUSTER.get().ensureRunning("us-3");
        }
    }

    @Test
    void nodeThatHearsNoLeaderIsOnlyALastResort() throws Exception {
        try (EdgeFixture edge = EdgeFixture.start(origin(1))) {
            OriginAddress lonely =
                    OriginAddress.parse("redis://127.0.0.1:" + edge.link(0).port());

            CLUSTER.get().kill("us-2", "us-3");

            Await.until("the origin is not ready", () -> !edge.node().origins().isReady(lonely));
            Await.until("it is still used", () -> edge.node().origins().isPreferred(lonely));
        } finally {
            if (!CLUSTER.get().isRunning("us-2")) {
                CLUSTER.get().start("us-2");
            }
            CLUSTER.get().ensureRunning("us-3");
        }
    }

    @Test
    void edgeStaysReadyDuringAnOutageAndRecovers() throws Exception {
        try (EdgeFixture edge = EdgeFixture.start(origin(1));
                Rest rest = edge.rest(TOKEN)) {
            edge.link(0).refuse();
            edge.awaitOutage();

            Rest.Response refused = rest.send("[\"SET\",\"outage\",\"1\"]");

            assertThat(refused.status()).isEqualTo(503);
            assertThat(refused.body()).contains("no origin of this edge answers");
            assertThat(edge.total(EdgeEvent.UNAVAILABLE)).isOne();
            assertThat(admin(edge, "/readyz").statusCode()).isEqualTo(200);

            edge.link(0).heal();
            edge.awaitOrigin(0);

            assertThat(rest.send("[\"EXISTS\",\"outage\"]").body()).isEqualTo("{\"result\":0}");
        }
    }

    @Test
    void nameWithQuotesDoesNotBreakTheProbe() {
        try (EdgeFixture edge = EdgeFixture.start(Map.of("name", "o'hare\"1\\"), origin(1))) {
            assertThat(edge.node().origins().isAvailable()).isTrue();
        }
    }

    @Test
    void restPortIsNoOrigin() throws Exception {
        InetSocketAddress wrongPort = CLUSTER.get().node("us-1").restAddress();
        try (EdgeFixture edge = EdgeFixture.startWithoutWaiting("redis://127.0.0.1", Map.of(), wrongPort)) {
            assertThat(edge.node().origins().isAvailable()).isFalse();
            assertThat(admin(edge, "/readyz").statusCode()).isEqualTo(503);
            assertThat(admin(edge, "/livez").statusCode()).isEqualTo(200);
        }
    }

    @Test
    void stoppingEdgeAnswersTheRequestsInFlight() throws Exception {
        try (EdgeFixture edge = EdgeFixture.start(Map.of("timeouts.origin", "1m"), origin(2));
                Client client = edge.client(TOKEN);
                Client direct = CLUSTER.get().client("us-2")) {
            assertThat(client.run("SET last 0")).isEqualTo("OK");
            edge.link(0).roundTripMillis(2_000);
            CompletableFuture<String> inFlight = CompletableFuture.supplyAsync(() -> client.run("INCR last"));
            Await.until("the write has arrived", () -> direct.run("GET last").equals("1"));
            InetSocketAddress port = edge.resp();

            Thread stopping = Thread.ofPlatform().start(edge.node()::close);
            Await.until("the port is closed", () -> !accepts(port));
            edge.link(0).roundTripMillis(0);

            assertThat(inFlight.get()).isEqualTo("1");
            stopping.join();
            assertThatThrownBy(() -> client.run("PING")).isInstanceOf(RuntimeException.class);
        }
    }

    private static boolean accepts(InetSocketAddress port) {
        try (Socket socket = new Socket(port.getAddress(), port.getPort())) {
            return socket.isConnected();
        } catch (IOException _) {
            return false;
        }
    }
}
