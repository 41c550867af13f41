// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue;

import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.ordered.Alarms;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.queue.model.DeadLetter;
import io.meridian.engine.queue.model.DestinationResponse;
import io.meridian.engine.queue.model.Message;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.model.Publication;
import java.util.Optional;

/** The messages that have failed for good. They stay until they are deleted, retried or too old, never for space. */
public final class DeadLetters {
    private final QueueState queue;

    DeadLetters(QueueState queue) {
        this.queue = queue;
    }

    /** The caller records the letter's time in the message's progress. */
    DeadLetter add(Message message, DestinationResponse last) {
        DeadLetter letter = new DeadLetter(
                queue.nowMillis(), message.number(), queue.isOverdrawn() ? last.withoutContent() : last.excerpt());
        queue.tables().put(QueueTables.DEAD_LETTERS, keyOf(letter), letter);
        queue.totals().deadLetters++;
        return letter;
    }

    /** Finds a letter by its {@link DeadLetter#id}. */
    public Optional<DeadLetter> find(String id) {
        int dash = id.indexOf('-');
        try {
            Key key = Key.of(Long.parseLong(id, 0, Math.max(0, dash), 10))
                    .then(Long.parseLong(id, dash + 1, id.length(), 10));
            return queue.tables()
                    .find(QueueTables.DEAD_LETTERS, key)
                    .filter(letter -> letter.id().equals(id));
        } catch (NumberFormatException _) {
            return Optional.empty();
        }
    }

    /** Removes a letter. Its message stays in the log until it is as old as any other. */
    public void remove(DeadLetter letter) {
        queue.retention().retireIfUnused(detach(letter), letter.millis());
    }

    /**
     * Replaces a letter by a new message. Dead letters may be what has filled a database, so this also works in a full
     * one: the old message then leaves the log at once, and makes room for its copy.
     *
     * @param changed the new message's options, if they differ. Its body and its deduplication id are ignored.
     */
    public Message retry(DeadLetter letter, Optional<Publication> changed) {
        boolean hasRoom = tryReserve(bytesOf(letter));
        StoredMessage failed = detach(letter);
        boolean isErased = !hasRoom && failed.progress().pendingCallbacks() == 0;
        if (queue.isOverdrawn() && (!isErased || changed.isPresent())) {
            throw new CommandException(Errors.OUT_OF_MEMORY);
        }
        if (isErased) {
            var _ = queue.retention().erase(letter.message());
        } else {
            queue.retention().retireIfUnused(failed, letter.millis());
        }
        Publication publication = changed.orElseGet(() -> Publication.of(failed.spec()));
        MessageSpec spec = publication.spec().withBody(failed.spec().body());
        long dueMillis = publication.dueMillis(queue.nowMillis());
        queue.publisher().checkQuotas(spec, dueMillis);
        return queue.messages().add(spec, dueMillis, publication.notBeforeMillis() == 0);
    }

    private boolean tryReserve(long bytes) {
        if (queue.isFull()) {
            return false;
        }
        try {
            queue.reserve(bytes);
            return true;
        } catch (CommandException _) {
            return false;
        }
    }

    /** About how much memory a letter's message and its events take. */
    public long bytesOf(DeadLetter letter) {
        return queue.retention().bytesOf(queue.messages().get(letter.message()));
    }

    /** Removes a letter, and returns its message for the caller to retire. */
    private StoredMessage detach(DeadLetter letter) {
        queue.tables().remove(QueueTables.DEAD_LETTERS, keyOf(letter));
        queue.totals().deadLetters--;
        StoredMessage stored = queue.messages().get(letter.message());
        stored = stored.with(stored.progress().withDeadMillis(0));
        queue.messages().save(stored);
        return stored;
    }

    /**
     * When a message or a workflow run that failed at this time is removed. That is {@link Alarms#NEVER} while the
     * queue is paused, so that a queue restored from an old backup does not lose them at once.
     */
    public long expiryOf(long failedMillis) {
        return queue.totals().isPaused
                ? Alarms.NEVER
                : Math.max(failedMillis + queue.limits().deadLetterMillis(), queue.totals().lettersKeptUntilMillis);
    }

    Optional<DeadLetter> oldest() {
        return queue.tables().first(QueueTables.DEAD_LETTERS, Key.ROOT).map(Tables.Row::value);
    }

    private static Key keyOf(DeadLetter letter) {
        return keyOf(letter.millis(), letter.message());
    }

    /** The key of a message's letter in {@link QueueTables#DEAD_LETTERS}. */
    public static Key keyOf(long millis, long message) {
        return Key.of(millis).then(message);
    }
}
