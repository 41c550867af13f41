// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a consumer sees of records that no node has any more. */
@Tag("long")
class DamagedSegmentIT {
    private static final String NODE = "ap-1";
    private static final TopicPartition PARTITION = new TopicPartition("t", 0);

    @TempDir
    Path folder;

    @Test
    void aConsumerGetsAnErrorAtADamagedHeaderAndCanSeekPastIt() throws Exception {
        try (LocalCluster cluster =
                LocalCluster.start(KafkaFixture.plan(new ClusterPlan(List.of("ap"), 1, 0, "")), folder)) {
            KafkaFixture.awaitTopics(cluster, NODE);
            try (KafkaProducer<String, String> producer =
                    KafkaClients.of(cluster, NODE).producer()) {
                for (int i = 0; i < 5; i++) {
                    producer.send(new ProducerRecord<>("t", "v" + i)).get();
                }
            }
            // Without a snapshot, the restart would write the records again from the log.
            Await.until("a snapshot is saved", () -> {
                CompletableFuture<Boolean> saved = new CompletableFuture<>();
                cluster.replica(NODE, "ap").snapshot(saved::complete);
                return saved.join();
            });
            cluster.stop(NODE);
            damageOffsetOfThirdBatch();
            cluster.start(NODE);
            KafkaFixture.awaitTopics(cluster, NODE);

            try (KafkaConsumer<String, String> consumer =
                    KafkaClients.of(cluster, NODE).consumer()) {
                consumer.assign(List.of(PARTITION));
                List<String> values = new ArrayList<>();
                assertThatThrownBy(() -> readToEnd(consumer, values))
                        .hasMessageContaining("corrupt message when fetching offset 2");
                assertThat(values).containsExactly("v0", "v1");

                consumer.seek(PARTITION, 3);
                readToEnd(consumer, values);
                assertThat(values).containsExactly("v0", "v1", "v3", "v4");
            }
        }
    }

    private static void readToEnd(KafkaConsumer<String, String> consumer, List<String> values) {
        Await.until("the consumer reaches the end", () -> {
            consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
            return values.contains("v4");
        });
    }

    private void damageOffsetOfThirdBatch() throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            Path segment = files.filter(file -> file.toString().matches(".*/topics/db-.*\\.log"))
                    .findFirst()
                    .orElseThrow();
            byte[] bytes = Files.readAllBytes(segment);
            bytes[bytes.length / 5 * 2 + 7] ^= 1;
            Files.write(segment, bytes);
        }
    }
}
