// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.testkit.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.Stores;

/** Kafka Streams' word count with {@code exactly_once_v2}, with its input and a check of its output. */
final class WordCount implements AutoCloseable {
    private static final int PARTITIONS = 2;

    private final String name = KafkaFixture.unique("word-count");
    private final String input = name + "-lines";
    private final String output = name + "-counts";
    private final KafkaClients clients;
    private final KafkaProducer<String, String> producer;
    private final KafkaConsumer<String, String> consumer;
    private final Map<String, Long> written = new HashMap<>();
    private final Map<String, Long> counted = new HashMap<>();
    private final List<KafkaStreams> instances = new ArrayList<>();

    WordCount(KafkaClients clients) throws Exception {
        this.clients = clients.with("retry.backoff.ms", 20);
        try (Admin admin = clients.admin()) {
            admin.createTopics(Stream.of(input, output)
                            .map(topic -> new NewTopic(topic, Optional.of(PARTITIONS), Optional.empty()))
                            .toList())
                    .all()
                    .get();
        }
        producer = this.clients.producer();
        consumer = this.clients.with("isolation.level", "read_committed").consumer();
        consumer.assign(IntStream.range(0, PARTITIONS)
                .mapToObj(partition -> new TopicPartition(output, partition))
                .toList());
    }

    /** Starts the application. Its store is in memory, so it is restored from its changelog. */
    KafkaStreams start(Path folder) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream(input)
                .flatMapValues(line -> List.of(line.split(" ", -1)))
                .groupBy((_, word) -> word)
                .count(Materialized.as(Stores.inMemoryKeyValueStore("counts")))
                .toStream()
                .mapValues(count -> Long.toString(count))
                .to(output);
        Map<String, Object> config = clients.config();
        config.put("application.id", name);
        config.put("processing.guarantee", StreamsConfig.EXACTLY_ONCE_V2);
        config.put("state.dir", folder.toString());
        config.put("default.key.serde", Serdes.StringSerde.class);
        config.put("default.value.serde", Serdes.StringSerde.class);
        // Without a cache, each word yields a count.
        config.put("statestore.cache.max.bytes", 0);
        // A static member replaces its predecessor without waiting for a session timeout.
        config.put("group.instance.id", name);
        config.put("fetch.max.wait.ms", 50);
        KafkaStreams streams = new KafkaStreams(builder.build(), new StreamsConfig(config));
        instances.add(streams);
        streams.start();
        return streams;
    }

    void write(int lines) throws Exception {
        for (int i = 0; i < lines; i++) {
            List<String> words = List.of("all", "w" + i % 3, "x" + i % 7);
            producer.send(new ProducerRecord<>(input, i % PARTITIONS, "line", String.join(" ", words)))
                    .get();
            words.forEach(word -> written.merge(word, 1L, Long::sum));
        }
    }

    /** Waits until all words have been counted, and checks that each word's counts go up one by one. */
    void awaitCounts() {
        Await.until(() -> "the counts " + counted + " reach " + written, () -> {
            consumer.poll(Duration.ofMillis(50))
                    .forEach(record -> assertThat(Long.parseLong(record.value()))
                            .as("the count of %s", record.key())
                            .isEqualTo(counted.merge(record.key(), 1L, Long::sum)));
            return counted.equals(written);
        });
    }

    @Override
    public void close() {
        instances.forEach(KafkaStreams::close);
        producer.close();
        consumer.close();
    }
}
