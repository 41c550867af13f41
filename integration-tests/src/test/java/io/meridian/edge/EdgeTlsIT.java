// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.server.tls.CertificateAuthority;
import io.meridian.server.tls.Certificates;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** TLS on both sides of an edge. The origin requires TLS, and its certificate names only "localhost". */
@Tag("long")
final class EdgeTlsIT {
    private static final String TOKEN = LocalCluster.token("us");

    private static Path folder = Path.of("");
    private static @Nullable LocalCluster cluster;

    @BeforeAll
    static void start(@TempDir Path temporary) throws Exception {
        folder = temporary;
        CertificateAuthority authority = CertificateAuthority.in(folder.resolve("certs"), "test");
        authority.issue("us-1", List.of("localhost"));
        authority.issue("edge", List.of("localhost"));
        var _ = CertificateAuthority.in(folder.resolve("other"), "test");
        cluster = LocalCluster.start(
                ClusterPlan.oneRegion(1).with("tls: {folder: certs, clients: required, nodes: false}"), folder);
    }

    @AfterAll
    static void stop() {
        Objects.requireNonNull(cluster).close();
    }

    private static EdgeFixture edge(String url, String authority, Map<String, String> more) {
        Map<String, String> settings = new HashMap<>(more);
        settings.put(
                "origin-ca-file",
                CertificateAuthority.certificateIn(folder.resolve(authority)).toString());
        // A slow first handshake must not pass for a refusal.
        settings.put("timeouts.origin", "1m");
        return EdgeFixture.startWithoutWaiting(
                url, settings, Objects.requireNonNull(cluster).resp("us-1"));
    }

    @Test
    void originWithATrustedCertificateForItsNameIsUsed() {
        try (EdgeFixture edge = edge("rediss://localhost", "certs", Map.of());
                Client client = edge.client(TOKEN)) {
            assertThat(client.run("SET city Porto")).isEqualTo("OK");
            assertThat(client.run("GET city")).isEqualTo("Porto");
        }
    }

    @Test
    void certificateForAnotherNameIsRefused() {
        try (EdgeFixture edge = edge("rediss://127.0.0.1", "certs", Map.of())) {
            assertThat(edge.node().origins().isAvailable()).isFalse();
        }
    }

    @Test
    void certificateOfAnotherAuthorityIsRefused() {
        try (EdgeFixture edge = edge("rediss://localhost", "other", Map.of())) {
            assertThat(edge.node().origins().isAvailable()).isFalse();
        }
    }

    @Test
    void clientsMustUseTlsWhenItIsRequired() throws Exception {
        Map<String, String> settings = Map.of(
                "tls.certificate", folder.resolve("certs/edge.pem").toString(),
                "tls.key", folder.resolve("certs/edge-key.pem").toString(),
                "tls.clients", "required");
        try (EdgeFixture edge = edge("rediss://localhost", "certs", settings);
                HttpClient https = HttpClient.newBuilder().sslContext(trust()).build()) {
            InetAddress loopback = InetAddress.getLoopbackAddress();
            InetSocketAddress resp = edge.resp();

            assertThat(firstLine(trust().getSocketFactory().createSocket(loopback, resp.getPort()), "AUTH " + TOKEN))
                    .isEqualTo("+OK");
            assertThat(firstLine(new Socket(loopback, resp.getPort()), "PING")).contains("requires TLS");
            URI echo =
                    URI.create("https://localhost:" + edge.node().restAddress().getPort() + "/echo/hello");
            HttpResponse<String> response = https.send(
                    HttpRequest.newBuilder(echo)
                            .header("Authorization", "Bearer " + TOKEN)
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
            assertThat(response.body()).isEqualTo("{\"result\":\"hello\"}");
            assertThat(response.version()).isEqualTo(HttpClient.Version.HTTP_2);
        }
    }

    @Test
    void proxyHeaderPrecedesTheCommands() throws IOException {
        Map<String, String> settings = Map.of("proxies.trusted", "127.0.0.1", "proxies.resp", "proxy-protocol");
        try (EdgeFixture edge = edge("rediss://localhost", "certs", settings)) {
            Socket proxy =
                    new Socket(InetAddress.getLoopbackAddress(), edge.resp().getPort());

            assertThat(firstLine(proxy, "PROXY TCP4 192.0.2.7 192.0.2.1 5000 6379\r\nAUTH " + TOKEN))
                    .isEqualTo("+OK");
        }
    }

    private static String firstLine(Socket socket, String command) throws IOException {
        try (socket) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write((command + "\r\n").getBytes(StandardCharsets.US_ASCII));
            return new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII))
                    .readLine();
        }
    }

    private static SSLContext trust() throws IOException, GeneralSecurityException {
        KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
        trusted.load(null, null);
        trusted.setCertificateEntry(
                "authority",
                Certificates.authoritiesIn(CertificateAuthority.certificateIn(folder.resolve("certs")))
                        .getFirst());
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, factory.getTrustManagers(), null);
        return context;
    }
}
