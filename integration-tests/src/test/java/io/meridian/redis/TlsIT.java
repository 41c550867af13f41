// SPDX-License-Identifier: Apache-2.0
package io.meridian.redis;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.SslOptions;
import io.lettuce.core.api.StatefulRedisConnection;
import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.engine.command.Command;
import io.meridian.engine.family.AllCommands;
import io.meridian.proto.JoinRequest;
import io.meridian.proto.StorePeerGrpc;
import io.meridian.router.stats.Counters;
import io.meridian.server.config.TlsSettings;
import io.meridian.server.tls.CertificateAuthority;
import io.meridian.server.tls.Certificates;
import io.meridian.testkit.Await;
import io.meridian.testkit.Program;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests TLS for clients and between nodes, including untrusted certificates. */
final class TlsIT {
    private static final List<String> LOCAL_HOSTS = List.of("localhost", "127.0.0.1");

    @TempDir
    private static Path folder;

    private static LocalCluster cluster;
    private static SSLContext trusting;

    @BeforeAll
    static void start() throws Exception {
        CertificateAuthority.in(folder, "test").issue("node", LOCAL_HOSTS);
        cluster = LocalCluster.start(
                ClusterPlan.threeRegions(1)
                        .with("tls: {certificate: node.pem, key: node-key.pem, authorities: authority.pem}"),
                folder);
        KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
        trusted.load(null, null);
        try (InputStream file = Files.newInputStream(CertificateAuthority.certificateIn(folder))) {
            trusted.setCertificateEntry(
                    "authority", CertificateFactory.getInstance("X.509").generateCertificate(file));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        trusting = SSLContext.getInstance("TLS");
        trusting.init(null, trust.getTrustManagers(), null);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void respPortAcceptsBothTlsAndPlainText() {
        InetSocketAddress resp = cluster.resp("us-1");
        RedisURI uri = RedisURI.create("rediss://:" + LocalCluster.token("us") + "@localhost:" + resp.getPort());
        RedisClient lettuce = RedisClient.create(uri);
        lettuce.setOptions(io.lettuce.core.ClientOptions.builder()
                .sslOptions(SslOptions.builder()
                        .trustManager(CertificateAuthority.certificateIn(folder).toFile())
                        .build())
                .build());
        try (StatefulRedisConnection<String, String> connection = lettuce.connect();
                Client plain = cluster.client("eu-1")) {
            String large = "v".repeat(3 << 20);
            assertThat(connection.sync().set("k", large)).isEqualTo("OK");
            for (int i = 0; i < 20; i++) {
                var _ = connection.async().get("k");
            }
            assertThat(connection.sync().get("k")).isEqualTo(large);
            Await.until("the remote region has the value", () -> plain.number("STRLEN k") == large.length());
        } finally {
            lettuce.shutdown();
        }
    }

    /** Without close_notify, the client could not rule out a truncated reply. */
    @Test
    void quitClosesTheTlsSessionCleanly() throws IOException {
        InetSocketAddress resp = cluster.resp("us-1");
        try (SSLSocket socket = (SSLSocket) trusting.getSocketFactory().createSocket("localhost", resp.getPort())) {
            socket.getOutputStream()
                    .write(("AUTH " + LocalCluster.token("us") + "\r\nECHO a\r\nQUIT\r\n")
                            .getBytes(StandardCharsets.US_ASCII));

            String all = new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);

            assertThat(all).isEqualTo("+OK\r\n$1\r\na\r\n+OK\r\n");
        }
    }

    /** As with plain text, no further reply is generated while earlier ones are unsent. */
    @Test
    @Tag("long")
    void clientThatDoesNotReadGetsBackpressure() throws IOException {
        Command get = AllCommands.TABLE.named("GET").orElseThrow();
        Counters counters = cluster.node("us-1").router().counters();
        try (Client other = cluster.client("us-1");
                SSLSocket socket = (SSLSocket) trusting.getSocketFactory()
                        .createSocket("localhost", cluster.resp("us-1").getPort())) {
            other.run("SETRANGE large 1048575 x");
            long before = counters.calls(get.spec().id());
            String commands = "AUTH " + LocalCluster.token("us") + "\r\n" + "GET large\r\n".repeat(1_000);
            socket.getOutputStream().write(commands.getBytes(StandardCharsets.US_ASCII));
            Await.until(
                    "the node has started executing the commands",
                    () -> counters.calls(get.spec().id()) > before);

            long calls;
            do {
                calls = counters.calls(get.spec().id());
                for (int i = 0; i < 1_000; i++) {
                    other.run("ECHO x");
                }
            } while (counters.calls(get.spec().id()) > calls);

            assertThat(calls - before).isLessThan(100);
        }
    }

    @Test
    void httpClientsNegotiateHttp2() throws Exception {
        int port = cluster.node("ap-1").restAddress().getPort();
        for (HttpClient.Version version : HttpClient.Version.values()) {
            try (HttpClient http = HttpClient.newBuilder()
                    .sslContext(trusting)
                    .version(version)
                    .build()) {
                HttpResponse<String> answer = http.send(
                        HttpRequest.newBuilder(URI.create("https://localhost:" + port + "/"))
                                .header("Authorization", "Bearer " + LocalCluster.token("us"))
                                .POST(HttpRequest.BodyPublishers.ofString("ECHO " + version))
                                .build(),
                        HttpResponse.BodyHandlers.ofString());

                assertThat(answer.body()).isEqualTo("{\"result\":\"" + version + "\"}");
                assertThat(answer.version()).isEqualTo(version);
            }
        }
    }

    /** The certificate authority may also have signed certificates for hosts that are not nodes. */
    @Test
    void peerPortAcceptsOnlyTheNodesOwnCertificate() throws Exception {
        // This status comes from the service itself, which rejects the empty group name, so the call got through.
        assertThat(callPeer(Optional.of(certificatesOf(folder, "node"))).getCode())
                .isEqualTo(Status.Code.PERMISSION_DENIED);

        CertificateAuthority.in(folder, "test").issue("client", List.of("client.example"));
        assertThat(callPeer(Optional.of(certificatesOf(folder, "client"))).getCode())
                .isEqualTo(Status.Code.FAILED_PRECONDITION);
    }

    @Test
    @Tag("long")
    void nodeWithAnExpiredCertificateIsDisconnectedAndRefused() throws Exception {
        CertificateAuthority.in(folder, "test").issue("brief", LOCAL_HOSTS, Duration.ofSeconds(8));
        ManagedChannel channel = cluster.channel("eu-1", "us-1", Optional.of(certificatesOf(folder, "brief")));
        try {
            assertThat(callPeer(channel).getCode()).isEqualTo(Status.Code.PERMISSION_DENIED);

            Await.until("the expired certificate is refused", () -> {
                channel.resetConnectBackoff();
                return String.valueOf(callPeer(channel).getDescription()).contains("does not accept this one's");
            });
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    @Tag("long")
    void nothingIsSentToANodeWhoseAuthorityIsNoLongerTrusted() throws Exception {
        Path own = Files.createDirectory(folder.resolve("own"));
        for (String file : List.of("node.pem", "node-key.pem", "authority.pem")) {
            Files.copy(folder.resolve(file), own.resolve(file));
        }
        Certificates certificates = certificatesOf(own, "node", CertificateAuthority.certificateIn(own));
        ManagedChannel channel = cluster.channel("eu-1", "us-1", Optional.of(certificates));
        try {
            certificates.reload(0);
            assertThat(callPeer(channel).getCode()).isEqualTo(Status.Code.PERMISSION_DENIED);

            Files.delete(CertificateAuthority.certificateIn(own));
            CertificateAuthority.in(own, "test").issue("node", LOCAL_HOSTS);
            certificates.reload(0);

            Await.until("the peer's certificate is refused", () -> {
                channel.resetConnectBackoff();
                return String.valueOf(callPeer(channel).getDescription()).contains("does not accept the other's");
            });
        } finally {
            channel.shutdownNow();
        }
    }

    /** These are the messages that a node logs for its streams to other nodes. */
    @Test
    void refusedNodeLearnsTheReason() throws Exception {
        Path untrusted = Files.createDirectory(folder.resolve("strange"));
        CertificateAuthority.in(untrusted, "test").issue("node", LOCAL_HOSTS);

        assertUnavailable(
                callPeer(Optional.of(certificatesOf(untrusted, "node", CertificateAuthority.certificateIn(untrusted)))),
                "this node does not accept the other's certificate: Path does not chain with any of the trust anchors");
        assertUnavailable(
                callPeer(Optional.of(certificatesOf(untrusted, "node"))),
                "the other node does not accept this one's certificate: ");
        assertUnavailable(
                callPeer(Optional.empty()),
                "the other node closed the connection at once: perhaps it speaks TLS, and this one does not");
    }

    private static void assertUnavailable(Status status, String reason) {
        assertThat(status.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(status.getDescription()).startsWith(reason).hasLineCount(1);
    }

    /** The volume that holds the certificates may hang. */
    @Test
    @Tag("long")
    void nodesKeepServingWhileReadingTheirCertificatesBlocks() throws Exception {
        Path file = folder.resolve("node.pem");
        Path kept = Files.copy(file, folder.resolve("kept.pem"));
        Path pipe = folder.resolve("pipe");
        Program.require("mkfifo", "it is everywhere").run(Map.of(), "", pipe.toString());
        // Open the pipe for writing too, so that readers block forever.
        try (RandomAccessFile _ = new RandomAccessFile(pipe.toFile(), "rw");
                HttpClient http = HttpClient.newHttpClient()) {
            Files.move(pipe, file, REPLACE_EXISTING);
            try {
                Await.until("all nodes are blocked reading the file", () -> threadsReadingCertificates() == 3);

                for (String node : List.of("us-1", "eu-1", "ap-1")) {
                    HttpRequest sync = HttpRequest.newBuilder(URI.create(cluster.restUrl(node) + "/readyz?sync"))
                            .timeout(Duration.ofSeconds(30))
                            .build();
                    assertThat(http.send(sync, HttpResponse.BodyHandlers.ofString())
                                    .body())
                            .startsWith("[+]sync ok");
                }
            } finally {
                Files.move(kept, file, REPLACE_EXISTING);
            }
        }
    }

    private static long threadsReadingCertificates() {
        return Thread.getAllStackTraces().values().stream()
                .filter(frames -> Arrays.stream(frames)
                        .anyMatch(frame -> frame.getClassName().equals(Certificates.class.getName())))
                .count();
    }

    private static Certificates certificatesOf(Path files, String name) throws IOException {
        return certificatesOf(files, name, CertificateAuthority.certificateIn(folder));
    }

    private static Certificates certificatesOf(Path files, String name, Path trusted) throws IOException {
        return Certificates.open(new TlsSettings(
                files.resolve(name + ".pem"),
                files.resolve(name + "-key.pem"),
                trusted,
                TlsSettings.ForClients.OFFERED,
                true));
    }

    private static Status callPeer(Optional<Certificates> presented) {
        ManagedChannel channel = cluster.channel("eu-1", "us-1", presented);
        try {
            return callPeer(channel);
        } finally {
            channel.shutdownNow();
        }
    }

    private static Status callPeer(ManagedChannel channel) {
        try {
            var _ = StorePeerGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(30, TimeUnit.SECONDS)
                    .introduce(JoinRequest.getDefaultInstance());
            return Status.OK;
        } catch (StatusRuntimeException refused) {
            return refused.getStatus();
        }
    }
}
