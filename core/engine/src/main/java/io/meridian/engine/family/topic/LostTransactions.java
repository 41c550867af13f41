// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.topic;

import io.meridian.engine.Args;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.Reply;
import io.meridian.engine.codec.Codec;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.segment.BatchHeader;
import io.meridian.engine.topic.Append;
import io.meridian.engine.topic.OpenTransactions;
import io.meridian.engine.topic.ReplayBatch;
import io.meridian.engine.topic.instance.AppendAll;
import io.meridian.engine.topic.model.ProducerEpoch;
import io.meridian.engine.topic.model.TopicLimits;
import io.meridian.engine.topic.transaction.TransactionOperations.EndTransaction;
import java.util.List;
import java.util.Optional;

/**
 * Reads the batches and the ends of Kafka transactions among the commands that {@link LostTopicOperations} has kept.
 * The failover has fenced their producers, so a group of any version refuses these commands as they are.
 */
public final class LostTransactions {
    private LostTransactions() {}

    /** The batch in a kept command, if it belongs to a transaction. */
    public static Optional<ReplayBatch> batchIn(Args line) {
        try {
            return operationIn(line, ReplayBatch.class)
                    .filter(replay -> BatchHeader.of(replay.batch().bytes()).isTransactional());
        } catch (CorruptBytesException _) {
            // Every group refuses a malformed batch.
            return Optional.empty();
        }
    }

    public static Optional<EndTransaction> endIn(Args line) {
        return operationIn(line, EndTransaction.class);
    }

    private static <T> Optional<T> operationIn(Args line, Class<T> type) {
        return LostTopicOperations.isOperation(line) && line.textAt(2).equals(type.getSimpleName())
                ? Optional.of(type.cast(LostTopicOperations.operationIn(line)))
                : Optional.empty();
    }

    public static ProducerEpoch producerOf(ReplayBatch replay) {
        BatchHeader header = BatchHeader.of(replay.batch().bytes());
        return new ProducerEpoch(header.producerId(), header.producerEpoch());
    }

    /** The offset that the old group gave a batch, from its reply to the whole request; -1 if it refused the batch. */
    public static long offsetOf(ReplayBatch replay, Reply reply) {
        return reply instanceof Reply.Bulk
                ? replay.position()
                        .map(at -> TopicCommands.resultOf(new Append(List.of()), reply)
                                .get(at)
                                .baseOffset())
                        .orElse(-1L)
                : -1;
    }

    /** Whether the producer that ends a transaction later has records in an open one in this state. */
    public static boolean hasRecords(KeyspaceView keys, EndTransaction end) {
        return new OpenTransactions(TopicCommands.stateOf(keys, TopicLimits.DEFAULT))
                .hasRecords(end.transactionalId(), end.producer());
    }

    /**
     * The command that appends all batches of a committed transaction or none, as ordinary records.
     *
     * @param lines the kept commands with those batches; at least one
     * @param nonce differs between transactions
     */
    public static Args committed(List<Args> lines, long nonce) {
        List<Append.Batch> batches = lines.stream()
                .map(line -> batchIn(line).orElseThrow().batch())
                .map(lost -> new Append.Batch(
                        lost.topic(),
                        lost.partition(),
                        BatchHeader.withoutTransaction(lost.bytes()),
                        lost.hasNullKey(),
                        lost.minTimestamp()))
                .toList();
        return TopicCommands.lineOf(
                new AppendAll(new AppendAll.Id("lost transactions", 0, nonce), batches),
                Codec.of(TopicLimits.class).decode(lines.getLast().bytesAt(4)));
    }
}
