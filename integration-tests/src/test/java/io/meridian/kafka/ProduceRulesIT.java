// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static io.meridian.kafka.RawPartition.batchAt;
import static io.meridian.kafka.RawPartition.batchOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.InvalidTimestampException;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The responses to raw Produce requests, which are those of a Kafka broker. */
class ProduceRulesIT {
    @RegisterExtension
    final KafkaFixture kafka = new KafkaFixture();

    private static MemoryRecords idempotent(int epoch, int sequence, int valueBytes) {
        return MemoryRecords.withIdempotentRecords(
                Compression.NONE, 7, (short) epoch, sequence, new SimpleRecord(1, new byte[valueBytes]));
    }

    private static void assertRefused(PartitionProduceResponse response, Errors error) {
        assertThat(Errors.forCode(response.errorCode())).isEqualTo(error);
        assertThat(response.baseOffset()).isEqualTo(-1);
    }

    @Test
    void pipelinedBatchesAreStoredInOrderAndOnce() {
        try (RawKafka raw = kafka.clients().raw()) {
            RawPartition partition = RawPartition.create(raw, Map.of());
            List<RequestHeader> sent = IntStream.range(0, 40)
                    .mapToObj(sequence ->
                            raw.send(partition.produceRequest(idempotent(1, sequence, 1)), 3 + sequence % 9))
                    .toList();
            assertThat(sent.stream().map(each -> partition.produced(each).baseOffset()))
                    .containsExactlyElementsOf(LongStream.range(0, 40).boxed().toList());

            assertThat(partition.produce(idempotent(1, 35, 1)).baseOffset()).isEqualTo(35);
            assertRefused(partition.produce(idempotent(1, 34, 1)), Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
            assertRefused(partition.produce(idempotent(1, 41, 1)), Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
            assertRefused(partition.produce(idempotent(2, 40, 1)), Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
            assertRefused(partition.produce(idempotent(0, 40, 1)), Errors.INVALID_PRODUCER_EPOCH);
            assertThat(partition.endOffset()).isEqualTo(40);
            assertThat(partition.at(1).produce(idempotent(0, 99, 1)).baseOffset())
                    .isZero();
        }
    }

    @Test
    void aNewProducersSecondBatchDoesNotOvertakeItsRefusedFirstOne() {
        try (RawKafka raw = kafka.clients().raw()) {
            RawPartition partition = RawPartition.create(raw, Map.of("max.message.bytes", "200"));
            RequestHeader first = raw.send(partition.produceRequest(idempotent(0, 0, 300)), 11);
            RequestHeader second = raw.send(partition.produceRequest(idempotent(0, 1, 1)), 11);

            assertRefused(partition.produced(first), Errors.MESSAGE_TOO_LARGE);
            assertRefused(partition.produced(second), Errors.NOT_ENOUGH_REPLICAS);
            assertThat(partition.produce(idempotent(0, 0, 1)).baseOffset()).isZero();
            assertThat(partition.produce(idempotent(0, 1, 1)).baseOffset()).isEqualTo(1);
        }
    }

    @Test
    void aSecondBatchOnAnotherConnectionDoesNotOvertakeACorruptFirstOne() {
        try (RawKafka raw = kafka.clients().raw();
                RawKafka other = kafka.clients().raw()) {
            RawPartition partition = RawPartition.create(raw, Map.of());
            RawPartition reconnected = new RawPartition(other, partition.topic(), partition.index());
            MemoryRecords corrupt = idempotent(0, 0, 1);
            corrupt.buffer().put(30, (byte) 9);

            assertRefused(partition.produce(corrupt), Errors.CORRUPT_MESSAGE);
            assertRefused(reconnected.produce(idempotent(0, 1, 1)), Errors.NOT_ENOUGH_REPLICAS);
            assertThat(reconnected.produce(idempotent(0, 0, 1)).baseOffset()).isZero();
            assertThat(partition.produce(idempotent(0, 1, 1)).baseOffset()).isEqualTo(1);
        }
    }

    /** The client renumbers its batches for a new epoch, and sends a queued one before it resends those in flight. */
    @Test
    void theJavaProducerKeepsItsOrderAfterItsFirstRecordIsRefused() throws Exception {
        try (RawKafka raw = kafka.clients().raw();
                KafkaProducer<String, String> producer = kafka.clients()
                        .with("batch.size", 1)
                        .with("linger.ms", 0)
                        .with("delivery.timeout.ms", 30_000)
                        .producer()) {
            String topic = RawPartition.create(raw, Map.of()).topic();
            long tooLate = System.currentTimeMillis() + Duration.ofDays(10).toMillis();

            List<Future<RecordMetadata>> sent = IntStream.range(0, 12)
                    .mapToObj(i ->
                            producer.send(new ProducerRecord<>(topic, 0, i == 0 ? tooLate : 1, "key", "v".repeat(100))))
                    .toList();

            assertThatThrownBy(sent.getFirst()::get).hasCauseInstanceOf(InvalidTimestampException.class);
            for (int i = 1; i < sent.size(); i++) {
                assertThat(sent.get(i).get().offset()).isEqualTo(i - 1);
            }
        }
    }

    @Test
    void nothingIsAppendedFromARefusedBatch() {
        try (RawKafka raw = kafka.clients().raw()) {
            RawPartition partition = RawPartition.create(raw, Map.of("cleanup.policy", "compact"));
            MemoryRecords corrupt = batchAt(1);
            corrupt.buffer().put(30, (byte) 9);
            ByteBuffer two = ByteBuffer.allocate(500)
                    .put(batchAt(1).buffer())
                    .put(batchAt(2).buffer())
                    .flip();
            SimpleRecord keyed = new SimpleRecord(1, new byte[1], new byte[1]);
            MemoryRecords marker = MemoryRecords.withEndTransactionMarker(
                    7, (short) 0, new EndTransactionMarker(ControlRecordType.COMMIT, 0));
            MemoryRecords zstd = MemoryRecords.withRecords(Compression.zstd().build(), keyed);

            assertRefused(partition.produce(corrupt), Errors.CORRUPT_MESSAGE);
            assertRefused(partition.produce(MemoryRecords.readableRecords(two)), Errors.INVALID_RECORD);
            assertRefused(partition.produce(MemoryRecords.EMPTY), Errors.INVALID_RECORD);
            assertRefused(partition.produce(marker), Errors.INVALID_RECORD);
            assertRefused(
                    partition.produce(MemoryRecords.withRecords(5L, Compression.NONE, keyed)), Errors.INVALID_RECORD);
            assertRefused(partition.produce(batchOf(1)), Errors.INVALID_RECORD);
            assertRefused(partition.produce(batchOf(1 << 20)), Errors.MESSAGE_TOO_LARGE);
            assertRefused(
                    partition.produce(batchAt(1, System.currentTimeMillis() + 7_200_000)), Errors.INVALID_TIMESTAMP);
            assertRefused(partition.at(2).produce(batchAt(1)), Errors.UNKNOWN_TOPIC_OR_PARTITION);
            assertRefused(
                    partition.produced(raw.send(partition.produceRequest(zstd), 6)),
                    Errors.UNSUPPORTED_COMPRESSION_TYPE);
            assertRefused(
                    partition.produced(
                            raw.send(partition.produceRequest(batchAt(1)).setAcks((short) 2), 11)),
                    Errors.INVALID_REQUIRED_ACKS);

            assertThat(partition.produce(batchAt(1)).baseOffset()).isZero();
        }
    }

    @Test
    void withoutAcknowledgementsOnlyAnErrorIsNoticed() {
        try (RawKafka raw = kafka.clients().raw()) {
            RawPartition partition = RawPartition.create(raw, Map.of());
            var _ = raw.send(partition.produceRequest(batchAt(1)).setAcks((short) 0), 11);
            assertThat(partition.endOffset()).isEqualTo(1);

            var _ = raw.send(partition.at(2).produceRequest(batchAt(1)).setAcks((short) 0), 11);
            assertThat(raw.isClosedByBroker()).isTrue();
        }
    }

    @Test
    void theVersionsOfOlderFormatsCloseTheConnection() {
        try (RawKafka raw = kafka.clients().raw()) {
            // The header of Produce 2, then acks, a timeout and no topics.
            raw.sendFrame(ByteBuffer.allocate(20)
                    .putShort((short) 0)
                    .putShort((short) 2)
                    .array());
            assertThat(raw.isClosedByBroker()).isTrue();
        }
    }

    @Test
    void logAppendTimeReplacesTheTimestampsOfCompressedRecords() {
        try (RawKafka raw = kafka.clients().raw()) {
            RawPartition partition = RawPartition.create(raw, Map.of("message.timestamp.type", "LogAppendTime"));
            long appendMillis =
                    partition.produce(batchAt(1, Long.MAX_VALUE / 2)).logAppendTimeMs();

            RecordBatch stored = FetchResponse.recordsOrFail(partition.fetch(0))
                    .batches()
                    .iterator()
                    .next();
            stored.ensureValid();
            assertThat(stored).extracting(record -> record.timestamp()).containsExactly(appendMillis, appendMillis);
            assertThat(partition.listOffset(2).timestamp())
                    .isEqualTo(appendMillis)
                    .isGreaterThan(2);
        }
    }
}
