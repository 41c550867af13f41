// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.segment;

import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds an uncompressed record batch whose records share one timestamp. Replicas build batches while they apply an
 * entry, so changing a byte of the output needs a feature level.
 */
public final class BatchBuilder {
    private static final int NONE = -1;

    private final long timestamp;
    private final ByteWriter records = new ByteWriter(128);
    private int count;
    private int attributes;
    private long producerId = BatchHeader.NO_PRODUCER;
    private int producerEpoch = NONE;
    private int baseSequence = NONE;

    /** A header of a record. */
    public record Header(Bytes name, @Nullable Bytes value) {}

    public BatchBuilder(long timestamp) {
        this.timestamp = timestamp;
    }

    /** The marker that ends a producer's transaction in a partition. */
    public static Bytes marker(long timestamp, long producerId, int producerEpoch, boolean isCommit) {
        BatchBuilder batch = new BatchBuilder(timestamp)
                .from(producerId, producerEpoch, NONE)
                .transactional();
        batch.attributes |= BatchHeader.CONTROL;
        // The key is a version and the type. The value is a version and the coordinator's epoch.
        Bytes key = Bytes.of(new byte[] {0, 0, 0, (byte) (isCommit ? 1 : 0)});
        return batch.add(key, Bytes.of(new byte[Short.BYTES + Integer.BYTES]), List.of())
                .build();
    }

    /** Makes it the batch of an idempotent producer. */
    public BatchBuilder from(long producer, int epoch, int sequence) {
        producerId = producer;
        producerEpoch = epoch;
        baseSequence = sequence;
        return this;
    }

    public BatchBuilder transactional() {
        attributes |= BatchHeader.TRANSACTIONAL;
        return this;
    }

    public BatchBuilder add(@Nullable Bytes key, @Nullable Bytes value, List<Header> headers) {
        ByteWriter record = new ByteWriter(32 + (value == null ? 0 : value.length()));
        // No attributes, and no difference from the batch's timestamp.
        record.u8(0);
        writeSigned(record, 0);
        writeSigned(record, count++);
        writeNullable(record, key);
        writeNullable(record, value);
        writeSigned(record, headers.size());
        for (Header header : headers) {
            writeNullable(record, header.name);
            writeNullable(record, header.value);
        }
        writeNullable(records, Bytes.of(record.array(), 0, record.length()));
        return this;
    }

    /** The size of the batch so far. */
    public int totalBytes() {
        return BatchHeader.BYTES + records.length();
    }

    /** The batch, at offset 0. It must have a record. */
    public Bytes build() {
        Bytes body = Bytes.of(records.array(), 0, records.length());
        byte[] batch = new byte[totalBytes()];
        ByteBuffer.wrap(batch)
                .putLong(0)
                .putInt(batch.length - BatchHeader.PREFIX_BYTES)
                .putInt(NONE)
                .put((byte) BatchHeader.MAGIC)
                .putInt(0)
                .putShort((short) attributes)
                .putInt(count - 1)
                .putLong(timestamp)
                .putLong(timestamp)
                .putLong(producerId)
                .putShort((short) producerEpoch)
                .putInt(baseSequence)
                .putInt(count);
        body.copyTo(batch, BatchHeader.BYTES);
        BatchHeader.setChecksum(batch, body);
        return Bytes.of(batch);
    }

    private static void writeNullable(ByteWriter out, @Nullable Bytes bytes) {
        writeSigned(out, bytes == null ? NONE : bytes.length());
        if (bytes != null) {
            out.raw(bytes.array(), bytes.offset(), bytes.length());
        }
    }

    private static void writeSigned(ByteWriter out, long number) {
        out.varint((number << 1) ^ (number >> 63));
    }
}
