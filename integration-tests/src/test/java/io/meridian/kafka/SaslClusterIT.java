// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static io.meridian.kafka.SaslUser.MECHANISMS;
import static io.meridian.kafka.SaslUser.PLAIN;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.ManagementClient;
import io.meridian.metadata.AccessToken;
import io.meridian.testkit.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Logins with other settings, on other nodes, and while nodes stop. */
@Tag("long")
class SaslClusterIT {
    @TempDir
    Path folder;

    private static List<String> acceptedMechanisms(LocalCluster cluster, String node, SaslUser user) {
        return MECHANISMS.stream()
                .filter(mechanism ->
                        user.refusal(KafkaClients.of(cluster, node), mechanism).isEmpty())
                .toList();
    }

    @Test
    void configuredTokensHaveScramKeysUnlessOnlyTheirDigestIsGivenAndDenialsAreAudited() throws Exception {
        Path audit = folder.resolve("audit.log");
        Path tokenFile = Files.writeString(folder.resolve("token"), "from-a-file\n");
        String users = "      filed: {token-file: '%s'}\n      hashed: {token-sha256: '%s'}\n      reader:"
                .formatted(tokenFile, AccessToken.of("from-a-digest").sha256());
        ClusterPlan plan = ClusterPlan.oneRegion(1).withKafka().with("audit: {file: '" + audit + "'}");
        try (LocalCluster cluster = LocalCluster.start(plan, folder, List.of())) {
            cluster.editConfiguration("us-1", yaml -> yaml.replace("      reader:", users));
            cluster.ensureRunning("us-1");
            KafkaFixture.awaitTopics(cluster, "us-1");
            assertThat(acceptedMechanisms(cluster, "us-1", new SaslUser("filed", "from-a-file")))
                    .isEqualTo(MECHANISMS);
            assertThat(acceptedMechanisms(cluster, "us-1", new SaslUser("hashed", "from-a-digest")))
                    .containsExactly(PLAIN);
            assertThat(acceptedMechanisms(cluster, "us-1", new SaslUser("misplaced-password", "x")))
                    .isEmpty();

            SaslUser reader = new SaslUser("reader", LocalCluster.token("us") + "-reader");
            assertThat(new RightsProbe(reader.on(KafkaClients.of(cluster, "us-1"), PLAIN)).transacts("id", "t"))
                    .isFalse();
            try (Client redis = cluster.client("us-1")) {
                assertThat(redis.run("INFO stats")).contains("acl_access_denied_auth:5");
            }
        }
        assertThat(Files.readAllLines(audit))
                .anyMatch(line ->
                        line.contains("hashed") && line.contains("SASL SCRAM-SHA-512") && line.contains("denied"))
                .anyMatch(line -> line.contains("reader") && line.contains("no right to the transactional id"))
                .noneMatch(line -> line.contains("misplaced-password") || line.contains("from-a-digest"));
    }

    @Test
    void keysReachOtherNodesAndSurviveASnapshotAndARestart() throws Exception {
        ClusterPlan plan = ClusterPlan.oneRegion(3).withKafka().with(ManagementClient.SETTINGS);
        try (LocalCluster cluster = LocalCluster.start(plan, folder)) {
            KafkaFixture.awaitTopics(cluster, "us-1");
            ManagementClient alice = ManagementClient.of(cluster, "us-1", "alice");
            JsonNode database = alice.create("shop");
            String id = ManagementClient.idOf(database);
            // Clients take a refusal as final, so a node must accept what another has only just issued.
            assertThat(acceptedMechanisms(
                            cluster,
                            "us-2",
                            new SaslUser(id, database.get("rest_token").asText())))
                    .isEqualTo(MECHANISMS);
            JsonNode created = alice.post(
                            "/v2/kafka/credential",
                            "{'credential_name':'app','cluster_id':'" + id + "','topic':'*','permissions':'ALL'}")
                    .ok();
            SaslUser credential = new SaslUser(
                    created.get("username").asText(), created.get("password").asText());
            assertThat(acceptedMechanisms(cluster, "us-3", credential)).isEqualTo(MECHANISMS);

            try (Client redis = cluster.client("us-1")) {
                assertThat(redis.run("ACL SETUSER app on >secret ~* +@all")).isEqualTo("OK");
            }
            // Without a snapshot, the restart would take the keys from the log.
            Await.until("a snapshot is saved", () -> {
                CompletableFuture<Boolean> saved = new CompletableFuture<>();
                cluster.replica("us-1", "us").snapshot(saved::complete);
                return saved.join();
            });
            cluster.stop("us-1");
            cluster.ensureRunning("us-1");
            SaslUser app = new SaslUser("default/app", "secret");
            for (String node : plan.nodes()) {
                Await.until(
                        node + " accepts the user",
                        () -> acceptedMechanisms(cluster, node, app).equals(MECHANISMS));
            }

            try (RawKafka open = credential.connect(KafkaClients.of(cluster, "us-3"))) {
                var _ = ManagementClient.of(cluster, "us-2", "alice")
                        .delete("/v2/kafka/credential/"
                                + created.get("credential_id").asText())
                        .ok();
                assertThat(open.isClosedByBroker()).isTrue();
            }
        }
    }

    @Test
    void belowLevelThreeAclSetuserWorksWithoutScramKeys() throws Exception {
        ClusterPlan plan = ClusterPlan.oneRegion(1).withKafka().with("raft: {level-max: 2}");
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Client redis = cluster.client("us-1")) {
            assertThat(redis.run("ACL SETUSER app on >secret")).isEqualTo("OK");
            assertThat(acceptedMechanisms(cluster, "us-1", new SaslUser("app", "secret")))
                    .containsExactly(PLAIN);
        }
    }

    @Test
    void aStoppingNodeAnswersAWaitingFetchAndClosesAnUnfinishedLogin() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(ClusterPlan.oneRegion(1).withKafka(), folder)) {
            KafkaFixture.awaitTopics(cluster, "us-1");
            KafkaClients clients = KafkaClients.of(cluster, "us-1");
            SaslUser user = new SaslUser("default", LocalCluster.token("us"));
            assertThat(new RightsProbe(user.on(clients, PLAIN)).creates("empty"))
                    .isTrue();
            try (RawKafka fetching = user.connect(clients);
                    RawKafka loggingIn = clients.raw();
                    Client redis = cluster.client("us-1")) {
                assertThat(SaslUser.handshake(loggingIn, PLAIN, 1)).isZero();
                RequestHeader waiting = fetching.send(TopicRightsIT.waitingFetch("empty", 0), 11);
                Await.until("the fetch has started", () -> TopicRightsIT.hasStartedFetch(redis));

                cluster.stop("us-1");
                assertThat(fetching.receive(waiting, FetchResponseData.class).responses())
                        .hasSize(1);
                assertThat(fetching.isClosedByBroker()).isTrue();
                assertThat(loggingIn.isClosedByBroker()).isTrue();
            }
        }
    }
}
