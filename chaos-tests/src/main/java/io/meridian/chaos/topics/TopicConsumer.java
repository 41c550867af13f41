// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.topics;

import io.meridian.chaos.history.Outcome;
import io.meridian.chaos.topics.check.Client;
import io.meridian.chaos.topics.check.ClientError;
import io.meridian.chaos.topics.check.Commit;
import io.meridian.chaos.topics.check.Read;
import io.meridian.chaos.topics.check.Reset;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.InvalidOffsetException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.StaleMemberEpochException;
import org.apache.kafka.common.errors.UnknownMemberIdException;

/** Reads all partitions or, as a member of a group, reads its share, commits, and now and then leaves and rejoins. */
final class TopicConsumer implements TopicClient, ConsumerRebalanceListener {
    private static final Duration POLL = Duration.ofMillis(200);
    private static final int STEPS_PER_REJOIN = 60;

    private final Topic topic;
    private final Client client;
    private final Random random;
    private final KafkaConsumer<String, String> consumer;

    /** Where each partition must continue. A member does not know that until its first record. */
    private final Map<TopicPartition, Long> next = new HashMap<>();

    TopicConsumer(Topic topic, Client client, Random random) {
        this.topic = topic;
        this.client = client;
        this.random = random;
        this.consumer = topic.clients().consumer(client, settings(topic, client));
    }

    private static Map<String, Object> settings(Topic topic, Client client) {
        if (!client.role().isMember()) {
            return Map.of();
        }
        Map<String, Object> settings =
                new HashMap<>(Map.of("group.id", topic.groupOf(client), "max.poll.interval.ms", 20_000));
        settings.putAll(
                client.role() == Client.Role.CLASSIC_MEMBER
                        ? Map.of("session.timeout.ms", 6_000, "heartbeat.interval.ms", 500)
                        : Map.of("group.protocol", "consumer"));
        return settings;
    }

    @Override
    public void step() {
        try {
            join();
            ConsumerRecords<String, String> records = consumer.poll(POLL);
            records.forEach(this::record);
            if (client.role().isMember() && !records.isEmpty()) {
                commit(records.nextOffsets());
            }
        } catch (LogTruncationException e) {
            topic.events().add(new Reset(client, true, String.valueOf(e.getMessage()), System.nanoTime()));
            e.divergentOffsets().forEach(this::seek);
        } catch (InvalidOffsetException e) {
            topic.events().add(new Reset(client, false, e.toString(), System.nanoTime()));
            e.partitions().forEach(partition -> seek(partition, new OffsetAndMetadata(0)));
        } catch (RetriableException
                | CommitFailedException
                | RebalanceInProgressException
                | StaleMemberEpochException
                | UnknownMemberIdException e) {
            // As with Kafka, poll throws the last one if a KIP-848 member is removed while it fetches its offsets.
            topic.events().add(ClientError.of(client, e));
        }
    }

    private void join() {
        if (!client.role().isMember()) {
            if (consumer.assignment().isEmpty()) {
                consumer.assign(topic.partitions());
                topic.partitions().forEach(partition -> seek(partition, new OffsetAndMetadata(0)));
            }
        } else if (consumer.subscription().isEmpty()) {
            consumer.subscribe(List.of(topic.name()), this);
        } else if (!next.isEmpty() && random.nextInt(STEPS_PER_REJOIN) == 0) {
            consumer.unsubscribe();
            consumer.subscribe(List.of(topic.name()), this);
        }
    }

    private void seek(TopicPartition partition, OffsetAndMetadata position) {
        try {
            consumer.seek(partition, position);
            next.put(partition, position.offset());
        } catch (IllegalStateException unassigned) {
            // With KIP-848, a background thread may have given up the partition. Its next owner starts at the commit.
            if (client.role() != Client.Role.KIP_848_MEMBER) {
                throw unassigned;
            }
        }
    }

    private void record(ConsumerRecord<String, String> record) {
        Long from = next.put(topic.partition(record.partition()), record.offset() + 1);
        topic.events()
                .add(new Read(
                        client,
                        record.partition(),
                        from == null ? record.offset() : from,
                        record.offset(),
                        record.leaderEpoch().orElse(-1),
                        Topic.unpadded(record.value()),
                        System.nanoTime()));
    }

    private void commit(Map<TopicPartition, OffsetAndMetadata> offsets) {
        long callNanos = System.nanoTime();
        // Also after a refusal, which may concern only a retry.
        Outcome outcome = Outcome.UNKNOWN;
        try {
            consumer.commitSync(offsets);
            outcome = Outcome.OK;
        } finally {
            long nanos = System.nanoTime();
            for (Map.Entry<TopicPartition, OffsetAndMetadata> each : offsets.entrySet()) {
                int partition = each.getKey().partition();
                long offset = each.getValue().offset();
                topic.events()
                        .add(new Commit(client, topic.groupOf(client), partition, offset, outcome, callNanos, nanos));
            }
        }
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        partitions.forEach(next::remove);
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        partitions.forEach(next::remove);
    }

    @Override
    public void close() {
        consumer.close(CloseOptions.timeout(Duration.ZERO));
    }
}
