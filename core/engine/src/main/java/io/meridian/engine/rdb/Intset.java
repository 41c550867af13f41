// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.rdb;

import io.meridian.engine.ByteReader;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.Numbers;
import java.util.Iterator;

/**
 * Reads the members of a Redis intset in ascending order (intset.c).
 *
 * <pre>
 * intset = width:u32 members:u32 member*                  little-endian; a member is 2, 4 or 8 bytes wide
 * </pre>
 */
public final class Intset implements Iterator<Bytes> {
    private static final int HEAD_BYTES = 8;

    private final ByteReader in;
    private final int width;
    private long last = Long.MIN_VALUE;

    /** Validates the header; throws CorruptBytesException if the width and lengths are inconsistent. */
    public Intset(Bytes packed) {
        this.in = new ByteReader(packed);
        long bytes = LittleEndian.read(in, 4);
        long count = LittleEndian.read(in, 4) & 0xFFFFFFFFL;
        if ((bytes != 2 && bytes != 4 && bytes != 8) || count * bytes != packed.length() - HEAD_BYTES) {
            throw new CorruptBytesException("invalid intset header");
        }
        this.width = (int) bytes;
    }

    @Override
    public boolean hasNext() {
        return in.remaining() > 0;
    }

    @Override
    public Bytes next() {
        long member = LittleEndian.read(in, width);
        if (member < last) {
            throw new CorruptBytesException("intset is not in ascending order");
        }
        last = member;
        return Numbers.format(member);
    }
}
