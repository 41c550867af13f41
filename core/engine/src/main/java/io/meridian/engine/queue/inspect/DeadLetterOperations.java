// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.inspect;

import io.meridian.engine.CommandException;
import io.meridian.engine.command.Replay;
import io.meridian.engine.queue.QueueOperation;
import io.meridian.engine.queue.QueueState;
import io.meridian.engine.queue.model.DeadLetter;
import io.meridian.engine.queue.model.Names;
import io.meridian.engine.queue.model.Publication;
import io.meridian.engine.queue.model.QueueError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The operations on dead letters that are named by their ids. */
public final class DeadLetterOperations {
    /**
     * Limit (queue-steps): Bulk operation: one step | {MessageOperations.IDS_MAX} cancels, or {IDS_MAX} dead letters;
     * no further retry after {BYTES_MAX} | The next step continues
     *
     * <p>Each letter changes up to ten rows.
     */
    public static final int IDS_MAX = 200;

    private DeadLetterOperations() {}

    /** Deletes those of the letters that exist, and returns how many they were. */
    @Replay.As(Replay.MANUAL)
    public record DeleteDeadLetters(List<String> ids) implements QueueOperation.Removal<Integer> {
        @Override
        public Integer run(QueueState queue) {
            int deleted = 0;
            for (String id : ids) {
                Optional<DeadLetter> letter = queue.deadLetters().find(id);
                letter.ifPresent(queue.deadLetters()::remove);
                deleted += letter.isPresent() ? 1 : 0;
            }
            return deleted;
        }
    }

    /**
     * A letter to replace by a new message.
     *
     * @param changed the options of the new message, if they are not those of the old one; it keeps the old body
     */
    public record Retry(String id, Optional<Publication> changed) {}

    /**
     * Replaces letters by new messages. It stops early when it has copied many bytes, but handles at least one. The
     * result has the new message's id for each retry that was handled, or an empty one if the letter was gone.
     *
     * @param required letters that must exist, or else nothing is changed
     */
    @Replay.As(Replay.MANUAL)
    public record RetryDeadLetters(List<Retry> retries, List<String> required)
            implements QueueOperation.Write<List<String>> {
        private static final long BYTES_MAX = 1 << 20;

        @Override
        public List<String> run(QueueState queue) {
            for (String id : required) {
                if (queue.deadLetters().find(id).isEmpty()) {
                    throw notFound(id);
                }
            }
            List<String> messageIds = new ArrayList<>();
            long bytes = 0;
            for (int i = 0; i < retries.size() && bytes < BYTES_MAX; i++) {
                Retry retry = retries.get(i);
                DeadLetter letter = queue.deadLetters().find(retry.id).orElse(null);
                if (letter == null) {
                    messageIds.add("");
                } else {
                    bytes += queue.deadLetters().bytesOf(letter);
                    messageIds.add(
                            queue.deadLetters().retry(letter, retry.changed).id());
                }
            }
            return messageIds;
        }
    }

    /** The error for a letter that does not exist. */
    public static CommandException notFound(String id) {
        boolean isQuotable = Names.isValid(id);
        return QueueError.NOTFOUND.because("dead letter " + (isQuotable ? id + " " : "") + "not found");
    }
}
