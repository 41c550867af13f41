// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.model;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A request to publish a message to a URL, or to each endpoint of a URL group.
 *
 * @param notBeforeMillis takes precedence over the delay
 */
public record Publication(
        MessageSpec spec, long delayMillis, long notBeforeMillis, Optional<Deduplication> deduplication) {
    /** Within the window after the first publication with an id, others with that id store nothing. */
    public record Deduplication(Kind kind, String id, long windowMillis) {
        /**
         * Limit (messages): Deduplication ids | Their window: {DEFAULT_WINDOW_MILLIS} by default, {WINDOW_MILLIS_MAX}
         * at most. They count towards the database's memory | Removed
         */
        public static final long DEFAULT_WINDOW_MILLIS = TimeUnit.MINUTES.toMillis(10);

        private static final long WINDOW_MILLIS_MAX = TimeUnit.DAYS.toMillis(90);

        /** Where an id comes from. Ids of different kinds never match. */
        public enum Kind {
            CLIENT,
            CONTENT,
            IDEMPOTENCY_KEY,
            RUN_ID
        }

        /** By an id that the client has chosen. */
        public Deduplication(String id, long windowMillis) {
            this(Kind.CLIENT, id, windowMillis);
        }

        /** Parses the length of a window, or throws {@link QueueError#INVALID}. */
        public static long windowOf(String what, String text) {
            long millis = Durations.millisOf(what, text);
            if (millis == 0 || millis > WINDOW_MILLIS_MAX) {
                throw QueueError.INVALID.because("invalid " + what + ": it must be from 1ms to 90d");
            }
            return millis;
        }
    }

    /** A publication that is due at once. */
    public static Publication of(MessageSpec spec) {
        return new Publication(spec, 0, 0, Optional.empty());
    }

    public long dueMillis(long nowMillis) {
        return notBeforeMillis > 0 ? Math.max(nowMillis, notBeforeMillis) : nowMillis + delayMillis;
    }

    public Publication withSpec(MessageSpec other) {
        return new Publication(other, delayMillis, notBeforeMillis, deduplication);
    }

    /** This publication if it is deduplicated already, and otherwise one that is deduplicated as given. */
    public Publication withDefault(Deduplication fallback) {
        return deduplication.isPresent()
                ? this
                : new Publication(spec, delayMillis, notBeforeMillis, Optional.of(fallback));
    }

    /**
     * What a publication has led to.
     *
     * @param destination its URL, or the name of its URL group
     */
    public record Result(String destination, List<Receipt> receipts) {}
}
