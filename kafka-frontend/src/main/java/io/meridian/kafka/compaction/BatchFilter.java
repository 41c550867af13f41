// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.compaction;

import io.meridian.engine.Bytes;
import io.meridian.engine.segment.BatchHeader;
import io.meridian.engine.topic.compaction.CompactionJob;
import io.meridian.engine.topic.compaction.CompactionPass;
import io.meridian.kafka.record.RecordCursor;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Decides which records survive a pass. It must see the batches in order. Not thread-safe. */
final class BatchFilter {
    private final CompactionJob job;
    private final KeyMap keys;
    private final long untilOffset;
    private final Set<Long> openProducers;
    private boolean hasTombstones;

    /** @param keys of the committed records from the job's clean offset up to the end of the pass */
    BatchFilter(CompactionJob job, KeyMap keys, CompactionPass pass) {
        this.job = job;
        this.keys = keys;
        this.untilOffset = pass.untilOffset();
        this.openProducers = new HashSet<>(pass.openProducers());
        this.hasTombstones = pass.hasTombstones();
    }

    /** The state from which another filter continues, if this one has seen the batches before an offset. */
    CompactionPass passAt(long nextOffset) {
        return new CompactionPass(untilOffset, nextOffset, hasTombstones, List.copyOf(openProducers));
    }

    Survivors survivorsOf(PartitionScanner.Batch batch) {
        BatchHeader header = batch.header();
        if (header.baseOffset() >= untilOffset) {
            return Survivors.all(batch);
        }
        if (header.isControl()) {
            boolean endsRecords = openProducers.remove(header.producerId());
            return keepsTombstone(header.baseOffset()) || endsRecords ? Survivors.all(batch) : Survivors.none(batch);
        }
        if (batch.isAborted() || header.recordCount() == 0) {
            return Survivors.none(batch);
        }
        Survivors survivors = select(batch);
        if (header.isTransactional() && !survivors.isEmpty()) {
            openProducers.add(header.producerId());
        }
        return survivors;
    }

    private Survivors select(PartitionScanner.Batch batch) {
        BitSet kept = new BitSet();
        long maxTimestamp = BatchHeader.NO_TIMESTAMP;
        long decodedBytes = 0;
        try (RecordCursor record = RecordCursor.open(batch.bytes())) {
            for (int index = 0; record.next(); index++) {
                decodedBytes += record.size();
                if (keeps(record)) {
                    kept.set(index);
                    maxTimestamp = Math.max(maxTimestamp, record.timestamp());
                }
            }
        }
        return new Survivors(batch, kept, maxTimestamp, decodedBytes);
    }

    private boolean keeps(RecordCursor record) {
        if (record.offset() >= untilOffset) {
            return true;
        }
        // As in Kafka, records without a key go. They date from before the topic was compacted.
        Bytes key = record.readKey();
        return key != null
                && keys.offsetOf(key) <= record.offset()
                && (record.hasValue() || keepsTombstone(record.offset()));
    }

    /** Markers are kept for as long as tombstones. */
    private boolean keepsTombstone(long offset) {
        hasTombstones |= offset >= job.cleanOffset();
        return offset >= job.expiredOffset();
    }
}
