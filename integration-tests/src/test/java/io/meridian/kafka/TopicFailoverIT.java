// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static io.meridian.kafka.RelocatedTopic.NAME;
import static io.meridian.kafka.RelocatedTopic.PARTITION;
import static io.meridian.kafka.RelocatedTopic.assertValues;
import static io.meridian.kafka.RelocatedTopic.poll;
import static io.meridian.kafka.RelocatedTopic.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.Operator;
import io.meridian.engine.Bytes;
import io.meridian.engine.segment.BatchBuilder;
import io.meridian.engine.segment.BatchHeader;
import io.meridian.engine.topic.Append;
import io.meridian.store.Replica;
import io.meridian.store.files.IdentityFile;
import io.meridian.store.log.Folders;
import io.meridian.store.lost.LostFolder;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What Kafka's clients and the operator see of records that a forced failover has lost. */
@Tag("long")
final class TopicFailoverIT {
    private static final String SETTINGS = "raft: {election: 700ms, retained-log-bytes: 0}\n";
    /** A missed move then stands even if its source has accepted writes. */
    private static final String AT_LEVEL_3 = SETTINGS.replace("{", "{level-max: 3, ");

    private static final long PRODUCER = 7;

    @TempDir
    private Path folder;

    @Test
    void aConsumerDetectsTheTruncationAndTheLostRecordsAreReplayedOnce() throws Exception {
        ClusterPlan plan = KafkaFixture.plan(new ClusterPlan(List.of("ap", "eu"), 1, 0, SETTINGS));
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Operator operator = new Operator(cluster)) {
            RelocatedTopic.create(cluster, "ap-1", Map.of());
            KafkaClients old = KafkaClients.of(cluster, "ap-1");
            try (KafkaProducer<String, String> producer = old.producer();
                    KafkaConsumer<String, String> consumer =
                            old.with("auto.offset.reset", "none").consumer()) {
                send(producer, "kept");
                assertValues(cluster, "eu-1", List.of("kept"));
                cluster.cut("ap", "eu");
                send(producer, "lost-1");
                send(producer, "lost-2");
                consumer.assign(List.of(PARTITION));
                consumer.seek(PARTITION, 0);
                assertThat(poll(consumer, 3)).containsExactly("kept", "lost-1", "lost-2");
                try (Admin admin = old.admin()) {
                    admin.deleteRecords(Map.of(PARTITION, RecordsToDelete.beforeOffset(1)))
                            .all()
                            .get();
                }

                operator.runUntilDone("eu-1", "fail-over?from=ap&to=eu&run=1&accept-loss");
                try (KafkaProducer<String, String> other =
                        KafkaClients.of(cluster, "eu-1").producer()) {
                    for (String value : List.of("new-1", "new-2", "new-3")) {
                        send(other, value);
                    }
                }
                cluster.endCuts();
                Await.until(
                        "the old leader has rejoined",
                        () -> cluster.isServing("ap-1")
                                && operator.post("eu-1", "doctor")
                                        .body()
                                        .contains("may await a replay, see set-aside"));
                cluster.awaitServing();
                assertValues(cluster, "ap-1", List.of("kept", "new-1", "new-2", "new-3"));

                assertThatThrownBy(() -> poll(consumer, 1))
                        .isInstanceOfSatisfying(
                                LogTruncationException.class,
                                truncated -> assertThat(
                                                truncated.divergentOffsets().values())
                                        .map(OffsetAndMetadata::offset)
                                        .containsExactly(1L));
                assertThat(send(producer, "after")).isEqualTo(4);
            }

            assertThat(operator.runUntilDone("ap-1", "replay-lost?run=2&dry-run"))
                    .contains("2 TOPIC Produce", "1 TOPIC DeleteRecords (cannot be replayed)");
            assertThat(operator.runUntilIncomplete("ap-1", "replay-lost?run=3")).contains("replayed 2 writes");
            operator.runUntilIncomplete("ap-1", "replay-lost?run=4");
            assertValues(cluster, "eu-1", List.of("kept", "new-1", "new-2", "new-3", "after", "lost-1", "lost-2"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void membersJoinAgainAndContinueFromTheSurvivingOffsets(String protocol) throws Exception {
        ClusterPlan plan = KafkaFixture.plan(new ClusterPlan(List.of("ap", "eu"), 1, 0, SETTINGS));
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Operator operator = new Operator(cluster)) {
            RelocatedTopic.create(cluster, "ap-1", Map.of());
            KafkaRest rest = KafkaRest.of(cluster, "ap-1");
            rest.produce(NAME, 0, "kept");
            KafkaClients members = KafkaClients.of(cluster, "ap-1")
                    .with("group.protocol", protocol)
                    .with("enable.auto.commit", "false");
            if (protocol.equals("classic")) {
                members = members.with("session.timeout.ms", "300000");
            }
            try (KafkaConsumer<String, String> consumer =
                            members.with("group.id", "g").consumer();
                    KafkaConsumer<String, String> ofLostGroup =
                            members.with("group.id", "lost").consumer()) {
                consumer.subscribe(List.of(NAME));
                assertThat(poll(consumer, 1)).containsExactly("kept");
                consumer.commitSync();
                rest.produce(NAME, 0, "last");
                assertValues(cluster, "eu-1", List.of("kept", "last"));
                cluster.cut("ap", "eu");
                rest.produce(NAME, 0, "lost");
                assertThat(poll(consumer, 2)).containsExactly("last", "lost");
                ofLostGroup.subscribe(List.of(NAME));
                assertThat(poll(ofLostGroup, 3)).containsExactly("kept", "last", "lost");
                operator.runUntilDone("eu-1", "fail-over?from=ap&to=eu&run=1&accept-loss");
                KafkaRest.of(cluster, "eu-1").produce(NAME, 0, "new");
                cluster.endCuts();
                Await.until(
                        "the old leader has rejoined",
                        () -> cluster.isServing("ap-1")
                                && operator.post("eu-1", "doctor").body().contains("set-aside"));
                cluster.awaitServing();

                // A member with KIP-848 may have joined again already, in the background.
                if (protocol.equals("classic")) {
                    assertCannotCommit(consumer);
                    assertCannotCommit(ofLostGroup);
                }
                awaitSuffix(consumer, List.of("last", "new"));
                awaitSuffix(ofLostGroup, List.of("kept", "last", "new"));
            }
        }
    }

    /** Like many applications, it passes no leader epoch. */
    private static void assertCannotCommit(KafkaConsumer<String, String> member) {
        assertThatThrownBy(() -> member.commitSync(Map.of(PARTITION, new OffsetAndMetadata(3))))
                .isInstanceOf(CommitFailedException.class);
    }

    /** A member may detect the truncation, and read on from there, before it learns that it must join again. */
    private static void awaitSuffix(KafkaConsumer<String, String> member, List<String> suffix) {
        List<String> values = new ArrayList<>();
        while (!values.contains(suffix.getFirst()) || !values.getLast().equals(suffix.getLast())) {
            values.addAll(poll(member, 1));
        }
        assertThat(values).endsWith(suffix.toArray(String[]::new));
        member.commitSync();
    }

    @Test
    void theReplaySkipsAResentBatchAndWarnsOfOneThatMayHaveBeenResent() throws Exception {
        ClusterPlan plan = KafkaFixture.plan(new ClusterPlan(List.of("ap", "eu"), 1, 0, SETTINGS));
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Operator operator = new Operator(cluster)) {
            RelocatedTopic.create(cluster, "ap-1", Map.of());
            long millis = System.currentTimeMillis();
            append(cluster, "ap-1", batchOf(millis, "kept").from(PRODUCER, 0, 0));
            assertValues(cluster, "eu-1", List.of("kept"));
            cluster.cut("ap", "eu");
            append(cluster, "ap-1", batchOf(millis + 1, "lost").from(PRODUCER, 0, 1));
            append(cluster, "ap-1", batchOf(millis + 2, "resent").from(PRODUCER, 0, 2));
            append(cluster, "ap-1", batchOf(millis + 3, "merged").from(PRODUCER, 0, 3));

            operator.runUntilDone("eu-1", "fail-over?from=ap&to=eu&run=1&accept-loss");
            append(cluster, "eu-1", batchOf(millis + 2, "resent").from(PRODUCER, 1, 0));
            append(cluster, "eu-1", batchOf(millis + 3, "merged", "new").from(PRODUCER, 1, 1));
            cluster.endCuts();
            Await.until(
                    "the old leader has rejoined",
                    () -> cluster.isServing("ap-1")
                            && operator.post("eu-1", "doctor").body().contains("set-aside"));
            cluster.awaitServing();

            assertThat(operator.runUntilDone("ap-1", "replay-lost?run=2"))
                    .contains("offsets 5 to 5 of partition 0 of topic clicks may be duplicates", "1 batches of Kafka");
            assertValues(cluster, "eu-1", List.of("kept", "resent", "merged", "new", "lost", "merged"));
        }
    }

    @Test
    void onlyTheRecordsOfCommittedTransactionsAreReplayedOnRequest() throws Exception {
        ClusterPlan plan = KafkaFixture.plan(new ClusterPlan(List.of("ap", "eu"), 1, 0, SETTINGS));
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Operator operator = new Operator(cluster)) {
            RelocatedTopic.create(cluster, "ap-1", Map.of());
            try (KafkaProducer<String, String> producer = KafkaClients.of(cluster, "ap-1")
                    .with("transactional.id", "payments")
                    .producer()) {
                producer.initTransactions();
                producer.beginTransaction();
                send(producer, "first-half");
                assertValues(cluster, "eu-1", List.of("first-half"));
                cluster.cut("ap", "eu");
                send(producer, "second-half");
                producer.commitTransaction();
                producer.beginTransaction();
                send(producer, "aborted");
                producer.abortTransaction();
                producer.beginTransaction();
                send(producer, "debit");
                send(producer, "credit");
                producer.commitTransaction();
                producer.beginTransaction();
                send(producer, "open");
            }
            operator.runUntilDone("eu-1", "fail-over?from=ap&to=eu&run=1&accept-loss");
            cluster.endCuts();
            Await.until(
                    "the old leader has rejoined",
                    () -> cluster.isServing("ap-1")
                            && operator.post("eu-1", "doctor").body().contains("set-aside"));
            cluster.awaitServing();

            assertThat(operator.runUntilIncomplete("ap-1", "replay-lost?run=2"))
                    .contains("replayed 0 writes", "1 writes need --include transaction:", "payments");

            // As if version 0.3.0 had run after a rollback: it records the writes that fail as replayed.
            Path lost =
                    LostFolder.allIn(folder.resolve("ap-1/store")).getFirst().path();
            new IdentityFile(lost, "replayed").write(Map.of("database-0", "100"));
            String replay = "replay-lost?database=default&include=transaction&run=";
            assertThat(operator.runUntilIncomplete("ap-1", replay + 3)).contains("replayed 1 writes", "payments");
            assertThat(operator.runUntilIncomplete("ap-1", replay + 4)).contains("replayed 0 writes", "payments");
            // As if the node had crashed before it recorded its progress.
            Files.delete(lost.resolve("replayed"));
            assertThat(operator.runUntilIncomplete("ap-1", replay + 5)).contains("replayed 1 writes");
            assertValues(cluster, "eu-1", List.of("first-half", "debit", "credit"));
            assertThat(Files.readAllLines(lost.resolve("database-0-held-records.jsonl")))
                    .hasSize(1);
        }
    }

    private static BatchBuilder batchOf(long millis, String... values) {
        BatchBuilder batch = new BatchBuilder(millis);
        Stream.of(values).map(Bytes::of).forEach(value -> batch.add(value, value, List.of()));
        return batch;
    }

    @Test
    void recordsThatOnlyTheOldLogHasAreRecovered() throws Exception {
        ClusterPlan plan = KafkaFixture.plan(new ClusterPlan(List.of("ap", "eu"), 3, 0, SETTINGS));
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Operator operator = new Operator(cluster)) {
            RelocatedTopic.create(cluster, "ap-1", Map.of());
            try (KafkaProducer<String, String> producer =
                    KafkaClients.of(cluster, "ap-1").producer()) {
                send(producer, "first");
            }
            assertValues(cluster, "ap-1", List.of("first"));
            List<String> survivors = List.of("eu-1", "eu-2", "eu-3");
            for (String node : survivors) {
                assertValues(cluster, node, List.of("first"));
                Await.until("a snapshot is saved", () -> snapshot(cluster.replica(node, "ap")));
            }
            // The learners have skipped the records, and a power loss undoes the voters' unsynced files.
            cluster.kill("ap-1", "ap-2", "ap-3", "eu-1", "eu-2", "eu-3");
            try (Stream<Path> files = Files.walk(folder)) {
                for (Path segments :
                        files.filter(file -> file.endsWith("segments")).toList()) {
                    Folders.deleteAll(segments);
                }
            }
            for (String node : survivors) {
                cluster.start(node);
            }
            operator.runUntilDone("eu-1", "fail-over?from=ap&to=eu&run=1&accept-loss");

            // Without a majority, it cannot apply its log before it is set aside.
            cluster.start("ap-1");

            assertValues(cluster, "eu-1", List.of("first"));
        }
    }

    private static void append(LocalCluster cluster, String node, BatchBuilder batch) {
        Bytes bytes = batch.build();
        Append append = new Append(List.of(
                new Append.Batch(NAME, 0, bytes, false, BatchHeader.of(bytes).maxTimestamp())));
        assertThat(HandlerPort.inSession(cluster, node, session -> session.write(append))
                        .join()
                        .getFirst()
                        .refusal())
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theRecordsOfASourceThatMissedTheSwitchAreKeptAndTheEpochDoesNotFall(boolean isLogCompacted) throws Exception {
        ClusterPlan plan = KafkaFixture.plan(new ClusterPlan(List.of("ap", "eu", "us"), 1, 0, AT_LEVEL_3));
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Operator operator = new Operator(cluster)) {
            missTheSwitch(cluster, operator);
            try (KafkaProducer<String, String> producer =
                    KafkaClients.of(cluster, "us-1").producer()) {
                send(producer, "missed");
                for (int i = 0; isLogCompacted && i < 2; i++) {
                    send(producer, "filler");
                    Await.until("a snapshot is saved", () -> snapshot(cluster.replica("us-1", "ap")));
                }
            }
            int seen = cluster.replica("us-1", "ap").moveSource().topics(0).epoch();

            cluster.start("eu-1");

            Await.until(
                    "the new owner's epoch is at least the one that clients have seen",
                    () -> cluster.replica("eu-1", "eu").moveSource().topics(0).epoch() >= seen);
            assertThat(seen).isPositive();
            if (isLogCompacted) {
                assertThat(Files.readAllLines(oldRecordsOf("us-1")))
                        .hasSize(3)
                        .first(STRING)
                        .startsWith("{\"topic\":\"clicks\",\"partition\":0,\"baseOffset\":1,\"batchBase64\":");
            } else {
                assertThat(operator.runUntilDone("us-1", "replay-lost?run=3")).contains("replayed 1 writes");
                assertValues(cluster, "eu-1", List.of("early", "new-1", "new-2", "missed"));
            }
        }
    }

    @Test
    void recordsAfterAFailoverOutrankAMissedMove() throws Exception {
        ClusterPlan plan = KafkaFixture.plan(new ClusterPlan(List.of("ap", "eu", "us"), 1, 0, SETTINGS));
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Operator operator = new Operator(cluster)) {
            missTheSwitch(cluster, operator);
            try (KafkaProducer<String, String> producer =
                    KafkaClients.of(cluster, "us-1").producer()) {
                send(producer, "survivor");
            }
            int seen = cluster.replica("us-1", "ap").moveSource().topics(0).epoch();

            cluster.start("eu-1");

            Await.until(
                    "the target has reported where it diverged",
                    () -> cluster.replica("us-1", "ap").moveSource().topics(0).epoch() > seen);
            assertValues(cluster, "eu-1", List.of("early", "survivor"));
            // One is in the node's old replica of the source, and one in the target.
            assertThat(operator.runUntilDone("eu-1", "replay-lost?run=3")).contains("replayed 2 writes");
            assertValues(cluster, "us-1", List.of("early", "survivor", "new-1", "new-2"));
        }
    }

    @Test
    void consumersOfASourceThatMissedTheSwitchSkipNoRecord() throws Exception {
        ClusterPlan plan = KafkaFixture.plan(new ClusterPlan(List.of("ap", "eu", "us"), 1, 0, AT_LEVEL_3));
        try (LocalCluster cluster = LocalCluster.start(plan, folder);
                Operator operator = new Operator(cluster)) {
            missTheSwitch(cluster, operator);
            KafkaClients clients = KafkaClients.of(cluster, "us-1");
            KafkaRest rest = KafkaRest.of(cluster, "us-1").fromEarliest();
            try (KafkaProducer<String, String> producer = clients.producer();
                    KafkaConsumer<String, String> consumer =
                            clients.with("auto.offset.reset", "none").consumer()) {
                send(producer, "missed");
                consumer.assign(List.of(PARTITION));
                consumer.seek(PARTITION, 0);
                assertThat(poll(consumer, 2)).containsExactly("early", "missed");
                assertThat(rest.consumeAtLeast(2, "rest/i", NAME)).containsExactly("early", "missed");
                int seen = cluster.replica("us-1", "ap").moveSource().topics(0).epoch();
                String position = "{'topic':'clicks','partition':0,'offset':%d,'leaderEpoch':" + seen + "}";
                assertThat(rest.post("/fetch", position.formatted(1)).each("leaderEpoch"))
                        .containsExactly(Integer.toString(seen));

                cluster.start("eu-1");
                Await.until(
                        "the new owner has raised its epoch",
                        () -> cluster.replica("eu-1", "eu")
                                        .moveSource()
                                        .topics(0)
                                        .epoch()
                                > seen);

                assertThatThrownBy(() -> poll(consumer, 1))
                        .isInstanceOfSatisfying(
                                LogTruncationException.class,
                                truncated -> assertThat(
                                                truncated.divergentOffsets().values())
                                        .map(OffsetAndMetadata::offset)
                                        .containsExactly(1L));
                assertThat(rest.consumeAtLeast(3, "rest/i", NAME)).containsExactly("early", "new-1", "new-2");
                rest.post("/fetch", position.formatted(2)).assertError(409, "read again from offset 1");
                rest.post("/commit/rest/i", position.formatted(2)).assertError(409, "read again from offset 1");
                assertThat(rest.post("/fetch", position.formatted(1)).each("value"))
                        .startsWith("new-1");

                // A consumer's commit may arrive before the consumer has noticed the truncation.
                try (Admin admin = clients.admin()) {
                    admin.alterConsumerGroupOffsets(
                                    "late", Map.of(PARTITION, new OffsetAndMetadata(2, Optional.of(seen), "")))
                            .all()
                            .get();
                }
                assertThat(rest.committed("late/i", NAME, 0)).isEqualTo(1);
                assertThat(rest.consumeAtLeast(2, "late/i", NAME)).containsExactly("new-1", "new-2");
            }
        }
    }

    /**
     * Region us is down while the database moves from ap to eu, and then takes over its old group. Both groups have the
     * record "early". Only the new one, which is left down, has "new-1" and "new-2".
     */
    private static void missTheSwitch(LocalCluster cluster, Operator operator) throws Exception {
        RelocatedTopic.create(cluster, "ap-1", Map.of());
        try (KafkaProducer<String, String> producer =
                KafkaClients.of(cluster, "us-1").producer()) {
            send(producer, "early");
        }
        assertValues(cluster, "us-1", List.of("early"));
        operator.runUntilDone("ap-1", "switch-over?group=us/0&to=eu&run=0");
        cluster.stop("us-1");
        try (KafkaProducer<String, String> producer =
                KafkaClients.of(cluster, "ap-1").producer()) {
            send(producer, "new-1");
            operator.runUntilDone("ap-1", "move-database?pause-ms=20000&name=default&to=eu/0&run=1");
            send(producer, "new-2");
        }
        cluster.kill("ap-1", "eu-1");
        cluster.start("us-1");
        operator.runUntilDone("us-1", "fail-over?from=ap&to=us&run=2&accept-loss");
    }

    private static boolean snapshot(Replica replica) {
        CompletableFuture<Boolean> saved = new CompletableFuture<>();
        replica.snapshot(saved::complete);
        return saved.join();
    }

    private Path oldRecordsOf(String node) throws IOException {
        try (Stream<Path> files =
                Files.walk(LostFolder.parentIn(folder.resolve(node).resolve("store")))) {
            return files.filter(file -> file.endsWith("database-0-old-records.jsonl"))
                    .findFirst()
                    .orElseThrow();
        }
    }
}
