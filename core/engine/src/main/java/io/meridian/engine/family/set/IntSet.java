// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.set;

import io.meridian.engine.value.HeapBytes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/** An immutable sorted array of distinct integers, each stored in the 2, 4 or 8 bytes that the widest one needs. */
final class IntSet {
    static final IntSet EMPTY = new IntSet(Short.BYTES, new byte[0]);

    private static final int OBJECT_BYTES = 16;
    private static final VarHandle SHORTS =
            MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private final int width;
    private final byte[] packed;

    private IntSet(int width, byte[] packed) {
        this.width = width;
        this.packed = packed;
    }

    int size() {
        return packed.length / width;
    }

    long at(int index) {
        return read(packed, width, index);
    }

    /** The index of a number, or -1 minus its insertion point if it is absent. */
    int find(long number) {
        int low = 0;
        int high = size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            long value = at(middle);
            if (value == number) {
                return middle;
            } else if (value < number) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -1 - low;
    }

    /** A copy with a number inserted at its insertion point; see {@link #find}. */
    IntSet with(int index, long number) {
        int size = size();
        long min = index == 0 ? number : at(0);
        long max = index == size ? number : at(size - 1);
        int needed = Math.max(widthOf(min), widthOf(max));
        byte[] changed = new byte[(size + 1) * needed];
        copy(0, index, changed, needed, 0);
        write(changed, needed, index, number);
        copy(index, size, changed, needed, index + 1);
        return new IntSet(needed, changed);
    }

    /** A copy without the number at an index. */
    IntSet without(int index) {
        int size = size() - 1;
        if (size == 0) {
            return EMPTY;
        }
        int needed = Math.max(widthOf(at(index == 0 ? 1 : 0)), widthOf(at(index == size ? size - 1 : size)));
        byte[] changed = new byte[size * needed];
        copy(0, index, changed, needed, 0);
        copy(index + 1, size + 1, changed, needed, index);
        return new IntSet(needed, changed);
    }

    long memoryBytes() {
        return OBJECT_BYTES + HeapBytes.array(packed.length);
    }

    private void copy(int from, int to, byte[] target, int targetWidth, int at) {
        if (targetWidth == width) {
            System.arraycopy(packed, from * width, target, at * width, (to - from) * width);
            return;
        }
        for (int i = from; i < to; i++) {
            write(target, targetWidth, at + i - from, at(i));
        }
    }

    private static int widthOf(long number) {
        if (number == (short) number) {
            return Short.BYTES;
        }
        return number == (int) number ? Integer.BYTES : Long.BYTES;
    }

    private static long read(byte[] packed, int width, int index) {
        int at = index * width;
        return switch (width) {
            case Short.BYTES -> (short) SHORTS.get(packed, at);
            case Integer.BYTES -> (int) INTS.get(packed, at);
            default -> (long) LONGS.get(packed, at);
        };
    }

    private static void write(byte[] packed, int width, int index, long number) {
        int at = index * width;
        switch (width) {
            case Short.BYTES -> SHORTS.set(packed, at, (short) number);
            case Integer.BYTES -> INTS.set(packed, at, (int) number);
            default -> LONGS.set(packed, at, number);
        }
    }
}
