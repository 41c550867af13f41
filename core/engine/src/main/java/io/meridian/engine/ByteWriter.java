// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A growable byte array with the primitives of Meridian's formats: big-endian integers and LEB128 counts. */
public final class ByteWriter {
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

    // Some JVMs cannot allocate slightly larger arrays.
    private static final int LENGTH_MAX = Integer.MAX_VALUE - 16;

    private final int limit;
    private final @Nullable Consumer<ByteWriter> whenFull;
    private byte[] array;
    private int length;

    public ByteWriter(int capacity) {
        this(capacity, LENGTH_MAX, null);
    }

    /**
     * Creates a writer that accepts any amount of data but never buffers more than {@code limit} bytes.
     *
     * @param whenFull consumes the buffer and clears this writer, and may then write a header for the next chunk.
     *     When it is called depends only on the limit and the data
     */
    public static ByteWriter chunked(int limit, Consumer<ByteWriter> whenFull) {
        return chunked(256, limit, whenFull);
    }

    /** Like {@link #chunked(int, Consumer)}, with an initial capacity. */
    public static ByteWriter chunked(int capacity, int limit, Consumer<ByteWriter> whenFull) {
        return new ByteWriter(Math.min(limit, capacity), limit, whenFull);
    }

    private ByteWriter(int capacity, int limit, @Nullable Consumer<ByteWriter> whenFull) {
        this.array = new byte[Math.max(16, capacity)];
        this.limit = limit;
        this.whenFull = whenFull;
    }

    public byte[] array() {
        return array;
    }

    public int length() {
        return length;
    }

    public void clear() {
        length = 0;
    }

    /** Truncates to an earlier length; not for a chunked writer. */
    public void truncate(int to) {
        java.util.Objects.checkIndex(to, length + 1);
        length = to;
    }

    public byte[] toArray() {
        return Arrays.copyOf(array, length);
    }

    public Bytes toBytes() {
        return Bytes.of(array, 0, length);
    }

    public void u8(int value) {
        reserve(1);
        array[length++] = (byte) value;
    }

    public void i32(int value) {
        reserve(4);
        INT.set(array, length, value);
        length += 4;
    }

    /** Overwrites four earlier bytes, for a checksum or length that is known only later. */
    public void i32At(int at, int value) {
        java.util.Objects.checkFromIndexSize(at, 4, length);
        INT.set(array, at, value);
    }

    public void i64(long value) {
        reserve(8);
        LONG.set(array, length, value);
        length += 8;
    }

    /** Appends an unsigned LEB128 number: 1 byte below 128, 10 at most. */
    public void varint(long value) {
        reserve(10);
        long rest = value;
        while ((rest & ~0x7FL) != 0) {
            array[length++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        array[length++] = (byte) rest;
    }

    /** Appends the length as a varint, then the content. */
    public void bytes(Bytes bytes) {
        bytes(bytes.array(), bytes.offset(), bytes.length());
    }

    public void bytes(byte[] source, int offset, int count) {
        varint(count);
        raw(source, offset, count);
    }

    /** Appends the content without its length. */
    public void raw(byte[] source, int offset, int count) {
        int from = offset;
        int left = count;
        while (whenFull != null && left > limit - length) {
            int fitting = limit - length;
            reserve(fitting);
            System.arraycopy(source, from, array, length, fitting);
            length = limit;
            from += fitting;
            left -= fitting;
            whenFull.accept(this);
        }
        reserve(left);
        System.arraycopy(source, from, array, length, left);
        length += left;
    }

    /** Grows the array once for several writes. It does nothing to a chunked writer. */
    public void expect(int count) {
        if (whenFull == null) {
            reserve(count);
        }
    }

    private void reserve(int count) {
        if (array.length - length < count) {
            grow(count);
        }
    }

    private void grow(int count) {
        if (whenFull != null && count > limit - length) {
            whenFull.accept(this);
        }
        if (array.length - length < count) {
            // Growing by half is enough: an entry's buffer is reused, so it grows only at first.
            long grown = Math.min(limit, array.length + (long) (array.length >> 1));
            array = Arrays.copyOf(array, (int) Math.max(Math.addExact(length, count), grown));
        }
    }
}
