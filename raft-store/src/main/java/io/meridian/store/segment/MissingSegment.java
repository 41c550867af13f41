// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment;

import io.meridian.engine.segment.Segment;

/**
 * A segment that the state names, and whose file this replica lacks in whole or in part.
 *
 * @param segment as the state had it when it was found missing; an open one may have grown since
 * @param bytes how many are missing
 */
public record MissingSegment(int database, Segment segment, long bytes) {
    public SegmentName name() {
        return new SegmentName(database, segment.id());
    }
}
