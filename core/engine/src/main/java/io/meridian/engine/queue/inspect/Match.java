// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.inspect;

import io.meridian.engine.Bytes;
import io.meridian.engine.queue.Retention;
import io.meridian.engine.queue.StoredMessage;
import io.meridian.engine.queue.model.DeadLetter;
import io.meridian.engine.queue.model.Event;
import io.meridian.engine.queue.model.Message;
import io.meridian.engine.queue.model.MessageSpec;
import java.util.Optional;

/**
 * A message that was found, with the dead letter or the event through which it was found. It is not yet redacted.
 *
 * @param stored its body may be shortened
 * @param bodyBytes the length of the whole body
 */
public record Match(StoredMessage stored, int bodyBytes, Optional<DeadLetter> letter, Optional<Event> event) {
    static Match of(StoredMessage stored, Optional<DeadLetter> letter, Optional<Event> event) {
        return new Match(stored, stored.spec().body().length(), letter, event);
    }

    public Message message() {
        return stored.message();
    }

    /**
     * Whether {@code GET /v2/messages/ID} finds the message. QStash forgets finished messages, but clients read one
     * right after publishing it, so it stays for a minute.
     */
    public boolean isCurrentAt(long nowMillis) {
        return switch (stored.progress().stage()) {
            case QUEUED, DELAYED, READY, ACTIVE -> true;
            case DELIVERED, FAILED ->
                event.filter(last -> nowMillis < last.millis() + Retention.RECENT_MILLIS)
                        .isPresent();
            case CANCELED -> false;
        };
    }

    public boolean isShortened() {
        return stored.spec().body().length() < bodyBytes;
    }

    /**
     * Cuts a longer body. A redacted one is dropped instead: it is shown as a hash, and the hashes of its prefixes
     * would reveal it byte by byte.
     */
    Match shortenedTo(int bytesMax) {
        if (bodyBytes <= bytesMax) {
            return this;
        }
        MessageSpec spec = stored.spec();
        Bytes kept = spec.redacted().body() ? Bytes.EMPTY : spec.body().slice(0, bytesMax);
        Message cut = message().withSpec(spec.withBody(kept));
        return new Match(new StoredMessage(cut, stored.progress()), bodyBytes, letter, event);
    }
}
