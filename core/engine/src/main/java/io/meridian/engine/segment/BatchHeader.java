// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.segment;

import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The fixed part of a record batch in Kafka's format 2. The engine reads nothing else of a batch.
 *
 * @param bytes exactly {@link #BYTES} of them
 */
public record BatchHeader(Bytes bytes) {
    public static final int BYTES = 61;
    public static final long NO_TIMESTAMP = -1;
    public static final long NO_PRODUCER = -1;

    static final int MAGIC = 2;
    static final int TRANSACTIONAL = 0x10;
    static final int CONTROL = 0x20;
    private static final int LOG_APPEND_TIME = 0x08;

    /** The base offset and the length itself, which the length does not count. */
    static final int PREFIX_BYTES = 12;

    private static final int LENGTH_AT = 8;
    private static final int LEADER_EPOCH_AT = 12;
    private static final int MAGIC_AT = 16;
    private static final int CHECKSUM_AT = 17;
    private static final int ATTRIBUTES_AT = 21;
    private static final int LAST_OFFSET_DELTA_AT = 23;
    private static final int MAX_TIMESTAMP_AT = 35;
    private static final int PRODUCER_ID_AT = 43;
    private static final int PRODUCER_EPOCH_AT = 51;
    private static final int BASE_SEQUENCE_AT = 53;
    private static final int RECORD_COUNT_AT = 57;

    /** The header at the start of some bytes; throws CorruptBytesException if there is none. */
    public static BatchHeader of(Bytes batch) {
        if (batch.length() < BYTES || batch.at(MAGIC_AT) != MAGIC) {
            throw new CorruptBytesException("not a record batch of format 2");
        }
        BatchHeader header = new BatchHeader(batch.slice(0, BYTES));
        if (header.totalBytes() < BYTES || header.lastOffsetDelta() < 0) {
            throw new CorruptBytesException("a record batch has an impossible length");
        }
        return header;
    }

    public long baseOffset() {
        return numberAt(0, Long.BYTES);
    }

    /** The offset after the last one. Compaction may have removed the records at any of them. */
    public long endOffset() {
        return baseOffset() + lastOffsetDelta() + 1;
    }

    public int lastOffsetDelta() {
        return (int) numberAt(LAST_OFFSET_DELTA_AT, Integer.BYTES);
    }

    /** The size of the whole batch, with this header. */
    public int totalBytes() {
        return PREFIX_BYTES + (int) numberAt(LENGTH_AT, Integer.BYTES);
    }

    public long maxTimestamp() {
        return numberAt(MAX_TIMESTAMP_AT, Long.BYTES);
    }

    public long producerId() {
        return numberAt(PRODUCER_ID_AT, Long.BYTES);
    }

    public short producerEpoch() {
        return (short) numberAt(PRODUCER_EPOCH_AT, Short.BYTES);
    }

    public int baseSequence() {
        return (int) numberAt(BASE_SEQUENCE_AT, Integer.BYTES);
    }

    /** Sequence numbers wrap to 0 after the highest int. */
    public int lastSequence() {
        return (baseSequence() + lastOffsetDelta()) & Integer.MAX_VALUE;
    }

    public int recordCount() {
        return (int) numberAt(RECORD_COUNT_AT, Integer.BYTES);
    }

    public boolean isTransactional() {
        return (attributes() & TRANSACTIONAL) != 0;
    }

    /** Whether the batch is a transaction's marker. */
    public boolean isControl() {
        return (attributes() & CONTROL) != 0;
    }

    /** Whether the checksum is that of this header and these records. */
    public boolean matches(Bytes records) {
        return (int) numberAt(CHECKSUM_AT, Integer.BYTES) == checksumOf(bytes.toArray(), records);
    }

    /** A copy with its place in a partition, which the checksum does not cover. */
    public BatchHeader at(long baseOffset, int leaderEpoch) {
        byte[] copy = bytes.toArray();
        ByteBuffer.wrap(copy).putLong(0, baseOffset).putInt(LEADER_EPOCH_AT, leaderEpoch);
        return new BatchHeader(Bytes.of(copy));
    }

    /** A copy that gives all records the time of their append. */
    public BatchHeader withAppendTime(long millis, Bytes records) {
        byte[] copy = bytes.toArray();
        ByteBuffer.wrap(copy)
                .putShort(ATTRIBUTES_AT, (short) (attributes() | LOG_APPEND_TIME))
                .putLong(MAX_TIMESTAMP_AT, millis);
        setChecksum(copy, records);
        return new BatchHeader(Bytes.of(copy));
    }

    /** A copy of a whole batch with another producer id. */
    public static Bytes withProducerId(Bytes batch, long producerId) {
        byte[] copy = batch.toArray();
        ByteBuffer.wrap(copy).putLong(PRODUCER_ID_AT, producerId);
        setChecksum(copy, batch.slice(BYTES, batch.length()));
        return Bytes.of(copy);
    }

    /** A copy of a whole batch that belongs to no transaction and no producer. */
    public static Bytes withoutTransaction(Bytes batch) {
        byte[] copy = batch.toArray();
        ByteBuffer fields = ByteBuffer.wrap(copy);
        fields.putShort(ATTRIBUTES_AT, (short) (fields.getShort(ATTRIBUTES_AT) & ~TRANSACTIONAL))
                .putLong(PRODUCER_ID_AT, NO_PRODUCER)
                .putShort(PRODUCER_EPOCH_AT, (short) -1)
                .putInt(BASE_SEQUENCE_AT, -1);
        setChecksum(copy, batch.slice(BYTES, batch.length()));
        return Bytes.of(copy);
    }

    /** Sets the checksum of the header at the start of an array. */
    static void setChecksum(byte[] header, Bytes records) {
        ByteBuffer.wrap(header).putInt(CHECKSUM_AT, checksumOf(header, records));
    }

    private static int checksumOf(byte[] header, Bytes records) {
        CRC32C checksum = new CRC32C();
        checksum.update(header, ATTRIBUTES_AT, BYTES - ATTRIBUTES_AT);
        checksum.update(records.array(), records.offset(), records.length());
        return (int) checksum.getValue();
    }

    private int attributes() {
        return (int) numberAt(ATTRIBUTES_AT, Short.BYTES);
    }

    private long numberAt(int position, int size) {
        long number = 0;
        for (int i = 0; i < size; i++) {
            number = (number << Byte.SIZE) | (bytes.at(position + i) & 0xFF);
        }
        return number;
    }
}
