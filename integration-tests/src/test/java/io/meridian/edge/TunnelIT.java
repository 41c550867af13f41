// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge;

import static io.meridian.edge.RawTunnel.COMMAND;
import static io.meridian.edge.RawTunnel.clientHeader;
import static io.meridian.edge.RawTunnel.request;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.RunningCluster;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** {@code MERIDIAN EDGE HTTP} and {@code HELLO} at an origin. */
class TunnelIT {
    private static final String NODE = "us-1";
    private static final String TOKEN = LocalCluster.token("us");
    private static final String CLIENT = clientHeader("192.0.2.7:4242");
    private static final String ALLOW_LISTS = """
              both: {id: 7, home: us, allowed-ips: '127.0.0.1, 192.0.2.7', users: {default: {token: both-token}}}
              far: {id: 8, home: us, allowed-ips: 192.0.2.7, users: {default: {token: far-token}}}
            proxies: {trusted: 127.0.0.1, rest: x-forwarded-for}
            """;

    @RegisterExtension
    static final RunningCluster CLUSTER =
            new RunningCluster(ClusterPlan.oneRegion(1).with(ALLOW_LISTS));

    private final InetSocketAddress origin = CLUSTER.get().resp(NODE);

    @Test
    void requestsMayFollowTheCommandAtOnceAndEachOther() throws IOException {
        try (RawTunnel tunnel = RawTunnel.connect(origin)) {
            tunnel.send(COMMAND + request("/set/city/Lima", TOKEN, CLIENT) + request("/get/city", TOKEN, CLIENT));

            assertThat(tunnel.line()).isEqualTo("+OK");
            assertThat(tunnel.response().headers()).containsKey("upstash-sync-token");
            assertThat(tunnel.response().body()).isEqualTo("{\"result\":\"Lima\"}");
            assertThat(tunnel.get("/livez", "", CLIENT).status()).isEqualTo(200);
        }
    }

    @Test
    void theCommandMayArriveInPiecesAndInLowerCase() throws IOException {
        try (RawTunnel tunnel = RawTunnel.connect(origin)) {
            for (char next : "*3\r\n$8\r\nmeridian\r\n$4\r\nedge\r\n$4\r\nhttp\r\n".toCharArray()) {
                tunnel.send(String.valueOf(next));
            }

            assertThat(tunnel.line()).isEqualTo("+OK");
            assertThat(tunnel.get("/ping", TOKEN, CLIENT).body()).contains("PONG");
        }
    }

    @Test
    void aConnectionThatHasRunACommandCannotBecomeATunnel() {
        try (Client client = CLUSTER.get().client(NODE)) {
            assertThat(client.run("PING")).isEqualTo("PONG");
            assertThat(client.run("MERIDIAN EDGE HTTP")).startsWith("-ERR").contains("first command");
        }
    }

    @Test
    void aProbeNeedsNoLoginAndLearnsOnlyTheProtocolAndReadiness() throws IOException {
        Await.until(
                "the node is ready",
                () -> replyTo("MERIDIAN EDGE HELLO 1 lima 1.0").equals("[protocol, 1, ready, 1]"));
        try (RawTunnel anonymous = RawTunnel.connect(origin)) {
            anonymous.send("MERIDIAN EDGE HELLO 2 lima 9.0 hits 1\r\nGET city\r\n");
            anonymous.socket().shutdownOutput();

            assertThat(new String(anonymous.input().readAllBytes(), US_ASCII))
                    .startsWith("*4\r\n$8\r\nprotocol\r\n:1\r\n$5\r\nready\r\n:1\r\n-NOAUTH");
        }
    }

    @Test
    void anInvalidProbeIsRefused() {
        assertThat(replyTo("MERIDIAN EDGE HELLO 1 lima")).contains("-ERR", "takes a protocol version");
        assertThat(replyTo("MERIDIAN EDGE HELLO 0 lima 1.0")).contains("-ERR", "must be positive");
        assertThat(replyTo("MERIDIAN EDGE HELLO 1 lima 1.0 hits -1")).contains("-ERR", "negative");
        assertThat(replyTo("MERIDIAN EDGE HELLO 1 lima 1.0" + " hits 1".repeat(16)))
                .contains("ready");
        assertThat(replyTo("MERIDIAN EDGE HELLO 1 lima 1.0" + " hits 1".repeat(17)))
                .contains("-ERR", "up to 16");
        assertThat(replyTo("MERIDIAN EDGE HELLO 1 " + "n".repeat(64) + " 1.0")).contains("ready");
        assertThat(replyTo("MERIDIAN EDGE HELLO 1 " + "n".repeat(65) + " 1.0")).contains("-ERR", "1 to 64");
        assertThat(replyTo("MERIDIAN EDGE HELLO 1 lima\u202e 1.0")).contains("-ERR", "printable");
    }

    private static String replyTo(String line) {
        try (Client client = CLUSTER.get().client(NODE)) {
            return client.run(line);
        }
    }

    @Test
    void aRequestMustNameExactlyOneClient() throws IOException {
        assertThat(statusOf(TOKEN)).isEqualTo(400);
        assertThat(statusOf(TOKEN, clientHeader("example.com"))).isEqualTo(400);
        assertThat(statusOf(TOKEN, CLIENT, CLIENT)).isEqualTo(400);
        assertThat(statusOf(TOKEN, clientHeader("[2001:db8::7]:4242"))).isEqualTo(200);
    }

    @Test
    void anAllowListMustHaveBothTheEdgeAndItsClient() throws IOException {
        assertThat(statusOf("both-token", CLIENT)).isEqualTo(200);
        assertThat(statusOf("both-token", clientHeader("192.0.2.8"))).isEqualTo(401);
        assertThat(statusOf("far-token", CLIENT)).isEqualTo(401);
        assertThat(statusOf("far-token", CLIENT, "X-Forwarded-For: 192.0.2.7")).isEqualTo(401);
    }

    private int statusOf(String token, String... headers) throws IOException {
        try (RawTunnel tunnel = RawTunnel.open(origin)) {
            return tunnel.get("/ping", token, headers).status();
        }
    }

    @Test
    void aTunnelOutlivesTheUserOfItsLastRequest() throws IOException {
        try (Client admin = CLUSTER.get().client(NODE);
                RawTunnel tunnel = RawTunnel.open(origin)) {
            assertThat(admin.run("ACL SETUSER guest on >a-password-of-the-guest ~* +@all"))
                    .isEqualTo("OK");
            String token = admin.run("ACL RESTTOKEN guest a-password-of-the-guest");
            assertThat(tunnel.get("/ping", token, CLIENT).status()).isEqualTo(200);

            Await.until(
                    "the guest's session has ended",
                    () -> !admin.run("CLIENT LIST").contains("user=guest"));
            assertThat(admin.number("ACL DELUSER guest")).isOne();

            assertThat(tunnel.get("/ping", TOKEN, clientHeader("192.0.2.9")).status())
                    .isEqualTo(200);
        }
    }

    @Test
    void eventsStreamUntilTheEdgeClosesTheTunnel() throws IOException {
        try (Client publisher = CLUSTER.get().client(NODE)) {
            try (RawTunnel tunnel = RawTunnel.open(origin)) {
                assertThat(tunnel.get("/subscribe/news", TOKEN, CLIENT).status())
                        .isEqualTo(200);
                assertThat(tunnel.line()).isEqualTo("data: subscribe,news,1");
                assertThat(tunnel.line()).isEmpty();
                publisher.send("PUBLISH news hello");

                assertThat(tunnel.line()).isEqualTo("data: message,news,hello");
            }
            Await.until(
                    "the subscriber is gone",
                    () -> !publisher.run("PUBSUB CHANNELS").contains("news"));
        }
    }
}
