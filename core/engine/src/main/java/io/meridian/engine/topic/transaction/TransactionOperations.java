// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.transaction;

import io.meridian.engine.command.Replay;
import io.meridian.engine.topic.PartitionLog;
import io.meridian.engine.topic.TopicOperation;
import io.meridian.engine.topic.TopicState;
import io.meridian.engine.topic.model.ProducerEpoch;
import io.meridian.engine.topic.model.TopicError;
import io.meridian.engine.topic.model.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What producers ask of a transaction coordinator. Each operation may be repeated.
 *
 * <p>Those of transactions also run on a full disk. An open transaction holds up consumers, and a producer sends its
 * abort only after its earlier requests have been answered.
 */
public final class TransactionOperations {
    private TransactionOperations() {}

    /** Returns the id for an idempotent producer without transactions. */
    @Replay.As(Replay.IGNORED)
    public record NewProducerId() implements TopicOperation.Write<Long> {
        @Override
        public Long run(TopicState state) {
            long id = state.producers().nextId();
            state.producers().register(id);
            return id;
        }
    }

    /**
     * Gives a transactional id to a producer. Its last owner is fenced, and an open transaction is aborted.
     *
     * @param current set by an owner that bumps its own epoch, which fails if it has been fenced (KIP-360)
     */
    @Replay.As(Replay.IGNORED)
    public record InitTransactions(String transactionalId, int timeoutMillis, Optional<ProducerEpoch> current)
            implements TopicOperation.Removal<ProducerEpoch> {
        @Override
        public ProducerEpoch run(TopicState state) {
            return new Transactions(state).init(transactionalId, timeoutMillis, current);
        }
    }

    /** Starts a transaction, unless one is open. Returns its number. */
    @Replay.As(Replay.IGNORED)
    public record BeginTransaction(String transactionalId, ProducerEpoch producer)
            implements TopicOperation.Removal<Long> {
        @Override
        public Long run(TopicState state) {
            return new Transactions(state).begin(transactionalId, producer).number();
        }
    }

    /** Some partitions of a topic. */
    public record TopicPartitions(String topic, List<Integer> partitions) {}

    /**
     * Adds all partitions to a transaction, which starts if none is open, or else none of them. The result has an error
     * for each partition, in order.
     */
    @Replay.As(Replay.IGNORED)
    public record AddPartitionsToTransaction(
            String transactionalId, ProducerEpoch producer, List<TopicPartitions> topics)
            implements TopicOperation.Removal<List<TopicError>> {
        @Override
        public List<TopicError> run(TopicState state) {
            List<Optional<PartitionLog>> logs = new ArrayList<>();
            for (TopicPartitions some : topics) {
                var found = state.topics().find(some.topic);
                for (int partition : some.partitions) {
                    logs.add(found.filter(topic -> partition >= 0 && partition < topic.partitions())
                            .map(topic -> state.log(topic, partition)));
                }
            }
            if (logs.stream().anyMatch(Optional::isEmpty)) {
                return logs.stream()
                        .map(log -> log.isEmpty()
                                ? TopicError.UNKNOWN_TOPIC_OR_PARTITION
                                : TopicError.OPERATION_NOT_ATTEMPTED)
                        .toList();
            }
            new Transactions(state)
                    .addPartitions(
                            transactionalId,
                            producer,
                            logs.stream().map(Optional::orElseThrow).toList());
            return logs.stream().map(_ -> TopicError.NONE).toList();
        }
    }

    /** Returns the {@link Transaction#number} of a transactional id, or 0 if the id is unknown. */
    public record ReadTransactionNumber(String transactionalId) implements TopicOperation.Read<Long> {
        @Override
        public Long run(TopicState state) {
            return new TransactionalIds(state)
                    .find(transactionalId)
                    .map(Transaction::number)
                    .orElse(0L);
        }
    }

    /**
     * Writes a transaction's markers, and commits or drops its offsets. Returns whether it was still open.
     *
     * @param number of the transaction when the request arrived. The producer retries a write whose outcome is unknown,
     *     and if the first one is applied late, it must not end the next transaction
     */
    @Replay.As(Replay.IGNORED)
    public record EndTransaction(String transactionalId, ProducerEpoch producer, long number, boolean isCommit)
            implements TopicOperation.Removal<Boolean> {
        @Override
        public Boolean run(TopicState state) {
            return new Transactions(state).end(transactionalId, producer, number, isCommit);
        }
    }
}
