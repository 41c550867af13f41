// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.differential;

import static org.apache.kafka.common.protocol.ApiKeys.ADD_OFFSETS_TO_TXN;
import static org.apache.kafka.common.protocol.ApiKeys.ADD_PARTITIONS_TO_TXN;
import static org.apache.kafka.common.protocol.ApiKeys.END_TXN;
import static org.apache.kafka.common.protocol.ApiKeys.INIT_PRODUCER_ID;
import static org.apache.kafka.common.protocol.ApiKeys.TXN_OFFSET_COMMIT;

import io.meridian.kafka.differential.Brokers.Responses;
import io.meridian.kafka.differential.Requests.TestTopic;

/** Sends the requests of a transactional producer, whose id and epoch are JSON or variables. Its group is "~g". */
record Transactor(Brokers both, String transactionalId, String producerId, String epoch) {
    static Transactor init(Brokers both, String transactionalId) {
        return of(
                both,
                transactionalId,
                both.send(INIT_PRODUCER_ID, "{transactionalId: '%s', transactionTimeoutMs: 600000}", transactionalId));
    }

    static Transactor of(Brokers both, String transactionalId, Responses initialized) {
        return new Transactor(
                both, transactionalId, initialized.variable("/producerId"), initialized.variable("/producerEpoch"));
    }

    /** Asks for the next epoch. */
    Responses bump() {
        return both.send(INIT_PRODUCER_ID, "{%s, transactionTimeoutMs: 600000}", identity());
    }

    void addPartitions(TestTopic topic, String partitions) {
        both.send(ADD_PARTITIONS_TO_TXN, """
                {v3AndBelowTransactionalId: '%s', v3AndBelowProducerId: %s, v3AndBelowProducerEpoch: %s,
                 v3AndBelowTopics: [{name: '%s', partitions: %s}]}
                """, transactionalId, producerId, epoch, topic.name(), partitions);
    }

    void produce(TestTopic topic, int partition, int sequence) {
        Requests.produce(
                both,
                "acks: -1, transactionalId: '%s'".formatted(transactionalId),
                topic,
                partition,
                "{transactional: true, producerId: %s, epoch: %s, sequence: %d}"
                        .formatted(producerId, epoch, sequence));
    }

    void addOffsets() {
        both.send(ADD_OFFSETS_TO_TXN, "{%s, groupId: '~g'}", identity());
    }

    void commitOffset(TestTopic topic, int partition, long offset) {
        both.send(
                TXN_OFFSET_COMMIT,
                "{%s, groupId: '~g', topics: [{name: '%s', partitions: [{partitionIndex: %d, committedOffset: %d}]}]}",
                identity(),
                topic.name(),
                partition,
                offset);
    }

    void end(boolean isCommit) {
        both.send(END_TXN, "{%s, committed: %b}", identity(), isCommit);
    }

    private String identity() {
        return "transactionalId: '%s', producerId: %s, producerEpoch: %s".formatted(transactionalId, producerId, epoch);
    }
}
