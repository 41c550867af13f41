// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.hyperloglog;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.FailureKind;
import io.meridian.engine.Reply;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the number of distinct elements to within about one percent, in at most 12 KiB. Each element hashes to
 * one of 16,384 registers, which keeps the longest run of zero bits seen (Flajolet 2007, Heule 2013).
 *
 * <p>It is stored in a string in exactly Redis' format (hyperloglog.c), so the two can exchange values:
 *
 * <pre>
 * "HYLL" encoding:u8 unused:3 count:u64 registers      encoding = 0 dense | 1 sparse
 * </pre>
 *
 * <p>The little-endian count caches the last cardinality; its top bit marks it as stale. PFCOUNT is a read here and
 * never updates the cache, but a count cached by Redis is returned while it is valid. The dense encoding has 6 bits per
 * register, starting at the lowest bit of the first byte. For the sparse encoding see {@link SparseRegisters}.
 */
final class HyperLogLog {
    static final int REGISTERS = 1 << 14;
    static final int HEADER_BYTES = 16;

    private static final Bytes MAGIC = Bytes.of("HYLL");
    private static final int ENCODING_AT = 4;
    private static final int DENSE = 0;
    private static final int SPARSE = 1;
    private static final int COUNT_AT = 8;
    private static final byte COUNT_IS_STALE = (byte) 0x80;

    private static final int REGISTER_BITS = 6;
    private static final int REGISTER_MAX = (1 << REGISTER_BITS) - 1;
    /**
     * The number of possible register values. Elements never produce the highest ones, but a string set by a client may
     * contain them.
     */
    static final int VALUES = REGISTER_MAX + 1;

    private static final int DENSE_BYTES = HEADER_BYTES + REGISTERS * REGISTER_BITS / 8;

    private static final long HASH_SEED = 0xADC83B19L;
    private static final int INDEX_BITS = 14;

    private static final Reply.Failure NO_HYPERLOGLOG =
            FailureKind.WRONGTYPE.failure("Key is not a valid HyperLogLog string value.");
    private static final Reply.Failure CORRUPT = new Reply.Failure("INVALIDOBJ Corrupted HLL object detected");

    // The whole string if the encoding is dense; shared with the keyspace until the first change.
    private Bytes dense;
    private boolean isShared = true;
    private @Nullable SparseRegisters sparse;

    private HyperLogLog(Bytes dense, @Nullable SparseRegisters sparse) {
        this.dense = dense;
        this.sparse = sparse;
    }

    /** Creates an empty HyperLogLog. */
    static HyperLogLog empty() {
        byte[] header = new byte[HEADER_BYTES];
        MAGIC.copyTo(header, 0);
        header[ENCODING_AT] = SPARSE;
        return new HyperLogLog(Bytes.EMPTY, SparseRegisters.zeros(header));
    }

    /** Wraps a string that passed {@link #check}. Rejects the command if its registers are corrupt. */
    static HyperLogLog of(Bytes string) {
        return string.at(ENCODING_AT) == DENSE
                ? new HyperLogLog(string, null)
                : new HyperLogLog(Bytes.EMPTY, new SparseRegisters(string));
    }

    /** Rejects the command if a string's header or length is not that of a HyperLogLog. */
    static void check(Bytes string) {
        boolean isValid = string.length() >= HEADER_BYTES
                && string.slice(0, MAGIC.length()).equals(MAGIC)
                && (string.at(ENCODING_AT) == SPARSE
                        || (string.at(ENCODING_AT) == DENSE && string.length() == DENSE_BYTES));
        if (!isValid) {
            throw new CommandException(NO_HYPERLOGLOG);
        }
    }

    static CommandException corrupt() {
        return new CommandException(CORRUPT);
    }

    /** The estimated cardinality of a string; uses the cached count unless it is stale. */
    static long count(Bytes string) {
        if (string.at(HEADER_BYTES - 1) < 0) {
            int[] counts = new int[VALUES];
            of(string).countValues(counts);
            return Estimate.of(counts);
        }
        long count = 0;
        for (int i = HEADER_BYTES - 1; i >= COUNT_AT; i--) {
            count = count << 8 | (string.at(i) & 0xFF);
        }
        return count;
    }

    boolean isDense() {
        return sparse == null;
    }

    private void countValues(int[] counts) {
        if (sparse != null) {
            sparse.countValues(counts);
            return;
        }
        for (int i = 0, at = dense.offset() + HEADER_BYTES; i < REGISTERS; i += 4, at += 3) {
            int four = four(dense.array(), at);
            for (int j = 0; j < 4; j++) {
                counts[(four >> (j * REGISTER_BITS)) & REGISTER_MAX]++;
            }
        }
    }

    /** Prepares for adding this many elements. */
    void expect(int elements) {
        if (sparse != null) {
            sparse.expect(elements);
        }
    }

    /** Adds an element, and returns whether a register changed. */
    boolean add(Bytes element) {
        long hash = Murmur.hash(element, HASH_SEED);
        int index = (int) hash & (REGISTERS - 1);
        // A sentinel bit after the hash's last bit terminates the run of zeros.
        int zeros = Long.numberOfTrailingZeros((hash >>> INDEX_BITS) | 1L << (Long.SIZE - INDEX_BITS));
        return raise(index, zeros + 1);
    }

    /** Sets all registers to these values, none of which may be lower than the current one. */
    void raiseAll(byte[] registers, boolean asDense) {
        if (asDense) {
            makeDense(registers);
            return;
        }
        for (int i = 0; i < REGISTERS; i++) {
            var _ = raise(i, registers[i]);
        }
    }

    private boolean raise(int index, int value) {
        if (sparse != null) {
            if (sparse.valueAt(index) >= value) {
                return false;
            }
            if (sparse.raise(index, value)) {
                return true;
            }
            byte[] registers = new byte[REGISTERS];
            sparse.mergeInto(registers);
            makeDense(registers);
        }
        int at = HEADER_BYTES + index / 4 * 3;
        int shift = index % 4 * REGISTER_BITS;
        int four = four(dense.array(), dense.offset() + at);
        if (((four >> shift) & REGISTER_MAX) >= value) {
            return false;
        }
        if (isShared) {
            dense = dense.copy();
            isShared = false;
        }
        writeFour(dense.array(), at, (four & ~(REGISTER_MAX << shift)) | (value << shift));
        return true;
    }

    private void makeDense(byte[] registers) {
        byte[] array = new byte[DENSE_BYTES];
        (sparse != null ? sparse.header() : dense.slice(0, HEADER_BYTES)).copyTo(array, 0);
        array[ENCODING_AT] = DENSE;
        for (int i = 0, at = HEADER_BYTES; i < REGISTERS; i += 4, at += 3) {
            int four = 0;
            for (int j = 0; j < 4; j++) {
                four |= registers[i + j] << (j * REGISTER_BITS);
            }
            writeFour(array, at, four);
        }
        dense = Bytes.of(array);
        isShared = false;
        sparse = null;
    }

    /** Reads four registers, which are packed into three bytes. */
    private static int four(byte[] array, int at) {
        return (array[at] & 0xFF) | (array[at + 1] & 0xFF) << 8 | (array[at + 2] & 0xFF) << 16;
    }

    private static void writeFour(byte[] array, int at, int four) {
        array[at] = (byte) four;
        array[at + 1] = (byte) (four >> 8);
        array[at + 2] = (byte) (four >> 16);
    }

    /** Raises each given register to this HyperLogLog's value, if that is higher. */
    void mergeInto(byte[] registers) {
        if (sparse != null) {
            sparse.mergeInto(registers);
            return;
        }
        for (int i = 0, at = dense.offset() + HEADER_BYTES; i < REGISTERS; i += 4, at += 3) {
            int four = four(dense.array(), at);
            for (int j = 0; j < 4; j++) {
                registers[i + j] = (byte) Math.max(registers[i + j], (four >> (j * REGISTER_BITS)) & REGISTER_MAX);
            }
        }
    }

    /** The string after a change, with its cached count marked as stale. */
    Bytes toBytes() {
        byte[] array = sparse != null ? sparse.toArray() : isShared ? dense.toArray() : dense.array();
        array[HEADER_BYTES - 1] |= COUNT_IS_STALE;
        return Bytes.of(array);
    }
}
