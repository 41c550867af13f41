// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment;

/** The consecutive batches between two checkpoints of a segment. */
record Extent(Checkpoint start, Checkpoint end) {
    long bytes() {
        return end.position() - start.position();
    }
}
