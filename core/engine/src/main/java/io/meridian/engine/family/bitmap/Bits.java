// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.bitmap;

import io.meridian.engine.Bytes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/** Bit access to a string. Bits past its end read as zero. */
final class Bits {
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private Bits() {}

    static boolean get(Bytes bytes, long at) {
        long index = at >>> 3;
        return index < bytes.length() && (bytes.at((int) index) >> (7 - (at & 7)) & 1) == 1;
    }

    /** Counts the set bits in a half-open range within the string. */
    static long count(Bytes bytes, long from, long to) {
        long count = 0;
        long at = from;
        while (at < to && (at & 7) != 0) {
            count += get(bytes, at++) ? 1 : 0;
        }
        for (; to - at >= Long.SIZE; at += Long.SIZE) {
            count += Long.bitCount(eightBytes(bytes, at));
        }
        while (at < to) {
            count += get(bytes, at++) ? 1 : 0;
        }
        return count;
    }

    /** The first bit with this value in a half-open range within the string; -1 if there is none. */
    static long find(Bytes bytes, boolean isSet, long from, long to) {
        long at = from;
        while (at < to && get(bytes, at) != isSet) {
            boolean isAlignedWord = (at & 7) == 0 && to - at >= Long.SIZE;
            at += isAlignedWord && eightBytes(bytes, at) == (isSet ? 0 : -1) ? Long.SIZE : 1;
        }
        return at < to ? at : -1;
    }

    private static long eightBytes(Bytes bytes, long at) {
        return (long) LONG.get(bytes.array(), bytes.offset() + (int) (at >>> 3));
    }

    /** Reads up to 64 bits at an offset as an unsigned number. */
    static long read(Bytes bytes, long from, int bits) {
        long value = 0;
        for (long at = from; at < from + bits; at++) {
            value = value << 1 | (get(bytes, at) ? 1 : 0);
        }
        return value;
    }

    /** Writes the low bits of a number at a bit offset. */
    static void write(byte[] array, long from, int bits, long value) {
        for (int i = 0; i < bits; i++) {
            long at = from + i;
            int mask = 1 << (7 - (at & 7));
            boolean isSet = (value >>> (bits - 1 - i) & 1) == 1;
            int old = array[(int) (at >>> 3)];
            array[(int) (at >>> 3)] = (byte) (isSet ? old | mask : old & ~mask);
        }
    }
}
