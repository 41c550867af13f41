// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.cluster.Placements;
import io.meridian.cluster.Tenants;
import io.meridian.cluster.Tenants.Tenant;
import io.meridian.engine.family.topic.TopicCommands;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.topic.TopicState;
import io.meridian.engine.topic.model.TopicLimits;
import io.meridian.kafka.compaction.Compactor;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.Topology;
import io.meridian.testkit.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compacted topics with real clients. */
@Tag("long")
class CompactionIT {
    private static final Map<String, String> EAGER =
            Map.of("cleanup.policy", "compact", "max.compaction.lag.ms", "1", "delete.retention.ms", "0");

    @RegisterExtension
    final KafkaFixture kafka = new KafkaFixture();

    @TempDir
    Path folder;

    private final String topic = KafkaFixture.unique("compacted");
    private final TopicPartition partition = new TopicPartition(topic, 0);

    private void create(KafkaClients clients, Map<String, String> configs) throws Exception {
        try (Admin admin = clients.admin()) {
            admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1).configs(configs)))
                    .all()
                    .get();
        }
    }

    private Future<RecordMetadata> send(KafkaProducer<String, String> producer, String key, @Nullable String value) {
        return producer.send(new ProducerRecord<>(topic, key, value));
    }

    /** Reads from the start until the consumer's position has reached the end. */
    private List<ConsumerRecord<String, String>> readAll(KafkaConsumer<String, String> consumer) {
        consumer.assign(List.of(partition));
        consumer.seek(partition, 0);
        long endOffset =
                Objects.requireNonNull(consumer.endOffsets(List.of(partition)).get(partition));
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        Await.until("the consumer reaches offset " + endOffset, () -> {
            consumer.poll(Duration.ofMillis(50)).forEach(records::add);
            return consumer.position(partition) >= endOffset;
        });
        return records;
    }

    private static KafkaConsumer<String, String> consumerOf(KafkaClients clients) {
        return clients.with("fetch.max.wait.ms", 20)
                .with("auto.offset.reset", "none")
                .consumer();
    }

    private void awaitContent(KafkaClients clients, String expected) {
        AtomicReference<String> read = new AtomicReference<>();
        try (KafkaConsumer<String, String> consumer = consumerOf(clients)) {
            Await.until(() -> "the topic has " + expected + " instead of " + read, () -> {
                read.set(readAll(consumer).stream()
                        .map(record -> record.offset() + ":" + record.key() + "=" + record.value() + " ")
                        .collect(Collectors.joining()));
                return expected.equals(read.get());
            });
        }
    }

    private String kcat(KafkaClients clients, String from) {
        return clients.kcat("", "-C", "-t", topic, "-e", "-q", "-o", from, "-f", "%o:%k=%s ")
                .output();
    }

    @Test
    void consumersReadThinnedBatchesOfEveryCodecAndReachAnEmptyEnd() throws Exception {
        KafkaClients clients = kafka.clients();
        create(clients, EAGER);
        for (String codec : List.of("none", "gzip", "snappy", "lz4", "zstd")) {
            try (KafkaProducer<String, String> producer = clients.with("compression.type", codec)
                    .with("linger.ms", 10_000)
                    .producer()) {
                var _ = send(producer, "gone", "1");
                var _ = send(producer, codec, "1");
                var _ = send(producer, "gone", "2");
            }
        }
        try (KafkaProducer<String, String> producer = clients.producer()) {
            send(producer, "gone", null).get();
        }

        String expected = "1:none=1 4:gzip=1 7:snappy=1 10:lz4=1 13:zstd=1 ";
        awaitContent(clients, expected);
        assertThat(kcat(clients, "beginning")).isEqualTo(expected);
        assertThat(kcat(clients, "8")).isEqualTo("10:lz4=1 13:zstd=1 ");
        assertThat(kcat(clients, "14")).isEmpty();
    }

    @Test
    void abortedRecordsGoAndLaterCommitsOfTheirProducerAreRead() throws Exception {
        KafkaClients clients = kafka.clients();
        create(clients, EAGER);
        try (KafkaProducer<String, String> producer =
                clients.with("transactional.id", topic).producer()) {
            producer.initTransactions();
            for (String record : List.of("a=kept", "a=aborted", "b=later")) {
                producer.beginTransaction();
                send(producer, record.substring(0, 1), record.substring(2)).get();
                if (record.endsWith("aborted")) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                }
            }
        }

        String expected = "0:a=kept 4:b=later ";
        awaitContent(clients, expected);
        awaitContent(clients.with("isolation.level", "read_committed"), expected);
        assertThat(kcat(clients, "beginning")).isEqualTo(expected);
    }

    @Test
    void readersInAnotherRegionMissNoKeyWhileSegmentsAreSwappedAndTheLeaderDies() throws Exception {
        ClusterPlan plan = KafkaFixture.plan(new ClusterPlan(List.of("ap", "eu"), 3, 0, ""))
                .with("  compaction-bytes-per-second: 2MiB");
        try (LocalCluster cluster = LocalCluster.start(plan, folder)) {
            plan.nodes().forEach(node -> KafkaFixture.awaitTopics(cluster, node));
            KafkaClients clients = KafkaClients.of(cluster, "eu-1");
            create(clients, EAGER);
            Map<String, Long> latest = new HashMap<>();
            try (KafkaProducer<String, String> producer = clients.producer();
                    KafkaConsumer<String, String> consumer = consumerOf(clients)) {
                for (int round = 0; round < 3; round++) {
                    latest.putAll(produce(producer, 300 * round));
                    if (round == 1) {
                        String leader = cluster.awaitLeader("ap");
                        Await.until("a segment is staged", () -> hasStagedSegment(cluster, leader, "ap"));
                        cluster.kill(leader);
                    }
                    awaitOneRecordPerKey(consumer, latest);
                }
            }
            Await.until("nothing is staged", () -> !hasStagedSegment(cluster, "eu-1", "ap"));
        }
    }

    @Test
    void aDatabaseThatSurvivesARegionIsCompactedDuringAnOutage() throws Exception {
        ClusterPlan plan = KafkaFixture.plan(
                ClusterPlan.threeRegions(2).withRoundTripMillis(0).with(Tenants.TOKEN_KEY));
        try (LocalCluster cluster = LocalCluster.start(plan, folder)) {
            Placements placements = new Placements(cluster, "ap-1");
            Tenant tenant = placements.createDedicated("shop", "ap", "eu", "us");
            placements.change(tenant, placement -> placement.setSurvivesRegion(true));
            assertThat(placements.awaitPlaced(tenant).survivesRegion()).isTrue();
            Topology now = cluster.node("ap-1").topology();
            NodeId learner = now.findGroup(GroupId.parse(placements.groupOf(tenant)))
                    .orElseThrow()
                    .learners()
                    .getFirst();
            plan.nodesOf(now.regionOf(learner.name()).orElseThrow().name()).forEach(cluster::kill);

            KafkaClients clients = SaslUser.of(tenant).on(KafkaClients.of(cluster, "ap-1"), SaslUser.PLAIN);
            create(clients, EAGER);
            try (KafkaProducer<String, String> producer = clients.producer();
                    KafkaConsumer<String, String> consumer = consumerOf(clients)) {
                awaitOneRecordPerKey(consumer, produce(producer, 0));
            }
        }
    }

    @Test
    void theNewGroupFinishesAPassThatAMoveHasInterrupted() throws Exception {
        ClusterPlan plan = KafkaFixture.plan(new ClusterPlan(List.of("ap", "eu"), 1, 0, ""))
                .with("  compaction-bytes-per-second: 2MiB");
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Operator operator = new Operator(cluster)) {
            KafkaFixture.awaitTopics(cluster, "ap-1");
            KafkaClients clients = KafkaClients.of(cluster, "ap-1");
            create(clients, EAGER);
            try (KafkaProducer<String, String> producer = clients.producer();
                    KafkaConsumer<String, String> consumer = consumerOf(clients)) {
                Map<String, Long> latest = produce(producer, 0);
                Await.until("a segment is staged", () -> hasStagedSegment(cluster, "ap-1", "ap"));

                operator.runUntilDone("ap-1", "move-database?pause-ms=10000&name=default&to=eu/0&run=1");

                awaitOneRecordPerKey(consumer, latest);
            }
            Await.until("nothing is staged", () -> !hasStagedSegment(cluster, "eu-1", "eu"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void segmentsAreReplacedOnlyOnceEachRegionHasTheNewOneOrTheQuotaIsShort(boolean isShort) throws Exception {
        ClusterPlan plan = KafkaFixture.plan(new ClusterPlan(List.of("ap", "eu"), 1, 0, ""))
                .with("  disk-bytes-max: " + (isShort ? "1100KiB" : "1GiB"));
        try (LocalCluster cluster = LocalCluster.start(plan, folder)) {
            KafkaFixture.awaitTopics(cluster, "ap-1");
            KafkaClients clients = KafkaClients.of(cluster, "ap-1");
            create(clients, Map.of("cleanup.policy", "compact", "min.compaction.lag.ms", "3600000"));
            try (KafkaProducer<String, String> producer = clients.producer();
                    KafkaConsumer<String, String> consumer = consumerOf(clients);
                    Admin admin = clients.admin()) {
                Map<String, Long> latest = produce(producer, 0);
                cluster.cut("ap", "eu");
                admin.incrementalAlterConfigs(Map.of(
                                new ConfigResource(ConfigResource.Type.TOPIC, topic),
                                List.of(set("min.compaction.lag.ms", "0"), set("max.compaction.lag.ms", "1"))))
                        .all()
                        .get();

                if (!isShort) {
                    Await.until("a run ends", () -> hasEndedARun(cluster));
                    assertThat(readAll(consumer)).hasSize(1_000);
                    cluster.endCuts();
                }

                awaitOneRecordPerKey(consumer, latest);
            }
        }
    }

    private static AlterConfigOp set(String name, String value) {
        return new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
    }

    private static boolean hasEndedARun(LocalCluster cluster) {
        Compactor.Stats stats = cluster.node("ap-1").kafka().compactor().stats();
        return stats.runs() + stats.failures() > 0;
    }

    /** Reads the partition again and again. Each time, it must have the latest record of every key. */
    private void awaitOneRecordPerKey(KafkaConsumer<String, String> consumer, Map<String, Long> latest) {
        Await.until("each key has one record", () -> {
            List<ConsumerRecord<String, String>> records = readAll(consumer);
            Map<String, Long> read = new HashMap<>();
            records.forEach(record -> read.put(record.key(), record.offset()));
            assertThat(read).isEqualTo(latest);
            return records.size() == latest.size();
        });
    }

    /** Writes each of 500 keys twice, and returns their latest offsets. */
    private Map<String, Long> produce(KafkaProducer<String, String> producer, int firstKey) throws Exception {
        Map<String, Future<RecordMetadata>> sent = new HashMap<>();
        for (int i = 0; i < 1_000; i++) {
            String key = "k" + (firstKey + i % 500);
            sent.put(key, send(producer, key, "v".repeat(1_000)));
        }
        Map<String, Long> offsets = new HashMap<>();
        for (Map.Entry<String, Future<RecordMetadata>> each : sent.entrySet()) {
            offsets.put(each.getKey(), each.getValue().get().offset());
        }
        return offsets;
    }

    private static boolean hasStagedSegment(LocalCluster cluster, String node, String home) {
        return cluster.replica(node, home)
                .tryCompute(
                        0,
                        keys -> TopicCommands.stateOf(keys, TopicLimits.DEFAULT)
                                .tables()
                                .find(Segment.TABLE, TopicState.STAGED_SEGMENT)
                                .isPresent())
                .orElse(false);
    }
}
