// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.topics;

import io.meridian.chaos.history.Outcome;
import io.meridian.chaos.topics.check.Client;
import io.meridian.chaos.topics.check.ClientError;
import io.meridian.chaos.topics.check.Commit;
import io.meridian.chaos.topics.check.CommittedOffset;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;

/** Fetches the committed offsets of one group after another. It also creates the topic and the first offsets. */
final class OffsetObserver implements TopicClient {
    /** Each partition gets a new segment every four seconds, and keeps all of them. */
    private static final Map<String, String> CONFIGS = Map.of("segment.ms", "4000", "retention.ms", "-1");

    private final Topic topic;
    private final Client client;
    private final List<String> groups;
    private final Admin admin;
    private int steps;

    OffsetObserver(Topic topic, String region, List<String> groups) {
        this.topic = topic;
        this.client = new Client(Client.Role.OBSERVER, region);
        this.groups = groups;
        this.admin = topic.clients().admin(client);
    }

    /** Returns whether the topic exists. */
    boolean createTopic() {
        NewTopic wanted = new NewTopic(topic.name(), Topic.PARTITIONS, (short) 1).configs(CONFIGS);
        return await(admin.createTopics(List.of(wanted)).all().thenApply(_ -> true))
                        .isPresent()
                || await(admin.describeTopics(List.of(topic.name())).allTopicNames())
                        .isPresent();
    }

    /** Commits offset 0, because members may not reset their positions. Returns whether that has succeeded. */
    boolean initializeOffsets(String group) {
        Map<TopicPartition, OffsetAndMetadata> zeros = topic.partitions().stream()
                .collect(Collectors.toMap(Function.identity(), _ -> new OffsetAndMetadata(0)));
        long callNanos = System.nanoTime();
        boolean isDone = await(
                        admin.alterConsumerGroupOffsets(group, zeros).all().thenApply(_ -> true))
                .isPresent();
        Outcome outcome = isDone ? Outcome.OK : Outcome.UNKNOWN;
        for (int partition = 0; partition < Topic.PARTITIONS; partition++) {
            topic.events().add(new Commit(client, group, partition, 0, outcome, callNanos, System.nanoTime()));
        }
        return isDone;
    }

    @Override
    public void step() {
        var _ = observe(groups.get(steps++ % groups.size()));
    }

    /** Returns whether the offsets could be fetched. */
    boolean observe(String group) {
        long callNanos = System.nanoTime();
        Optional<Map<TopicPartition, OffsetAndMetadata>> fetched =
                await(admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata());
        long nanos = System.nanoTime();
        fetched.ifPresent(offsets -> topic.partitions().forEach(partition -> {
            OffsetAndMetadata found = offsets.get(partition);
            long offset = found == null ? -1 : found.offset();
            topic.events().add(new CommittedOffset(client, group, partition.partition(), offset, callNanos, nanos));
        }));
        return fetched.isPresent();
    }

    private <T> Optional<T> await(KafkaFuture<T> call) {
        try {
            return Optional.of(call.get());
        } catch (ExecutionException e) {
            topic.events().add(ClientError.of(client, Objects.requireNonNullElse(e.getCause(), e)));
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for an admin request", e);
        }
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }
}
