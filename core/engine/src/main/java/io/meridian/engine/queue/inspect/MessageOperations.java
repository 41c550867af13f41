// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.inspect;

import io.meridian.engine.command.Replay;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.queue.DeadLetters;
import io.meridian.engine.queue.QueueOperation;
import io.meridian.engine.queue.QueueState;
import io.meridian.engine.queue.QueueTables;
import io.meridian.engine.queue.StoredMessage;
import io.meridian.engine.queue.model.Progress;
import io.meridian.engine.queue.model.QueueError;
import java.util.List;
import java.util.Optional;

/** The operations on messages that are named by their ids. */
public final class MessageOperations {
    private MessageOperations() {}

    /** Reads a message, as long as the log has it, with its newest event and its dead letter. */
    public record ReadMessage(String id, int bodyBytesMax) implements QueueOperation.Read<Optional<Match>> {
        @Override
        public Optional<Match> run(QueueState queue) {
            return queue.messages().find(id).map(stored -> {
                Progress progress = stored.progress();
                Key letter = DeadLetters.keyOf(
                        progress.deadMillis(), stored.message().number());
                return Match.of(
                                stored,
                                queue.tables().find(QueueTables.DEAD_LETTERS, letter),
                                queue.tables()
                                        .find(
                                                QueueTables.EVENTS,
                                                Key.of(progress.history().lastEvent())))
                        .shortenedTo(bodyBytesMax);
            });
        }
    }

    /** Cancels those of the messages that have not ended, and returns how many they were. */
    @Replay.As(Replay.REPLAYED)
    public record CancelMessages(List<String> ids) implements QueueOperation.Removal<Integer> {
        /** Each cancel changes about ten rows. */
        public static final int IDS_MAX = 250;

        @Override
        public Integer run(QueueState queue) {
            int canceled = 0;
            for (String id : ids) {
                // A cancel may change other messages, so each is read just before its own.
                canceled +=
                        queue.messages().find(id).map(queue.messages()::cancel).orElse(false) ? 1 : 0;
            }
            return canceled;
        }
    }

    /** Ends a message's wait for its delay or its retry, and returns its id. */
    @Replay.As(Replay.MANUAL)
    public record ExpediteMessage(String id) implements QueueOperation.Write<String> {
        @Override
        public String run(QueueState queue) {
            StoredMessage stored =
                    queue.messages().find(id).orElseThrow(() -> QueueError.NOTFOUND.because("message not found"));
            if (!stored.spec().queue().isEmpty() && !stored.progress().stage().isFinal()) {
                throw QueueError.INVALID.because("a message in a FIFO queue cannot be delivered early");
            }
            if (!queue.messages().expedite(stored)) {
                throw QueueError.NOTFOUND.because("the message is not waiting for a delay or a retry");
            }
            return id;
        }
    }
}
