// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.cold;

import io.meridian.engine.cold.ValueVersion;
import java.util.List;
import java.util.stream.Stream;

/**
 * The values that a compaction could not read.
 *
 * @param first some of them, as many as fit into one log entry
 */
public record UnreadableValues(long count, List<ValueVersion> first) {
    public static final UnreadableValues NONE = new UnreadableValues(0, List.of());

    private static final int NAMED_MAX = 4_096;
    private static final long NAMED_KEY_BYTES = 1 << 20;

    UnreadableValues and(List<ValueVersion> more) {
        if (more.isEmpty()) {
            return this;
        }
        boolean hasRoom = first.size() < NAMED_MAX
                && first.stream().mapToLong(value -> value.key().length()).sum() < NAMED_KEY_BYTES;
        return new UnreadableValues(
                count + more.size(),
                hasRoom ? Stream.concat(first.stream(), more.stream()).toList() : first);
    }
}
