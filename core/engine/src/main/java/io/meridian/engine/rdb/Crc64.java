// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.rdb;

import io.meridian.engine.Bytes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/** The RDB checksum: CRC-64 with the Jones polynomial, reflected, with an initial value of 0. */
public final class Crc64 {
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long POLYNOMIAL = Long.reverse(0xAD93D23594C935A9L);

    // Lookup tables by the number of bytes that follow (Kounavis, Berry 2005, "slicing by 8").
    private static final long[][] BY_DISTANCE = new long[8][256];

    static {
        for (int b = 0; b < 256; b++) {
            long sum = b;
            for (int bit = 0; bit < 8; bit++) {
                sum = (sum >>> 1) ^ ((sum & 1) == 0 ? 0 : POLYNOMIAL);
            }
            BY_DISTANCE[0][b] = sum;
        }
        for (int distance = 1; distance < 8; distance++) {
            for (int b = 0; b < 256; b++) {
                long nearer = BY_DISTANCE[distance - 1][b];
                BY_DISTANCE[distance][b] = (nearer >>> 8) ^ BY_DISTANCE[0][(int) nearer & 0xFF];
            }
        }
    }

    private Crc64() {}

    static long of(Bytes bytes) {
        return of(0, bytes);
    }

    /** Continues a checksum with more bytes. */
    public static long of(long before, Bytes bytes) {
        byte[] array = bytes.array();
        int at = bytes.offset();
        int end = at + bytes.length();
        long sum = before;
        for (; at <= end - 8; at += 8) {
            long mixed = sum ^ (long) LONG.get(array, at);
            sum = 0;
            for (int distance = 7; distance >= 0; distance--) {
                sum ^= BY_DISTANCE[distance][(int) mixed & 0xFF];
                mixed >>>= 8;
            }
        }
        for (; at < end; at++) {
            sum = (sum >>> 8) ^ BY_DISTANCE[0][(int) (sum ^ array[at]) & 0xFF];
        }
        return sum;
    }
}
