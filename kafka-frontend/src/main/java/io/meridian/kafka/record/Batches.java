// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.record;

import io.meridian.engine.Bytes;
import io.meridian.engine.segment.BatchHeader;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.ControlRecordType;

/** Finds the batches in stored bytes, and reads the fields of their headers that the engine does not need. */
public final class Batches {
    private static final int ATTRIBUTES_AT = 21;
    private static final int BASE_TIMESTAMP_AT = 27;
    private static final int CODEC_MASK = 0x07;
    private static final int LOG_APPEND_TIME = 0x08;
    private static final int DELETE_HORIZON = 0x40;

    private Batches() {}

    /** Cuts a run of complete batches, as a segment has them, into slices. */
    public static List<Bytes> split(Bytes stored) {
        List<Bytes> batches = new ArrayList<>();
        for (int from = 0; from < stored.length(); ) {
            int to = from + BatchHeader.of(stored.slice(from, stored.length())).totalBytes();
            batches.add(stored.slice(from, to));
            from = to;
        }
        return batches;
    }

    /** Whether a run of complete batches has a record or a marker at an offset or after it. */
    public static boolean hasRecordFrom(Bytes stored, long offset) {
        for (int from = 0; from < stored.length(); ) {
            BatchHeader header = BatchHeader.of(stored.slice(from, stored.length()));
            // Only a batch that compaction has thinned may have to be decoded.
            if (header.recordCount() > 0
                    && (header.baseOffset() + header.recordCount() > offset
                            || lastOffsetOf(stored.slice(from, from + header.totalBytes())) >= offset)) {
                return true;
            }
            from += header.totalBytes();
        }
        return false;
    }

    private static long lastOffsetOf(Bytes batch) {
        long last = -1;
        try (RecordCursor cursor = RecordCursor.open(batch)) {
            while (cursor.next()) {
                last = cursor.offset();
            }
        }
        return last;
    }

    /**
     * Whether a run of complete batches has one that a change feed wrote. Only its form tells, if the feed ended below
     * feature level 4 or a node of version 0.3.0 has located it.
     */
    public static boolean hasFeedRecords(Bytes stored) {
        return split(stored).stream().anyMatch(Batches::isOfFeed);
    }

    private static boolean isOfFeed(Bytes batch) {
        if (isCompressed(batch) || BatchHeader.of(batch).producerId() != BatchHeader.NO_PRODUCER) {
            return false;
        }
        try (RecordCursor cursor = RecordCursor.open(batch)) {
            if (!cursor.next()) {
                return false;
            }
            TopicRecord first = cursor.read();
            List<String> headers = first.headers().stream()
                    .limit(2)
                    .map(header -> header.name().toString())
                    .toList();
            // A removed key and a reset have no type.
            return headers.equals(List.of("events", "type"))
                    || (headers.equals(List.of("events"))
                            && (first.value() == null
                                    || (first.key() != null && first.key().isEmpty())));
        }
    }

    /** Whether a transaction's marker commits it, rather than aborting it. */
    public static boolean isCommit(Bytes controlBatch) {
        try (RecordCursor cursor = RecordCursor.open(controlBatch)) {
            Bytes key = cursor.next() ? cursor.readKey() : null;
            return key != null && ControlRecordType.parse(bufferOf(key)) == ControlRecordType.COMMIT;
        }
    }

    /** The uncompressed records of one batch. The caller must close the stream before it reads another batch. */
    public static InputStream recordsOf(Bytes batch) {
        return Codecs.decompress(codecOf(batch), batch.slice(BatchHeader.BYTES, batch.length()));
    }

    /** A view of the same array, whose position 0 is the first of the bytes. */
    public static ByteBuffer bufferOf(Bytes bytes) {
        return ByteBuffer.wrap(bytes.array(), bytes.offset(), bytes.length()).slice();
    }

    /** A view of the remaining bytes of a heap buffer. */
    public static Bytes bytesOf(ByteBuffer buffer) {
        return Bytes.of(buffer.array(), buffer.arrayOffset() + buffer.position(), buffer.remaining());
    }

    /** Whether some bytes start with the header of a batch whose records are compressed. */
    public static boolean isCompressed(Bytes batch) {
        return batch.length() >= BatchHeader.BYTES && (attributesOf(batch) & CODEC_MASK) != 0;
    }

    static CompressionType codecOf(Bytes batch) {
        int id = attributesOf(batch) & CODEC_MASK;
        if (id > CompressionType.ZSTD.id) {
            throw new InvalidRecordException("the batch has the unknown codec " + id);
        }
        return CompressionType.forId(id);
    }

    static boolean hasAppendTime(Bytes batch) {
        return (attributesOf(batch) & LOG_APPEND_TIME) != 0;
    }

    static boolean hasDeleteHorizon(Bytes batch) {
        return (attributesOf(batch) & DELETE_HORIZON) != 0;
    }

    /** What the timestamps of the records are relative to. */
    static long baseTimestampOf(Bytes batch) {
        return bufferOf(batch).getLong(BASE_TIMESTAMP_AT);
    }

    /** The low byte of the attributes. The high one is unused. */
    private static int attributesOf(Bytes batch) {
        return batch.at(ATTRIBUTES_AT + 1);
    }
}
