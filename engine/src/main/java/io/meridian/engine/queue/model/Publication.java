// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.model;

import java.util.Optional;

/**
 * A request to publish a message to a URL, or to each endpoint of a URL group.
 *
 * @param notBeforeMillis takes precedence over the delay
 */
public record Publication(
        MessageSpec spec, long delayMillis, long notBeforeMillis, Optional<Deduplication> deduplication) {
    /** Within the window after the first publication with an id, others with that id store nothing. */
    public record Deduplication(String id, long windowMillis) {}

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
}
