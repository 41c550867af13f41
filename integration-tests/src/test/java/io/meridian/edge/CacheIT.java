// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Rest;
import io.meridian.cluster.RunningCluster;
import io.meridian.cluster.Tenants;
import io.meridian.edge.common.EdgeEvent;
import io.meridian.edge.common.EdgeGauge;
import io.meridian.server.node.StartException;
import io.meridian.testkit.Await;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The cache of an edge with real origins, as a REST client sees it. The database's home is us. */
@Tag("long")
class CacheIT {
    private static final String TOKEN = LocalCluster.token("us");

    @RegisterExtension
    static final RunningCluster CLUSTER = new RunningCluster(new ClusterPlan(List.of("us", "eu"), 1, 10, ""));

    private final LocalCluster cluster = CLUSTER.get();

    private static String json(String line) {
        return "[\"" + line.replace(" ", "\",\"") + "\"]";
    }

    /** The source and result of a read, such as {@code hit "Lima"}, or the status of a failure. */
    private static String read(Rest rest, String line, Map<String, String> headers) {
        Rest.Response response = rest.send(json(line), headers);
        return response.status() == 200
                ? response.headers().get("meridian-cache") + " " + resultOf(response)
                : String.valueOf(response.status());
    }

    private static String resultOf(Rest.Response response) {
        return response.body().replaceAll("^\\{\"result\":|}$", "");
    }

    private static void await(Rest rest, String line, String expected) {
        AtomicReference<String> last = new AtomicReference<>();
        Await.until(() -> line + " gives " + expected + ", not " + last, () -> {
            last.set(read(rest, line, Map.of()));
            return expected.equals(last.get());
        });
    }

    @Test
    void writesAnywhereInvalidateEveryReadOfTheirKeys() {
        try (EdgeFixture edge = EdgeFixture.start(cluster.resp("eu-1"));
                Rest rest = edge.rest(TOKEN);
                Client home = cluster.client("us-1")) {
            await(rest, "MGET city country", "hit [null,null]");
            home.run("SET country Peru");
            await(rest, "MGET city country", "hit [null,\"Peru\"]");
            home.run("EVAL \"redis.call('SET', 'city', 'Lima')\" 0");
            await(rest, "MGET city country", "hit [\"Lima\",\"Peru\"]");
            home.run("SWAPDB 0 1");
            await(rest, "MGET city country", "hit [null,null]");
            home.run("SWAPDB 0 1");
            await(rest, "MGET city country", "hit [\"Lima\",\"Peru\"]");
            home.run("FLUSHALL");
            await(rest, "MGET city country", "hit [null,null]");
        }
    }

    @Test
    void sessionReadsSeeEveryWriteMadeElsewhereWhileOthersKeepTheKeyCached() {
        try (EdgeFixture edge = EdgeFixture.start(cluster.resp("eu-1"));
                Rest rest = edge.rest(TOKEN);
                Rest other = edge.rest(TOKEN);
                Rest home = Rest.open(cluster.restUrl("us-1"), TOKEN)) {
            edge.link(0).roundTripMillis(10);
            CompletableFuture<Void> session = CompletableFuture.runAsync(() -> {
                for (int i = 1; i <= 50; i++) {
                    String token = home.send(json("SET counter " + i)).syncToken();
                    assertThat(resultOf(rest.sendAfter(token, json("GET counter"))))
                            .isEqualTo("\"" + i + "\"");
                }
            });
            Await.until("the session is done", () -> {
                assertThat(other.send(json("GET counter")).status()).isEqualTo(200);
                return session.isDone();
            });
            session.join();
            assertThat(edge.total(EdgeEvent.INVALIDATION)).isPositive();
            assertThat(edge.total(EdgeEvent.HIT)).isPositive();
        }
    }

    @Test
    void anOutageServesStaleEntriesUntilTheyExpireOrALinkIsUp() {
        try (EdgeFixture edge = EdgeFixture.start(cluster.resp("us-1"));
                Rest rest = edge.rest(TOKEN);
                Client home = cluster.client("us-1")) {
            home.run("SET river Nile");
            home.run("HSET lease owner me");
            await(rest, "GET river", "hit \"Nile\"");
            home.run("HEXPIRE lease 6 FIELDS 1 owner");
            await(rest, "HLEN lease", "hit 1");

            edge.link(0).refuse();
            edge.awaitOutage();
            home.run("SET river Rhine");
            String token = home.run("MERIDIAN TOKEN");
            await(rest, "HLEN lease", "503");
            assertThat(read(rest, "GET river", Map.of("Cache-Control", "max-age=900")))
                    .isEqualTo("stale \"Nile\"");
            assertThat(read(rest, "GET river", Map.of("Cache-Control", "max-age=1")))
                    .isEqualTo("503");
            assertThat(read(rest, "GET river", Map.of("Meridian-Consistency", "bounded=1000")))
                    .isEqualTo("503");
            assertThat(read(rest, "GET river", Map.of("Upstash-Sync-Token", token)))
                    .isEqualTo("503");

            edge.link(0).heal();
            await(rest, "GET river", "hit \"Rhine\"");
        }
    }

    @Test
    void aTokenThatWasRevokedDuringAnOutageStopsOnceAnOriginAnswers() {
        try (EdgeFixture edge = EdgeFixture.start(cluster.resp("us-1"));
                Client home = cluster.client("us-1")) {
            home.run("ACL SETUSER guest on >a-password-of-the-guest ~public* +@read");
            try (Rest guest = edge.rest(home.run("ACL RESTTOKEN guest a-password-of-the-guest"));
                    Rest owner = edge.rest(TOKEN)) {
                await(owner, "GET secret", "hit null");
                await(guest, "GET public", "hit null");
                assertThat(guest.send(json("GET secret")).body()).contains("NOPERM");

                edge.link(0).refuse();
                edge.awaitOutage();
                home.run("ACL DELUSER guest");
                edge.link(0).heal();
                await(guest, "GET public", "401");
                Await.until("only the owner has a link", () -> edge.value(EdgeGauge.LINKS) == 1);
            }
        }
    }

    @Test
    void aRespClientThatOnlyWritesInvalidatesWithoutALinkOfItsOwn() {
        try (EdgeFixture edge = EdgeFixture.start(cluster.resp("us-1"));
                Rest rest = edge.rest(TOKEN);
                Client writer = edge.client(TOKEN)) {
            await(rest, "GET peak", "hit null");
            writer.run("SET peak Denali");
            assertThat(read(rest, "GET peak", Map.of())).isEqualTo("miss \"Denali\"");
            assertThat(edge.value(EdgeGauge.LINKS)).isEqualTo(1);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void entriesOutliveTheHomeRegionAtAnEdgeWithASecondOrigin(boolean hasReplica) throws StartException {
        Tenants tenants = new Tenants(cluster);
        String token = (hasReplica
                        ? tenants.create("us-1", "everywhere")
                        : tenants.create("us-1", Tenants.draft("at-home", "us")))
                .token();
        try (EdgeFixture edge = EdgeFixture.start(cluster.resp("us-1"), cluster.resp("eu-1"));
                Rest rest = edge.rest(token)) {
            await(rest, "GET bay", "hit null");

            cluster.kill("us-1");
            Map<String, String> patient = Map.of("Cache-Control", "max-age=900");
            // By then the credential would have lapsed, unless the second origin renews it.
            Await.until("the entry is 12 s old", () -> {
                Rest.Response response = rest.send(json("GET bay"), patient);
                assertThat(response.headers().get("meridian-cache"))
                        .as("%s", response)
                        .isIn("hit", "stale");
                return Integer.parseInt(response.headers().getOrDefault("age", "0")) >= 12;
            });

            cluster.ensureRunning("us-1");
            await(rest, "GET bay", "hit null");
        } finally {
            cluster.ensureRunning("us-1");
        }
    }

    @Test
    void aLinkLeavesASilentOrigin() {
        try (EdgeFixture edge = EdgeFixture.start(cluster.resp("eu-1"), cluster.resp("us-1"));
                Rest rest = edge.rest(TOKEN);
                Client home = cluster.client("us-1")) {
            await(rest, "GET lake", "hit null");
            edge.link(0).cut();
            home.run("SET lake Como");
            await(rest, "GET lake", "hit \"Como\"");
        }
    }

    @Test
    void aLinkLeavesAnOriginThatIsCutOffFromItsLeader() throws StartException {
        try (EdgeFixture edge = EdgeFixture.start(cluster.resp("eu-1"), cluster.resp("us-1"));
                Rest rest = edge.rest(TOKEN);
                Client home = cluster.client("us-1")) {
            await(rest, "GET sea", "hit null");
            cluster.cut("us", "eu");
            home.run("SET sea Baltic");
            await(rest, "GET sea", "hit \"Baltic\"");
        } finally {
            cluster.endCuts();
            cluster.kill("eu-1");
            cluster.ensureRunning("eu-1");
        }
    }

    @Test
    void largeValuesArriveWholeAndTheCacheStaysWithinItsSize() {
        try (EdgeFixture edge = EdgeFixture.start(Map.of("cache-size", "4MiB"), cluster.resp("us-1"));
                Rest rest = edge.rest(TOKEN);
                Client home = cluster.client("us-1")) {
            for (int i = 0; i < 24; i++) {
                int length = i == 0 ? 2 << 20 : 256 << 10;
                home.run("SETRANGE page" + i + " " + (length - 1) + " x");
                Rest.Response response = rest.send(json("GET page" + i), Map.of("Upstash-Encoding", "base64"));
                assertThat(resultOf(response).length()).isEqualTo(4 * Math.ceilDiv(length, 3) + 2);
            }
            assertThat(edge.total(EdgeEvent.EVICTION)).isPositive();
            assertThat(edge.value(EdgeGauge.CACHE_BYTES)).isBetween(1L, 4L << 20);
        }
    }
}
