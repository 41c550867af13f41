// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.compaction;

import io.meridian.engine.Bytes;
import io.meridian.engine.segment.BatchHeader;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.topic.compaction.CompactionJob;
import io.meridian.engine.topic.compaction.CompactionOperations.EndCompaction;
import io.meridian.engine.topic.compaction.CompactionOperations.StageBatches;
import io.meridian.engine.topic.compaction.CompactionOperations.SwapSegments;
import io.meridian.engine.topic.compaction.CompactionPass;
import io.meridian.kafka.record.RecordCursor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * One run of compaction on one partition. It maps the keys of the dirty records to their latest offsets, and then walks
 * the segments from the oldest on, replacing those that lose records or can be merged. Not thread-safe.
 *
 * <p>Every swap leaves a valid log, so a run may end at any point. A tombstone goes only in a later pass than the
 * records that it deletes.
 *
 * <p>Limit (compaction): Staged bytes, per database | About one segment, which does not count for the disk quota | It
 * is swapped in before the next is written
 */
final class Cleaner {
    /**
     * Limit (compaction): Log entry | {ENTRY_BYTES} or one batch; {ENTRY_BATCHES} batches;
     * {CompactionOperations.SOURCES_MAX} replaced segments | Another entry follows
     *
     * <p>Other clients' writes wait for the entry.
     */
    private static final int ENTRY_BYTES = 256 << 10;

    private static final int ENTRY_BATCHES = 1_000;

    /** A written byte counts as this many read ones: each replica writes it to its log and to the segment. */
    private static final int WRITE_COST = 4;

    private final RunContext context;
    private final CompactionJob job;
    private final KeyMap keys;
    private final PartitionScanner scanner;
    private final List<Bytes> unstaged = new ArrayList<>();
    private long unstagedBytes;
    private long untilOffset;
    private long freedBytes;

    Cleaner(RunContext context, CompactionJob job, KeyMap keys) {
        this.context = context;
        this.job = job;
        this.keys = keys;
        this.scanner = new PartitionScanner(context, job);
        this.untilOffset = job.pass().untilOffset();
    }

    /** Does the job, or a part of it if others are waiting. Returns whether the database has more to do. */
    boolean run() throws IOException {
        // Also here, so that nothing is staged again and again while a region is down.
        context.awaitCopies();
        mapKeys();
        CompactionPass begun = job.pass();
        CompactionPass reached = cleanSegments(
                new CompactionPass(untilOffset, begun.nextOffset(), begun.hasTombstones(), begun.openProducers()));
        return context.run(new EndCompaction(job.token(), reached));
    }

    long freedBytes() {
        return freedBytes;
    }

    /** Lowers {@link #untilOffset} if it cannot map all keys. */
    private void mapKeys() throws IOException {
        Optional<Segment> next = scanner.firstSegment(job.cleanOffset(), untilOffset);
        while (next.isPresent() && scanner.scan(next.get(), job.cleanOffset(), this::mapKeysOf)) {
            next = scanner.firstSegment(next.get().endOffset(), untilOffset);
        }
    }

    private boolean mapKeysOf(PartitionScanner.Batch batch) throws IOException {
        BatchHeader header = batch.header();
        if (!header.isControl() && !batch.isAborted() && header.recordCount() > 0) {
            scanner.count(mapRecords(batch.bytes()));
        }
        if (context.shouldYield(scanner.workBytes())) {
            untilOffset = Math.min(untilOffset, header.endOffset());
        }
        return header.endOffset() < untilOffset;
    }

    /** Returns the decoded bytes. */
    private long mapRecords(Bytes batch) {
        long decodedBytes = 0;
        try (RecordCursor record = RecordCursor.open(batch)) {
            while (record.next() && record.offset() < untilOffset) {
                decodedBytes += record.size();
                Bytes key = record.offset() >= job.cleanOffset() ? record.readKey() : null;
                if (key != null && !keys.put(key, record.offset())) {
                    untilOffset = record.offset();
                }
            }
        }
        return decodedBytes;
    }

    /** Returns how far the pass has got. */
    private CompactionPass cleanSegments(CompactionPass from) throws IOException {
        long mappingBytes = scanner.workBytes();
        BatchFilter filter = new BatchFilter(job, keys, from);
        SegmentGroup group = new SegmentGroup(job.topic().config(), from);
        CompactionPass reached = from;
        while (true) {
            Segment segment =
                    scanner.firstSegment(reached.nextOffset(), untilOffset).orElse(null);
            if (segment == null) {
                rewrite(group, reached);
                return filter.passAt(Math.max(reached.nextOffset(), untilOffset));
            }
            if (!group.isEmpty() && context.shouldYield(scanner.workBytes() - mappingBytes)) {
                rewrite(group, reached);
                return reached;
            }
            SegmentGroup.Source source = examine(segment, filter);
            if (!group.isEmpty() && !group.accepts(source)) {
                rewrite(group, reached);
                group = new SegmentGroup(job.topic().config(), reached);
            }
            group.add(source);
            reached = filter.passAt(segment.endOffset());
        }
    }

    /** A dry run, by which unchanged segments are not written, and groups are formed by their future size. */
    private SegmentGroup.Source examine(Segment segment, BatchFilter filter) throws IOException {
        AtomicBoolean isChanged = new AtomicBoolean();
        AtomicLong bytes = new AtomicLong();
        scanner.scan(segment, 0, batch -> {
            Survivors survivors = filter.survivorsOf(batch);
            scanner.count(survivors.decodedBytes());
            bytes.addAndGet(survivors.estimatedBytes());
            if (!survivors.isAll()) {
                isChanged.set(true);
            }
            return true;
        });
        return new SegmentGroup.Source(segment, isChanged.get(), bytes.get());
    }

    /** @param end the state of the pass after the group */
    private void rewrite(SegmentGroup group, CompactionPass end) throws IOException {
        if (!group.needsRewrite()) {
            return;
        }
        BatchFilter filter = new BatchFilter(job, keys, group.start());
        for (Segment segment : group.segments()) {
            scanner.scan(segment, 0, batch -> {
                Survivors survivors = filter.survivorsOf(batch);
                scanner.count(survivors.decodedBytes());
                // The last batch stays even if it is empty: it takes consumers to the end of the segment.
                if (!survivors.isEmpty() || batch.header().endOffset() == end.nextOffset()) {
                    add(survivors.toBatch());
                }
                return true;
            });
        }
        stage();
        // A replica that lacks the staged segment would still delete the sources.
        context.awaitCopies();
        freedBytes += context.run(
                new SwapSegments(job.token(), group.segments().getFirst().baseOffset(), end));
    }

    private void add(Bytes batch) throws IOException {
        if (unstagedBytes + batch.length() > ENTRY_BYTES || unstaged.size() == ENTRY_BATCHES) {
            stage();
        }
        // A slice would keep the whole chunk that it was read in.
        unstaged.add(batch.copy());
        unstagedBytes += batch.length();
    }

    private void stage() throws IOException {
        if (!unstaged.isEmpty()) {
            scanner.count(WRITE_COST * unstagedBytes);
            var _ = context.run(new StageBatches(job.token(), List.copyOf(unstaged)));
            unstaged.clear();
            unstagedBytes = 0;
        }
    }
}
