// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static io.meridian.kafka.RawPartition.batchAt;
import static io.meridian.kafka.RawPartition.batchOf;
import static io.meridian.kafka.RawPartition.offsetsOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.meridian.kafka.fetch.OffsetLookup;
import io.meridian.testkit.Await;
import io.meridian.testkit.Program;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The responses to raw requests for records and offsets, which are those of a Kafka broker. */
class FetchRulesIT {
    @RegisterExtension
    final KafkaFixture kafka = new KafkaFixture();

    private static FetchPartition partitionOf(FetchRequestData request) {
        return request.topics().getFirst().partitions().getFirst();
    }

    private static void deleteBefore(RawPartition partition, long offset) {
        DeleteRecordsRequestData request = new DeleteRecordsRequestData()
                .setTopics(List.of(new DeleteRecordsTopic()
                        .setName(partition.topic())
                        .setPartitions(List.of(new DeleteRecordsPartition().setOffset(offset)))));
        var _ = partition.raw().call(request, 2, DeleteRecordsResponseData.class);
    }

    @Test
    void everyVersionReturnsWholeBatchesFromTheOneThatHasTheOffset() {
        try (RawKafka raw = kafka.clients().raw()) {
            RawPartition partition = RawPartition.create(raw, Map.of());
            Stream.of(batchAt(1, 2), batchAt(3, 4), batchAt(5)).forEach(partition::produce);
            FetchRequestData request = partition.fetchRequest(3);
            request.topics()
                    .getFirst()
                    .setTopicId(
                            raw.call(TopicProbe.metadataOf(partition.topic(), false), 12, MetadataResponseData.class)
                                    .topics()
                                    .find(partition.topic())
                                    .topicId());

            for (int version = 4; version <= 13; version++) {
                var fetched = partition.fetched(raw.send(request, version));
                assertThat(offsetsOf(fetched)).containsExactly(2L, 3L, 4L);
                assertThat(fetched.highWatermark()).isEqualTo(5);
            }
        }
    }

    @Test
    void limitsCutAResponseOnlyAtItsEndAndNeverBeforeTheFirstBatch() {
        try (RawKafka raw = kafka.clients().raw()) {
            RawPartition partition = RawPartition.create(raw, Map.of("segment.bytes", "1048576"));
            // The third batch starts the second segment. A fetch reads only one.
            IntStream.of(10, 900_000, 200_000).forEach(bytes -> partition.produce(batchOf(bytes)));
            var _ = partition.at(1).produce(batchOf(10));

            assertThat(offsetsOf(partition.fetch(0))).containsExactly(0L, 1L);
            assertThat(offsetsOf(partition.fetch(2))).containsExactly(2L);
            assertThat(offsetsOf(partition.fetch(partition.fetchRequest(0).setMaxBytes(500_000))))
                    .containsExactly(0L);
            assertThat(offsetsOf(partition.fetch(partition.fetchRequest(1).setMaxBytes(500_000))))
                    .containsExactly(1L);

            FetchRequestData both = partition.fetchRequest(0);
            partitionOf(both).setPartitionMaxBytes(0);
            both.topics()
                    .getFirst()
                    .partitions()
                    .add(new FetchPartition().setPartition(1).setPartitionMaxBytes(1));
            assertThat(raw.call(both, 12, FetchResponseData.class)
                            .responses()
                            .getFirst()
                            .partitions())
                    .map(RawPartition::offsetsOf)
                    .containsExactly(List.of(0L), List.of());
        }
    }

    @Test
    void aFetchWaitsUntilItHasItsMinimumOrItsTimeIsUp() {
        try (RawKafka raw = kafka.clients().raw();
                RawKafka other = kafka.clients().raw()) {
            RawPartition producer = RawPartition.create(raw, Map.of());
            RawPartition consumer = producer.through(other);
            assertThat(offsetsOf(consumer.fetch(consumer.fetchRequest(0).setMaxWaitMs(20))))
                    .isEmpty();

            RequestHeader waiting =
                    other.send(consumer.fetchRequest(0).setMinBytes(2_500).setMaxWaitMs(800_000), 12);
            IntStream.range(0, 3).forEach(_ -> producer.produce(batchOf(1_000)));

            assertThat(offsetsOf(consumer.fetched(waiting))).containsExactly(0L, 1L, 2L);
            assertThat(offsetsOf(consumer.fetch(
                            consumer.fetchRequest(2).setMinBytes(2_500).setMaxWaitMs(20))))
                    .containsExactly(2L);
        }
    }

    @Test
    void whatDoesNotExistIsAnErrorAtOnce() {
        try (RawKafka raw = kafka.clients().raw()) {
            RawPartition partition = RawPartition.create(raw, Map.of());
            var _ = partition.produce(batchAt(1, 2));
            deleteBefore(partition, 1);
            FetchRequestData ahead = partition.fetchRequest(9);
            partitionOf(ahead).setCurrentLeaderEpoch(1);
            FetchRequestData byId = partition.fetchRequest(1);
            byId.topics().getFirst().setTopicId(Uuid.randomUuid());

            assertThat(Stream.of(
                            partition.fetchRequest(0),
                            partition.fetchRequest(3),
                            partition.at(2).fetchRequest(0),
                            ahead))
                    .map(request -> Errors.forCode(
                            partition.fetch(request.setMaxWaitMs(600_000)).errorCode()))
                    .containsExactly(
                            Errors.OFFSET_OUT_OF_RANGE,
                            Errors.OFFSET_OUT_OF_RANGE,
                            Errors.UNKNOWN_TOPIC_OR_PARTITION,
                            Errors.UNKNOWN_LEADER_EPOCH);
            assertThat(partition.fetched(raw.send(byId, 13)).errorCode()).isEqualTo(Errors.UNKNOWN_TOPIC_ID.code());
            assertThat(raw.call(
                                    partition.fetchRequest(1).setSessionId(5).setSessionEpoch(1),
                                    12,
                                    FetchResponseData.class)
                            .errorCode())
                    .isEqualTo(Errors.FETCH_SESSION_ID_NOT_FOUND.code());
        }
    }

    @Test
    void offsetsAreFoundByTheTimestampsOfRecords() {
        try (RawKafka raw = kafka.clients().raw()) {
            RawPartition partition = RawPartition.create(raw, Map.of("retention.ms", "-1"));
            assertThat(partition.listOffset(OffsetLookup.MAX_TIMESTAMP).offset())
                    .isEqualTo(-1);
            Stream.of(batchAt(10, 90, 20), batchAt(30, 50, 50, 40)).forEach(partition::produce);

            assertThat(Stream.of(
                            0L, 11L, 90L, 91L, OffsetLookup.MAX_TIMESTAMP, OffsetLookup.EARLIEST, OffsetLookup.LATEST))
                    .map(time -> partition.listOffset(time).offset())
                    .containsExactly(0L, 1L, 1L, -1L, 1L, 0L, 7L);
            assertThat(partition.listOffset(11).timestamp()).isEqualTo(90);

            deleteBefore(partition, 2);
            assertThat(Stream.of(0L, 31L, 51L, OffsetLookup.MAX_TIMESTAMP, OffsetLookup.EARLIEST))
                    .map(time -> partition.listOffset(time).offset())
                    .containsExactly(2L, 4L, -1L, 4L, 2L);
            assertThat(partition.at(2).listOffset(0).errorCode()).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
        }
    }

    @Test
    void theCurrentLeaderEpochEndsWhereThePartitionDoes() {
        try (RawKafka raw = kafka.clients().raw()) {
            RawPartition partition = RawPartition.create(raw, Map.of());
            var _ = partition.produce(batchAt(1, 2));
            OffsetForLeaderEpochRequestData request = new OffsetForLeaderEpochRequestData();
            request.topics()
                    .add(new OffsetForLeaderTopic()
                            .setTopic(partition.topic())
                            .setPartitions(List.of(
                                    new OffsetForLeaderPartition().setLeaderEpoch(0),
                                    new OffsetForLeaderPartition()
                                            .setPartition(1)
                                            .setCurrentLeaderEpoch(1))));

            for (int version = 2; version <= 4; version++) {
                assertThat(raw.call(request, version, OffsetForLeaderEpochResponseData.class)
                                .topics()
                                .find(partition.topic())
                                .partitions())
                        .map(end -> tuple(Errors.forCode(end.errorCode()), end.endOffset()))
                        .containsExactly(tuple(Errors.NONE, 2L), tuple(Errors.UNKNOWN_LEADER_EPOCH, -1L));
            }
        }
    }

    /** Compaction removes the last record of the first two segments: a whole batch, and the end of one. */
    private static RawPartition compacted(RawKafka raw) {
        RawPartition partition = RawPartition.create(
                raw, Map.of("cleanup.policy", "compact", "segment.bytes", "1048576", "min.cleanable.dirty.ratio", "0"));
        SimpleRecord hot = new SimpleRecord(new byte[] {0}, new byte[1]);
        IntFunction<SimpleRecord> large = key -> new SimpleRecord(new byte[] {(byte) key}, new byte[600_000]);
        Stream.of(
                        List.of(large.apply(1)),
                        List.of(hot),
                        List.of(large.apply(2), hot),
                        List.of(large.apply(3), hot),
                        List.of(large.apply(4)))
                .forEach(records -> partition.produce(
                        MemoryRecords.withRecords(Compression.NONE, records.toArray(SimpleRecord[]::new))));
        Await.until(
                "both segments are compacted",
                () -> !offsetsOf(partition.fetch(0)).contains(1L)
                        && !offsetsOf(partition.fetch(2)).contains(3L));
        return partition;
    }

    @Test
    void aFetchAtTheCompactedEndOfASegmentReturnsTheNextRecord() {
        try (RawKafka raw = kafka.clients().raw()) {
            RawPartition partition = compacted(raw);

            assertThat(offsetsOf(partition.fetch(1))).containsExactly(2L);
            assertThat(offsetsOf(partition.fetch(3))).containsExactly(4L, 5L);
        }
    }

    @Test
    @Tag("long")
    void kafkajsReadsACompactedTopicToItsEnd() {
        try (RawKafka raw = kafka.clients().raw()) {
            Program.requireNode()
                    .runChecks(
                            "js/kafka-compacted.mjs",
                            1,
                            Map.of(
                                    "KAFKA_BOOTSTRAP",
                                    kafka.clients().bootstrap(),
                                    "KAFKA_TOPIC",
                                    compacted(raw).topic()));
        }
    }
}
