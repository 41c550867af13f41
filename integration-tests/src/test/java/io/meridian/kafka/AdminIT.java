// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.cluster.Client;
import io.meridian.testkit.Await;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreatePartitionsOptions;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.CreateTopicsResult;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.ReplicaInfo;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidPartitionsException;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicIdException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Metadata and the administration of topics, with Java's Admin client and with raw requests. */
class AdminIT {
    @RegisterExtension
    final KafkaFixture kafka = new KafkaFixture();

    private final String topic = KafkaFixture.unique("admin");
    private final ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);

    private TopicProbe probe() {
        return new TopicProbe(kafka.cluster(), KafkaFixture.NODE);
    }

    private static void assertFails(KafkaFuture<?> result, Class<? extends Exception> cause) {
        assertThatThrownBy(result::get).hasCauseExactlyInstanceOf(cause);
    }

    private static KafkaFuture<Void> create(Admin admin, NewTopic wanted) {
        return admin.createTopics(List.of(wanted)).all();
    }

    private TopicDescription describe(Admin admin) throws Exception {
        DescribeTopicsOptions options = new DescribeTopicsOptions().includeAuthorizedOperations(true);
        return Objects.requireNonNull(admin.describeTopics(List.of(topic), options)
                .allTopicNames()
                .get()
                .get(topic));
    }

    private KafkaFuture<Void> alter(Admin admin, OpType operation, String name, String value) {
        return admin.incrementalAlterConfigs(
                        Map.of(resource, List.of(new AlterConfigOp(new ConfigEntry(name, value), operation))))
                .all();
    }

    private static Config configOf(Admin admin, ConfigResource of) throws Exception {
        DescribeConfigsOptions options = new DescribeConfigsOptions().includeSynonyms(true);
        return Objects.requireNonNull(
                admin.describeConfigs(List.of(of), options).all().get().get(of));
    }

    @Test
    void topicsAreCreatedGrownAndDeleted() throws Exception {
        try (Admin admin = kafka.clients().admin()) {
            NewTopic wanted = new NewTopic(topic, 2, (short) 5).configs(Map.of("min.insync.replicas", "2"));
            admin.createTopics(List.of(wanted), new CreateTopicsOptions().validateOnly(true))
                    .all()
                    .get();
            assertThat(admin.listTopics().names().get()).doesNotContain(topic);

            CreateTopicsResult created = admin.createTopics(List.of(wanted));
            assertThat(created.config(topic).get().get("min.insync.replicas").value())
                    .isEqualTo("2");
            Uuid id = created.topicId(topic).get();
            admin.createPartitions(
                            Map.of(topic, NewPartitions.increaseTo(9)),
                            new CreatePartitionsOptions().validateOnly(true))
                    .all()
                    .get();
            admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(3)))
                    .all()
                    .get();

            TopicDescription described = describe(admin);
            assertThat(described.topicId()).isEqualTo(id);
            assertThat(described.partitions()).hasSize(3);
            assertThat(described.partitions().getFirst().leader())
                    .isEqualTo(admin.describeCluster().controller().get());
            assertThat(described.authorizedOperations())
                    .contains(AclOperation.READ, AclOperation.WRITE, AclOperation.DELETE);
            assertThat(admin.describeTopics(TopicCollection.ofTopicIds(List.of(id)))
                            .allTopicIds()
                            .get())
                    .containsOnlyKeys(id);

            admin.deleteTopics(List.of(topic)).all().get();
            assertFails(admin.deleteTopics(List.of(topic)).all(), UnknownTopicOrPartitionException.class);
            Uuid secondId = admin.createTopics(List.of(wanted)).topicId(topic).get();
            assertFails(
                    admin.deleteTopics(TopicCollection.ofTopicIds(List.of(id))).all(), UnknownTopicIdException.class);
            admin.deleteTopics(TopicCollection.ofTopicIds(List.of(secondId)))
                    .all()
                    .get();
            assertThat(admin.listTopics().names().get()).doesNotContain(topic);
        }
    }

    @Test
    void invalidTopicsGetKafkasErrors() throws Exception {
        try (Admin admin = kafka.clients().admin()) {
            assertFails(create(admin, new NewTopic("a b", 1, (short) 1)), InvalidTopicException.class);
            assertFails(create(admin, new NewTopic(topic, 0, (short) 1)), InvalidPartitionsException.class);
            assertFails(
                    create(admin, new NewTopic(topic, Integer.MAX_VALUE, (short) 1)), PolicyViolationException.class);
            assertFails(create(admin, new NewTopic(topic, 1, (short) 0)), InvalidReplicationFactorException.class);
            assertFails(
                    create(admin, new NewTopic(topic, Map.of(1, List.of(1)))), InvalidReplicaAssignmentException.class);
            assertFails(
                    create(admin, new NewTopic(topic, 1, (short) 1).configs(Map.of("x".repeat(32_767), "1"))),
                    InvalidConfigurationException.class);

            create(admin, new NewTopic(topic, Map.of(0, List.of(7), 1, List.of(8))))
                    .get();

            assertFails(create(admin, new NewTopic(topic, 1, (short) 1)), TopicExistsException.class);
            assertFails(
                    admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(2)))
                            .all(),
                    InvalidPartitionsException.class);
        }
    }

    @Test
    void configsShowTheirSourcesAndSynonyms() throws Exception {
        try (Admin admin = kafka.clients().admin()) {
            assertFails(alter(admin, OpType.SET, "retention.ms", "1"), UnknownTopicOrPartitionException.class);
            create(admin, new NewTopic(topic, 1, (short) 1).configs(Map.of("retention.ms", "60000", "flush.ms", "5")))
                    .get();
            alter(admin, OpType.DELETE, "flush.ms", "").get();
            assertFails(alter(admin, OpType.SET, "retention.ms", "soon"), InvalidConfigurationException.class);
            AlterConfigOp shorter = new AlterConfigOp(new ConfigEntry("retention.ms", "1"), OpType.SET);
            admin.incrementalAlterConfigs(
                            Map.of(resource, List.of(shorter)), new AlterConfigsOptions().validateOnly(true))
                    .all()
                    .get();

            Config config = configOf(admin, resource);
            assertThat(config.get("flush.ms").isDefault()).isTrue();
            assertThat(config.get("retention.ms").source()).isEqualTo(ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG);
            assertThat(config.get("retention.ms").synonyms())
                    .extracting(synonym -> synonym.name() + "=" + synonym.value())
                    .containsExactly("retention.ms=60000", "log.retention.ms=604800000");
            ConfigResource broker = new ConfigResource(
                    ConfigResource.Type.BROKER,
                    admin.describeCluster().controller().get().idString());
            assertThat(configOf(admin, broker).get("num.partitions").value()).isEqualTo("1");
            assertFails(
                    admin.incrementalAlterConfigs(Map.of(broker, List.of(shorter)))
                            .all(),
                    ClusterAuthorizationException.class);

            AlterConfigsRequestData replace = new AlterConfigsRequestData();
            replace.resources()
                    .add(new AlterConfigsRequestData.AlterConfigsResource()
                            .setResourceType(resource.type().id())
                            .setResourceName(topic));
            try (RawKafka raw = kafka.clients().raw()) {
                assertThat(raw.call(replace, 0, AlterConfigsResponseData.class)
                                .responses()
                                .getFirst()
                                .errorCode())
                        .isZero();
            }
            assertThat(configOf(admin, resource).entries()).allMatch(ConfigEntry::isDefault);
        }
    }

    @Test
    void concurrentIncrementalChangesAreAllKept() throws Exception {
        String name = "leader.replication.throttled.replicas";
        List<String> items =
                IntStream.range(0, 8).mapToObj(partition -> partition + ":1").toList();
        assertThat(probe().errorOf(topic, true)).isEqualTo(Errors.NONE);
        List<RawKafka> clients = items.stream().map(_ -> kafka.clients().raw()).toList();
        try (Admin admin = kafka.clients().admin()) {
            var sent = IntStream.range(0, items.size())
                    .mapToObj(i -> clients.get(i).send(appending(name, items.get(i)), 1))
                    .toList();
            for (int i = 0; i < sent.size(); i++) {
                assertThat(clients.get(i)
                                .receive(sent.get(i), IncrementalAlterConfigsResponseData.class)
                                .responses()
                                .getFirst()
                                .errorCode())
                        .isZero();
            }

            assertThat(configOf(admin, resource).get(name).value().split(",", -1))
                    .containsExactlyInAnyOrderElementsOf(items);
        } finally {
            clients.forEach(RawKafka::close);
        }
    }

    private IncrementalAlterConfigsRequestData appending(String name, String item) {
        var changed = new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                .setResourceType(resource.type().id())
                .setResourceName(topic);
        changed.configs()
                .add(new IncrementalAlterConfigsRequestData.AlterableConfig()
                        .setName(name)
                        .setValue(item)
                        .setConfigOperation(OpType.APPEND.id()));
        IncrementalAlterConfigsRequestData request = new IncrementalAlterConfigsRequestData();
        request.resources().add(changed);
        return request;
    }

    @Test
    void recordsAreMeasuredAndDeletedOnRequestAndByTheirRetention() throws Exception {
        TopicPartition first = new TopicPartition(topic, 0);
        try (Admin admin = kafka.clients().admin()) {
            create(admin, new NewTopic(topic, 1, (short) 1)).get();
            probe().append(topic, 0);
            probe().append(topic, 0);

            int broker = admin.describeCluster().controller().get().id();
            assertThat(admin.describeLogDirs(List.of(broker)).allDescriptions().get().values().stream()
                            .flatMap(directories -> directories.values().stream()))
                    .singleElement()
                    .satisfies(directory -> assertThat(directory.replicaInfos().get(first))
                            .returns(probe().partition(topic, 0).bytes(), ReplicaInfo::size));
            assertFails(
                    admin.deleteRecords(Map.of(first, RecordsToDelete.beforeOffset(3)))
                            .all(),
                    OffsetOutOfRangeException.class);
            admin.deleteRecords(Map.of(first, RecordsToDelete.beforeOffset(1)))
                    .all()
                    .get();
            assertThat(probe().partition(topic, 0).startOffset()).isOne();

            alter(admin, OpType.SET, "retention.ms", "1").get();

            Await.until(
                    "the records have expired",
                    () -> probe().partition(topic, 0).bytes() == 0);
            assertThat(probe().partition(topic, 0).startOffset()).isEqualTo(2);
        }
    }

    @Test
    void metadataCreatesATopicOnlyIfAskedAndDescribesItInEveryVersion() {
        assertThat(probe().errorOf(topic, false)).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(probe().errorOf("a b", true)).isEqualTo(Errors.INVALID_TOPIC_EXCEPTION);
        try (RawKafka raw = kafka.clients().raw()) {
            for (int version = 0; version <= 12; version++) {
                MetadataResponseData response =
                        raw.call(TopicProbe.metadataOf(topic, true), version, MetadataResponseData.class);
                MetadataResponseBroker leader = response.brokers()
                        .find(response.topics()
                                .find(topic)
                                .partitions()
                                .getFirst()
                                .leaderId());
                assertThat(leader.host() + ":" + leader.port())
                        .isEqualTo(kafka.clients().bootstrap());
            }
            MetadataRequestData none = new MetadataRequestData();
            assertThat(raw.call(none, 0, MetadataResponseData.class).topics().find(topic))
                    .isNotNull();
            assertThat(raw.call(none, 1, MetadataResponseData.class).topics()).isEmpty();

            none.topics().add(new MetadataRequestTopic().setName(null).setTopicId(new Uuid(1, 1)));
            assertThat(raw.call(none, 12, MetadataResponseData.class).topics())
                    .extracting(MetadataResponseTopic::errorCode)
                    .containsExactly(Errors.UNKNOWN_TOPIC_ID.code());
        }
    }

    @Test
    void kafkasInternalNamesAreReserved() {
        try (Admin admin = kafka.clients().admin();
                Client redis = kafka.cluster().client(KafkaFixture.NODE)) {
            for (String name :
                    List.of("__consumer_offsets", "__transaction_state", "__share_group_state", "__cluster_metadata")) {
                assertThat(new TopicProbe(kafka.cluster(), KafkaFixture.NODE).errorOf(name, true))
                        .isEqualTo(Errors.INVALID_TOPIC_EXCEPTION);
                assertThatThrownBy(admin.createTopics(List.of(new NewTopic(name, 1, (short) 1)))
                                .all()::get)
                        .hasMessageContaining("reserved");
                assertThat(redis.run("TOPIC.ADD " + name + " v")).contains("reserved");
            }
        }
    }
}
