// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.contentOf;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Metadata, rights and maintenance with other settings, in other regions, and while nodes and clocks change. */
@Tag("long")
class AdminClusterIT {
    private static final MetadataRequestData ALL_TOPICS = new MetadataRequestData().setTopics(null);

    @TempDir
    Path folder;

    private LocalCluster start(ClusterPlan plan) throws Exception {
        LocalCluster cluster = LocalCluster.start(plan, folder);
        plan.nodes().forEach(node -> KafkaFixture.awaitTopics(cluster, node));
        return cluster;
    }

    private static void create(LocalCluster cluster, String node, NewTopic topic) throws Exception {
        try (Admin admin = KafkaClients.of(cluster, node).admin()) {
            admin.createTopics(List.of(topic)).all().get();
        }
    }

    private static NewTopic retainedFor(Duration retention) {
        return new NewTopic("t", 50, (short) 1).configs(Map.of("retention.ms", Long.toString(retention.toMillis())));
    }

    private static List<String> brokersOf(MetadataResponseData response) {
        return response.brokers().stream()
                .map(broker -> broker.host() + ":" + broker.port())
                .toList();
    }

    private static Set<String> leadersOf(MetadataResponseData response) {
        return response.topics().find("t").partitions().stream()
                .map(partition -> response.brokers().find(partition.leaderId()))
                .map(broker -> broker.host() + ":" + broker.port())
                .collect(Collectors.toSet());
    }

    private long segmentFiles() {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(file -> file.toString().matches(".*/topics/db-.*\\.log"))
                    .count();
        } catch (IOException | UncheckedIOException _) {
            // A file was deleted during the walk.
            return -1;
        }
    }

    @Test
    void eachRegionAdvertisesItsOwnLiveNodes() throws Exception {
        ClusterPlan plan = KafkaFixture.plan(new ClusterPlan(List.of("ap", "eu"), 3, 0, ""));
        try (LocalCluster cluster = start(plan)) {
            create(cluster, "eu-1", new NewTopic("t", 6, (short) 3));
            TopicProbe home = new TopicProbe(cluster, "ap-1");
            TopicProbe remote = new TopicProbe(cluster, "eu-1");
            List<String> remoteAddresses =
                    plan.nodesOf("eu").stream().map(cluster::kafka).toList();
            Await.until(
                    "the nodes are connected",
                    () -> brokersOf(remote.metadata(ALL_TOPICS)).size() == 3);

            assertThat(leadersOf(home.metadata(ALL_TOPICS))).containsExactly(cluster.kafka(cluster.awaitLeader("ap")));
            MetadataResponseData seen = remote.metadata(ALL_TOPICS);
            assertThat(leadersOf(seen)).containsExactlyInAnyOrderElementsOf(remoteAddresses);
            assertThat(seen.clusterId()).isEqualTo(home.metadata(ALL_TOPICS).clusterId());
            Await.until(
                    "the region agrees",
                    () -> new TopicProbe(cluster, "eu-2").metadata(ALL_TOPICS).equals(seen));

            cluster.kill("eu-3");

            Await.until(
                    "the node is left out",
                    () -> brokersOf(remote.metadata(ALL_TOPICS)).size() == 2);
            assertThat(leadersOf(remote.metadata(ALL_TOPICS)))
                    .containsExactlyInAnyOrderElementsOf(remoteAddresses.subList(0, 2));
        }
    }

    @Test
    void aRegionThatLagsOrIsCutOffNeverDeniesATopic() throws Exception {
        try (LocalCluster cluster = start(KafkaFixture.plan(new ClusterPlan(List.of("ap", "eu"), 1, 0, "")))) {
            TopicProbe home = new TopicProbe(cluster, "ap-1");
            TopicProbe remote = new TopicProbe(cluster, "eu-1");
            cluster.roundTripMillis(800);
            assertThat(home.errorOf("t", true)).isEqualTo(Errors.NONE);
            assertThat(remote.errorOf("t", false)).isEqualTo(Errors.NONE);
            assertThat(remote.errorOf("absent", false)).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);

            cluster.cut("ap", "eu");
            assertThat(home.errorOf("later", true)).isEqualTo(Errors.NONE);

            assertThat(remote.errorOf("t", false)).isEqualTo(Errors.NONE);
            assertThat(remote.errorOf("later", false)).isEqualTo(Errors.LEADER_NOT_AVAILABLE);
            assertThat(remote.errorOf("later", true)).isEqualTo(Errors.LEADER_NOT_AVAILABLE);
            assertThat(leadersOf(remote.metadata(ALL_TOPICS))).containsExactly(cluster.kafka("eu-1"));
        }
    }

    @Test
    void aNewLeaderAppliesTheRetentionOnAllReplicas() throws Exception {
        ClusterPlan plan = KafkaFixture.plan(ClusterPlan.oneRegion(3));
        try (LocalCluster cluster = start(plan)) {
            String leader = cluster.awaitLeader("us");
            create(cluster, leader, retainedFor(Duration.ofMinutes(30)));
            new TopicProbe(cluster, leader).append("t", 0);
            Await.until("each replica has the file", () -> segmentFiles() == 3);

            cluster.kill(leader);
            plan.nodes().forEach(node -> cluster.setClockAhead(node, Duration.ofMinutes(31)));

            Await.until("only the dead node has the file", () -> segmentFiles() == 1);
        }
    }

    @Test
    void retentionWakesASleepingDatabaseOnANodeWithoutAKafkaPort() throws Exception {
        try (LocalCluster cluster = start(KafkaFixture.plan(ClusterPlan.oneRegion(1)))) {
            create(cluster, "us-1", retainedFor(Duration.ofMinutes(30)));
            // Enough rows for the database to be worth putting to sleep.
            IntStream.range(0, 50).forEach(partition -> new TopicProbe(cluster, "us-1").append("t", partition));
            cluster.stop("us-1");
            cluster.editConfiguration(
                    "us-1",
                    yaml -> yaml.replaceFirst("(?m)^  kafka: .*\n", "")
                            .replace("    home: us\n", "    home: us\n    sleep-after: 1s\n"));
            cluster.ensureRunning("us-1");
            assertThat(cluster.node("us-1").kafka().server()).isEmpty();
            Await.until(
                    "the database sleeps",
                    () -> cluster.replica("us-1", "us").sleepers().isAsleep(0));
            assertThat(segmentFiles()).isEqualTo(50);

            cluster.setClockAhead("us-1", Duration.ofMinutes(31));

            Await.until("the files are deleted", () -> segmentFiles() == 0);
        }
    }

    @Test
    void anAutomaticCreationIsNotAuditedIfItIsRefused() throws Exception {
        Path audit = folder.resolve("audit.log");
        ClusterPlan plan =
                KafkaFixture.plan(ClusterPlan.oneRegion(1)).with("  partitions-max: 1\naudit: {file: '" + audit + "'}");
        try (LocalCluster cluster = LocalCluster.start(plan, folder)) {
            KafkaFixture.awaitTopics(cluster, "us-1");
            TopicProbe probe = new TopicProbe(cluster, "us-1");
            assertThat(probe.errorOf("first", true)).isEqualTo(Errors.NONE);
            assertThat(probe.errorOf("second", true)).isNotEqualTo(Errors.NONE);
            try (Admin admin = KafkaClients.of(cluster, "us-1").admin()) {
                assertThatThrownBy(admin.createTopics(List.of(new NewTopic("third", 1, (short) 1)))
                                .all()::get)
                        .hasMessageContaining("partitions");
            }

            Await.until(
                    "the request is audited", () -> contentOf(audit.toFile()).contains("CreateTopics third"));
            assertThat(Files.readAllLines(audit))
                    .anyMatch(line -> line.contains("CreateTopics first partitions=1 (automatic)"))
                    .noneMatch(line -> line.contains("CreateTopics second"));
        }
    }

    @Test
    void anUnconfiguredNodeAdvertisesItselfAndAuditsWhatTheRightsAllow() throws Exception {
        Path audit = folder.resolve("audit.log");
        ClusterPlan plan = KafkaFixture.plan(ClusterPlan.oneRegion(1))
                .with("  auto-create: false\naudit: {file: '" + audit + "'}");
        try (LocalCluster cluster = LocalCluster.start(plan, folder, List.of())) {
            cluster.editConfiguration("us-1", yaml -> yaml.replaceFirst("    kafka:\n.*\n", ""));
            cluster.ensureRunning("us-1");
            KafkaFixture.awaitTopics(cluster, "us-1");
            TopicProbe probe = new TopicProbe(cluster, "us-1");
            assertThat(cluster.node("us-1").kafka().node().addresses()).isEmpty();
            assertThat(brokersOf(probe.metadata(ALL_TOPICS))).containsExactly(cluster.kafka("us-1"));
            assertThat(probe.errorOf("mine", true)).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
            create(cluster, "us-1", new NewTopic("theirs", 1, (short) 1));
            try (Client redis = cluster.client("us-1")) {
                assertThat(redis.run("ACL SETUSER default resetkeys ~topic:mine"))
                        .isEqualTo("OK");
            }

            try (Admin admin = KafkaClients.of(cluster, "us-1").admin()) {
                admin.createTopics(List.of(new NewTopic("mine", 2, (short) 1)))
                        .all()
                        .get();
                assertThat(admin.listTopics().names().get()).containsExactly("mine");
                assertThat(probe.errorOf("theirs", false)).isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);
                assertThat(probe.errorOf("absent", false)).isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);
                assertThatThrownBy(admin.deleteTopics(List.of("theirs")).all()::get)
                        .hasCauseInstanceOf(TopicAuthorizationException.class);
                ConfigResource theirs = new ConfigResource(ConfigResource.Type.TOPIC, "theirs");
                assertThatThrownBy(admin.describeConfigs(List.of(theirs)).all()::get)
                        .hasCauseInstanceOf(TopicAuthorizationException.class);
                admin.deleteTopics(List.of("mine")).all().get();
            }

            Await.until(
                    "the deletion is audited", () -> contentOf(audit.toFile()).contains("DeleteTopics mine"));
            assertThat(Files.readAllLines(audit))
                    .anyMatch(line -> line.contains("CreateTopics mine partitions=2") && line.contains("done"))
                    .anyMatch(line -> line.contains("DeleteTopics theirs") && line.contains("denied"));
        }
    }

    @Test
    void whatClientsAskOfAllBrokersIsListedOnce() throws Exception {
        try (LocalCluster cluster = start(KafkaFixture.plan(ClusterPlan.oneRegion(4)));
                Admin admin = KafkaClients.of(cluster, "us-1").admin()) {
            create(cluster, "us-1", new NewTopic("t", 1, (short) 3));
            TopicPartition partition = new TopicPartition("t", 0);
            admin.alterConsumerGroupOffsets("g", Map.of(partition, new OffsetAndMetadata(0)))
                    .all()
                    .get();
            List<String> nodes = cluster.plan().nodes();
            Await.until(
                    "the nodes are connected",
                    () -> nodes.stream()
                            .allMatch(node -> brokersOf(new TopicProbe(cluster, node).metadata(ALL_TOPICS))
                                            .size()
                                    == 4));

            int listed = 0;
            int replicas = 0;
            for (String node : nodes) {
                try (RawKafka raw = KafkaClients.of(cluster, node).raw()) {
                    listed += raw.call(new ListGroupsRequestData(), 5, ListGroupsResponseData.class)
                            .groups()
                            .size();
                    replicas += raw.call(
                                    new DescribeLogDirsRequestData().setTopics(null),
                                    4,
                                    DescribeLogDirsResponseData.class)
                            .results()
                            .getFirst()
                            .topics()
                            .size();
                }
            }
            assertThat(listed).isOne();
            assertThat(replicas).as("as many as Metadata names").isEqualTo(3);
            assertThat(admin.listGroups().all().get()).hasSize(1);
        }
    }

    @Test
    void theOperatorsDefaultsApplyToEveryNewTopic() throws Exception {
        ClusterPlan plan = KafkaFixture.plan(ClusterPlan.oneRegion(1))
                .with("  default-retention: 30d\n  default-max-message-bytes: 2MiB\n  transaction-timeout-max: 1h");
        try (LocalCluster cluster = start(plan);
                Client redis = cluster.client("us-1");
                Admin admin = KafkaClients.of(cluster, "us-1").admin();
                RawKafka raw = KafkaClients.of(cluster, "us-1").raw()) {
            TopicProbe probe = new TopicProbe(cluster, "us-1");
            Await.until("topics are created automatically", () -> probe.errorOf("automatic", true) == Errors.NONE);
            create(cluster, "us-1", new NewTopic("plain", 1, (short) 1));
            create(cluster, "us-1", retainedFor(Duration.ofHours(1)));
            assertThat(redis.run("TOPIC.ADD added v")).doesNotContain("ERR");
            assertThat(configOf(admin, "t", "retention.ms")).isEqualTo("3600000");
            admin.incrementalAlterConfigs(Map.of(
                            new ConfigResource(ConfigResource.Type.TOPIC, "t"),
                            List.of(new AlterConfigOp(
                                    new ConfigEntry("retention.ms", ""), AlterConfigOp.OpType.DELETE))))
                    .all()
                    .get();

            for (String topic : List.of("automatic", "plain", "added", "t")) {
                assertThat(configOf(admin, topic, "retention.ms")).as(topic).isEqualTo("2592000000");
                RawPartition partition = new RawPartition(raw, topic, 0);
                assertThat(partition.produce(RawPartition.batchOf(2_000_000)).errorCode())
                        .isZero();
                assertThat(partition.produce(RawPartition.batchOf(2 << 20)).errorCode())
                        .isEqualTo(Errors.MESSAGE_TOO_LARGE.code());
            }
            InitProducerIdRequestData init = new InitProducerIdRequestData().setTransactionalId("x");
            assertThat(raw.call(init.setTransactionTimeoutMs(3_600_000), 4, InitProducerIdResponseData.class)
                            .errorCode())
                    .isZero();
            assertThat(raw.call(init.setTransactionTimeoutMs(3_600_001), 4, InitProducerIdResponseData.class)
                            .errorCode())
                    .isEqualTo(Errors.INVALID_TRANSACTION_TIMEOUT.code());
        }
    }

    private static String configOf(Admin admin, String topic, String name) throws Exception {
        return admin.describeConfigs(List.of(new ConfigResource(ConfigResource.Type.TOPIC, topic)))
                .all()
                .get()
                .values()
                .iterator()
                .next()
                .get(name)
                .value();
    }
}
