// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.cluster.Placements;
import io.meridian.cluster.Tenants;
import io.meridian.cluster.Tenants.Tenant;
import io.meridian.store.Replica;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Java's clients and an operator, while replicas lack segments. */
@Tag("long")
final class NewReplicaIT {
    private static final TopicPartition PARTITION = new TopicPartition("clicks", 0);

    /** Two records fit into a segment. */
    private static final String PADDING = ".".repeat(400_000);

    private static final String SLOW_REPAIR = "\nraft.repair-bytes-per-second: 1KiB\n";

    @TempDir
    Path folder;

    @Test
    void aNewLearnerServesConsumersAtOnceAndTakesOverOnlyWithAllSegments() throws Exception {
        ClusterPlan plan =
                KafkaFixture.plan(new ClusterPlan(List.of("us", "eu"), 1, 0, "raft: {retained-log-bytes: 0}\n"));
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Operator operator = new Operator(cluster)) {
            createTopic(cluster);
            cluster.stop("eu-1");
            produce(cluster, 0, 7);
            compactLog(cluster);
            cluster.editConfiguration("eu-1", text -> text + SLOW_REPAIR);
            cluster.start("eu-1");
            produce(cluster, 7, 9);

            awaitText(operator, "doctor", "segments-missing");
            assertThat(consume(cluster, "eu-1", 9))
                    .isEqualTo(IntStream.range(0, 9).boxed().toList());
            awaitText(operator, "topology", "repairing");
            String switchover = "switch-over?group=us/0&to=eu";
            awaitText(operator, switchover, "has all segments of topics: node eu-1 lacks");

            cluster.stop("eu-1");
            cluster.editConfiguration("eu-1", text -> text.replace(SLOW_REPAIR, ""));
            cluster.start("eu-1");
            operator.runUntilDone("us-1", switchover);
            cluster.stop("us-1");
            assertThat(consume(cluster, "eu-1", 9))
                    .isEqualTo(IntStream.range(0, 9).boxed().toList());
        }
    }

    @Test
    void theDoctorNamesALostSegmentAndDeletingItsRecordsLetsANodeLeave() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(KafkaFixture.plan(ClusterPlan.oneRegion(2)), folder);
                Operator operator = new Operator(cluster)) {
            createTopic(cluster);
            operator.runUntilDone("us-1", "demote?name=us-2");
            produce(cluster, 0, 2);
            Await.until(
                    "both nodes have the records",
                    () -> consume(cluster, "us-2", 2).size() == 2
                            && segmentFiles().size() == 2);
            List<Path> first = segmentFiles();
            produce(cluster, 2, 3);
            compactLog(cluster);
            for (Path file : first) {
                Files.delete(file);
            }

            awaitText(operator, "verify?run=1", "of which no reachable node has 1");
            awaitText(operator, "doctor", "from offset 0 to 1 of partition 0 of topic clicks of database default");
            awaitText(operator, "remove-node?name=us-2", "take the files from a backup");

            try (Admin admin = KafkaClients.of(cluster, "us-1").admin()) {
                admin.deleteRecords(Map.of(PARTITION, RecordsToDelete.beforeOffset(2)))
                        .all()
                        .get();
            }
            operator.runUntilDone("us-1", "remove-node?name=us-2");
            assertThat(consume(cluster, "us-1", 1)).containsExactly(2);
        }
    }

    @Test
    void aChangeToSurviveARegionEndsOnlyOnceMostVotersHaveTheSegments() throws Exception {
        ClusterPlan plan = KafkaFixture.plan(
                new ClusterPlan(List.of("us", "eu", "ap"), 1, 0, "raft: {retained-log-bytes: 0}" + SLOW_REPAIR)
                        .with(Tenants.TOKEN_KEY));
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Operator operator = new Operator(cluster)) {
            Placements placements = new Placements(cluster, "us-1");
            Tenant tenant = placements.createDedicated("shop", "us");
            KafkaClients clients = SaslUser.of(tenant).on(KafkaClients.of(cluster, "us-1"), SaslUser.PLAIN);
            createTopic(clients);
            Replica leader = cluster.node("us-1")
                    .store()
                    .replica(placements.groupOf(tenant))
                    .orElseThrow();
            for (int i = 0; i < 2; i++) {
                produce(clients, 4 * i, 4 * i + 4);
                saveSnapshot(leader);
            }

            placements.change(
                    tenant,
                    placement ->
                            placement.addAllReadRegions(List.of("ap", "eu")).setSurvivesRegion(true));
            awaitText(operator, "doctor", "is still copying to its new voters");
            assertThat(placements.locationOf(tenant).modifyingState()).isNotEmpty();

            cluster.stop("eu-1");
            cluster.editConfiguration("eu-1", text -> text.replace(SLOW_REPAIR, "\n"));
            cluster.start("eu-1");
            assertThat(placements.awaitPlaced(tenant).survivesRegion()).isTrue();
            cluster.kill("us-1");
            assertThat(consume(SaslUser.of(tenant).on(KafkaClients.of(cluster, "eu-1"), SaslUser.PLAIN), 8))
                    .hasSize(8);
        }
    }

    private List<Path> segmentFiles() {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(file -> file.toString().matches(".*/topics/db-.*"))
                    .toList();
        } catch (IOException failed) {
            throw new AssertionError(failed);
        }
    }

    private static void awaitText(Operator operator, String operation, String part) {
        String[] last = {""};
        Await.until(() -> operation + " says '" + part + "'; last answer: " + last[0], () -> {
            last[0] = operator.post("us-1", operation).body();
            return last[0].contains(part);
        });
    }

    private static void createTopic(LocalCluster cluster) throws Exception {
        KafkaFixture.awaitTopics(cluster, "us-1");
        createTopic(KafkaClients.of(cluster, "us-1"));
    }

    private static void createTopic(KafkaClients clients) throws Exception {
        try (Admin admin = clients.admin()) {
            NewTopic topic = new NewTopic(PARTITION.topic(), 1, (short) 1).configs(Map.of("segment.bytes", "1048576"));
            admin.createTopics(List.of(topic)).all().get();
        }
    }

    private static void produce(LocalCluster cluster, int from, int to) throws Exception {
        produce(KafkaClients.of(cluster, "us-1"), from, to);
    }

    private static void produce(KafkaClients clients, int from, int to) throws Exception {
        try (KafkaProducer<String, String> producer =
                clients.with("enable.idempotence", false).producer()) {
            for (int i = from; i < to; i++) {
                producer.send(new ProducerRecord<>(PARTITION.topic(), Integer.toString(i), PADDING))
                        .get();
            }
        }
    }

    /** Returns the keys of the first records, each of which must be its offset. */
    private static List<Integer> consume(LocalCluster cluster, String node, int count) {
        return consume(KafkaClients.of(cluster, node), count);
    }

    private static List<Integer> consume(KafkaClients clients, int count) {
        List<Integer> keys = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer = clients.consumer()) {
            consumer.assign(List.of(PARTITION));
            Await.until(() -> count + " records are read; so far: " + keys, () -> {
                consumer.poll(Duration.ofMillis(200)).forEach(record -> {
                    assertThat(record.key()).isEqualTo(Long.toString(record.offset()));
                    keys.add(Integer.valueOf(record.key()));
                });
                return keys.size() >= count;
            });
        }
        return keys;
    }

    /** Takes two snapshots, because the log is retained back to the last but one. */
    private static void compactLog(LocalCluster cluster) throws IOException {
        try (Client client = cluster.client("us-1")) {
            for (int i = 0; i < 2; i++) {
                client.run("SET turn " + i);
                saveSnapshot(cluster.replica("us-1", "us"));
            }
        }
    }

    private static void saveSnapshot(Replica replica) {
        Await.until("a snapshot is saved", () -> {
            CompletableFuture<Boolean> saved = new CompletableFuture<>();
            replica.snapshot(saved::complete);
            return saved.join();
        });
    }
}
