// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.model;

import io.meridian.engine.segment.BatchHeader;

/** The offsets of an aborted transaction in one partition. Other producers' records may lie between them. */
public record AbortedRange(long producerId, long firstOffset, long markerOffset) {
    /** Whether a stored batch belongs to this transaction. */
    public boolean contains(BatchHeader batch) {
        return batch.isTransactional()
                && batch.producerId() == producerId
                && batch.baseOffset() >= firstOffset
                && batch.baseOffset() <= markerOffset;
    }
}
