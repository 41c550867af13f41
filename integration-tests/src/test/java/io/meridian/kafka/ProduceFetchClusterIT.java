// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static io.meridian.kafka.RawPartition.batchAt;
import static io.meridian.kafka.RawPartition.offsetsOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.engine.topic.RaiseEpoch;
import io.meridian.kafka.fetch.OffsetLookup;
import io.meridian.testkit.Await;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Producers and consumers in other regions, under quotas and rights, and while leaders change. */
@Tag("long")
class ProduceFetchClusterIT {
    @TempDir
    Path folder;

    private LocalCluster start(ClusterPlan base) throws Exception {
        LocalCluster cluster = LocalCluster.start(KafkaFixture.plan(base), folder);
        base.nodes().forEach(node -> KafkaFixture.awaitTopics(cluster, node));
        return cluster;
    }

    private LocalCluster startWithQuota(String setting) throws Exception {
        LocalCluster cluster = LocalCluster.start(KafkaFixture.plan(ClusterPlan.oneRegion(1)), folder, List.of());
        cluster.editConfiguration(
                "us-1", yaml -> yaml.replace("    home: us\n", "    home: us\n    " + setting + "\n"));
        cluster.ensureRunning("us-1");
        KafkaFixture.awaitTopics(cluster, "us-1");
        return cluster;
    }

    @Test
    void aRegionThatLagsOrIsCutOffNeverResetsAConsumer() throws Exception {
        try (LocalCluster cluster = start(new ClusterPlan(List.of("ap", "eu"), 1, 0, ""));
                RawKafka near = KafkaClients.of(cluster, "ap-1").raw();
                RawKafka far = KafkaClients.of(cluster, "eu-1").raw()) {
            cluster.roundTripMillis(600);
            RawPartition home = RawPartition.create(near, Map.of("retention.ms", "-1"));
            RawPartition remote = home.through(far);
            assertThat(offsetsOf(remote.fetch(0))).isEmpty();
            var _ = home.produce(batchAt(1, 2));
            assertThat(offsetsOf(remote.fetch(1))).containsExactly(0L, 1L);
            var _ = home.produce(batchAt(3));
            assertThat(remote.endOffset()).isEqualTo(3);
            assertThat(remote.produce(batchAt(4)).baseOffset()).isEqualTo(3);
            assertThat(remote.fetch(5).errorCode()).isEqualTo(Errors.OFFSET_OUT_OF_RANGE.code());
            assertThat(KafkaClients.of(cluster, "eu-1")
                            .kcat("", "-C", "-t", home.topic(), "-e", "-q", "-f", "%o")
                            .output())
                    .isEqualTo("0123");

            cluster.cut("ap", "eu");
            var _ = home.produce(batchAt(5));
            RawPartition later = RawPartition.create(near, Map.of()).through(far);

            assertThat(remote.listOffset(OffsetLookup.EARLIEST).offset()).isZero();
            assertThat(offsetsOf(remote.fetch(0))).hasSize(4);
            assertThat(remote.fetch(5).errorCode()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER.code());
            assertThat(later.fetch(0).errorCode()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER.code());
            // The topic may have got a third partition meanwhile. That does not concern its first one.
            assertThat(remote.listOffsets(OffsetLookup.EARLIEST, 0, 2))
                    .extracting(found -> Errors.forCode(found.errorCode()))
                    .containsExactly(Errors.NONE, Errors.NOT_LEADER_OR_FOLLOWER);
        }
    }

    /** Its fetches succeed there and find nothing, so it has no reason of its own to ask for metadata. */
    @Test
    void aConsumerLeavesANodeThatIsCutOff() throws Exception {
        try (LocalCluster cluster = start(ClusterPlan.oneRegion(3))) {
            String leader = cluster.awaitLeader("us");
            String other = leader.equals("us-1") ? "us-2" : "us-1";
            try (RawKafka raw = KafkaClients.of(cluster, other).raw();
                    KafkaConsumer<String, String> consumer =
                            KafkaClients.of(cluster, leader).consumer()) {
                RawPartition partition = RawPartition.create(raw, Map.of("retention.ms", "-1"));
                var _ = partition.produce(batchAt(1));
                consumer.assign(List.of(new TopicPartition(partition.topic(), 0)));
                assertThat(ProduceFetchIT.poll(consumer, 1)).hasSize(1);

                cluster.isolate(leader);
                // Until then, it would name the other brokers anyway.
                Await.until(
                        "the node has lost its connections",
                        () -> cluster.plan().nodes().stream()
                                .filter(node -> !node.equals(leader))
                                .noneMatch(cluster.node(leader).store()::isConnected));
                Await.until(
                        "another node takes a record",
                        () -> partition.produce(batchAt(2)).errorCode() == Errors.NONE.code());

                assertThat(ProduceFetchIT.poll(consumer, 1).getFirst().offset()).isEqualTo(1);
                Await.retry("the node lists all brokers", Duration.ofSeconds(30), () -> {
                    try (RawKafka asker = KafkaClients.of(cluster, leader).raw()) {
                        MetadataResponseData metadata =
                                asker.call(new MetadataRequestData(), 12, MetadataResponseData.class);
                        return metadata.brokers().size() == 3;
                    }
                });
                // Each disconnect is a chance to leave, so they must not become rare.
                for (int i = 0; i < 4; i++) {
                    try (RawKafka stuck = KafkaClients.of(cluster, leader).raw()) {
                        Await.until("a disconnect", Duration.ofSeconds(20), () -> !fetches(partition.through(stuck)));
                    }
                }
            }
        }
    }

    private static boolean fetches(RawPartition partition) {
        try {
            assertThat(offsetsOf(partition.fetch(0))).containsExactly(0L);
            return true;
        } catch (UncheckedIOException | BufferUnderflowException _) {
            return false;
        }
    }

    private static MemoryRecords idempotent(int sequence) {
        return MemoryRecords.withIdempotentRecords(
                Compression.NONE, 7, (short) 0, sequence, new SimpleRecord(1, new byte[1]));
    }

    /** The producer would bump its epoch, and resend the first batch with a sequence that hides the duplicate. */
    @Test
    void aBatchBehindOneWithAnUnknownOutcomeGetsNoFinalError() throws Exception {
        try (LocalCluster cluster = start(new ClusterPlan(List.of("ap", "eu"), 1, 0, "timeouts: {request: 3s}\n"));
                RawKafka far = KafkaClients.of(cluster, "eu-1").raw()) {
            RawPartition partition = RawPartition.create(far, Map.of());
            MemoryRecords invalid = idempotent(1);
            invalid.batches().iterator().next().setMaxTimestamp(TimestampType.LOG_APPEND_TIME, 2);
            MemoryRecords corrupt = idempotent(2);
            corrupt.buffer().put(corrupt.sizeInBytes() - 2, (byte) 1);
            cluster.cut("ap", "eu");

            RequestHeader first = far.send(partition.produceRequest(idempotent(0)), 11);
            RequestHeader second = far.send(partition.produceRequest(invalid), 11);
            RequestHeader third = far.send(partition.produceRequest(corrupt), 11);

            assertThat(Errors.forCode(partition.produced(first).errorCode()).exception())
                    .isInstanceOf(RetriableException.class);
            assertThat(Errors.forCode(partition.produced(second).errorCode())).isEqualTo(Errors.NOT_ENOUGH_REPLICAS);
            assertThat(Errors.forCode(partition.produced(third).errorCode())).isEqualTo(Errors.NOT_ENOUGH_REPLICAS);
            Await.until(
                    "the resent batch gets its own error",
                    () -> partition.produce(invalid).errorCode() == Errors.INVALID_TIMESTAMP.code());
        }
    }

    @Test
    void anIdempotentProducerKeepsItsOrderWhileLeadersCrash() throws Exception {
        try (LocalCluster cluster = start(ClusterPlan.oneRegion(3))) {
            KafkaClients clients = new KafkaClients(
                    cluster.plan().nodes().stream().map(cluster::kafka).collect(Collectors.joining(",")), Map.of());
            List<Future<RecordMetadata>> sent = new ArrayList<>();
            try (KafkaProducer<String, String> producer =
                    clients.with("batch.size", 200).producer()) {
                for (int round = 0; round < 3; round++) {
                    for (int i = 0; i < 5_000; i++) {
                        sent.add(producer.send(new ProducerRecord<>("t", Integer.toString(sent.size()))));
                    }
                    var _ = sent.get(sent.size() - 4_900).get();
                    String leader = cluster.awaitLeader("us");
                    cluster.kill(leader);
                    producer.flush();
                    cluster.ensureRunning(leader);
                }
            }
            try (KafkaConsumer<String, String> consumer = clients.consumer()) {
                consumer.assign(List.of(new TopicPartition("t", 0)));
                List<ConsumerRecord<String, String>> records = ProduceFetchIT.poll(consumer, sent.size());
                assertThat(consumer.endOffsets(consumer.assignment()).values()).containsExactly((long) sent.size());
                for (int i = 0; i < sent.size(); i++) {
                    assertThat(sent.get(i).get().offset()).isEqualTo(i);
                    assertThat(records.get(i).value()).isEqualTo(Integer.toString(i));
                }
            }
        }
    }

    @Test
    void onlyAFetchThatFindsRecordsCountsTowardsTheDailyQuota() throws Exception {
        try (LocalCluster cluster = startWithQuota("commands-per-day: 20");
                RawKafka raw = KafkaClients.of(cluster, "us-1").raw()) {
            RawPartition partition = RawPartition.create(raw, Map.of("retention.ms", "-1"));
            for (int i = 0; i < 100; i++) {
                assertThat(offsetsOf(partition.fetch(partition.fetchRequest(0).setMaxWaitMs(2))))
                        .isEmpty();
            }
            assertThat(partition.produce(batchAt(1)).baseOffset()).isZero();

            assertThat(IntStream.range(0, 30)
                            .mapToObj(_ -> Errors.forCode(partition.fetch(0).errorCode()))
                            .toList())
                    .startsWith(Collections.nCopies(15, Errors.NONE).toArray(Errors[]::new))
                    .endsWith(Errors.POLICY_VIOLATION);
        }
    }

    /** A final error would make the producer report them as failed, and renumber the batches behind them. */
    @Test
    void theDailyQuotaRefusesNoResentBatchThatIsStored() throws Exception {
        try (LocalCluster cluster = startWithQuota("commands-per-day: 20");
                RawKafka raw = KafkaClients.of(cluster, "us-1").raw()) {
            RawPartition partition = RawPartition.create(raw, Map.of("retention.ms", "-1"));
            int stored = (int) IntStream.range(0, 30)
                    .takeWhile(
                            sequence -> partition.produce(idempotent(sequence)).errorCode() == 0)
                    .count();
            assertThat(stored).isBetween(3, 20);

            List<RequestHeader> resent = IntStream.range(stored - 3, stored + 2)
                    .mapToObj(sequence -> raw.send(partition.produceRequest(idempotent(sequence)), 11))
                    .toList();

            assertThat(resent.stream().map(partition::produced).toList())
                    .extracting(outcome -> Errors.forCode(outcome.errorCode()), outcome -> outcome.baseOffset())
                    .containsExactly(
                            tuple(Errors.NONE, stored - 3L),
                            tuple(Errors.NONE, stored - 2L),
                            tuple(Errors.NONE, stored - 1L),
                            tuple(Errors.POLICY_VIOLATION, -1L),
                            tuple(Errors.POLICY_VIOLATION, -1L));
        }
    }

    @Test
    void noPipelinedBatchOvertakesOneThatTheRateLimitHasRefused() throws Exception {
        List<RawKafka> connections = new ArrayList<>();
        try (LocalCluster cluster = startWithQuota("commands-per-second: 5")) {
            IntStream.range(0, 8)
                    .forEach(_ ->
                            connections.add(KafkaClients.of(cluster, "us-1").raw()));
            RawPartition partition = RawPartition.create(connections.getFirst(), Map.of("retention.ms", "-1"));
            Map<RawKafka, List<RequestHeader>> sent = new HashMap<>();
            for (int millis = 1; millis <= 10; millis++) {
                ProduceRequestData request = partition.produceRequest(batchAt(millis));
                connections.forEach(
                        raw -> sent.computeIfAbsent(raw, _ -> new ArrayList<>()).add(raw.send(request, 11)));
            }

            // For each connection, + for a stored batch and - for a refused one.
            List<String> outcomes = connections.stream()
                    .map(raw -> sent.getOrDefault(raw, List.of()).stream()
                            .map(request ->
                                    partition.through(raw).produced(request).errorCode() == 0 ? "+" : "-")
                            .collect(Collectors.joining()))
                    .toList();
            assertThat(outcomes)
                    .anyMatch(outcome -> outcome.contains("-"))
                    .noneMatch(outcome -> outcome.contains("-+"));
        } finally {
            connections.forEach(RawKafka::close);
        }
    }

    @Test
    void aWaitingFetchNoticesThatItsUserHasLostTheRight() throws Exception {
        try (LocalCluster cluster = start(ClusterPlan.oneRegion(1));
                Client redis = cluster.client("us-1");
                RawKafka raw = KafkaClients.of(cluster, "us-1").raw();
                RawKafka other = KafkaClients.of(cluster, "us-1").raw()) {
            RawPartition producer = RawPartition.create(raw, Map.of());
            RequestHeader waiting = other.send(producer.fetchRequest(0).setMaxWaitMs(600_000), 12);

            assertThat(redis.run("ACL SETUSER default resetkeys %W~topic:" + producer.topic()))
                    .isEqualTo("OK");
            assertThat(producer.produce(batchAt(1)).baseOffset()).isZero();

            assertThat(producer.through(other).fetched(waiting).errorCode())
                    .isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED.code());
            RawPartition forbidden = new RawPartition(raw, "absent", 0);
            assertThat(List.of(
                            forbidden.produce(batchAt(1)).errorCode(),
                            forbidden.fetch(0).errorCode(),
                            forbidden.listOffset(0).errorCode()))
                    .containsOnly(Errors.TOPIC_AUTHORIZATION_FAILED.code());
        }
    }

    @Test
    void aConsumerOfAnOlderLeaderEpochIsFencedBeforeItIsOutOfRange() throws Exception {
        try (LocalCluster cluster = start(ClusterPlan.oneRegion(1));
                RawKafka raw = KafkaClients.of(cluster, "us-1").raw()) {
            RawPartition partition = RawPartition.create(raw, Map.of());
            var _ = HandlerPort.inSession(cluster, "us-1", session -> session.write(new RaiseEpoch()))
                    .join();
            FetchRequestData outdated = partition.fetchRequest(9);
            outdated.topics().getFirst().partitions().getFirst().setCurrentLeaderEpoch(0);

            assertThat(partition.fetch(outdated).errorCode()).isEqualTo(Errors.FENCED_LEADER_EPOCH.code());
            assertThat(partition.listOffset(OffsetLookup.LATEST).leaderEpoch()).isPositive();
        }
    }
}
