// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.fetch;

import io.meridian.engine.Bytes;
import io.meridian.engine.segment.BatchHeader;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.segment.SegmentReader;
import io.meridian.engine.topic.FindSegment;
import io.meridian.engine.topic.model.Topic;
import io.meridian.kafka.api.TopicSession;
import io.meridian.kafka.record.RecordCursor;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Optional;

/**
 * Searches a range of a partition by timestamp: first for a segment, then for a batch, then for a record. Timestamps
 * need not rise with the offsets.
 */
record TimeSearch(TopicSession session, Topic.Id topic, int partition, long startOffset, long endOffset) {
    /** How often a search goes on after retention or compaction has removed the segment that it was reading. */
    private static final int DELETIONS_MAX = 3;

    /** A record that was found. */
    record Hit(long offset, long timestamp) {}

    /** The first record whose timestamp is at least this one. */
    Optional<Hit> firstFrom(long millis) throws IOException {
        int deletions = 0;
        for (long offset = startOffset; offset < endOffset; ) {
            FindSegment.Result step = session.read(new FindSegment(topic, partition, offset, millis));
            try {
                Optional<Hit> hit =
                        step.found().isPresent() ? firstIn(step.found().get(), offset, millis) : Optional.empty();
                if (hit.isPresent()) {
                    return hit;
                }
                offset = step.nextOffset().orElse(endOffset);
            } catch (NoSuchFileException deleted) {
                if (++deletions > DELETIONS_MAX) {
                    throw deleted;
                }
            }
        }
        return Optional.empty();
    }

    /** The first of the records that have the highest timestamp. */
    Optional<Hit> latest() throws IOException {
        long high = BatchHeader.NO_TIMESTAMP;
        for (long offset = startOffset; offset < endOffset; ) {
            FindSegment.Result step = session.read(new FindSegment(topic, partition, offset, Long.MAX_VALUE));
            high = Math.max(high, step.found().map(Segment::maxTimestamp).orElse(step.maxTimestamp()));
            offset = step.nextOffset().orElse(endOffset);
        }
        Optional<Hit> best = high < 0 ? Optional.empty() : firstFrom(high);
        // If that timestamp belongs to a marker or to a record outside the range, a binary search finds the real one.
        for (long low = best.isPresent() ? high : 0; low < high; ) {
            long middle = low + (high - low) / 2;
            Optional<Hit> hit = firstFrom(middle);
            if (hit.isPresent()) {
                best = hit;
                low = Math.min(hit.get().timestamp(), high - 1) + 1;
            } else {
                high = middle;
            }
        }
        return best;
    }

    private Optional<Hit> firstIn(Segment segment, long fromOffset, long millis) throws IOException {
        SegmentReader reader = session.segments();
        SegmentReader.Location location = session.locate(segment);
        for (long offset = fromOffset; offset < segment.endOffset(); ) {
            long batchOffset = reader.findByTime(location, offset, millis).orElse(endOffset);
            if (batchOffset >= endOffset) {
                break;
            }
            Bytes batch = reader.read(location, new SegmentReader.Range(batchOffset, endOffset, 0, true));
            BatchHeader header = BatchHeader.of(batch);
            Optional<Hit> hit = header.isControl() ? Optional.empty() : firstIn(batch, millis);
            if (hit.isPresent()) {
                return hit;
            }
            offset = header.endOffset();
        }
        return Optional.empty();
    }

    private Optional<Hit> firstIn(Bytes batch, long millis) {
        try (RecordCursor records = RecordCursor.open(batch)) {
            while (records.next()) {
                if (records.offset() >= startOffset && records.timestamp() >= millis) {
                    return Optional.of(new Hit(records.offset(), records.timestamp()));
                }
            }
        }
        return Optional.empty();
    }
}
