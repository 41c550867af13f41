// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.engine.topic.EnsureTopic;
import io.meridian.engine.topic.ReadTopics;
import io.meridian.kafka.api.TopicSession;
import io.meridian.server.tls.CertificateAuthority;
import io.meridian.testkit.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Kafka port and its sessions with other settings, in other places, and while nodes change. */
@Tag("long")
class WireClusterIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @TempDir
    Path folder;

    /** Waits on a node until the topic "t" has a record; false if a wait times out. */
    private static CompletableFuture<Boolean> consume(LocalCluster cluster, String node) {
        CompletableFuture<Void> watching = new CompletableFuture<>();
        CompletableFuture<Boolean> consumed = HandlerPort.inSession(cluster, node, session -> {
            long number = session.write(new EnsureTopic("t", 1)).number();
            try (TopicSession.Watch watch = session.watch(List.of(number))) {
                while (session.read(HandlersIT.startOf("t")).getFirst().endOffset() == 0) {
                    watching.complete(null);
                    if (!watch.await(PATIENCE.toMillis())) {
                        return false;
                    }
                }
                return true;
            }
        });
        assertThat(CompletableFuture.anyOf(watching, consumed)).succeedsWithin(PATIENCE);
        return consumed;
    }

    private static void produce(LocalCluster cluster, String node) {
        HandlerPort.inSession(cluster, node, session -> session.write(HandlersIT.appendTo("t")))
                .join();
    }

    @Test
    void aWatchWakesOnANodeWithoutAReplica() throws Exception {
        ClusterPlan plan = KafkaFixture.plan(new ClusterPlan(List.of("ap", "eu"), 2, 0, ""));
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Operator operator = new Operator(cluster)) {
            operator.runUntilDone("ap-1", "limit-replicas?region=eu&count=1&run=1");
            Supplier<Optional<String>> without = () -> plan.nodesOf("eu").stream()
                    .filter(node -> !cluster.node(node).router().hasReplica("ap/0"))
                    .findFirst();
            Await.until("a node has dropped its replica", () -> without.get().isPresent());
            String node = without.get().orElseThrow();
            KafkaFixture.awaitTopics(cluster, node);

            CompletableFuture<Boolean> consumed = consume(cluster, node);
            produce(cluster, "ap-1");

            assertThat(consumed).succeedsWithin(PATIENCE).isEqualTo(true);
        }
    }

    @Test
    void aWatchFollowsItsDatabaseToAnotherGroup() throws Exception {
        ClusterPlan plan = KafkaFixture.plan(new ClusterPlan(List.of("ap", "eu"), 1, 0, ""));
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Operator operator = new Operator(cluster)) {
            KafkaFixture.awaitTopics(cluster, "eu-1");
            CompletableFuture<Boolean> consumed = consume(cluster, "eu-1");

            operator.runUntilDone("ap-1", "move-database?pause-ms=20000&name=default&to=eu&run=1");
            produce(cluster, "ap-1");

            assertThat(consumed).succeedsWithin(PATIENCE).isEqualTo(true);
            assertThat(HandlerPort.inSession(cluster, "ap-1", TopicSession::raftGroup)
                            .join())
                    .isEqualTo("eu/0");
        }
    }

    @Test
    void aRateLimitDelaysRequestsAndTellsTheClient() throws Exception {
        try (LocalCluster cluster =
                LocalCluster.start(KafkaFixture.plan(ClusterPlan.oneRegion(1)), folder, List.of())) {
            cluster.editConfiguration(
                    "us-1", yaml -> yaml.replace("    home: us\n", "    home: us\n    commands-per-second: 2\n"));
            cluster.ensureRunning("us-1");
            KafkaFixture.awaitTopics(cluster, "us-1");
            try (HandlerPort port = HandlerPort.open(cluster, "us-1", 60_000, HandlerPort.heartbeat(call -> {
                        var _ = call.session().read(ReadTopics.ALL);
                        return CompletableFuture.completedFuture(new HeartbeatResponseData());
                    }));
                    RawKafka raw = port.connect()) {
                Await.until("a response has a throttle time", () -> {
                    HeartbeatResponseData response =
                            raw.call(new HeartbeatRequestData(), 4, HeartbeatResponseData.class);
                    assertThat(response.errorCode()).isZero();
                    return response.throttleTimeMs() > 0;
                });
            }
        }
    }

    @Test
    void withoutAnAnonymousDatabaseAClientLearnsOnlyTheVersions() throws Exception {
        AtomicBoolean hasRun = new AtomicBoolean();
        try (LocalCluster cluster = LocalCluster.start(ClusterPlan.oneRegion(1), folder);
                HandlerPort port = HandlerPort.open(cluster, "us-1", 60_000, HandlerPort.heartbeat(_ -> {
                    hasRun.set(true);
                    return CompletableFuture.completedFuture(new HeartbeatResponseData());
                }));
                RawKafka eager = port.connect();
                RawKafka large = port.connect()) {
            assertThat(cluster.node("us-1").kafka().server()).isEmpty();
            assertThat(eager.call(new ApiVersionsRequestData(), 0, ApiVersionsResponseData.class)
                            .errorCode())
                    .isZero();
            var _ = eager.send(new HeartbeatRequestData(), 4);
            large.sendBytes(new byte[] {0, 0, 0x40, 1});

            assertThat(eager.isClosedByBroker()).isTrue();
            assertThat(large.isClosedByBroker()).isTrue();
            assertThat(hasRun).isFalse();
            assertThat(port.server().counts().refusedFrames()).isEqualTo(2);
        }
    }

    @Test
    void javasClientConnectsOverTlsAndPlaintextGetsAnAlert() throws Exception {
        CertificateAuthority.in(folder, "test").issue("node", List.of("127.0.0.1"));
        ClusterPlan plan = KafkaFixture.plan(ClusterPlan.oneRegion(1))
                .with("tls: {certificate: node.pem, key: node-key.pem, ca-file: authority.pem, clients: required}");
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                RawKafka plain = KafkaClients.of(cluster, "us-1").raw();
                Admin admin = KafkaClients.of(cluster, "us-1")
                        .with("security.protocol", "SSL")
                        .with("ssl.truststore.type", "PEM")
                        .with(
                                "ssl.truststore.location",
                                CertificateAuthority.certificateIn(folder).toString())
                        .admin()) {
            Await.until(
                    "a response has arrived",
                    () -> admin.metrics().entrySet().stream()
                            .anyMatch(metric -> metric.getKey().name().equals("response-total")
                                    && (double) metric.getValue().metricValue() > 0));

            var _ = plain.send(new ApiVersionsRequestData(), 0);
            assertThat(plain.receiveBytes(2)).containsExactly(0x15, 0x03);
        }
    }
}
