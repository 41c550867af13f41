// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static io.meridian.kafka.KafkaFixture.unique;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.kafka.api.TopicSession;
import io.meridian.kafka.fetch.BatchFetcher;
import io.meridian.kafka.fetch.FetchMemory;
import io.meridian.kafka.fetch.FetchOptions;
import io.meridian.kafka.fetch.FetchPosition;
import io.meridian.kafka.fetch.FetchedRecords;
import io.meridian.kafka.fetch.OffsetLookup;
import io.meridian.kafka.fetch.RecordFetcher;
import io.meridian.kafka.record.Batches;
import io.meridian.kafka.record.TopicRecord;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The classes with which other frontends produce and fetch records. */
class PlainRecordsIT {
    private static final FetchOptions COMMITTED = new FetchOptions(0, 1, 1 << 20, true);

    @RegisterExtension
    final KafkaFixture kafka = new KafkaFixture();

    private <T> T inSession(Function<TopicSession, T> action) {
        return HandlerPort.inSession(kafka.cluster(), KafkaFixture.NODE, action).join();
    }

    private FetchedRecords fetch(String topic, long offset, FetchOptions options, int recordsMax) {
        return inSession(session -> new RecordFetcher(session, wanted -> wanted, _ -> {})
                        .fetch(List.of(FetchPosition.of(topic, 0, offset)), options, recordsMax))
                .getFirst();
    }

    @Test
    void committedRecordsAreDecodedWithinTheLimits() {
        String topic = unique("plain");
        try (KafkaProducer<String, String> producer = kafka.clients()
                .with("transactional.id", topic)
                .with("compression.type", "lz4")
                .producer()) {
            producer.initTransactions();
            for (String outcome : List.of("abort", "commit", "open")) {
                producer.beginTransaction();
                IntStream.range(0, 3).forEach(_ -> {
                    var _ = producer.send(new ProducerRecord<>(topic, outcome.repeat(1_000)));
                });
                producer.flush();
                if (outcome.equals("abort")) {
                    producer.abortTransaction();
                } else if (outcome.equals("commit")) {
                    producer.commitTransaction();
                }
            }

            FetchedRecords all = fetch(topic, 0, COMMITTED, 100);
            assertThat(all.records()).map(TopicRecord::offset).containsExactly(4L, 5L, 6L);
            assertThat(all.records().getFirst().value()).isEqualTo(Bytes.of("commit".repeat(1_000)));
            assertThat(List.of(all.nextOffset(), all.endOffset())).containsOnly(8L);
            assertThat(fetch(topic, 5, COMMITTED, 1).nextOffset()).isEqualTo(6);
            assertThat(fetch(topic, 4, new FetchOptions(0, 1, 1_000, true), 100).records())
                    .hasSize(1);
            assertThat(fetch(topic, 0, new FetchOptions(0, 1, 1 << 20, false), 100)
                            .records())
                    .hasSize(9);
            List<OffsetLookup.Query> end = List.of(new OffsetLookup.Query(topic, 0, OffsetLookup.LATEST));
            assertThat(inSession(session -> new OffsetLookup(session).find(end, true))
                            .getFirst()
                            .offset())
                    .isEqualTo(8);
        }
        try (var consumer = kafka.clients()
                .with("isolation.level", "read_committed")
                .with("fetch.max.wait.ms", 20)
                .consumer()) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            assertThat(ProduceFetchIT.poll(consumer, 3))
                    .map(record -> record.offset())
                    .containsExactly(4L, 5L, 6L);
        }
    }

    @Test
    void aFetchReadsNoMoreThanTheMemoryThatItIsGranted() {
        try (RawKafka raw = kafka.clients().raw()) {
            RawPartition partition = RawPartition.create(raw, Map.of());
            IntStream.range(0, 5).forEach(_ -> partition.produce(RawPartition.batchOf(1_000)));
            List<FetchPosition> start = List.of(FetchPosition.of(partition.topic(), 0, 0));

            assertThat(Stream.of(0, 100, 2_500, 10_000))
                    .map(budget -> {
                        AtomicInteger left = new AtomicInteger(budget);
                        FetchMemory memory =
                                wanted -> Math.min(wanted, left.getAndUpdate(bytes -> Math.max(0, bytes - wanted)));
                        return inSession(session -> new BatchFetcher(session, memory).fetch(start, COMMITTED))
                                .getFirst()
                                .batches();
                    })
                    .map(batches -> Batches.split(batches).size())
                    .containsExactly(0, 0, 2, 5);
        }
    }
}
