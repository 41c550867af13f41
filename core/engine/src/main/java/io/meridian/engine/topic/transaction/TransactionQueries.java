// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.transaction;

import io.meridian.engine.ordered.Key;
import io.meridian.engine.topic.OpenTransactions;
import io.meridian.engine.topic.PartitionLog;
import io.meridian.engine.topic.TopicOperation;
import io.meridian.engine.topic.TopicState;
import io.meridian.engine.topic.model.PartitionKey;
import io.meridian.engine.topic.model.Producer;
import io.meridian.engine.topic.model.Topic;
import io.meridian.engine.topic.model.TopicError;
import io.meridian.engine.topic.model.Transaction;
import java.util.ArrayList;
import java.util.List;

/** What administrators ask about transactions and producers. */
public final class TransactionQueries {
    private TransactionQueries() {}

    /** A transactional id with its state. */
    public record Listed(String transactionalId, Transaction transaction) {}

    /** Lists all transactional ids, whose number is bounded. */
    public record ListTransactions() implements TopicOperation.Read<List<Listed>> {
        @Override
        public List<Listed> run(TopicState state) {
            return state.tables()
                    .rows(Transaction.TABLE, Key.ROOT)
                    .map(row -> new Listed(row.key().firstText(), row.value()))
                    .toList();
        }
    }

    /** A transactional id with the partitions of its open transaction. */
    public record Described(String transactionalId, Transaction transaction, List<PartitionKey> partitions) {}

    /** Describes those of some transactional ids that exist. */
    public record DescribeTransactions(List<String> transactionalIds) implements TopicOperation.Read<List<Described>> {
        @Override
        public List<Described> run(TopicState state) {
            TransactionalIds ids = new TransactionalIds(state);
            OpenTransactions open = new OpenTransactions(state);
            return transactionalIds.stream()
                    .flatMap(id ->
                            ids
                                    .find(id)
                                    .map(found -> new Described(id, found, open.partitionsOf(found.producerId())))
                                    .stream())
                    .toList();
        }
    }

    /** A producer in one partition. {@code openOffset} is the first one of its open transaction, or -1. */
    public record ActiveProducer(long producerId, int epoch, Producer.Batch last, long openOffset) {}

    /** The producers of one partition, or why there is none. */
    public record PartitionProducers(TopicError error, List<ActiveProducer> producers) {}

    /** Lists the producers that partitions remember. The result has an item for each partition. */
    public record DescribeProducers(List<PartitionKey> partitions)
            implements TopicOperation.Read<List<PartitionProducers>> {
        @Override
        public List<PartitionProducers> run(TopicState state) {
            return partitions.stream()
                    .map(key -> state.attempt(
                            () -> producersOf(state, key),
                            refusal -> new PartitionProducers(refusal.error(), List.of())))
                    .toList();
        }

        private static PartitionProducers producersOf(TopicState state, PartitionKey key) {
            PartitionLog log = state.log(state.topics().require(Topic.Ref.of(key.topic())), key.partition());
            OpenTransactions open = new OpenTransactions(state);
            List<ActiveProducer> active = new ArrayList<>();
            state.producers()
                    .forEachOf(
                            log,
                            (id, producer) -> active.add(new ActiveProducer(
                                    id, producer.epoch(), producer.recent().getLast(), open.firstOffset(id, log))));
            return new PartitionProducers(TopicError.NONE, active);
        }
    }
}
