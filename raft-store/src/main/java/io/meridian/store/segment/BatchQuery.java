// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment;

import io.meridian.engine.segment.BatchHeader;
import io.meridian.engine.segment.SegmentReader.Range;

/** Selects a run of consecutive batches of a segment. */
sealed interface BatchQuery {
    /** Whether the run starts at or after a checkpoint. If so, the same is true of all earlier checkpoints. */
    boolean skipsAllBefore(Checkpoint checkpoint);

    /** Whether a batch before the run does not start it either. */
    boolean skips(BatchHeader batch, long position);

    /** Whether the next batch joins a run of this size; otherwise the run ends. */
    boolean takes(BatchHeader batch, long runBytes);

    /** The batches of a fetch. */
    record ByOffset(Range range) implements BatchQuery {
        @Override
        public boolean skipsAllBefore(Checkpoint checkpoint) {
            return checkpoint.endOffset() <= range.fromOffset();
        }

        @Override
        public boolean skips(BatchHeader batch, long position) {
            return batch.endOffset() <= range.fromOffset();
        }

        @Override
        public boolean takes(BatchHeader batch, long runBytes) {
            return batch.baseOffset() < range.untilOffset()
                    && (runBytes + batch.totalBytes() <= range.bytesMax() || (runBytes == 0 && range.needsOne()));
        }
    }

    /** The first batch that ends after an offset, and has a timestamp of at least {@code millis}. */
    record ByTime(long fromOffset, long millis) implements BatchQuery {
        @Override
        public boolean skipsAllBefore(Checkpoint checkpoint) {
            return checkpoint.position() == 0
                    || checkpoint.endOffset() <= fromOffset
                    || checkpoint.maxTimestamp() < millis;
        }

        @Override
        public boolean skips(BatchHeader batch, long position) {
            return batch.endOffset() <= fromOffset || batch.maxTimestamp() < millis;
        }

        @Override
        public boolean takes(BatchHeader batch, long runBytes) {
            return runBytes == 0;
        }
    }

    /** The batch that contains a byte of the file, and the following ones that fit. */
    record ByPosition(long from, int bytesMax) implements BatchQuery {
        @Override
        public boolean skipsAllBefore(Checkpoint checkpoint) {
            return checkpoint.position() <= from;
        }

        @Override
        public boolean skips(BatchHeader batch, long position) {
            return position + batch.totalBytes() <= from;
        }

        @Override
        public boolean takes(BatchHeader batch, long runBytes) {
            return runBytes == 0 || runBytes + batch.totalBytes() <= bytesMax;
        }
    }
}
