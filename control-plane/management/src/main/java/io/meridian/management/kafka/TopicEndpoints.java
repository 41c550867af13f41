// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.kafka;

import static io.meridian.management.kafka.TopicAccess.BASE;
import static io.meridian.management.kafka.TopicAccess.named;

import io.meridian.engine.topic.model.Partition;
import io.meridian.engine.topic.model.Topic;
import io.meridian.engine.topic.model.TopicConfig;
import io.meridian.kafka.manage.ManagedTopics;
import io.meridian.management.api.ApiCall;
import io.meridian.management.api.ApiErrors;
import io.meridian.management.api.Endpoint;
import io.meridian.management.audit.AuditAction;
import io.meridian.management.json.Doc;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Lists, creates, shows, configures and deletes topics, with Upstash's paths and fields. Below {@code topic/} and
 * {@code update-topic/}, the id is a {@code topic_id}: the {@code database_id}, a dot and the topic's name.
 *
 * <p>The routes for topics, records and consumer groups need no Kafka port. The caller acts as a database user, with
 * that user's rights to topics, and each request counts as usage and wakes the database. A read-only key or token
 * changes nothing, not even a group's offsets. Reads are linearizable. Offsets are decimal strings, so that JavaScript
 * keeps them exact.
 *
 * <p>Changes of topics and groups go to the node's audit log and, unless a database's token made them, to the owner's.
 */
public record TopicEndpoints(TopicAccess access) {
    static final String RETENTION_TIME = "retention.ms: in milliseconds, or -1 for no limit.";
    static final String RETENTION_SIZE = "retention.bytes: of each partition, or -1 for no limit.";
    static final String MESSAGE_SIZE = "max.message.bytes.";
    static final String CLEANUP_POLICY = "cleanup.policy: 'delete', 'compact' or 'compact,delete'.";
    static final String OFFSETS = "The offsets from start to end. Compaction and transactions leave fewer records.";

    /** The configs for which Upstash has fields, and any others. */
    interface Configs {
        @Nullable
        Long retentionTime();

        @Nullable
        Long retentionSize();

        @Nullable
        Integer maxMessageSize();

        @Nullable
        String cleanupPolicy();

        @Nullable
        Map<String, String> configs();
    }

    record CreateKafkaTopic(
            String name,
            @Doc("The 'database_id'.") String clusterId,

            @Doc("By default, the setting kafka.default-partitions.") @Nullable
            Integer partitions,

            @Doc(RETENTION_TIME) @Nullable Long retentionTime,
            @Doc(RETENTION_SIZE) @Nullable Long retentionSize,
            @Doc(MESSAGE_SIZE) @Nullable Integer maxMessageSize,
            @Doc(CLEANUP_POLICY) @Nullable String cleanupPolicy,
            @Doc("Any of Kafka's topic configs.") @Nullable Map<String, String> configs)
            implements Configs {}

    /** An absent field stays as it is. */
    record UpdateKafkaTopic(
            @Doc("The new total, which cannot be lower.") @Nullable
            Integer partitions,

            @Doc(RETENTION_TIME) @Nullable Long retentionTime,
            @Doc(RETENTION_SIZE) @Nullable Long retentionSize,
            @Doc(MESSAGE_SIZE) @Nullable Integer maxMessageSize,
            @Doc(CLEANUP_POLICY) @Nullable String cleanupPolicy,
            @Doc("Any of Kafka's topic configs.") @Nullable Map<String, String> configs,

            @Doc("The configs that return to their defaults.") @Nullable
            List<String> resetConfigs)
            implements Configs {}

    record KafkaTopic(
            @Doc("The 'database_id', a dot, and the name.") String topicId,
            String topicName,
            @Doc("The 'database_id'.") String clusterId,
            @Doc("Always 'active'.") String state,
            @Doc("Unix time in seconds.") long creationTime,
            int partitions,
            @Doc(RETENTION_TIME) long retentionTime,
            @Doc(RETENTION_SIZE) long retentionSize,
            @Doc(MESSAGE_SIZE) int maxMessageSize,
            @Doc(CLEANUP_POLICY) String cleanupPolicy,

            @Doc("The configs that have been set, by Kafka's names.")
            Map<String, String> configs,

            @Doc(OFFSETS) long records,
            @Doc("Bytes on the disk of one replica.") long currentStorage) {}

    record KafkaTopicStatistics(
            @Doc(OFFSETS) long records,
            @Doc("Bytes on the disk of one replica.") long currentStorage,
            List<KafkaPartition> partitions) {}

    record KafkaPartition(
            int partition,
            String startOffset,
            @Doc("The offset of the next record.") String endOffset,
            long bytes,

            @Doc("Unix time in milliseconds; 0 before the first record.")
            long lastAppendTime) {}

    public List<Endpoint> all() {
        return List.of(
                named("listKafkaTopics", "Lists a database's topics, by name.")
                        .at(HttpMethod.GET, BASE + "topics/{id}")
                        .returnsList(KafkaTopic.class, this::list),
                named("createKafkaTopic", "Creates a topic.")
                        .at(HttpMethod.POST, BASE + "topic")
                        .returns(CreateKafkaTopic.class, KafkaTopic.class, this::create),
                named("getKafkaTopic", "Shows a topic.")
                        .at(HttpMethod.GET, BASE + "topic/{id}")
                        .returns(KafkaTopic.class, this::show),
                named(
                                "updateKafkaTopic",
                                "Changes a topic's configs, or adds partitions. Both are checked first, but are two writes.")
                        .at(HttpMethod.POST, BASE + "update-topic/{id}")
                        .returns(UpdateKafkaTopic.class, KafkaTopic.class, this::update),
                named("deleteKafkaTopic", "Deletes a topic, with its records and the groups' offsets in it.")
                        .at(HttpMethod.DELETE, BASE + "topic/{id}")
                        .returnsOk(this::delete),
                named("getKafkaTopicStatistics", "Shows the offsets and sizes of a topic's partitions.")
                        .at(HttpMethod.GET, BASE + "stats/topic/{id}")
                        .returns(KafkaTopicStatistics.class, this::statistics));
    }

    private List<KafkaTopic> list(ApiCall call) {
        String database = call.path("id");
        return access.read(call, database, request -> request.topics().list()).stream()
                .map(each -> viewOf(database, each))
                .toList();
    }

    private KafkaTopic create(ApiCall call, CreateKafkaTopic body) {
        return viewOf(
                body.clusterId(),
                access.change(
                        call,
                        body.clusterId(),
                        AuditAction.CREATE_TOPIC,
                        body.name(),
                        request -> request.topics()
                                .create(body.name(), Offsets.optional(body.partitions()), configsOf(body))));
    }

    private KafkaTopic show(ApiCall call) {
        TopicId id = TopicId.inPathOf(call);
        return viewOf(
                id.database(),
                access.read(call, id.database(), request -> request.topics().describe(id.name())));
    }

    private KafkaTopic update(ApiCall call, UpdateKafkaTopic body) {
        TopicId id = TopicId.inPathOf(call);
        List<String> reset = Objects.requireNonNullElse(body.resetConfigs(), List.of());
        access.apply(
                call,
                id.database(),
                AuditAction.UPDATE_TOPIC,
                id.name(),
                request -> request.topics()
                        .update(id.name(), Offsets.optional(body.partitions()), configsOf(body), reset));
        return show(call);
    }

    private void delete(ApiCall call) {
        TopicId id = TopicId.inPathOf(call);
        access.apply(
                call,
                id.database(),
                AuditAction.DELETE_TOPIC,
                id.name(),
                request -> request.topics().delete(id.name()));
    }

    private KafkaTopicStatistics statistics(ApiCall call) {
        TopicId id = TopicId.inPathOf(call);
        List<Partition> partitions = access.read(
                        call, id.database(), request -> request.topics().overview(id.name()))
                .partitions();
        return new KafkaTopicStatistics(
                recordsIn(partitions),
                bytesIn(partitions),
                IntStream.range(0, partitions.size())
                        .mapToObj(index -> viewOf(index, partitions.get(index)))
                        .toList());
    }

    private static Map<String, String> configsOf(Configs body) {
        Map<String, String> configs = new TreeMap<>(Objects.requireNonNullElse(body.configs(), Map.of()));
        put(configs, "retention.ms", body.retentionTime());
        put(configs, "retention.bytes", body.retentionSize());
        put(configs, "max.message.bytes", body.maxMessageSize());
        put(configs, "cleanup.policy", body.cleanupPolicy());
        return configs;
    }

    private static void put(Map<String, String> configs, String name, @Nullable Object value) {
        if (value != null && configs.put(name, value.toString()) != null) {
            throw ApiErrors.invalid(name + " is given both in 'configs' and in its own field");
        }
    }

    private static KafkaTopic viewOf(String database, ManagedTopics.Description description) {
        Topic topic = description.topic();
        TopicConfig config = topic.config();
        return new KafkaTopic(
                new TopicId(database, topic.name()).text(),
                topic.name(),
                database,
                "active",
                TimeUnit.MILLISECONDS.toSeconds(topic.createdMillis()),
                topic.partitions(),
                config.retentionMillis(),
                config.retentionBytes(),
                config.batchBytesMax(),
                description.configs().getOrDefault("cleanup.policy", "delete"),
                description.configs(),
                recordsIn(description.partitions()),
                bytesIn(description.partitions()));
    }

    private static KafkaPartition viewOf(int index, Partition partition) {
        return new KafkaPartition(
                index,
                Long.toString(partition.startOffset()),
                Long.toString(partition.endOffset()),
                partition.bytes(),
                partition.appendMillis());
    }

    private static long recordsIn(List<Partition> partitions) {
        return partitions.stream()
                .mapToLong(each -> each.endOffset() - each.startOffset())
                .sum();
    }

    private static long bytesIn(List<Partition> partitions) {
        return partitions.stream().mapToLong(Partition::bytes).sum();
    }
}
