// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.differential;

import static io.meridian.kafka.differential.Requests.LATEST;
import static io.meridian.kafka.differential.Requests.READ_COMMITTED;
import static io.meridian.kafka.differential.Requests.READ_UNCOMMITTED;
import static io.meridian.kafka.differential.Requests.UNKNOWN;
import static io.meridian.kafka.differential.Requests.createTopic;
import static io.meridian.kafka.differential.Requests.fetch;
import static io.meridian.kafka.differential.Requests.fetchOffsets;
import static io.meridian.kafka.differential.Requests.listOffset;
import static io.meridian.kafka.differential.Requests.produce;
import static org.apache.kafka.common.protocol.ApiKeys.ADD_OFFSETS_TO_TXN;
import static org.apache.kafka.common.protocol.ApiKeys.ADD_PARTITIONS_TO_TXN;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_PRODUCERS;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_TRANSACTIONS;
import static org.apache.kafka.common.protocol.ApiKeys.END_TXN;
import static org.apache.kafka.common.protocol.ApiKeys.INIT_PRODUCER_ID;
import static org.apache.kafka.common.protocol.ApiKeys.LIST_TRANSACTIONS;
import static org.apache.kafka.common.protocol.ApiKeys.TXN_OFFSET_COMMIT;
import static org.apache.kafka.common.protocol.ApiKeys.WRITE_TXN_MARKERS;

import io.meridian.kafka.differential.Requests.TestTopic;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;

/** Transactions, and what consumers see of them. */
final class TransactionScenarios {
    private static final ApiKeys[] SUBJECTS = {
        INIT_PRODUCER_ID, ADD_PARTITIONS_TO_TXN, ADD_OFFSETS_TO_TXN, TXN_OFFSET_COMMIT, END_TXN
    };

    static final List<Scenario> ALL = List.of(
            Scenario.of("commits and aborts", TransactionScenarios::commitsAndAborts, SUBJECTS),
            Scenario.of("requests out of turn", TransactionScenarios::outOfTurn, SUBJECTS),
            Scenario.of("fencing", TransactionScenarios::fencing, SUBJECTS),
            Scenario.of(
                    "inspecting transactions",
                    TransactionScenarios::inspecting,
                    LIST_TRANSACTIONS,
                    DESCRIBE_TRANSACTIONS,
                    DESCRIBE_PRODUCERS),
            Scenario.of("aborting as an administrator", TransactionScenarios::aborting, WRITE_TXN_MARKERS));

    private TransactionScenarios() {}

    private static void commitsAndAborts(Brokers both) {
        TestTopic topic = createTopic(both, "~t");
        Transactor producer = Transactor.init(both, "~x");
        int sequence = 0;
        for (boolean isCommit : List.of(true, false, true)) {
            producer.addPartitions(topic, "[0]");
            producer.produce(topic, 0, sequence++);
            produce(both, topic, 0, "{}");
            producer.produce(topic, 0, sequence++);
            producer.addOffsets();
            producer.commitOffset(topic, 0, sequence);
            observe(both, topic);
            producer.end(isCommit);
            producer.end(isCommit);
            producer.end(!isCommit);
            observe(both, topic);
        }
        producer.addPartitions(topic, "[1]");
        producer.end(true);
        both.allowing(Intended.NO_MARKER_WITHOUT_RECORDS, () -> listOffset(both, topic, 1, LATEST, READ_COMMITTED));
    }

    private static void inspecting(Brokers both) {
        TestTopic topic = createTopic(both, "~t");
        Transactor producer = Transactor.init(both, "~x");
        Runnable inspect = () -> {
            both.send(LIST_TRANSACTIONS, "{producerIdFilters: [%s]}", producer.producerId());
            both.send(
                    LIST_TRANSACTIONS,
                    "{producerIdFilters: [%s], stateFilters: ['Ongoing', 'Odd']}",
                    producer.producerId());
            if (both.version(LIST_TRANSACTIONS) >= 2) {
                for (String pattern : List.of(".*x", "x", "(", "")) {
                    both.send(
                            LIST_TRANSACTIONS,
                            "{producerIdFilters: [%s], transactionalIdPattern: '%s'}",
                            producer.producerId(),
                            pattern);
                }
            }
            both.send(DESCRIBE_TRANSACTIONS, "{transactionalIds: ['~x', '~unknown']}");
            both.send(
                    DESCRIBE_PRODUCERS,
                    "{topics: [{name: '~t', partitionIndexes: [0, 1, 2]}, {name: '~unknown', partitionIndexes: [0]}]}");
        };
        inspect.run();
        producer.addPartitions(topic, "[0]");
        producer.produce(topic, 0, 0);
        inspect.run();
        producer.end(true);
        both.allowing(Intended.NO_HISTORY_OF_TRANSACTIONS, inspect);
    }

    private static void aborting(Brokers both) {
        TestTopic topic = createTopic(both, "~t");
        Transactor producer = Transactor.init(both, "~x");
        producer.addPartitions(topic, "[0]");
        producer.produce(topic, 0, 0);
        both.send(WRITE_TXN_MARKERS, "{}");
        for (int partition : List.of(2, 0)) {
            both.send(
                    WRITE_TXN_MARKERS,
                    "{markers: [{producerId: %s, producerEpoch: %s, topics: [{name: '~t', partitionIndexes: [%d]}]}]}",
                    producer.producerId(),
                    producer.epoch(),
                    partition);
            listOffset(both, topic, 0, LATEST, READ_COMMITTED);
        }
    }

    private static void outOfTurn(Brokers both) {
        TestTopic topic = createTopic(both, "~t");
        for (String fields : List.of(
                "transactionalId: '', transactionTimeoutMs: 1000",
                "transactionalId: '~x', transactionTimeoutMs: 0",
                "transactionalId: '~x', transactionTimeoutMs: 900001",
                "transactionalId: '~half', transactionTimeoutMs: 1000, producerId: 5",
                "transactionalId: '~new', transactionTimeoutMs: 1000, producerId: 5, producerEpoch: 5")) {
            both.send(INIT_PRODUCER_ID, "{%s}", fields);
        }
        Transactor producer = Transactor.init(both, "~x");
        producer.end(true);
        producer.end(false);
        producer.produce(topic, 0, 0);
        producer.commitOffset(topic, 0, 1);
        producer.addPartitions(topic, "[0, 2]");
        producer.addPartitions(UNKNOWN, "[0]");
        producer.addPartitions(topic, "[0]");
        producer.produce(topic, 1, 0);
        producer.produce(topic, 0, 0);
        produce(both, topic, 0, "{producerId: %s, sequence: 1}".formatted(producer.producerId()));
        produce(both, topic, 0, "{producerId: %s, sequence: 1, transactional: true}".formatted(producer.producerId()));
        producer.addOffsets();
        producer.commitOffset(topic, 2, 1);
        producer.commitOffset(UNKNOWN, 0, 1);
        Transactor misnamed = new Transactor(both, "~unknown", producer.producerId(), "0");
        tryCoordinator(misnamed, topic);
        tryCoordinator(new Transactor(both, "", producer.producerId(), "0"), topic);
        tryEverything(new Transactor(both, "~x", "4000000", "0"), topic);
        tryEverything(new Transactor(both, "~x", producer.producerId(), "7"), topic);
        producer.end(true);
        observe(both, topic);

        // This comes last, because only Kafka stores the second batch.
        producer.addPartitions(topic, "[0]");
        producer.produce(topic, 0, 1);
        both.allowing(Intended.TRANSACTIONAL_ID_OF_EVERY_BATCH, () -> misnamed.produce(topic, 0, 2));
        producer.end(false);
    }

    private static void fencing(Brokers both) {
        TestTopic topic = createTopic(both, "~t");
        Transactor idle = Transactor.init(both, "~x");
        Transactor old = Transactor.init(both, "~x");
        tryEverything(idle, topic);
        if (both.version(INIT_PRODUCER_ID) >= 3) {
            var _ = idle.bump();
            var _ = old.bump();
            old = Transactor.of(both, "~x", old.bump());
        }
        old.addPartitions(topic, "[0]");
        old.produce(topic, 0, 0);
        old.addOffsets();
        old.commitOffset(topic, 0, 1);

        Transactor fenced = old;
        both.allowing(Intended.ONE_EPOCH_PER_FENCING, () -> fenceOpenTransaction(both, fenced, topic));
    }

    private static void fenceOpenTransaction(Brokers both, Transactor old, TestTopic topic) {
        Transactor current = Transactor.init(both, "~x");
        tryEverything(old, topic);
        observe(both, topic);
        current.addPartitions(topic, "[0]");
        current.produce(topic, 0, 0);
        current.end(true);
        observe(both, topic);
    }

    private static void tryEverything(Transactor producer, TestTopic topic) {
        producer.produce(topic, 0, 1);
        tryCoordinator(producer, topic);
    }

    private static void tryCoordinator(Transactor producer, TestTopic topic) {
        producer.addPartitions(topic, "[0]");
        producer.addOffsets();
        producer.commitOffset(topic, 0, 9);
        producer.end(true);
    }

    private static void observe(Brokers both, TestTopic topic) {
        for (int isolation : List.of(READ_UNCOMMITTED, READ_COMMITTED)) {
            long end = listOffset(both, topic, 0, LATEST, isolation)
                    .at("/topics/0/partitions/0/offset")
                    .asLong();
            for (long offset : List.of(0L, end / 2, end)) {
                fetch(both, topic, 0, offset, isolation);
            }
        }
        fetchOffsets(both, "~g", topic, false);
        fetchOffsets(both, "~g", topic, true);
    }
}
