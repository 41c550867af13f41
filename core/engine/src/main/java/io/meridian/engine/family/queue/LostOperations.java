// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.queue;

import io.meridian.engine.Args;
import io.meridian.engine.codec.Codec;
import io.meridian.engine.command.Replay;
import io.meridian.engine.queue.QueueOperation;
import io.meridian.engine.queue.QueueState;
import io.meridian.engine.queue.model.QueueError;
import io.meridian.engine.queue.model.QueueLimits;
import io.meridian.engine.queue.schedule.ScheduleOperations;
import io.meridian.engine.queue.workflow.RunOperations;
import io.meridian.engine.queue.workflow.WorkflowAction;
import java.util.List;

/**
 * Decides what is kept for replay of the queue operations in a log that a failover has lost.
 *
 * <p>An operation is replayed if it adds new data, or refers only to names or verified ids. One that the queue and its
 * workflows repeat by themselves is dropped. Any other is kept as {@link Unreplayable}, so that the operator learns of
 * it: its numbers mean something else in the surviving history, or it has a signing key, which must not be written to a
 * file.
 */
public final class LostOperations {
    private LostOperations() {}

    /** Stands for a lost operation, and fails with a text for the replay's report. */
    @Replay.As(Replay.MANUAL)
    public record Unreplayable(String operation) implements QueueOperation.Write<Boolean> {
        @Override
        public Boolean run(QueueState queue) {
            throw QueueError.PRECONDITION.because(operation + " cannot be replayed: its client must repeat it");
        }
    }

    /** Whether a logged command carries a write of the queue. */
    public static boolean isOperation(Args line) {
        return line.count() > 4
                && line.isWord(0, "MERIDIAN")
                && (line.isWord(1, "QUEUE-WRITE") || line.isWord(1, "QUEUE-REMOVE"));
    }

    /** What is kept in place of a logged command. It is replayed only if {@link #isReplayed} says so. */
    public static Args substituteFor(Args line) {
        if (!isOperation(line)) {
            return line;
        }
        QueueOperation<?> substitute = substituteFor(QueueOperations.decode(line.textAt(2), line.bytesAt(3)));
        return QueueCommands.lineOf(substitute, Codec.of(QueueLimits.class).decode(line.bytesAt(4)));
    }

    private static QueueOperation<?> substituteFor(QueueOperation<?> lost) {
        String name = lost.getClass().getSimpleName();
        return switch (lost) {
            case WorkflowBatches.PublishSteps batch -> {
                List<WorkflowAction> starts = batch.actions().stream()
                        .filter(action -> action.step().isEmpty())
                        .toList();
                yield starts.isEmpty() && batch.publications().isEmpty()
                        ? lost
                        : WorkflowBatches.of(batch.publications(), starts);
            }
            case ScheduleOperations.ResumeSchedule resume ->
                new ScheduleOperations.ResumeSchedule(resume.id(), 0, resume.nextMillis());
            case RunOperations.CancelRuns cancel when !cancel.numbers().isEmpty() -> new Unreplayable(name);
            case Unreplayable _ -> lost;
            default -> Replay.of(lost.getClass()) == Replay.MANUAL ? new Unreplayable(name) : lost;
        };
    }

    /** Whether a kept command carries an operation that is replayed. */
    public static boolean isReplayed(Args line) {
        return isOperation(line) && Replay.of(QueueOperations.TYPES.named(line.textAt(2))) != Replay.IGNORED;
    }

    /** Names a replayed operation for an operator. */
    public static String nameOf(Args line) {
        return line.textAt(2).equals(Unreplayable.class.getSimpleName())
                ? "QUEUE "
                        + Codec.of(Unreplayable.class).decode(line.bytesAt(3)).operation() + " (cannot be replayed)"
                : "QUEUE " + line.textAt(2);
    }
}
