// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.compaction;

import io.meridian.engine.Bytes;
import io.meridian.engine.segment.BatchHeader;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.segment.SegmentReader.Range;
import io.meridian.engine.topic.ReadPartitions;
import io.meridian.engine.topic.compaction.CompactionJob;
import io.meridian.engine.topic.model.AbortedRange;
import io.meridian.engine.topic.model.Topic;
import io.meridian.engine.topic.model.TopicError;
import io.meridian.kafka.record.Batches;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Reads the stable batches of a run's partition at the node's rate, while retention may delete the oldest ones. */
final class PartitionScanner {
    private static final int CHUNK_BYTES = 1 << 20;

    private final RunContext context;
    private final CompactionJob job;
    private long workBytes;

    /** A stored batch, and whether it belongs to an aborted transaction. */
    record Batch(BatchHeader header, Bytes bytes, boolean isAborted) {}

    interface Visitor {
        /** Returns whether the scan goes on. */
        boolean visit(Batch batch) throws IOException;
    }

    /** The partition's state at an offset, which is not before its start. */
    private record View(long offset, ReadPartitions.Result state) {}

    PartitionScanner(RunContext context, CompactionJob job) {
        this.context = context;
        this.job = job;
    }

    /** The first segment that still has records from one offset up to but excluding another. */
    Optional<Segment> firstSegment(long fromOffset, long untilOffset) {
        if (fromOffset >= untilOffset) {
            return Optional.empty();
        }
        View view = viewAt(fromOffset);
        return view.offset < untilOffset ? view.state.segment() : Optional.empty();
    }

    /** Visits a stable segment's batches that end after an offset. Returns false if the visitor has stopped it. */
    boolean scan(Segment segment, long fromOffset, Visitor visitor) throws IOException {
        long offset = Math.max(fromOffset, segment.baseOffset());
        while (offset < segment.endOffset()) {
            View view = viewAt(offset);
            if (view.offset >= segment.endOffset()) {
                break;
            }
            long limit = Math.min(segment.endOffset(), view.state.committedLimit());
            if (limit <= view.offset) {
                throw new IOException("offset " + view.offset + " is no longer stable");
            }
            Map<Long, List<AbortedRange>> aborted =
                    view.state.aborted().stream().collect(Collectors.groupingBy(AbortedRange::producerId));
            for (offset = view.offset; offset < limit; ) {
                List<Bytes> batches = read(segment, offset, limit);
                // The limit may lie in a gap that an earlier pass has left.
                offset = batches.isEmpty()
                        ? limit
                        : BatchHeader.of(batches.getLast()).endOffset();
                for (Bytes bytes : batches) {
                    BatchHeader header = BatchHeader.of(bytes);
                    if (!visitor.visit(new Batch(header, bytes, isAborted(header, aborted)))) {
                        return false;
                    }
                }
            }
        }
        return true;
    }

    private List<Bytes> read(Segment segment, long offset, long limit) throws IOException {
        Bytes chunk;
        try {
            chunk = context.read(segment, new Range(offset, limit, CHUNK_BYTES, true));
        } catch (IOException failed) {
            if (viewAt(offset).offset < segment.endOffset()) {
                throw failed;
            }
            return List.of(); // Retention has deleted the segment.
        }
        if (chunk.isEmpty() && limit == segment.endOffset()) {
            throw new IOException("the segment has no batch at its end, offset " + limit);
        }
        count(chunk.length());
        return Batches.split(chunk);
    }

    private static boolean isAborted(BatchHeader header, Map<Long, List<AbortedRange>> byProducer) {
        return header.isTransactional()
                && !header.isControl()
                && byProducer.getOrDefault(header.producerId(), List.of()).stream()
                        .anyMatch(range -> range.contains(header));
    }

    private View viewAt(long offset) {
        Topic.Ref topic = Topic.Ref.of(job.topic().id());
        for (long at = offset; ; ) {
            ReadPartitions.Result state = context.run(
                            new ReadPartitions(List.of(new ReadPartitions.Position(topic, job.partition(), at))))
                    .getFirst();
            if (state.error() != TopicError.NONE) {
                throw topic.unknown();
            }
            if (at >= state.startOffset()) {
                return new View(at, state);
            }
            at = state.startOffset();
        }
    }

    /** Counts bytes that have been read, decoded or written, and waits for the node's rate. */
    void count(long bytes) throws IOException {
        workBytes += bytes;
        context.throttle(bytes);
    }

    /** The bytes that have been counted so far. */
    long workBytes() {
        return workBytes;
    }
}
