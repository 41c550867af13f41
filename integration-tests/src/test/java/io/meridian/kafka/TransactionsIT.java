// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static io.meridian.kafka.KafkaFixture.unique;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Transactions with real clients, on one node. */
class TransactionsIT {
    @RegisterExtension
    final KafkaFixture kafka = new KafkaFixture();

    private final String topic = unique("transacted");
    private final String id = unique("producer");
    private final TopicPartition first = new TopicPartition(topic, 0);

    @BeforeEach
    void createTopic() throws Exception {
        try (Admin admin = kafka.clients().admin()) {
            NewTopic wanted = new NewTopic(topic, Optional.of(2), Optional.empty());
            admin.createTopics(List.of(wanted.configs(Map.of("max.message.bytes", "1000"))))
                    .all()
                    .get();
        }
    }

    /** All values up to the end that a consumer with this isolation level is told, partition by partition. */
    static List<String> values(KafkaClients clients, String topic, String isolation) {
        List<String> values = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer = clients.with("isolation.level", isolation)
                .with("fetch.max.wait.ms", 10)
                .consumer()) {
            for (int index = 0; index < consumer.partitionsFor(topic).size(); index++) {
                TopicPartition partition = new TopicPartition(topic, index);
                consumer.assign(List.of(partition));
                long end = consumer.endOffsets(List.of(partition)).getOrDefault(partition, 0L);
                Await.until("the consumer reaches offset " + end, () -> {
                    consumer.poll(Duration.ofMillis(20)).forEach(record -> values.add(record.value()));
                    return consumer.position(partition) >= end;
                });
            }
        }
        return values;
    }

    @Test
    void onlyCommittedRecordsAreReadAndAnOpenTransactionHoldsUpLaterOnes() throws Exception {
        try (KafkaProducer<String, String> producer = begin(kafka.clients());
                KafkaProducer<String, String> plain = kafka.clients().producer()) {
            send(producer, 0, "a");
            send(producer, 1, "z");
            producer.commitTransaction();
            producer.beginTransaction();
            send(producer, 0, "aborted");
            producer.abortTransaction();
            producer.beginTransaction();
            send(producer, 0, "b");
            send(plain, 0, "plain");
            assertThat(committed()).containsExactly("a", "z");

            producer.commitTransaction();
        }
        assertThat(committed()).containsExactly("a", "b", "plain", "z");
        assertThat(values(kafka.clients(), topic, "read_uncommitted"))
                .containsExactly("a", "aborted", "b", "plain", "z");
    }

    @Test
    @Tag("long")
    void aSecondProducerFencesTheFirst() throws Exception {
        try (KafkaProducer<String, String> zombie = begin(kafka.clients())) {
            send(zombie, 0, "lost");
            try (KafkaProducer<String, String> successor = begin(kafka.clients())) {
                send(successor, 0, "kept");
                assertThatThrownBy(() -> send(zombie, 0, "late"))
                        .hasCauseInstanceOf(InvalidProducerEpochException.class);
                assertThatThrownBy(zombie::abortTransaction).isInstanceOf(ProducerFencedException.class);
                successor.commitTransaction();
            }
        }
        assertThat(committed()).containsExactly("kept");
    }

    @Test
    @Tag("long")
    void aProducerGoesOnAfterARefusedBatch() throws Exception {
        try (KafkaProducer<String, String> producer = begin(kafka.clients())) {
            send(producer, 0, "lost");
            assertThatThrownBy(() -> send(producer, 0, "x".repeat(2_000)))
                    .hasCauseInstanceOf(RecordTooLargeException.class);
            producer.abortTransaction();

            producer.beginTransaction();
            send(producer, 0, "kept");
            producer.commitTransaction();
        }
        assertThat(committed()).containsExactly("kept");
    }

    @Test
    @Tag("long")
    void aTimeoutAbortsAndReleasesLaterRecords() throws Exception {
        try (KafkaProducer<String, String> stalled = begin(kafka.clients().with("transaction.timeout.ms", 3_000));
                KafkaProducer<String, String> plain = kafka.clients().producer()) {
            send(stalled, 0, "lost");
            send(plain, 0, "plain");

            Await.until("the transaction times out", () -> !committed().isEmpty());

            assertThatThrownBy(stalled::commitTransaction).isInstanceOf(ProducerFencedException.class);
        }
        assertThat(committed()).containsExactly("plain");
    }

    @Test
    @Tag("long")
    void offsetsAreCommittedWithTheTransactionAndAreUnstableUntilThen() {
        String group = unique("group");
        try (KafkaProducer<String, String> producer = begin(kafka.clients());
                KafkaConsumer<String, String> consumer =
                        kafka.clients().with("group.id", group).consumer();
                RawKafka raw = kafka.clients().raw()) {
            producer.sendOffsetsToTransaction(Map.of(first, new OffsetAndMetadata(7)), consumer.groupMetadata());
            OffsetFetchRequestData fetch = new OffsetFetchRequestData()
                    .setGroupId(group)
                    .setRequireStable(true)
                    .setTopics(
                            List.of(new OffsetFetchRequestTopic().setName(topic).setPartitionIndexes(List.of(0))));
            var pending =
                    raw.call(fetch, 7, OffsetFetchResponseData.class).topics().getFirst();
            assertThat(pending.partitions().getFirst().errorCode()).isEqualTo(Errors.UNSTABLE_OFFSET_COMMIT.code());
            producer.commitTransaction();

            producer.beginTransaction();
            producer.sendOffsetsToTransaction(Map.of(first, new OffsetAndMetadata(9)), consumer.groupMetadata());
            producer.abortTransaction();

            assertThat(consumer.committed(Set.of(first))).isEqualTo(Map.of(first, new OffsetAndMetadata(7)));
        }
    }

    @Test
    void badRequestsGetKafkasErrors() {
        try (RawKafka raw = kafka.clients().raw()) {
            assertThat(init(raw, initOf(""), 4)).isEqualTo(Errors.INVALID_REQUEST);
            assertThat(init(raw, initOf("x".repeat(1_025)), 4)).isEqualTo(Errors.INVALID_REQUEST);
            assertThat(init(raw, initOf(id).setProducerId(5), 4)).isEqualTo(Errors.INVALID_REQUEST);
            assertThat(init(raw, initOf(id).setTransactionTimeoutMs(900_001), 0))
                    .isEqualTo(Errors.INVALID_TRANSACTION_TIMEOUT);
            assertThat(end(raw, 5, 3)).isEqualTo(Errors.INVALID_PRODUCER_ID_MAPPING);

            long producer =
                    raw.call(initOf(id), 0, InitProducerIdResponseData.class).producerId();
            assertThat(end(raw, producer, 0)).isEqualTo(Errors.INVALID_TXN_STATE);
            assertThat(add(raw, producer, 0, 1, 2))
                    .containsExactly(Errors.OPERATION_NOT_ATTEMPTED, Errors.UNKNOWN_TOPIC_OR_PARTITION);
            assertThat(add(raw, producer, 3, 0, 1)).containsExactly(Errors.NONE, Errors.NONE);
            assertThat(List.of(end(raw, producer, 3), end(raw, producer, 3))).containsOnly(Errors.NONE);
        }
    }

    @Test
    void oldVersionsAreFencedWithTheOldError() {
        try (RawKafka raw = kafka.clients().raw()) {
            long producer =
                    raw.call(initOf(id), 4, InitProducerIdResponseData.class).producerId();
            assertThat(init(raw, initOf(id), 4)).isEqualTo(Errors.NONE);

            InitProducerIdRequestData bump = initOf(id).setProducerId(producer).setProducerEpoch((short) 0);
            assertThat(List.of(init(raw, bump, 3), end(raw, producer, 1), addOffsets(raw, producer, 1)))
                    .containsOnly(Errors.INVALID_PRODUCER_EPOCH)
                    .containsAll(add(raw, producer, 1, 0));
            assertThat(List.of(init(raw, bump, 4), end(raw, producer, 2), addOffsets(raw, producer, 2)))
                    .containsOnly(Errors.PRODUCER_FENCED)
                    .containsAll(add(raw, producer, 2, 0));
        }
    }

    @Test
    @Tag("long")
    void kafkajs() {
        kafka.clients().runNode("kafka-transactions.mjs", 2);
    }

    @Test
    @Tag("long")
    void librdkafka() {
        kafka.clients().runPython("confluent_kafka", "transactions_confluent_kafka.py", 1);
    }

    private KafkaProducer<String, String> begin(KafkaClients clients) {
        KafkaProducer<String, String> producer = clients.with("transactional.id", id)
                .with("retry.backoff.ms", 10)
                .producer();
        producer.initTransactions();
        producer.beginTransaction();
        return producer;
    }

    private void send(KafkaProducer<String, String> producer, int partition, String value) throws Exception {
        producer.send(new ProducerRecord<>(topic, partition, "key", value)).get();
    }

    private List<String> committed() {
        return values(kafka.clients(), topic, "read_committed");
    }

    private static InitProducerIdRequestData initOf(String transactionalId) {
        return new InitProducerIdRequestData()
                .setTransactionalId(transactionalId)
                .setTransactionTimeoutMs(60_000);
    }

    private static Errors init(RawKafka raw, InitProducerIdRequestData request, int version) {
        InitProducerIdResponseData response = raw.call(request, version, InitProducerIdResponseData.class);
        assertThat(response.producerId() == -1).isEqualTo(response.errorCode() != 0);
        return Errors.forCode(response.errorCode());
    }

    private List<Errors> add(RawKafka raw, long producer, int version, Integer... partitions) {
        AddPartitionsToTxnRequestData request = new AddPartitionsToTxnRequestData()
                .setV3AndBelowTransactionalId(id)
                .setV3AndBelowProducerId(producer);
        request.v3AndBelowTopics()
                .add(new AddPartitionsToTxnTopic().setName(topic).setPartitions(List.of(partitions)));
        return raw
                .call(request, version, AddPartitionsToTxnResponseData.class)
                .resultsByTopicV3AndBelow()
                .find(topic)
                .resultsByPartition()
                .stream()
                .map(result -> Errors.forCode(result.partitionErrorCode()))
                .toList();
    }

    private Errors addOffsets(RawKafka raw, long producer, int version) {
        AddOffsetsToTxnRequestData request = new AddOffsetsToTxnRequestData()
                .setTransactionalId(id)
                .setProducerId(producer)
                .setGroupId("group");
        return Errors.forCode(
                raw.call(request, version, AddOffsetsToTxnResponseData.class).errorCode());
    }

    private Errors end(RawKafka raw, long producer, int version) {
        EndTxnRequestData request =
                new EndTxnRequestData().setTransactionalId(id).setProducerId(producer);
        return Errors.forCode(
                raw.call(request, version, EndTxnResponseData.class).errorCode());
    }

    @Test
    void aProducerAbortsAndGoesOnAfterATimeout() throws Exception {
        try (KafkaProducer<String, String> stalled = begin(kafka.clients().with("transaction.timeout.ms", 3_000));
                KafkaProducer<String, String> plain = kafka.clients().producer()) {
            send(stalled, 0, "lost");
            send(plain, 0, "plain");
            Await.until("the transaction times out", () -> !committed().isEmpty());
            assertThatThrownBy(() -> send(stalled, 0, "late")).hasCauseInstanceOf(InvalidProducerEpochException.class);

            stalled.abortTransaction();

            stalled.beginTransaction();
            send(stalled, 0, "kept");
            stalled.commitTransaction();
        }
        assertThat(committed()).containsExactly("plain", "kept");
    }

    @Test
    @Tag("long")
    void aProducerThatAbortsWithoutNoticingTheTimeoutGoesOn() throws Exception {
        try (KafkaProducer<String, String> stalled = begin(kafka.clients().with("transaction.timeout.ms", 3_000));
                KafkaProducer<String, String> plain = kafka.clients().producer()) {
            send(stalled, 0, "lost");
            send(plain, 0, "plain");
            Await.until("the transaction times out", () -> !committed().isEmpty());
            stalled.abortTransaction();

            stalled.beginTransaction();
            send(stalled, 0, "kept");
            stalled.commitTransaction();
        }
        assertThat(committed()).containsExactly("plain", "kept");
    }
}
