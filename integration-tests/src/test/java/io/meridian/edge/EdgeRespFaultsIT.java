// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge;

import static io.meridian.edge.RespSteps.awaitHit;
import static io.meridian.edge.RespSteps.source;
import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.RedisClient;
import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.RunningCluster;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The RESP port of an edge that loses its origins. */
@Tag("long")
class EdgeRespFaultsIT {
    private static final String TOKEN = LocalCluster.token("us");
    private static final String AUTH = "AUTH " + TOKEN;

    @RegisterExtension
    static final RunningCluster CLUSTER = new RunningCluster(new ClusterPlan(List.of("us", "eu"), 1, 0, """
              open: {id: 7, home: us}
            anonymous-database: open
            """));

    private final EdgeFixture edge = EdgeFixture.start(
            Map.of("timeouts.origin", "6s"),
            CLUSTER.get().resp("us-1"),
            CLUSTER.get().resp("eu-1"));

    @AfterEach
    void stop() {
        edge.close();
        CLUSTER.get().roundTripMillis(0);
    }

    private void loseFirstOrigin() {
        edge.link(0).refuse();
        edge.awaitOrigin(1);
    }

    private void loseAllOrigins() {
        edge.link(1).refuse();
        edge.link(0).refuse();
        edge.awaitOutage();
    }

    @Test
    void anIdleConnectionContinuesAtAnotherOriginWithItsStateAndSession() {
        try (Client client = edge.client(TOKEN)) {
            client.pipeline(List.of("SELECT 5", "CLIENT SETNAME traveller", "MERIDIAN CONSISTENCY session"));
            // The second origin gets the write late, so only the token makes it wait.
            CLUSTER.get().roundTripMillis(3_000);
            client.run("SET moved yes");
            client.run("MERIDIAN LAST");

            loseFirstOrigin();

            assertThat(client.run("TTL moved")).isEqualTo("-1");
            assertThat(client.run("GET moved")).isEqualTo("yes");
            assertThat(client.run("CLIENT INFO")).contains("name=traveller", "db=5", "resp=3", "level=session");
        }
    }

    @Test
    void aConnectionReturnsToThePreferredOriginOnlyAfterItsTransaction() {
        loseFirstOrigin();
        try (Client client = edge.client(TOKEN)) {
            String id = client.run("CLIENT ID");
            client.pipeline(List.of("MULTI", "INCR returned"));

            edge.link(0).heal();
            edge.awaitOrigin(0);

            assertThat(client.run("EXEC")).isEqualTo("[1]");
            Await.until("it has moved", () -> !client.run("CLIENT ID").equals(id));
            assertThat(client.run("GET returned")).isEqualTo("1");
        }
    }

    @Test
    void aWriteInFlightGetsUnknownAndIsNotSentAgain() throws IOException {
        try (RawResp client = RawResp.connect(edge.resp());
                Client direct = CLUSTER.get().client("us-1")) {
            assertThat(client.send(AUTH).line()).isEqualTo("+OK");
            client.send("BLMOVE source target LEFT LEFT 0", "TTL source");
            Await.until("the client is blocked", () -> direct.run("CLIENT LIST").contains("cmd=blmove"));

            loseFirstOrigin();

            assertThat(client.rest().lines().map(line -> line.split(" ", 2)[0]))
                    .containsExactly("-UNKNOWN", "-CLUSTERDOWN");
        }
    }

    @Test
    void aConnectionWithStateAtItsOriginIsClosed() throws IOException {
        try (RawResp queuing = RawResp.connect(edge.resp());
                RawResp watching = RawResp.connect(edge.resp());
                RawResp subscriber = RawResp.connect(edge.resp());
                RawResp tracking = RawResp.connect(edge.resp())) {
            queuing.send(AUTH, "MULTI", "SET k v").readThrough("+QUEUED\r\n");
            watching.send(AUTH, "WATCH k").readThrough("+OK\r\n+OK\r\n");
            subscriber.send(AUTH, "SUBSCRIBE news").readThrough(":1\r\n");
            tracking.send(AUTH, "CLIENT TRACKING ON").readThrough("+OK\r\n+OK\r\n");

            loseFirstOrigin();

            assertThat(List.of(queuing.rest(), watching.rest(), subscriber.rest(), tracking.rest()))
                    .containsOnly("");
        }
    }

    @Test
    void aDeletedUserIsNotLoggedInAgain() throws IOException {
        try (RawResp guest = RawResp.connect(edge.resp());
                Client direct = CLUSTER.get().client("us-1")) {
            direct.run("ACL SETUSER guest on >the-long-password-of-the-guest-0123456789 ~* +@all");
            guest.send("AUTH guest the-long-password-of-the-guest-0123456789", "MERIDIAN LAST")
                    .readThrough("age-ms\r\n:0\r\n");

            direct.run("ACL DELUSER guest");
            Await.until(
                    "the origin has dropped it",
                    () -> !direct.run("CLIENT LIST").contains("user=guest"));

            assertThat(guest.send("SET intruder yes").rest()).matches("(-(WRONGPASS|UNKNOWN) .*\r\n)?");
            assertThat(direct.run("EXISTS intruder")).isEqualTo("0");
        }
    }

    @Test
    void duringAnOutageAKnownCredentialConnectsAndReadsStaleEntries() throws IOException {
        try (Client before = edge.client(TOKEN)) {
            before.pipeline(List.of("SELECT 2", "SET city Lima"));
            awaitHit(before, "GET city", "Lima");
            loseAllOrigins();
            assertThat(before.run("GET city")).isEqualTo("Lima");
        }
        try (Client client = edge.client(TOKEN);
                RawResp stranger = RawResp.connect(edge.resp());
                RedisClient lettuce = RedisClient.create(
                        "redis://default:" + TOKEN + "@127.0.0.1:" + edge.resp().getPort() + "/2");
                var connection = lettuce.connect()) {
            assertThat(connection.sync().get("city")).isEqualTo("Lima");
            assertThat(client.pipeline(List.of("SELECT 2", "GET city"))).containsExactly("OK", "Lima");
            assertThat(source(client)).isEqualTo("stale");
            assertThat(client.pipeline(
                            List.of("GET other", "SET city Quito", "MERIDIAN CONSISTENCY linearizable", "GET city")))
                    .extracting(reply -> reply.split(" ", 2)[0])
                    .containsExactly("-CLUSTERDOWN", "-CLUSTERDOWN", "OK", "-CLUSTERDOWN");
            assertThat(stranger.send("AUTH wrong", "SELECT 2", "GET city", "QUIT")
                            .rest()
                            .lines())
                    .extracting(reply -> reply.split(" ", 2)[0])
                    .containsExactly("-CLUSTERDOWN", "-CLUSTERDOWN", "-CLUSTERDOWN", "+OK");

            edge.link(0).heal();
            edge.awaitOrigin(0);

            assertThat(client.run("APPEND city !")).isEqualTo("5");
            assertThat(client.run("CLIENT INFO")).contains("db=2", "level=linearizable");
        }
    }

    @Test
    void aTransactionThatCannotBeginEndsItsConnection() throws IOException {
        try (RawResp client = RawResp.connect(edge.resp())) {
            client.send(AUTH, "MERIDIAN LAST").readThrough("age-ms\r\n:0\r\n");
            loseAllOrigins();

            assertThat(client.send("MULTI", "INCR a", "EXEC").rest())
                    .startsWith("-CLUSTERDOWN")
                    .hasLineCount(1);
        }
    }

    @Test
    void anAnonymousClientUsesTheCacheAlsoDuringAnOutage() throws IOException {
        try (RawResp client = RawResp.connect(edge.resp())) {
            client.write("*3\r\n$3\r\nSET\r\n$4\r\nlong\r\n$50000\r\n" + "x".repeat(50_000) + "\r\n");
            assertThat(client.line()).isEqualTo("+OK");
            client.send("STRLEN long", "STRLEN long", "MERIDIAN LAST").readThrough("age-ms");
            assertThat(client.send("STRLEN long", "MERIDIAN LAST").readThrough("age-ms"))
                    .contains("hit");
        }
        loseAllOrigins();
        try (RawResp client = RawResp.connect(edge.resp())) {
            assertThat(client.send("STRLEN long").line()).isEqualTo(":50000");
        }
    }
}
