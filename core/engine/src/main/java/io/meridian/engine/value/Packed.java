// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.value;

/** LEB128 lengths inside packed values, readable forwards or backwards. */
public final class Packed {
    private Packed() {}

    /** The encoded size of a non-negative length: 1 byte below 128, at most 5. */
    public static int varintBytes(int value) {
        return value < 1 << 7 ? 1 : value < 1 << 14 ? 2 : value < 1 << 21 ? 3 : value < 1 << 28 ? 4 : 5;
    }

    /** Writes a non-negative length, and returns the offset after it. */
    public static int writeVarint(byte[] array, int at, int value) {
        int to = at;
        int rest = value;
        while (rest >= 1 << 7) {
            array[to++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        array[to++] = (byte) rest;
        return to;
    }

    public static int readVarint(byte[] array, int at) {
        int b = array[at];
        if (b >= 0) {
            return b;
        }
        int value = b & 0x7F;
        for (int shift = 7, from = at + 1; ; shift += 7, from++) {
            b = array[from];
            value |= (b & 0x7F) << shift;
            if (b >= 0) {
                return value;
            }
        }
    }

    /** Writes a length for reading backwards, and returns the offset after it. */
    public static int writeVarintBackward(byte[] array, int at, int value) {
        int end = at + varintBytes(value);
        int rest = value;
        for (int to = end - 1; to >= at; to--) {
            array[to] = (byte) (to > at ? rest | 0x80 : rest);
            rest >>>= 7;
        }
        return end;
    }

    /** Reads the length that ends just before an offset. */
    public static int readVarintBackward(byte[] array, int end) {
        int value = 0;
        for (int shift = 0, from = end - 1; ; shift += 7, from--) {
            int b = array[from];
            value |= (b & 0x7F) << shift;
            if (b >= 0) {
                return value;
            }
        }
    }
}
