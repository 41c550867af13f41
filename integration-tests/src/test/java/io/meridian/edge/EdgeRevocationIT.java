// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Rest;
import io.meridian.cluster.RunningCluster;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An edge whose preferred origin, in eu, is cut off from the database's home, us, and misses a revocation. */
@Tag("long")
class EdgeRevocationIT {
    private static final String PASSWORD = "a-password-that-is-long-enough-to-find-its-database";
    private static final String GET = "[\"GET\",\"city\"]";

    @RegisterExtension
    static final RunningCluster CLUSTER = new RunningCluster(new ClusterPlan(List.of("us", "eu"), 1, 10, ""));

    private final LocalCluster cluster = CLUSTER.get();

    private String createUser(Client home, String name) {
        home.run("ACL SETUSER " + name + " on >" + PASSWORD + " ~* &* +@all");
        String token = home.run("ACL RESTTOKEN " + name + " " + PASSWORD);
        try (Rest eu = Rest.open(cluster.restUrl("eu-1"), token)) {
            Await.until("eu knows " + name, () -> eu.send(GET).status() == 200);
        }
        return token;
    }

    @Test
    void credentialsStopOnEveryPathOnceAnotherOriginRefusesThem() throws IOException {
        try (EdgeFixture edge = EdgeFixture.start(cluster.resp("eu-1"), cluster.resp("us-1"));
                Client home = cluster.client("us-1");
                Rest owner = edge.rest(LocalCluster.token("us"));
                Rest guest = edge.rest(createUser(home, "guest"));
                Rest uncached = edge.rest(createUser(home, "uncached"));
                RawTunnel events = new RawHttp(edge.restUrl(), "").connect();
                RawResp reader = RawResp.connect(edge.resp());
                RawResp subscriber = RawResp.connect(edge.resp());
                RawResp newcomer = RawResp.connect(edge.resp())) {
            String login = "AUTH guest " + PASSWORD;
            Await.until("a hit", () -> "hit".equals(guest.send(GET).headers().get("meridian-cache")));
            assertThat(reader.send(login, "GET city").readThrough("$-1\r\n")).startsWith("+OK");
            assertThat(subscriber.send(login, "SUBSCRIBE news").readThrough(":1\r\n"))
                    .contains("subscribe");
            assertThat(events.get("/subscribe/news", createUser(home, "listener"))
                            .status())
                    .isEqualTo(200);

            cluster.cut("us", "eu");
            home.run("ACL DELUSER guest uncached listener");

            Await.until("a cached read is refused", () -> guest.send(GET).status() == 401);
            assertThat(guest.send("[\"GET\",\"unread\"]").status()).isEqualTo(401);
            assertThat(guest.send("[\"DBSIZE\"]").status()).isEqualTo(401);
            Await.until(
                    "a token that has never used the cache is refused",
                    () -> uncached.send(GET, Map.of("Cache-Control", "no-cache"))
                                    .status()
                            == 401);
            // These reads return only once the edge has closed the connection.
            assertThat(subscriber.rest()).isEmpty();
            assertThat(events.input()).asString(UTF_8).startsWith("data: subscribe,news,1");
            assertThat(reader.send("GET city").rest()).startsWith("-WRONGPASS");
            assertThat(newcomer.send(login, "GET city").line()).startsWith("-WRONGPASS");
            assertThat(newcomer.line()).startsWith("-NOAUTH");

            assertThat(owner.send("[\"DBSIZE\"]").status()).isEqualTo(200);
            edge.awaitOrigin(0);
        } finally {
            cluster.endCuts();
        }
    }
}
