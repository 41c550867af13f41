// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.compaction;

import io.meridian.engine.Bytes;
import io.meridian.engine.segment.BatchHeader;
import io.meridian.kafka.record.Batches;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.zip.CRC32C;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * The records of a batch that compaction keeps.
 *
 * @param kept by their index in the batch
 * @param decodedBytes how much had to be decoded to find them
 */
record Survivors(PartitionScanner.Batch batch, BitSet kept, long maxTimestamp, long decodedBytes) {
    static Survivors all(PartitionScanner.Batch batch) {
        BitSet kept = new BitSet();
        kept.set(0, batch.header().recordCount());
        return new Survivors(batch, kept, batch.header().maxTimestamp(), 0);
    }

    static Survivors none(PartitionScanner.Batch batch) {
        return new Survivors(batch, new BitSet(), BatchHeader.NO_TIMESTAMP, 0);
    }

    boolean isEmpty() {
        return kept.isEmpty();
    }

    boolean isAll() {
        return kept.cardinality() == batch.header().recordCount();
    }

    /** About the size of {@link #toBatch}; 0 if there are no survivors. */
    long estimatedBytes() {
        long recordBytes = (long) batch.bytes().length() - BatchHeader.BYTES;
        return isEmpty()
                ? 0
                : BatchHeader.BYTES
                        + recordBytes * kept.cardinality() / batch.header().recordCount();
    }

    /** A batch with the same range of offsets, and the same codec unless it is empty. */
    Bytes toBatch() throws IOException {
        if (isAll()) {
            return batch.bytes();
        }
        DefaultRecordBatch source = viewOf(Batches.bufferOf(batch.bytes()));
        return Batches.bytesOf(isEmpty() ? emptied(source) : thinned(source));
    }

    private static DefaultRecordBatch viewOf(ByteBuffer batch) {
        return (DefaultRecordBatch) MemoryRecords.readableRecords(batch.slice()).firstBatch();
    }

    /** It has no producer, so it is neither a marker nor part of a transaction. */
    private static ByteBuffer emptied(DefaultRecordBatch source) {
        ByteBuffer empty = ByteBuffer.allocate(BatchHeader.BYTES);
        DefaultRecordBatch.writeEmptyHeader(
                empty,
                RecordBatch.MAGIC_VALUE_V2,
                RecordBatch.NO_PRODUCER_ID,
                RecordBatch.NO_PRODUCER_EPOCH,
                RecordBatch.NO_SEQUENCE,
                source.baseOffset(),
                source.lastOffset(),
                source.partitionLeaderEpoch(),
                TimestampType.CREATE_TIME,
                RecordBatch.NO_TIMESTAMP,
                false,
                false);
        return empty.flip();
    }

    private ByteBuffer thinned(DefaultRecordBatch source) throws IOException {
        ByteBufferOutputStream target = new ByteBufferOutputStream((int) estimatedBytes());
        target.write(Batches.bufferOf(batch.header().bytes()));
        copyRecords(source, target);
        ByteBuffer thinned = target.buffer().flip();
        thinned.putInt(Records.SIZE_OFFSET, thinned.limit() - Records.LOG_OVERHEAD)
                .putInt(DefaultRecordBatch.RECORDS_COUNT_OFFSET, kept.cardinality());
        viewOf(thinned).setMaxTimestamp(source.timestampType(), maxTimestamp);
        CRC32C checksum = new CRC32C();
        checksum.update(thinned.duplicate().position(DefaultRecordBatch.CRC_OFFSET + Integer.BYTES));
        return thinned.putInt(DefaultRecordBatch.CRC_OFFSET, (int) checksum.getValue());
    }

    /** Records are copied byte for byte: their offsets and timestamps are relative to fields that do not change. */
    private void copyRecords(DefaultRecordBatch source, ByteBufferOutputStream target) throws IOException {
        Compression codec = Compression.of(source.compressionType()).build();
        try (InputStream in = Batches.recordsOf(batch.bytes());
                DataOutputStream out = new DataOutputStream(codec.wrapForOutput(target, RecordBatch.MAGIC_VALUE_V2))) {
            for (int index = 0; index < kept.length(); index++) {
                int size = ByteUtils.readVarint(in);
                byte[] record = in.readNBytes(size);
                if (record.length < size) {
                    throw new IOException("a record is cut off in the batch at " + source.baseOffset());
                }
                if (kept.get(index)) {
                    ByteUtils.writeVarint(size, out);
                    out.write(record);
                }
            }
        }
    }
}
