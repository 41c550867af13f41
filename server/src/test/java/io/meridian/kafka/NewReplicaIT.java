// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.segment.BatchBuilder;
import io.meridian.engine.segment.BatchHeader;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.segment.SegmentReader;
import io.meridian.engine.topic.Append;
import io.meridian.engine.topic.ReadPartitions;
import io.meridian.engine.topic.model.Topic;
import io.meridian.kafka.api.TopicSession;
import io.meridian.server.testing.Await;
import io.meridian.server.testing.Client;
import io.meridian.server.testing.ClusterPlan;
import io.meridian.server.testing.LocalCluster;
import io.meridian.server.testing.Operator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads and an operator's commands, while replicas lack segments. */
@Tag("long")
final class NewReplicaIT {
    private static final TopicPartition PARTITION = new TopicPartition("clicks", 0);

    /** Two records fit into a segment. */
    private static final String PADDING = ".".repeat(400_000);

    private static final String SLOW_REPAIR = "\nraft.repair-bytes-per-second: 1KiB\n";

    @TempDir
    Path folder;

    @Test
    void aLearnerThatInstallsASnapshotServesReadsAtOnceAndTakesOverOnlyWithAllSegments() throws Exception {
        ClusterPlan plan = KafkaFixture.plan(new ClusterPlan(List.of("us", "eu"), 1, 0, ""));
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
            assertReads(cluster, "eu-1", 0, 9);
            awaitText(operator, "topology", "repairing");
            String switchover = "switch-over?group=us/0&to=eu";
            awaitText(operator, switchover, "has all segments of topics: node eu-1 lacks");

            cluster.stop("eu-1");
            cluster.editConfiguration("eu-1", text -> text);
            cluster.start("eu-1");
            operator.runUntilDone("us-1", switchover);
            cluster.stop("us-1");
            assertReads(cluster, "eu-1", 0, 9);
        }
    }

    @Test
    void theDoctorNamesALostSegmentAndDeletingItsRecordsLetsANodeLeave() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(KafkaFixture.plan(ClusterPlan.oneRegion(2)), folder);
                Operator operator = new Operator(cluster)) {
            createTopic(cluster);
            operator.runUntilDone("us-1", "demote?name=us-2");
            produce(cluster, 0, 2);
            Await.until("both nodes have the file", () -> segmentFiles().size() == 2);
            List<Path> first = segmentFiles();
            produce(cluster, 2, 3);
            assertReads(cluster, "us-2", 2, 3);
            for (Path file : first) {
                Files.delete(file);
            }

            awaitText(operator, "verify?run=1", "of which no reachable node has 1");
            awaitText(operator, "doctor", "from offset 0 to 1 of partition 0 of topic clicks of database default");
            awaitText(operator, "remove-node?name=us-2", "give up the records with DeleteRecords");

            try (Admin admin = KafkaClients.of(cluster, "us-1").admin()) {
                admin.deleteRecords(Map.of(PARTITION, RecordsToDelete.beforeOffset(2)))
                        .all()
                        .get();
            }
            operator.runUntilDone("us-1", "remove-node?name=us-2");
            assertReads(cluster, "us-1", 2, 3);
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
        try (Admin admin = KafkaClients.of(cluster, "us-1").admin()) {
            NewTopic topic = new NewTopic(PARTITION.topic(), 1, (short) 1).configs(Map.of("segment.bytes", "1048576"));
            admin.createTopics(List.of(topic)).all().get();
        }
    }

    private static void produce(LocalCluster cluster, int from, int to) {
        for (int i = from; i < to; i++) {
            Bytes batch = new BatchBuilder(System.currentTimeMillis())
                    .add(null, Bytes.of("<" + i + ">" + PADDING), List.of())
                    .build();
            Append append = new Append(List.of(new Append.Batch(
                    PARTITION.topic(), 0, batch, true, BatchHeader.of(batch).maxTimestamp())));
            assertThat(HandlerPort.inSession(cluster, "us-1", session -> session.write(append))
                            .join()
                            .getFirst()
                            .refusal())
                    .isEmpty();
        }
    }

    /** Reads each record of a range of offsets, as a fetch on the node does. */
    private static void assertReads(LocalCluster cluster, String node, int from, int to) {
        KafkaFixture.awaitTopics(cluster, node);
        for (int i = from; i < to; i++) {
            long offset = i;
            String[] batch = {""};
            Await.until(node + " has offset " + offset, () -> {
                batch[0] = HandlerPort.inSession(cluster, node, session -> read(session, offset))
                        .exceptionally(_ -> "")
                        .join();
                return !batch[0].isEmpty();
            });
            assertThat(batch[0]).contains("<" + offset + ">" + PADDING);
        }
    }

    private static String read(TopicSession session, long offset) {
        var position = new ReadPartitions.Position(Topic.Ref.of(PARTITION.topic()), 0, offset);
        Segment segment = session.read(new ReadPartitions(List.of(position)))
                .getFirst()
                .segments()
                .getFirst();
        try {
            return session.segments()
                    .read(session.locate(segment), new SegmentReader.Range(offset, Long.MAX_VALUE, 1, true))
                    .toString();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Takes two snapshots, because the log is retained back to the last but one. */
    private static void compactLog(LocalCluster cluster) throws IOException {
        try (Client client = cluster.client("us-1")) {
            for (int i = 0; i < 2; i++) {
                client.run("SET turn " + i);
                Await.until("a snapshot is saved", () -> {
                    CompletableFuture<Boolean> saved = new CompletableFuture<>();
                    cluster.replica("us-1", "us").snapshot(saved::complete);
                    return saved.join();
                });
            }
        }
    }
}
