// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.rdb;

import io.meridian.engine.ByteReader;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;

/**
 * Decompresses LibLZF data (Marc Lehmann), which consists of literal runs and back-references.
 *
 * <pre>
 * run       = 000lllll u8*                        l + 1 bytes
 * reference = lllddddd [more:u8] d:u8             l + 2 bytes from d + 1 bytes back; if l = 7, add more
 * </pre>
 */
final class Lzf {
    /** A three-byte reference expands to at most 264 bytes. */
    static final int RATIO_MAX = 88;

    private static final int RUN_MAX = 32;
    private static final int LONG_REFERENCE = 7;

    private Lzf() {}

    /** Decompresses to exactly {@code length} bytes; throws CorruptBytesException otherwise. */
    static Bytes decompress(Bytes compressed, int length) {
        byte[] content = new byte[length];
        ByteReader in = new ByteReader(compressed);
        int at = 0;
        while (in.remaining() > 0) {
            int mark = in.u8();
            if (mark < RUN_MAX) {
                int run = mark + 1;
                int start = in.take(run);
                check(run <= length - at);
                System.arraycopy(in.array(), start, content, at, run);
                at += run;
                continue;
            }
            int count = mark >> 5;
            if (count == LONG_REFERENCE) {
                count += in.u8();
            }
            count += 2;
            int from = at - 1 - (((mark & 0x1F) << 8) | in.u8());
            check(from >= 0 && count <= length - at);
            // Copy byte by byte, because the reference may overlap its own output.
            for (int end = at + count; at < end; at++) {
                content[at] = content[from++];
            }
        }
        check(at == length);
        return Bytes.of(content);
    }

    private static void check(boolean isGood) {
        if (!isGood) {
            throw new CorruptBytesException("invalid LZF data");
        }
    }
}
