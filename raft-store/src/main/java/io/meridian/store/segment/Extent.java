// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment;

import io.meridian.engine.segment.Segment;

/** The consecutive batches between two checkpoints of a segment. */
public record Extent(Checkpoint start, Checkpoint end) {
    /** What a segment has gained between two states. */
    public static Extent between(Segment earlier, Segment later) {
        return new Extent(Checkpoint.endOf(earlier), Checkpoint.endOf(later));
    }

    long bytes() {
        return end.position() - start.position();
    }
}
