// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment;

import io.meridian.engine.EntryContext;
import io.meridian.engine.Xxh3;
import io.meridian.engine.segment.BatchHeader;
import io.meridian.engine.segment.Segment;

/**
 * A boundary between two batches of a segment, with a summary of all batches before it. The headers between two
 * checkpoints are intact if they lead from one hash to the other.
 *
 * @param endOffset all earlier records have lower offsets
 * @param hash see {@link Segment#chain}
 */
public record Checkpoint(long position, long endOffset, long maxTimestamp, long hash) {
    static final Checkpoint START = new Checkpoint(0, Long.MIN_VALUE, Long.MIN_VALUE, 0);

    public static Checkpoint endOf(Segment segment) {
        return segment.length() == 0
                ? START
                : new Checkpoint(segment.length(), segment.endOffset(), segment.maxTimestamp(), segment.hash());
    }

    /** The part of a segment that ends at this checkpoint. */
    public Segment prefixOf(Segment whole) {
        return position == whole.length()
                ? whole
                : new Segment(
                        whole.id(),
                        whole.baseOffset(),
                        Math.max(whole.baseOffset(), endOffset),
                        position,
                        hash,
                        maxTimestamp,
                        whole.createdMillis(),
                        false);
    }

    /** The checkpoint after the batch that starts at this one. */
    Checkpoint after(BatchHeader batch) {
        return new Checkpoint(
                position + batch.totalBytes(),
                batch.endOffset(),
                Math.max(maxTimestamp, batch.maxTimestamp()),
                Segment.chain(hash, batch));
    }

    /** The checkpoint before the batch that ends at this one. Its offset and timestamp are only upper bounds. */
    Checkpoint before(BatchHeader batch) {
        return new Checkpoint(
                position - batch.totalBytes(),
                batch.baseOffset(),
                maxTimestamp,
                EntryContext.unmix(hash ^ Xxh3.hash(batch.bytes())) - 1);
    }

    boolean matches(Checkpoint other) {
        return position == other.position && hash == other.hash;
    }

    boolean isBefore(Checkpoint other) {
        return position < other.position;
    }
}
