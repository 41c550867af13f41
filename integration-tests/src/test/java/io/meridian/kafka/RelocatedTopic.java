// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.LocalCluster;
import io.meridian.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/** The one partition that the tests of moves and failovers write and read. */
final class RelocatedTopic {
    static final String NAME = "clicks";
    static final TopicPartition PARTITION = new TopicPartition(NAME, 0);

    private RelocatedTopic() {}

    static void create(LocalCluster cluster, String node, Map<String, String> config)
            throws ExecutionException, InterruptedException {
        KafkaFixture.awaitTopics(cluster, node);
        try (Admin admin = KafkaClients.of(cluster, node).admin()) {
            admin.createTopics(List.of(new NewTopic(NAME, 1, (short) 1).configs(config)))
                    .all()
                    .get();
        }
    }

    /** Sends one record, and returns its offset. */
    static long send(KafkaProducer<String, String> producer, String value)
            throws ExecutionException, InterruptedException {
        return producer.send(new ProducerRecord<>(NAME, value)).get().offset();
    }

    static List<String> numbers(int count) {
        return IntStream.range(0, count).mapToObj(Integer::toString).toList();
    }

    /** Polls until this many values have arrived. */
    static List<String> poll(KafkaConsumer<String, String> consumer, int count) {
        List<String> values = new ArrayList<>();
        Await.until(() -> count + " records arrive, not " + values.size(), () -> {
            consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
            return values.size() >= count;
        });
        return values;
    }

    /** Checks that a new consumer at a node reads exactly these values. */
    static void assertValues(LocalCluster cluster, String node, List<String> expected) {
        try (KafkaConsumer<String, String> consumer =
                KafkaClients.of(cluster, node).consumer()) {
            consumer.assign(List.of(PARTITION));
            assertThat(poll(consumer, expected.size())).isEqualTo(expected);
            assertThat(consumer.endOffsets(List.of(PARTITION))).containsEntry(PARTITION, (long) expected.size());
        }
    }

    /** The number of segment files in a node's replica of a group. */
    static long files(LocalCluster cluster, String node, String group) {
        return cluster.node(node)
                .store()
                .segments()
                .folder(group)
                .orElseThrow()
                .names()
                .size();
    }
}
