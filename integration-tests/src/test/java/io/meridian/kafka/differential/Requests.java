// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.differential;

import static org.apache.kafka.common.protocol.ApiKeys.CREATE_TOPICS;
import static org.apache.kafka.common.protocol.ApiKeys.DELETE_RECORDS;
import static org.apache.kafka.common.protocol.ApiKeys.FETCH;
import static org.apache.kafka.common.protocol.ApiKeys.LIST_OFFSETS;
import static org.apache.kafka.common.protocol.ApiKeys.OFFSET_COMMIT;
import static org.apache.kafka.common.protocol.ApiKeys.OFFSET_FETCH;
import static org.apache.kafka.common.protocol.ApiKeys.PRODUCE;

import io.meridian.kafka.differential.Brokers.Responses;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The requests that several scenarios send. */
final class Requests {
    static final long LATEST = -1;
    static final long EARLIEST = -2;
    static final long MAX_TIMESTAMP = -3;
    static final int READ_UNCOMMITTED = 0;
    static final int READ_COMMITTED = 1;
    static final int MEBIBYTE = 1 << 20;
    static final TestTopic UNKNOWN = new TestTopic("~unknown", "'AAAAAAAAAAAAAAAAAAAAKg'");

    /** @param id as JSON, or a variable */
    record TestTopic(String name, String id) {}

    private Requests() {}

    /** Creates a topic with two partitions, and with configs of the form {@code name=value}. */
    static TestTopic createTopic(Brokers both, String name, String... configs) {
        Responses created = both.send(CREATE_TOPICS, 7, """
                {timeoutMs: 30000, topics: [{name: '%s', numPartitions: 2, replicationFactor: 1, configs: %s}]}
                """, name, configsOf(configs));
        return new TestTopic(name, created.variable("/topics/0/topicId"));
    }

    static String configsOf(String... configs) {
        return Stream.of(configs)
                .map(config -> config.replaceFirst("(.*?)=(.*)", "{name: '$1', value: '$2'}"))
                .collect(Collectors.joining(", ", "[", "]"));
    }

    /** Produces what {@link JsonBatches#recordsOf} describes. */
    static Responses produce(Brokers both, TestTopic topic, int partition, String records) {
        return produce(both, "acks: -1", topic, partition, records);
    }

    static Responses produce(Brokers both, String fields, TestTopic topic, int partition, String records) {
        return both.send(PRODUCE, """
                {%s, timeoutMs: 30000, topicData: [{name: '%s', partitionData: [{index: %d, records: %s}]}]}
                """, fields, topic.name, partition, records);
    }

    static void fetch(Brokers both, TestTopic topic, int partition, long offset, int isolation) {
        fetch(
                both,
                "isolationLevel: " + isolation,
                topic,
                "{partition: %d, fetchOffset: %d, partitionMaxBytes: %d}".formatted(partition, offset, 4 * MEBIBYTE));
    }

    static void fetch(Brokers both, String fields, TestTopic topic, String partitions) {
        both.send(
                FETCH,
                "{%s, topics: [{topic: '%s', topicId: %s, partitions: [%s]}]}",
                fields,
                topic.name,
                topic.id,
                partitions);
    }

    static Responses listOffset(Brokers both, TestTopic topic, int partition, long timestamp, int isolation) {
        return both.send(LIST_OFFSETS, """
                {replicaId: -1, isolationLevel: %d,
                 topics: [{name: '%s', partitions: [{partitionIndex: %d, timestamp: %d}]}]}
                """, isolation, topic.name, partition, timestamp);
    }

    static void deleteRecords(Brokers both, TestTopic topic, int partition, long offset) {
        both.send(
                DELETE_RECORDS,
                "{timeoutMs: 30000, topics: [{name: '%s', partitions: [{partitionIndex: %d, offset: %d}]}]}",
                topic.name,
                partition,
                offset);
    }

    /** Commits an offset. The fields name the group, and perhaps a member. */
    static void commit(Brokers both, String fields, TestTopic topic, int partition, long offset) {
        both.send(OFFSET_COMMIT, """
                {%s, topics: [{name: '%s', partitions: [
                  {partitionIndex: %d, committedOffset: %d, committedLeaderEpoch: 0, committedMetadata: 'note'}]}]}
                """, fields, topic.name, partition, offset);
    }

    /** Fetches the offsets of three partitions, of which the last does not exist. */
    static void fetchOffsets(Brokers both, String group, TestTopic topic, boolean requiresStable) {
        fetchOffsets(both, group, "[{name: '%s', partitionIndexes: [0, 1, 2]}]".formatted(topic.name), requiresStable);
    }

    static void fetchOffsets(Brokers both, String group, String topics, boolean requiresStable) {
        both.send(
                OFFSET_FETCH,
                "{groupId: '%1$s', topics: %2$s, groups: [{groupId: '%1$s', topics: %2$s}], requireStable: %3$b}",
                group,
                topics,
                requiresStable);
    }
}
