// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment;

import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.segment.BatchBuilder;
import io.meridian.engine.segment.BatchHeader;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.segment.SegmentAppend;
import io.meridian.engine.segment.SegmentReader.Location;
import io.meridian.engine.segment.SegmentReader.Range;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;

/** The true content of a segment, and the answers that reads of it must give. */
final class TestSegment {
    static final Range ALL = new Range(0, Long.MAX_VALUE, Integer.MAX_VALUE, true);

    final List<SegmentAppend> appends = new ArrayList<>();
    Segment segment;
    private final ByteWriter content = new ByteWriter(1_024);

    TestSegment(long id) {
        segment = Segment.empty(id, 0, 0);
    }

    /** Adds a batch of two records. */
    SegmentAppend append(Random random, int valueBytes) {
        byte[] value = new byte[valueBytes];
        random.nextBytes(value);
        Bytes batch = new BatchBuilder(segment.endOffset() + random.nextInt(100))
                .add(null, Bytes.of(value), List.of())
                .add(null, null, List.of())
                .build();
        BatchHeader header = BatchHeader.of(batch).at(segment.endOffset(), 0);
        Bytes records = batch.slice(BatchHeader.BYTES, batch.length());
        SegmentAppend append = new SegmentAppend(TestOwner.DATABASE, segment, header, records);
        for (Bytes part : List.of(header.bytes(), records)) {
            content.raw(part.array(), part.offset(), part.length());
        }
        appends.add(append);
        segment = segment.with(header);
        return append;
    }

    Location location() {
        return new Location("here/0", TestOwner.DATABASE, segment);
    }

    String fileName() {
        return new SegmentName(TestOwner.DATABASE, segment.id()).fileName();
    }

    Bytes bytes(long position, int bytesMax) {
        return Bytes.of(content.array(), (int) position, (int) Math.min(bytesMax, content.length() - position));
    }

    Bytes expected(Range range) {
        long start = 0;
        int bytes = 0;
        for (SegmentAppend append : appends) {
            BatchHeader batch = append.header();
            if (batch.endOffset() <= range.fromOffset()) {
                start += batch.totalBytes();
            } else if (batch.baseOffset() < range.untilOffset()
                    && (batch.totalBytes() <= range.bytesMax() - bytes || (bytes == 0 && range.needsOne()))) {
                bytes += batch.totalBytes();
            } else {
                break;
            }
        }
        return bytes(start, bytes);
    }

    OptionalLong expectedByTime(long fromOffset, long millis) {
        return appends.stream()
                .map(SegmentAppend::header)
                .filter(batch -> batch.endOffset() > fromOffset && batch.maxTimestamp() >= millis)
                .mapToLong(BatchHeader::baseOffset)
                .findFirst();
    }
}
