// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static io.meridian.kafka.RelocatedTopic.PARTITION;
import static io.meridian.kafka.RelocatedTopic.assertValues;
import static io.meridian.kafka.RelocatedTopic.files;
import static io.meridian.kafka.RelocatedTopic.numbers;
import static io.meridian.kafka.RelocatedTopic.poll;
import static io.meridian.kafka.RelocatedTopic.send;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.testkit.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A database with topics moves between groups and regions while Kafka's clients use it. */
@Tag("long")
final class TopicMoveIT {
    private static final String NODE = "ap-1";
    private static final String MOVE = "move-database?pause-ms=10000&name=default&to=";
    private static final ClusterPlan TWO_GROUPS =
            KafkaFixture.plan(new ClusterPlan(List.of("ap"), 1, 0, "").withGroups(2));
    private static final ClusterPlan TWO_REGIONS = KafkaFixture.plan(new ClusterPlan(List.of("ap", "eu"), 1, 0, ""));

    @TempDir
    private Path folder;

    /** Produces consecutive numbers, each of which must get itself as its offset. */
    private static final class Counter implements AutoCloseable {
        private final ExecutorService thread = Executors.newSingleThreadExecutor();
        private final AtomicBoolean isDone = new AtomicBoolean();
        private final Future<Integer> count;

        Counter(KafkaClients clients) throws ExecutionException, InterruptedException {
            KafkaProducer<String, String> producer = clients.producer();
            assertThat(send(producer, "0")).isZero();
            count = thread.submit(() -> {
                try (producer) {
                    int next = 1;
                    for (; !isDone.get(); next++) {
                        assertThat(send(producer, Integer.toString(next))).isEqualTo(next);
                    }
                    return next;
                }
            });
        }

        int stop() throws ExecutionException, InterruptedException {
            isDone.set(true);
            return count.get();
        }

        @Override
        public void close() {
            isDone.set(true);
            thread.close();
        }
    }

    @Test
    void clientsContinueThroughAMoveASplitAMergeAndASwitchover() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(TWO_REGIONS, folder);
                Operator operator = new Operator(cluster)) {
            RelocatedTopic.create(cluster, NODE, Map.of());
            KafkaClients clients = KafkaClients.of(cluster, NODE);
            KafkaClients readers = KafkaClients.of(cluster, "eu-1").with("isolation.level", "read_committed");
            try (Counter counter = new Counter(clients);
                    KafkaProducer<String, String> transaction = clients.with("transactional.id", "t")
                            .with("transaction.timeout.ms", 600_000)
                            .producer();
                    KafkaConsumer<String, String> member = readers.with("group.id", "g")
                            .with("enable.auto.commit", false)
                            .consumer()) {
                transaction.initTransactions();
                transaction.beginTransaction();
                transaction.send(new ProducerRecord<>("orders", "open")).get();
                member.subscribe(List.of(RelocatedTopic.NAME));
                List<String> read = new ArrayList<>(poll(member, 1));
                member.commitSync();

                for (String change : List.of(
                        MOVE + "eu/0&run=1",
                        "place-prefix?pause-ms=10000&name=default&prefix=ap:&to=ap/0&run=2",
                        MOVE + "ap/0&run=3",
                        "switch-over?group=ap/0&to=eu&run=4")) {
                    operator.runUntilDone(NODE, change);
                    assertThat(member.committed(Set.of(PARTITION)).values())
                            .as(change)
                            .map(OffsetAndMetadata::offset)
                            .containsExactly((long) read.size());
                    read.addAll(poll(member, 1));
                    member.commitSync();
                }

                int count = counter.stop();
                read.addAll(poll(member, count - read.size()));
                assertThat(read).isEqualTo(numbers(count));
                transaction.commitTransaction();
                member.subscribe(List.of("orders"));
                assertThat(poll(member, 1)).containsExactly("open");
                Await.until("the old files are gone", () -> files(cluster, NODE, "eu/0") == 0);
                assertValues(cluster, NODE, numbers(count));
            }
        }
    }

    @Test
    void theSwitchWaitsForTheSegmentsAndACanceledMoveLeavesNone() throws Exception {
        List<String> values = Collections.nCopies(30, "x".repeat(600_000));
        try (LocalCluster cluster = LocalCluster.start(TWO_GROUPS, folder);
                Operator operator = new Operator(cluster)) {
            RelocatedTopic.create(cluster, NODE, Map.of("segment.bytes", "1048576"));
            try (KafkaProducer<String, String> producer =
                    KafkaClients.of(cluster, NODE).producer()) {
                for (String value : values) {
                    send(producer, value);
                }
            }
            assertThat(operator.runUntilDone(NODE, MOVE + "ap/1&dry-run")).contains("bytes of topics");
            cluster.node(NODE).store().repair().limitRate(200_000);

            Await.until(
                    "the move waits for the records",
                    () -> operator.post(NODE, MOVE + "ap/1&run=1").body().contains("copying the records of topics")
                            && files(cluster, NODE, "ap/1") > 0);
            operator.runUntilDone(NODE, "cancel-move?run=2");
            Await.until("the copied files are gone", () -> files(cluster, NODE, "ap/1") == 0);
            assertValues(cluster, NODE, values);

            operator.post(NODE, MOVE + "ap/1&run=3");
            Await.until("the copy has started again", () -> files(cluster, NODE, "ap/1") > 0);
            cluster.kill(NODE);
            cluster.start(NODE);
            operator.runUntilDone(NODE, MOVE + "ap/1&run=3");
            Await.until("the old files are gone", () -> files(cluster, NODE, "ap/0") == 0);
            assertValues(cluster, NODE, values);
        }
    }

    @Test
    void theSourceKeepsItsSegmentsUntilTheTargetHasTheLastRecords() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(TWO_GROUPS, folder);
                Operator operator = new Operator(cluster)) {
            RelocatedTopic.create(cluster, NODE, Map.of());
            int count = moveWithStalledRepair(cluster, operator, NODE, "ap/1");

            Await.until(
                    "the doctor names the reason",
                    () -> operator.post(NODE, "doctor").body().contains("of group ap/1 has the records of its topics"));
            assertThat(operator.refusal(NODE, "discard-old-keys?name=default&accept-loss"))
                    .contains("must stay");
            assertValues(cluster, NODE, numbers(count));

            cluster.stop(NODE);
            cluster.start(NODE);
            Await.until("the old files are gone", () -> files(cluster, NODE, "ap/0") == 0);
            assertValues(cluster, NODE, numbers(count));
        }
    }

    @Test
    void aRegionThatLacksSegmentsKeepsTheOldOnesAndIsWarnedOfBeforeAFailover() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(TWO_REGIONS, folder);
                Operator operator = new Operator(cluster)) {
            RelocatedTopic.create(cluster, NODE, Map.of());
            // The move does not wait for a learner, whose one chunk may therefore hold a whole segment, but not two.
            KafkaRest.of(cluster, NODE).produce("other", 0, "x".repeat(1_000));
            int count = moveWithStalledRepair(cluster, operator, NODE, "eu/0");
            Await.until(
                    "the doctor names the region",
                    () -> operator.post(NODE, "doctor").body().contains("have the records of its topics: [ap]"));
            assertValues(cluster, NODE, numbers(count));

            cluster.kill("eu-1");
            assertThat(operator.runUntilDone(NODE, "fail-over?from=eu&to=ap&dry-run"))
                    .containsPattern("group eu/0: the source replica lacks [12] segments")
                    .contains("RECORDS MAY BE LOST");
            operator.runUntilDone(NODE, "fail-over?from=eu&to=ap&run=2&accept-loss");
            assertValues(cluster, NODE, numbers(count));
        }
    }

    /** Moves a busy topic while a node fetches one chunk, and then none for hours. Returns the number of records. */
    private static int moveWithStalledRepair(LocalCluster cluster, Operator operator, String node, String group)
            throws ExecutionException, InterruptedException {
        cluster.node(node).store().repair().limitRate(1);
        try (Counter counter = new Counter(KafkaClients.of(cluster, node))) {
            Await.until(
                    "the first chunk is large",
                    () -> cluster.replica(node, "ap").moveSource().topics(0).diskBytes() > 10_000);
            operator.runUntilDone(node, MOVE + group + "&run=1");
            return counter.stop();
        }
    }
}
