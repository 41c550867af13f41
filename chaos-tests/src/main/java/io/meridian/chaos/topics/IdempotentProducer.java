// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.topics;

import io.meridian.chaos.fault.RecoveryException;
import io.meridian.chaos.history.Outcome;
import io.meridian.chaos.topics.check.Client;
import io.meridian.chaos.topics.check.ClientError;
import io.meridian.chaos.topics.check.Send;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.InvalidTimestampException;

/** Sends records without waiting for their responses, so that faults meet several batches in flight. */
final class IdempotentProducer implements TopicClient {
    /** The node refuses the batch of such a record, after which the producer restarts its sequence. */
    private static final int RECORDS_PER_INVALID = 150;

    private static final Duration FLUSH_TIMEOUT = Duration.ofMinutes(1);

    private final Topic topic;
    private final Client client;
    private final Random random;
    private final KafkaProducer<String, String> producer;
    private int records;

    IdempotentProducer(Topic topic, String region, Random random) {
        this.topic = topic;
        this.client = new Client(Client.Role.IDEMPOTENT, region);
        this.random = random;
        // Small batches, so that a backlog fills the pipeline.
        this.producer = topic.clients().producer(client, Map.of("batch.size", 2_048));
    }

    @Override
    public void step() {
        int number = ++records;
        int partition = random.nextInt(Topic.PARTITIONS);
        Duration ahead = Duration.ofDays(random.nextInt(RECORDS_PER_INVALID) == 0 ? 365 : 0);
        ProducerRecord<String, String> record = new ProducerRecord<>(
                topic.name(),
                partition,
                System.currentTimeMillis() + ahead.toMillis(),
                null,
                Topic.padded(client.valueOf(number)));
        long callNanos = System.nanoTime();
        var _ = producer.send(record, (stored, error) -> {
            if (error != null) {
                topic.events().add(ClientError.of(client, error));
            }
            Outcome outcome = error == null
                    ? Outcome.OK
                    : error instanceof InvalidTimestampException ? Outcome.FAIL : Outcome.UNKNOWN;
            long offset = error == null ? stored.offset() : Send.NO_OFFSET;
            topic.events().add(new Send(client, number, 0, partition, offset, outcome, callNanos, System.nanoTime()));
        });
    }

    @Override
    public void close() {
        long startNanos = System.nanoTime();
        producer.close(FLUSH_TIMEOUT);
        if (System.nanoTime() - startNanos >= FLUSH_TIMEOUT.toNanos()) {
            throw new RecoveryException(client + " still had records to send after " + FLUSH_TIMEOUT);
        }
    }
}
