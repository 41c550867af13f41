// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static io.meridian.kafka.KafkaFixture.unique;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Produces and consumes with real clients. */
class ProduceFetchIT {
    private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");

    @RegisterExtension
    final KafkaFixture kafka = new KafkaFixture();

    @Test
    void javaClientsExchangeRecordsInEveryCodec() throws Exception {
        TopicPartition partition = new TopicPartition(unique("codecs"), 0);
        long startMillis = System.currentTimeMillis();
        List<String> values = new ArrayList<>();
        for (String codec : CODECS) {
            try (KafkaProducer<String, String> producer =
                    kafka.clients().with("compression.type", codec).producer()) {
                List<Future<RecordMetadata>> sent = new ArrayList<>();
                for (int i = 0; i < 100; i++) {
                    String value = codec.repeat(100) + i;
                    sent.add(producer.send(
                            new ProducerRecord<>(partition.topic(), 0, startMillis + values.size(), "key", value)));
                    values.add(value);
                }
                assertThat(sent.getLast().get().offset()).isEqualTo(values.size() - 1);
            }
        }
        try (KafkaConsumer<String, String> consumer =
                kafka.clients().with("fetch.max.wait.ms", 20).consumer()) {
            consumer.assign(List.of(partition));
            assertThat(poll(consumer, values.size()))
                    .extracting(ConsumerRecord::value)
                    .isEqualTo(values);
            assertThat(consumer.endOffsets(List.of(partition))).containsEntry(partition, 500L);
            assertThat(consumer.offsetsForTimes(Map.of(partition, startMillis + 250))
                            .values())
                    .extracting(OffsetAndTimestamp::offset)
                    .containsExactly(250L);
        }
    }

    @Test
    void kcatProducesAndConsumes() {
        String topic = unique("kcat");
        var _ = kafka.clients().kcat("one\ntwo\n", "-P", "-t", topic, "-z", "snappy");
        assertThat(kafka.clients()
                        .kcat("", "-C", "-t", topic, "-e", "-q", "-X", "fetch.wait.max.ms=20")
                        .output())
                .isEqualTo("one\ntwo\n");
    }

    @Test
    void kafkaPythonProducesAndConsumes() {
        kafka.clients().runPython("kafka", "records_kafka.py", 1);
    }

    @Test
    void confluentKafkaProducesAndConsumesInEveryCodec() {
        kafka.clients().runPython("confluent_kafka", "records_confluent_kafka.py", 1);
    }

    @Test
    void kafkajsProducesAndConsumes() {
        kafka.clients().runNode("kafka-records.mjs", 2);
    }

    @Test
    @Tag("long")
    void kcatResumesWhereItsGroupHasStopped() {
        String topic = unique("kcat");
        for (String line : List.of("one\n", "two\n")) {
            var _ = kafka.clients().kcat(line, "-P", "-t", topic);
            assertThat(kafka.clients()
                            .kcat("", "-G", topic, "-e", "-q", "-X", "auto.offset.reset=earliest", topic)
                            .output())
                    .isEqualTo(line);
        }
    }

    @ParameterizedTest
    @Tag("long")
    @ValueSource(strings = {"classic", "consumer"})
    void aJavaGroupResumesWhereItHasStopped(String protocol) throws Exception {
        String topic = unique("grouped");
        KafkaClients members = kafka.clients().with("group.id", topic).with("group.protocol", protocol);
        try (KafkaProducer<String, String> producer = kafka.clients().producer()) {
            for (String value : List.of("one", "two")) {
                var _ = producer.send(new ProducerRecord<>(topic, value)).get();
                try (KafkaConsumer<String, String> consumer = members.consumer()) {
                    consumer.subscribe(List.of(topic));
                    assertThat(poll(consumer, 1))
                            .extracting(ConsumerRecord::value)
                            .containsExactly(value);
                    consumer.commitSync();
                }
            }
        }
    }

    /** Polls until at least this many records have arrived. */
    static List<ConsumerRecord<String, String>> poll(KafkaConsumer<String, String> consumer, int count) {
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        Await.until(count + " records have arrived", () -> {
            consumer.poll(Duration.ofMillis(100)).forEach(records::add);
            return records.size() >= count;
        });
        return records;
    }
}
