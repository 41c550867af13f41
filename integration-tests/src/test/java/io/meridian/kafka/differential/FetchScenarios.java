// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.differential;

import static io.meridian.kafka.differential.JsonBatches.NOW;
import static io.meridian.kafka.differential.Requests.EARLIEST;
import static io.meridian.kafka.differential.Requests.LATEST;
import static io.meridian.kafka.differential.Requests.MAX_TIMESTAMP;
import static io.meridian.kafka.differential.Requests.READ_COMMITTED;
import static io.meridian.kafka.differential.Requests.READ_UNCOMMITTED;
import static io.meridian.kafka.differential.Requests.UNKNOWN;
import static io.meridian.kafka.differential.Requests.createTopic;
import static io.meridian.kafka.differential.Requests.deleteRecords;
import static io.meridian.kafka.differential.Requests.fetch;
import static io.meridian.kafka.differential.Requests.listOffset;
import static io.meridian.kafka.differential.Requests.produce;
import static org.apache.kafka.common.protocol.ApiKeys.DELETE_RECORDS;
import static org.apache.kafka.common.protocol.ApiKeys.FETCH;
import static org.apache.kafka.common.protocol.ApiKeys.LIST_OFFSETS;
import static org.apache.kafka.common.protocol.ApiKeys.OFFSET_FOR_LEADER_EPOCH;

import io.meridian.kafka.differential.Requests.TestTopic;
import java.util.List;

/** Reading records, and finding offsets. */
final class FetchScenarios {
    static final List<Scenario> ALL = List.of(
            Scenario.of("fetching", FetchScenarios::fetching, FETCH),
            Scenario.of("offsets by time", FetchScenarios::offsetsByTime, LIST_OFFSETS),
            Scenario.of("leader epochs", FetchScenarios::leaderEpochs, OFFSET_FOR_LEADER_EPOCH),
            Scenario.of("deleting records", FetchScenarios::deletingRecords, DELETE_RECORDS));

    private static final String FROM_START = "{partition: 0, partitionMaxBytes: 1000}";

    private FetchScenarios() {}

    private static void fetching(Brokers both) {
        TestTopic topic = createTopic(both, "~t");
        fetch(both, topic, 0, 0, READ_UNCOMMITTED);
        fetch(both, topic, 0, 0, READ_COMMITTED);
        for (int i = 0; i < 3; i++) {
            produce(both, topic, 0, "{count: 3}");
        }
        produce(both, topic, 1, "{codec: 'gzip'}");
        for (long offset : List.of(0, 4, 8, 9, 10, -1)) {
            fetch(both, topic, 0, offset, READ_UNCOMMITTED);
            fetch(both, topic, 0, offset, READ_COMMITTED);
        }
        both.allowing(Intended.NO_ABORTED_LIST_WITH_ERROR, () -> {
            fetch(both, topic, 2, 0, READ_UNCOMMITTED);
            fetch(both, UNKNOWN, 0, 0, READ_UNCOMMITTED);
        });
        for (int bytes : List.of(0, 1, 200, 400)) {
            String limited =
                    "{partition: 0, partitionMaxBytes: %1$d}, {partition: 1, partitionMaxBytes: %1$d}".formatted(bytes);
            fetch(both, "minBytes: 0", topic, limited);
            fetch(both, "maxBytes: " + bytes, topic, FROM_START);
        }
        fetch(both, "minBytes: 100000, maxWaitMs: 20", topic, FROM_START);
        for (int epoch : List.of(0, 1)) {
            fetch(both, "minBytes: 0", topic, "{partitionMaxBytes: 1000, currentLeaderEpoch: %d}".formatted(epoch));
        }
        fetch(both, "sessionId: 12345, sessionEpoch: 1", topic, FROM_START);
        fetch(both, "sessionId: 0, sessionEpoch: 0", topic, FROM_START);
        fetch(both, "minBytes: 0", topic, "{partitionMaxBytes: 1000, fetchOffset: 9, lastFetchedEpoch: 0}");
        both.send(FETCH, "{topics: []}");

        var waiting = both.start(FETCH, """
                {minBytes: 1, maxWaitMs: 30000, topics: [
                  {topic: '~t', topicId: %s, partitions: [{fetchOffset: 9, partitionMaxBytes: 1000}]}]}
                """, topic.id());
        produce(both, topic, 0, "{}");
        var _ = waiting.get();

        produce(both, topic, 1, "{codec: 'zstd'}");
        fetch(both, topic, 1, 1, READ_UNCOMMITTED);
    }

    private static void offsetsByTime(Brokers both) {
        TestTopic topic = createTopic(both, "~t");
        produce(both, topic, 0, "{timestamps: [%d, %d, %d]}".formatted(NOW + 10, NOW + 30, NOW + 20));
        produce(both, topic, 0, "{codec: 'lz4', timestamps: [%d, %d, %d]}".formatted(NOW + 5, NOW + 50, NOW + 50));
        produce(both, topic, 0, "{timestamps: [%d]}".formatted(NOW + 40));
        for (int partition : List.of(0, 1, 2)) {
            for (long time : List.of(LATEST, EARLIEST, MAX_TIMESTAMP, 0L, NOW + 10, NOW + 11, NOW + 31, NOW + 51)) {
                listOffset(both, topic, partition, time, READ_UNCOMMITTED);
            }
        }
        // Later versions give the first of these a meaning.
        listOffset(both, topic, 0, -4, READ_UNCOMMITTED);
        listOffset(both, topic, 0, -100, READ_UNCOMMITTED);
        listOffset(both, UNKNOWN, 0, LATEST, READ_COMMITTED);
        for (String partitions : List.of(
                "{timestamp: -1}, {timestamp: -2}",
                "{timestamp: -1, currentLeaderEpoch: 0}",
                "{timestamp: -1, currentLeaderEpoch: 1}")) {
            both.send(LIST_OFFSETS, "{replicaId: -1, topics: [{name: '~t', partitions: [%s]}]}", partitions);
        }
    }

    private static void leaderEpochs(Brokers both) {
        produce(both, createTopic(both, "~t"), 0, "{count: 3}");
        String request = """
                {replicaId: -1, topics: [{topic: '%s', partitions: [
                  {partition: %d, leaderEpoch: %d, currentLeaderEpoch: %d}]}]}
                """;
        for (int partition : List.of(0, 1, 2)) {
            for (int epoch : List.of(-1, 0, 1)) {
                both.send(OFFSET_FOR_LEADER_EPOCH, request, "~t", partition, epoch, -1);
                both.send(OFFSET_FOR_LEADER_EPOCH, request, "~t", partition, 0, epoch);
            }
        }
        both.send(OFFSET_FOR_LEADER_EPOCH, request, UNKNOWN.name(), 0, 0, -1);
    }

    private static void deletingRecords(Brokers both) {
        TestTopic topic = createTopic(both, "~t");
        produce(both, topic, 0, "{count: 3}");
        produce(both, topic, 0, "{count: 3}");
        for (long offset : List.of(0, 4, 2, 7, -2, -1)) {
            deleteRecords(both, topic, 0, offset);
            listOffset(both, topic, 0, EARLIEST, READ_UNCOMMITTED);
            listOffset(both, topic, 0, NOW, READ_UNCOMMITTED);
            fetch(both, topic, 0, 3, READ_UNCOMMITTED);
            fetch(both, topic, 0, 4, READ_UNCOMMITTED);
        }
        produce(both, topic, 0, "{}");
        deleteRecords(both, topic, 2, 0);
        deleteRecords(both, UNKNOWN, 0, 0);
        deleteRecords(both, createTopic(both, "~compacted", "cleanup.policy=compact"), 0, 0);
    }
}
