// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.topic;

import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.engine.codec.Codec;
import io.meridian.engine.command.Replay;
import io.meridian.engine.topic.Append;
import io.meridian.engine.topic.ReplayBatch;
import io.meridian.engine.topic.TopicOperation;
import io.meridian.engine.topic.TopicState;
import io.meridian.engine.topic.instance.AppendAll;
import io.meridian.engine.topic.model.TopicError;
import io.meridian.engine.topic.model.TopicLimits;
import io.meridian.engine.topic.transaction.TransactionOperations.EndTransaction;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Decides what is kept for replay of the topic operations in a log that a failover has lost.
 *
 * <p>Records are replayed, and so are the topics and partitions that they need; see {@link LostTransactions} for those
 * of transactions. Deletions would hit records of the new history, and are only reported. All else is
 * dropped: it names offsets of the lost history, or coordinators and the maintenance repeat it by themselves.
 */
public final class LostTopicOperations {
    private LostTopicOperations() {}

    /** Stands for a lost operation, and fails with a text for the replay's report. */
    @Replay.As(Replay.MANUAL)
    public record UnreplayableChange(String operation) implements TopicOperation.Write<Boolean> {
        @Override
        public Boolean run(TopicState state) {
            throw TopicError.INVALID_REQUEST.because(operation + " cannot be replayed: its client must repeat it");
        }
    }

    /** Whether a logged command carries a write to topics. */
    public static boolean isOperation(Args line) {
        return line.count() > 4
                && line.isWord(0, "MERIDIAN")
                && (line.isWord(1, "TOPIC-WRITE") || line.isWord(1, "TOPIC-REMOVE"));
    }

    /** What is replayed in place of a command that carries an operation; empty if it is dropped. */
    public static List<Args> substitutesFor(Args line) {
        TopicLimits limits = Codec.of(TopicLimits.class).decode(line.bytesAt(4));
        return substitutesFor(operationIn(line)).stream()
                .map(substitute -> TopicCommands.lineOf(substitute, limits))
                .toList();
    }

    private static List<? extends TopicOperation<?>> substitutesFor(TopicOperation<?> lost) {
        return switch (lost) {
            // It is never replayed, but tells which batches were committed.
            case EndTransaction end -> List.of(end);
            // One command for each batch, so that each fails on its own.
            case Append append ->
                IntStream.range(0, append.batches().size())
                        .mapToObj(at -> new ReplayBatch(append.batches().get(at), Optional.of(at)))
                        .toList();
            // The replay itself may have been lost.
            case ReplayBatch again -> List.of(new ReplayBatch(again.batch(), Optional.empty()));
            // It failed when it was replayed, and the first folder still has it.
            case UnreplayableChange _ -> List.of();
            default ->
                switch (Replay.of(lost.getClass())) {
                    case REPLAYED -> List.of(lost);
                    case IGNORED -> List.of();
                    case MANUAL, BARRIER ->
                        List.of(new UnreplayableChange(lost.getClass().getSimpleName()));
                };
        };
    }

    /** Whether a kept command appends a batch that the old group refused, given its reply to the whole request. */
    public static boolean isRefusedBatch(Args line, Reply reply) {
        return isOperation(line)
                && reply instanceof Reply.Bulk
                && operationIn(line) instanceof ReplayBatch replay
                && replay.position()
                        .flatMap(at -> TopicCommands.resultOf(new Append(List.of()), reply)
                                .get(at)
                                .refusal())
                        .isPresent();
    }

    /** The warning in the reply to a replayed command, if it has appended records that may now be stored twice. */
    public static Optional<String> duplicateWarningIn(Args line, Reply reply) {
        return isOperation(line) && reply instanceof Reply.Bulk && operationIn(line) instanceof ReplayBatch replay
                ? TopicCommands.resultOf(replay, reply)
                : Optional.empty();
    }

    /** Names a kept operation for an operator. */
    public static String nameOf(Args line) {
        return switch (operationIn(line)) {
            case UnreplayableChange(String operation) -> "TOPIC " + operation + " (cannot be replayed)";
            case EndTransaction end -> "TOPIC commit by " + end.transactionalId() + " (cannot be replayed as a whole)";
            case ReplayBatch _
            when LostTransactions.batchIn(line).isPresent() -> "TOPIC Produce in a transaction (cannot be replayed)";
            case ReplayBatch _, AppendAll _ -> "TOPIC Produce";
            default -> "TOPIC " + line.textAt(2);
        };
    }

    static TopicOperation<?> operationIn(Args line) {
        return TopicOperations.decode(line.textAt(2), line.bytesAt(3));
    }
}
