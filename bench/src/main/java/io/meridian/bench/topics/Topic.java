// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.topics;

import io.meridian.testkit.Await;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/**
 * A new topic with one producer and one consumer, which have the same settings for every system. Methods throw
 * IllegalStateException if a record is refused, wrong or missing.
 *
 * <p>One thread may produce while another consumes.
 */
final class Topic implements AutoCloseable {
    /** The number of partitions in most trials: Kafka's brokers lead two each. */
    static final int PARTITIONS = 6;

    private static final short REPLICAS = 3;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final String name = "bench-" + UUID.randomUUID();
    private final List<TopicPartition> partitions;
    private final RecordSequence sequence;
    private final Admin admin;
    private final KafkaProducer<byte[], byte[]> producer;
    private final KafkaConsumer<byte[], byte[]> consumer;
    private final AtomicReference<@Nullable String> sendFailure = new AtomicReference<>();
    private long sent;

    private Topic(Contender system, int partitionCount, int batchBytes) {
        partitions = IntStream.range(0, partitionCount)
                .mapToObj(partition -> new TopicPartition(name, partition))
                .toList();
        sequence = new RecordSequence(partitionCount);
        admin = Admin.create(settings(system, Map.of()));
        producer = new KafkaProducer<>(
                settings(
                        system,
                        Map.of(ProducerConfig.ACKS_CONFIG, "all", ProducerConfig.BATCH_SIZE_CONFIG, batchBytes)),
                new ByteArraySerializer(),
                new ByteArraySerializer());
        consumer = new KafkaConsumer<>(
                settings(
                        system,
                        Map.of(
                                ConsumerConfig.AUTO_OFFSET_RESET_CONFIG,
                                "none",
                                ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG,
                                false)),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer());
    }

    /** Returns once each partition has a leader, and a first record that has been consumed. */
    static Topic create(Contender system, int partitionCount, Setup setup) throws InterruptedException {
        Topic topic = new Topic(system, partitionCount, setup.batchBytes());
        try {
            topic.open(system.column());
            return topic;
        } catch (InterruptedException | RuntimeException e) {
            topic.close();
            throw e;
        }
    }

    private static Map<String, Object> settings(Contender system, Map<String, Object> own) {
        Map<String, Object> settings = new HashMap<>(own);
        settings.put(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, system.bootstrapServers());
        return settings;
    }

    private void open(Column column) throws InterruptedException {
        NewTopic topic = new NewTopic(name, partitions.size(), REPLICAS).configs(column.topicSettings());
        await(admin.createTopics(List.of(topic)).all(), "create");
        Await.retry(
                "the topic's partitions",
                TIMEOUT,
                () -> consumer.partitionsFor(name).size() == partitions.size());
        consumer.assign(partitions);
        partitions.forEach(partition -> consumer.seek(partition, 0));
        produce(partitions.size());
        consume(partitions.size());
    }

    /** Sends the next records as fast as the producer takes them, and waits until they are acknowledged. */
    void produce(long count) {
        for (long i = 0; i < count; i++) {
            send();
        }
        flush();
    }

    /** Sends the next record without waiting. */
    void send() {
        requireNoSendFailure();
        long number = sent++;
        ProducerRecord<byte[], byte[]> record =
                new ProducerRecord<>(name, sequence.partitionOf(number), null, RecordSequence.valueOf(number));
        var _ = producer.send(record, (stored, failure) -> {
            if (failure != null) {
                sendFailure.compareAndSet(null, "record " + number + " was not acknowledged: " + failure);
            } else if (stored.offset() != sequence.offsetOf(number)) {
                sendFailure.compareAndSet(null, "record " + number + " got the wrong offset " + stored.offset());
            }
        });
    }

    void flush() {
        producer.flush();
        requireNoSendFailure();
    }

    private void requireNoSendFailure() {
        String failure = sendFailure.get();
        if (failure != null) {
            throw new IllegalStateException(failure);
        }
    }

    void consume(long count) {
        consume(count, _ -> {});
    }

    /** Reads and checks the next records, which must be the last, and passes on the number of each. */
    void consume(long count, LongConsumer arrivals) {
        long missing = count;
        while (missing > 0) {
            ConsumerRecords<byte[], byte[]> records = consumer.poll(TIMEOUT);
            if (records.isEmpty()) {
                throw new IllegalStateException(missing + " records have not arrived");
            }
            for (ConsumerRecord<byte[], byte[]> record : records) {
                arrivals.accept(sequence.check(record.partition(), record.offset(), record.value()));
            }
            missing -= records.count();
        }
        if (missing < 0) {
            throw new IllegalStateException("more records have arrived than were produced");
        }
    }

    /** Checks that the topic has no more records than were sent, and deletes it. */
    void finish() throws InterruptedException {
        long stored = consumer.endOffsets(partitions).values().stream()
                .mapToLong(Long::longValue)
                .sum();
        if (stored != sent) {
            throw new IllegalStateException("the topic has " + stored + " records instead of " + sent);
        }
        producer.close();
        await(admin.deleteTopics(List.of(name)).all(), "delete");
    }

    private static void await(KafkaFuture<Void> request, String verb) throws InterruptedException {
        try {
            request.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("cannot " + verb + " a topic: " + e.getCause(), e);
        }
    }

    @Override
    public void close() {
        producer.close(Duration.ZERO);
        consumer.close(CloseOptions.timeout(Duration.ZERO));
        admin.close(Duration.ZERO);
    }
}
