// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.ManagementClient;
import io.meridian.cluster.Tenants;
import io.meridian.metadata.HostPort;
import io.meridian.queue.destination.ClusterPorts;
import io.meridian.server.tls.CertificateAuthority;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The settings for destinations, on running nodes. Only receivers that the test has started are published to. */
@Tag("long")
class DestinationsIT {
    private static final String NODE = "us-1";
    private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

    @Test
    void deliversToTheAllowedPortWithTheConfiguredAuthority(@TempDir Path folder) throws Exception {
        Path certificates = folder.resolve("certificates");
        CompletableFuture<String> body = new CompletableFuture<>();
        HttpsServer allowed = startHttps(certificates, body);
        int port = allowed.getAddress().getPort();
        String settings = ManagementClient.SETTINGS + "\nqueue:\n  destinations:\n    allow: 127.0.0.1:" + port
                + ", no-public\n    ca-file: " + CertificateAuthority.certificateIn(certificates);
        try (Receiver other = Receiver.start();
                LocalCluster cluster =
                        LocalCluster.start(ClusterPlan.oneRegion(1).with(settings), folder)) {
            QueueClient client = QueueClient.of(cluster, NODE, new Tenants(cluster).create(NODE, "destinations"));
            String url = "https://localhost:" + port;

            client.post("/v2/publish/" + other.url("/"), "refused").fails(400, "is not allowed");
            client.post("/v2/publish/" + url, "refused", "Upstash-Callback", other.url("/"))
                    .fails(400, "is not allowed");
            client.post("/v2/publish/" + url, "Hello").ok();

            assertThat(body.get(60, TimeUnit.SECONDS)).isEqualTo("Hello");
            assertThat(other.requests()).isEmpty();
        } finally {
            allowed.stop(0);
        }
    }

    @Test
    void aNodeKnowsEveryListenerOfTheNodesInItsProcess(@TempDir Path folder) throws Exception {
        try (Receiver receiver = Receiver.start();
                LocalCluster cluster =
                        LocalCluster.start(ClusterPlan.oneRegion(3).with(QueueFixture.SETTINGS), folder)) {
            ClusterPorts ports = cluster.node(NODE).queue().clusterPorts();
            for (String node : List.of("us-1", "us-2", "us-3")) {
                assertThat(List.of(
                                cluster.resp(node).getPort(),
                                HostPort.parse(cluster.peer(node)).port(),
                                portOf(cluster.restUrl(node)),
                                portOf(cluster.adminUrl(node)),
                                portOf(cluster.consoleUrl(node))))
                        .allMatch(port -> ports.contains(LOOPBACK, port));
            }
            assertThat(ports.contains(LOOPBACK, portOf(receiver.url("/")))).isFalse();
        }
    }

    private static int portOf(String url) {
        return URI.create(url).getPort();
    }

    private static HttpsServer startHttps(Path certificates, CompletableFuture<String> body) throws IOException {
        CertificateAuthority.in(certificates, "test").issue("receiver", List.of("localhost"));
        JdkSslContext tls = (JdkSslContext) SslContextBuilder.forServer(
                        certificates.resolve("receiver.pem").toFile(),
                        certificates.resolve("receiver-key.pem").toFile())
                .sslProvider(SslProvider.JDK)
                .build();
        HttpsServer server = HttpsServer.create(new InetSocketAddress(LOOPBACK, 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls.context()));
        server.createContext("/", exchange -> {
            try (exchange) {
                String text = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
                exchange.sendResponseHeaders(200, -1);
                body.complete(text);
            }
        });
        server.start();
        return server;
    }
}
