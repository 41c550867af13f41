// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge;

import static io.meridian.edge.RawTunnel.COMMAND;
import static io.meridian.edge.RawTunnel.clientHeader;
import static io.meridian.edge.RawTunnel.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Rest;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The limits, timeouts, shutdown and audit log of an origin, as they apply to tunnels. */
@Tag("long")
class TunnelRulesIT {
    private static final String NODE = "us-1";
    private static final String TOKEN = LocalCluster.token("us");
    private static final String CLIENT = clientHeader("192.0.2.7:4242");

    @Test
    void tunnelsCountAsRestConnectionsAndHaveTheirTimeouts(@TempDir Path folder) throws Exception {
        ClusterPlan plan = ClusterPlan.oneRegion(1).with("limits.connections: 2\ntimeouts.idle-http: 5s\n");
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                RawTunnel first = RawTunnel.open(cluster.resp(NODE));
                RawTunnel second = RawTunnel.open(cluster.resp(NODE));
                Client resp = cluster.client(NODE)) {
            assertThatThrownBy(() -> RawTunnel.open(cluster.resp(NODE))).hasMessageContaining("max number of clients");
            assertThat(resp.run("PING")).isEqualTo("PONG");

            assertThat(first.isClosedByOrigin()).isTrue();
            assertThat(second.isClosedByOrigin()).isTrue();
            try (Rest rest = Rest.open(cluster.restUrl(NODE), TOKEN)) {
                Await.until(
                        "the REST port has room", () -> rest.send("[\"PING\"]").status() == 200);
            }
        }
    }

    @Test
    void aStoppingNodeAnswersTheRequestInATunnel(@TempDir Path folder) throws Exception {
        try (LocalCluster cluster = LocalCluster.start(ClusterPlan.oneRegion(1), folder);
                RawTunnel tunnel = RawTunnel.open(cluster.resp(NODE));
                Client observer = cluster.client(NODE)) {
            tunnel.send(request("/blpop/jobs/0", TOKEN, CLIENT));
            Await.until(
                    "the request is blocked", () -> observer.run("INFO clients").contains("blocked_clients:1"));

            CompletableFuture<Void> stopped = CompletableFuture.runAsync(() -> cluster.stop(NODE));

            assertThat(tunnel.response().status()).isEqualTo(503);
            assertThat(tunnel.isClosedByOrigin()).isTrue();
            stopped.join();
        }
    }

    @Test
    void theAuditLogShowsBothAddresses(@TempDir Path folder) throws Exception {
        Path log = folder.resolve("audit.log");
        ClusterPlan plan = ClusterPlan.oneRegion(1)
                .with("  both: {id: 7, home: us, allowed-ips: 127.0.0.1, users: {default: {token: both-token}}}\n"
                        + "audit.file: " + log + "\n");
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                RawTunnel tunnel = RawTunnel.open(cluster.resp(NODE))) {
            assertThat(tunnel.get("/flushall", TOKEN, CLIENT).status()).isEqualTo(200);
            assertThat(tunnel.get("/ping", "both-token", clientHeader("192.0.2.8:1"))
                            .status())
                    .isEqualTo(401);

            String edge = " via 127.0.0.1:" + tunnel.socket().getLocalPort();
            Await.until(
                    () -> read(log),
                    () -> read(log).contains("192.0.2.7" + edge) && read(log).contains("192.0.2.8" + edge));
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Test
    void anEdgeOutsideTheAllowedAddressesRunsNothing(@TempDir Path folder) throws Exception {
        ClusterPlan plan = ClusterPlan.oneRegion(1).with("edges.allowed-ips: 192.0.2.0/24\n");
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                RawTunnel tunnel = RawTunnel.connect(cluster.resp(NODE));
                Client client = cluster.client(NODE)) {
            tunnel.send(COMMAND + request("/set/city/Lima", TOKEN, CLIENT));

            assertThat(tunnel.line()).startsWith("-NOPERM").contains("edges.allowed-ips");
            assertThat(tunnel.isClosedByOrigin()).isTrue();
            assertThat(client.number("EXISTS city")).isZero();
            for (String subcommand :
                    List.of("HELLO 1 lima 1.0", "LINK TOKEN " + TOKEN, "CLIENT 192.0.2.7", "SESSION")) {
                assertThat(client.run("MERIDIAN EDGE " + subcommand)).startsWith("-NOPERM");
            }
        }
    }
}
