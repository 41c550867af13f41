// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.rdb;

import io.meridian.engine.ByteReader;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.Numbers;
import java.util.Iterator;

/**
 * Reads a ziplist, the predecessor of the listpack (ziplist.c).
 *
 * <pre>
 * ziplist = bytes:u32 last:u32 elements:u16 element* 0xFF      little-endian
 * element = previous value                                     previous: that element's length, u8 or 0xFE u32
 * value   = 00llllll u8* | 01llllll u8 u8* | 0x80 l:u32 u8*    a string with a big-endian length
 *         | 0xC0 i16 | 0xD0 i32 | 0xE0 i64 | 0xF0 i24 | 0xFE i8
 *         | 1111nnnn                                           n - 1, from 0 to 12
 * </pre>
 */
public final class Ziplist implements Iterator<Bytes> {
    private static final int HEAD_BYTES = 10;
    private static final int LONG_PREVIOUS = 0xFE;

    private final ByteReader in;
    private final int begin;
    private final long last;
    private final long count;
    private long read;
    private int start;
    private int previous;

    /** Validates the header and terminator; throws CorruptBytesException if they are wrong. */
    public Ziplist(Bytes packed) {
        this.in = Listpack.inside(packed, HEAD_BYTES);
        this.begin = in.at() - HEAD_BYTES;
        this.start = in.at();
        this.last = LittleEndian.read(new ByteReader(packed.slice(4, HEAD_BYTES)), 4);
        this.count = LittleEndian.read(new ByteReader(packed.slice(8, HEAD_BYTES)), 2) & 0xFFFF;
    }

    /** At the end, throws CorruptBytesException if the elements do not match the header. */
    @Override
    public boolean hasNext() {
        if (in.remaining() > 0) {
            return true;
        }
        Listpack.checkCount(read, count);
        if (start - begin != last) {
            throw new CorruptBytesException("ziplist has a wrong tail offset");
        }
        return false;
    }

    @Override
    public Bytes next() {
        start = in.at();
        long before = in.u8();
        if (before == LONG_PREVIOUS) {
            before = LittleEndian.read(in, 4) & 0xFFFFFFFFL;
        }
        if (before != previous) {
            throw new CorruptBytesException("ziplist element has a wrong previous length");
        }
        Bytes value = value(in.u8());
        previous = in.at() - start;
        read++;
        return value;
    }

    private Bytes value(int first) {
        if (first < 0x40) {
            return text(first);
        }
        if (first < 0x80) {
            return text(((first & 0x3F) << 8) | in.u8());
        }
        if (first > 0xF0 && first < 0xFE) {
            return Numbers.format(first - 0xF1);
        }
        return switch (first) {
            case 0x80 -> text(in.count(in.i32() & 0xFFFFFFFFL));
            case 0xC0 -> Numbers.format(LittleEndian.read(in, 2));
            case 0xD0 -> Numbers.format(LittleEndian.read(in, 4));
            case 0xE0 -> Numbers.format(LittleEndian.read(in, 8));
            case 0xF0 -> Numbers.format(LittleEndian.read(in, 3));
            case 0xFE -> Numbers.format(LittleEndian.read(in, 1));
            default -> throw new CorruptBytesException("unknown ziplist element encoding " + first);
        };
    }

    private Bytes text(int length) {
        int start = in.take(length);
        return Bytes.of(in.array(), start, length);
    }
}
