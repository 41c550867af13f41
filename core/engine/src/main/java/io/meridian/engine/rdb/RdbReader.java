// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.rdb;

import io.meridian.engine.ByteReader;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.Numbers;
import io.meridian.engine.value.StringValue;
import java.util.Iterator;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Reads RDB primitives; throws CorruptBytesException for malformed input.
 *
 * <p>Returned bytes may be slices of the input. It never allocates for an unverified length, and checks the memory
 * limit before anything grows beyond its encoded size.
 */
public final class RdbReader {
    private static final int INT8 = 0;
    private static final int INT16 = 1;
    private static final int INT32 = 2;
    private static final int LZF = 3;

    // Special values in place of the length of a textual score.
    private static final int NAN = 253;
    private static final int INFINITY = 254;
    private static final int MINUS_INFINITY = 255;

    // Checking the memory limit for every element would cost more than reading most elements.
    private static final int CHECK_INTERVAL = 1024;

    private static final int STRING_PART_BYTES = 16 << 10;

    private final ByteReader in;
    private final MemoryGuard guard;
    private long expanded;
    private long elements;

    public RdbReader(ByteReader in, MemoryGuard guard) {
        this.in = in;
        this.guard = guard;
    }

    /** Checks memory use while a value is decoded, and may abort by throwing. */
    @FunctionalInterface
    public interface MemoryGuard {
        /**
         * Called before compressed or shared data is expanded.
         *
         * @param bytes the total expanded so far
         */
        void expands(long bytes);

        /**
         * Called periodically while a value grows.
         *
         * @param elements the number read so far
         * @param memoryBytes the value's current size
         */
        default void grows(long elements, long memoryBytes) {}

        /** Called before this many bytes of a string are read. */
        default void reads(int bytes) {}

        /** Called in place of {@link #expands} before a string of a load is decompressed to this length. */
        default void decompresses(int bytes) {}

        /** Called before each element. The strings of the earlier ones have been copied into the value. */
        default void beginsElement() {}

        /** Called before the reader makes temporary copies of this size. */
        default void copies(long bytes) {}

        /**
         * Whether the value may fill the memory. Its reader must then report its real size instead of estimates from
         * the encoding, and must not hold much of that encoding at once.
         */
        default boolean isLoad() {
            return false;
        }
    }

    public RdbType type() {
        return RdbType.of(in.u8());
    }

    /** Reads a length-encoded number, which is unsigned if it has 64 bits. */
    public long number() {
        return number(in.u8());
    }

    private long number(int first) {
        if (first < 0x40) {
            return first;
        }
        if (first < 0x80) {
            int number = ((first & 0x3F) << 8) | in.u8();
            return number;
        }
        return switch (first) {
            case 0x80 -> in.i32() & 0xFFFFFFFFL;
            case 0x81 -> in.i64();
            default -> throw new CorruptBytesException("unknown RDB length encoding " + first);
        };
    }

    /** Reads an element count, and rejects one that exceeds the remaining bytes. */
    public int count() {
        return in.count(number());
    }

    /** See {@link MemoryGuard#isLoad}. */
    public boolean isLoad() {
        return guard.isLoad();
    }

    /** Reads a string in parts, unless it is compressed; consume them before reading anything else. */
    public Iterator<Bytes> stringInParts() {
        int first = in.u8();
        if (first >= 0xC0) {
            return List.of(string(first)).iterator();
        }
        int length = in.count(number(first));
        return new Iterator<>() {
            private int left = length;

            @Override
            public boolean hasNext() {
                return left > 0;
            }

            @Override
            public Bytes next() {
                int partBytes = Math.min(left, STRING_PART_BYTES);
                left -= partBytes;
                return raw(partBytes);
            }
        };
    }

    public Bytes string() {
        return string(in.u8());
    }

    private Bytes string(int first) {
        if (first < 0xC0) {
            return raw(in.count(number(first)));
        }
        return switch (first & 0x3F) {
            case INT8 -> Numbers.format(LittleEndian.read(in, 1));
            case INT16 -> Numbers.format(LittleEndian.read(in, 2));
            case INT32 -> Numbers.format(LittleEndian.read(in, 4));
            case LZF -> decompress();
            default -> throw new CorruptBytesException("unknown RDB string encoding " + first);
        };
    }

    private Bytes decompress() {
        int compressed = count();
        long length = number();
        if (length < 0 || length > (long) compressed * Lzf.RATIO_MAX) {
            throw new CorruptBytesException(compressed + " compressed bytes cannot expand to " + length);
        }
        StringValue.checkLength(length);
        if (isLoad()) {
            guard.decompresses((int) length);
        } else {
            expands(length);
        }
        return Lzf.decompress(raw(compressed), (int) length);
    }

    /** Reports that this many bytes are about to be allocated beyond the encoded size. */
    public void expands(long bytes) {
        expanded += bytes;
        guard.expands(expanded);
    }

    /** Reports that a value has grown by one element, with a supplier of its current size. */
    public void grows(LongSupplier memoryBytes) {
        elements++;
        guard.beginsElement();
        if (elements % CHECK_INTERVAL == 0) {
            guard.grows(elements, memoryBytes.getAsLong());
        }
    }

    /** Reports a value's current size at once, without counting an element. */
    public void hasGrownTo(long memoryBytes) {
        guard.grows(elements, memoryBytes);
    }

    /** See {@link MemoryGuard#copies}. */
    public void copies(long bytes) {
        guard.copies(bytes);
    }

    /** Wraps an iterator so that each element is reported through {@link #grows}. */
    public Iterator<Bytes> counted(Iterator<Bytes> all, LongSupplier memoryBytes) {
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return all.hasNext();
            }

            @Override
            public Bytes next() {
                grows(memoryBytes);
                return all.next();
            }
        };
    }

    /** The next {@code length} bytes, undecoded. */
    public Bytes raw(int length) {
        guard.reads(length);
        int start = in.take(length);
        return Bytes.of(in.array(), start, length);
    }

    /** Iterates over the next {@code count} strings; consume them before reading anything else. */
    public Iterator<Bytes> strings(long count) {
        return new Iterator<>() {
            private long left = count;

            @Override
            public boolean hasNext() {
                return left > 0;
            }

            @Override
            public Bytes next() {
                left--;
                return string();
            }
        };
    }

    /** Reads a signed Unix time in milliseconds. */
    public long millis() {
        return LittleEndian.read(in, Long.BYTES);
    }

    public double score() {
        return Double.longBitsToDouble(LittleEndian.read(in, Long.BYTES));
    }

    /** Reads a score in the text format of Redis before 4.0. */
    public double oldScore() {
        int length = in.u8();
        return switch (length) {
            case NAN -> Double.NaN;
            case INFINITY -> Double.POSITIVE_INFINITY;
            case MINUS_INFINITY -> Double.NEGATIVE_INFINITY;
            default -> scoreOf(raw(length));
        };
    }

    /** Parses a score from a listpack or ziplist element. */
    public static double scoreOf(Bytes text) {
        return Numbers.asSaturatedDouble(text).orElseThrow(() -> new CorruptBytesException("score is not a number"));
    }
}
