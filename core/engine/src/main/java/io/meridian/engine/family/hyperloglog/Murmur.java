// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.hyperloglog;

import io.meridian.engine.Bytes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/** MurmurHash64A by Austin Appleby. It is fast, but not collision-resistant. */
final class Murmur {
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long FACTOR = 0xC6A4A7935BD1E995L;
    private static final int SHIFT = 47;

    private Murmur() {}

    static long hash(Bytes bytes, long seed) {
        byte[] array = bytes.array();
        int at = bytes.offset();
        int end = at + bytes.length();
        long hash = seed ^ bytes.length() * FACTOR;
        for (; end - at >= Long.BYTES; at += Long.BYTES) {
            long part = (long) LONG.get(array, at) * FACTOR;
            hash = (hash ^ (part ^ part >>> SHIFT) * FACTOR) * FACTOR;
        }
        if (at < end) {
            long rest = 0;
            for (int i = end - 1; i >= at; i--) {
                rest = rest << 8 | (array[i] & 0xFF);
            }
            hash = (hash ^ rest) * FACTOR;
        }
        hash = (hash ^ hash >>> SHIFT) * FACTOR;
        return hash ^ hash >>> SHIFT;
    }
}
