// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.rdb;

import io.meridian.engine.ByteReader;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import java.util.Iterator;

/**
 * Reads the alternating fields and values of a zipmap, which Redis used before 2.6 (zipmap.c).
 *
 * <pre>
 * zipmap = fields:u8 (length field length unused:u8 value u8*)* 0xFF         a count of 254 means that many or more
 * length = u8 | 0xFE u32                                                     little-endian
 * </pre>
 */
public final class Zipmap implements Iterator<Bytes> {
    private static final int LONG = 0xFE;
    private static final int END = 0xFF;

    private final ByteReader in;
    private final int count;
    private int read;

    /** Validates the length and terminator; throws CorruptBytesException if they are wrong. */
    public Zipmap(Bytes packed) {
        if (packed.length() < 2 || (packed.at(packed.length() - 1) & 0xFF) != END) {
            throw new CorruptBytesException("invalid zipmap");
        }
        this.in = new ByteReader(packed.slice(1, packed.length() - 1));
        this.count = packed.at(0) & 0xFF;
    }

    /** At the end, throws CorruptBytesException if the field count differs from the header. */
    @Override
    public boolean hasNext() {
        if (in.remaining() > 0) {
            return true;
        }
        if (count < LONG && read != 2 * count) {
            throw new CorruptBytesException("zipmap does not have its declared " + count + " fields");
        }
        return false;
    }

    @Override
    public Bytes next() {
        long length = in.u8();
        if (length >= LONG) {
            length = length == LONG ? LittleEndian.read(in, 4) & 0xFFFFFFFFL : -1;
        }
        int bytes = in.count(length);
        boolean isValue = read++ % 2 != 0;
        int unused = isValue ? in.u8() : 0;
        int start = in.take(bytes);
        var _ = in.take(unused);
        return Bytes.of(in.array(), start, bytes);
    }
}
