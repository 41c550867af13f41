// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.log;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * What stands before each entry's content in a segment.
 *
 * <pre>
 *  0  4  CRC32C of the rest of the header, with the segment's salt and the header's offset mixed in
 *  4  4  the content's length
 *  8  8  index
 * 16  8  term
 * 24  4  the offset at which the append began that wrote this entry
 * 28  4  CRC32C of the content
 * 32  1  1 for an entry of Raft's own, else 0
 * </pre>
 *
 * <p>By the salt, nothing passes for a header that a client has stored, or that the disk has left of another file.
 *
 * @param appendOffset all before it was on the disk when this entry was written
 */
record RecordHeader(int length, long index, long term, int appendOffset, int checksum, boolean isOfRaft) {
    static final int BYTES = 33;

    private static final int LENGTH_AT = 4;
    private static final int INDEX_AT = 8;
    private static final int TERM_AT = 16;
    private static final int APPEND_OFFSET_AT = 24;
    private static final int CHECKSUM_AT = 28;
    private static final int KIND_AT = 32;

    /** Reads the header at a place of a buffer, whether it is one or not: see {@link #isWhole}. */
    static RecordHeader read(ByteBuffer bytes, int at) {
        return new RecordHeader(
                lengthAt(bytes, at),
                indexAt(bytes, at),
                bytes.getLong(at + TERM_AT),
                bytes.getInt(at + APPEND_OFFSET_AT),
                bytes.getInt(at + CHECKSUM_AT),
                bytes.get(at + KIND_AT) != 0);
    }

    static int lengthAt(ByteBuffer bytes, int at) {
        return bytes.getInt(at + LENGTH_AT);
    }

    static long indexAt(ByteBuffer bytes, int at) {
        return bytes.getLong(at + INDEX_AT);
    }

    /**
     * Whether a place of a buffer, which wraps an array, holds a header as it was written to an offset of a segment.
     */
    static boolean isWhole(ByteBuffer bytes, int at, long salt, int offset) {
        return bytes.getInt(at) == seal(bytes, at, salt, offset);
    }

    /** Writes it to the beginning of a buffer that wraps an array, as it is to stand at an offset of a segment. */
    void write(ByteBuffer bytes, long salt, int offset) {
        bytes.putInt(LENGTH_AT, length)
                .putLong(INDEX_AT, index)
                .putLong(TERM_AT, term)
                .putInt(APPEND_OFFSET_AT, appendOffset)
                .putInt(CHECKSUM_AT, checksum)
                .put(KIND_AT, (byte) (isOfRaft ? 1 : 0));
        bytes.putInt(0, seal(bytes, 0, salt, offset));
    }

    private static int seal(ByteBuffer bytes, int at, long salt, int offset) {
        CRC32C sum = new CRC32C();
        sum.update(bytes.array(), bytes.arrayOffset() + at + LENGTH_AT, BYTES - LENGTH_AT);
        return (int) sum.getValue() ^ Long.hashCode(salt) ^ offset;
    }

    /** Of what remains in the buffer, whose position stays. */
    static int checksumOf(ByteBuffer content) {
        CRC32C sum = new CRC32C();
        sum.update(content.duplicate());
        return (int) sum.getValue();
    }
}
