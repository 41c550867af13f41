// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.rdb;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;

/** Reads and writes little-endian integers of any width, Redis' usual byte order. */
final class LittleEndian {
    private LittleEndian() {}

    /** Reads a signed integer of 1 to 8 bytes. */
    static long read(ByteReader in, int bytes) {
        int start = in.take(bytes);
        long value = in.array()[start + bytes - 1];
        for (int i = bytes - 2; i >= 0; i--) {
            value = (value << 8) | (in.array()[start + i] & 0xFF);
        }
        return value;
    }

    static void write(ByteWriter out, long value, int bytes) {
        for (int i = 0; i < bytes; i++) {
            out.u8((int) (value >> (8 * i)));
        }
    }
}
