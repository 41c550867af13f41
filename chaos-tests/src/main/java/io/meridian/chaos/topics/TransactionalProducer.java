// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.topics;

import io.meridian.chaos.fault.RecoveryException;
import io.meridian.chaos.history.Outcome;
import io.meridian.chaos.topics.check.Client;
import io.meridian.chaos.topics.check.ClientError;
import io.meridian.chaos.topics.check.Commit;
import io.meridian.chaos.topics.check.Send;
import io.meridian.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/**
 * Runs transactions, each with a few records and with its number as a group's offset. It aborts some and abandons
 * others. After that or any error, a new producer takes over the transactional id, as after a crash.
 */
final class TransactionalProducer implements TopicClient {
    private static final int RECORDS_MAX = 5;
    private static final int TRANSACTIONS_PER_ABORT = 4;
    private static final int TRANSACTIONS_PER_CRASH = 20;
    private static final Duration FENCE_TIMEOUT = Duration.ofMinutes(1);

    private final Topic topic;
    private final Client client;
    private final Random random;
    private final ConsumerGroupMetadata group;
    private @Nullable KafkaProducer<String, String> producer;
    private int records;
    private int transactions;

    private record Pending(int number, int partition, Future<RecordMetadata> stored) {
        long offset() {
            return stored.isDone() ? awaitOffset() : Send.NO_OFFSET;
        }

        long awaitOffset() {
            try {
                return stored.get(KafkaClients.CALL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                        .offset();
            } catch (ExecutionException | TimeoutException notStored) {
                return Send.NO_OFFSET;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted while waiting for a record", e);
            }
        }
    }

    TransactionalProducer(Topic topic, String region, Random random) {
        this.topic = topic;
        this.client = new Client(Client.Role.TRANSACTIONAL, region);
        this.random = random;
        try (var consumer = topic.clients().consumer(client, Map.of("group.id", topic.groupOf(client)))) {
            this.group = consumer.groupMetadata();
        }
    }

    @Override
    public void step() {
        if (producer == null) {
            var _ = restart();
        } else {
            transact(producer);
        }
    }

    /** Returns whether the new producer has fenced its predecessors. */
    private boolean restart() {
        crash();
        producer = topic.clients()
                .producer(
                        client,
                        Map.of(
                                "transactional.id",
                                topic.groupOf(client),
                                "transaction.timeout.ms",
                                10_000,
                                "compression.type",
                                "lz4"));
        try {
            producer.initTransactions();
            return true;
        } catch (KafkaException e) {
            topic.events().add(ClientError.of(client, e));
            crash();
            return false;
        }
    }

    private void transact(KafkaProducer<String, String> current) {
        int transaction = ++transactions;
        List<Pending> sent = new ArrayList<>();
        Outcome outcome = Outcome.FAIL;
        long callNanos = System.nanoTime();
        try {
            current.beginTransaction();
            for (int left = 1 + random.nextInt(RECORDS_MAX); left > 0; left--) {
                int partition = random.nextInt(Topic.PARTITIONS);
                String value = Topic.padded(client.valueOf(++records));
                sent.add(new Pending(
                        records, partition, current.send(new ProducerRecord<>(topic.name(), partition, null, value))));
            }
            current.sendOffsetsToTransaction(Map.of(topic.partition(0), new OffsetAndMetadata(transaction)), group);
            if (random.nextInt(TRANSACTIONS_PER_CRASH) == 0) {
                crash();
            } else if (random.nextInt(TRANSACTIONS_PER_ABORT) == 0) {
                // An abort discards the records that have not been sent yet.
                var _ = sent.getFirst().awaitOffset();
                current.abortTransaction();
            } else {
                outcome = Outcome.UNKNOWN;
                callNanos = System.nanoTime();
                current.commitTransaction();
                outcome = Outcome.OK;
            }
        } catch (KafkaException | IllegalStateException e) {
            // The latter is thrown by a producer whose own thread has met a fatal error.
            topic.events().add(ClientError.of(client, e));
            crash();
        }
        record(transaction, sent, outcome, callNanos);
    }

    private void record(int transaction, List<Pending> sent, Outcome outcome, long callNanos) {
        long nanos = System.nanoTime();
        for (Pending each : sent) {
            topic.events()
                    .add(new Send(
                            client,
                            each.number,
                            transaction,
                            each.partition,
                            each.offset(),
                            outcome,
                            callNanos,
                            nanos));
        }
        topic.events().add(new Commit(client, topic.groupOf(client), 0, transaction, outcome, callNanos, nanos));
    }

    private void crash() {
        if (producer != null) {
            producer.close(Duration.ZERO);
            producer = null;
        }
    }

    /** Leaves no transaction open, and none whose commit could still arrive. */
    @Override
    public void close() {
        boolean isFenced = Await.holdsWithin(FENCE_TIMEOUT, this::restart);
        crash();
        if (!isFenced) {
            throw new RecoveryException(client + " could not initialize its transactions within " + FENCE_TIMEOUT);
        }
    }
}
