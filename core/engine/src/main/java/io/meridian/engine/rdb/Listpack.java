// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.rdb;

import io.meridian.engine.ByteReader;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.Numbers;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * Reads a listpack, Redis' compact array of short strings and integers (listpack.c).
 *
 * <pre>
 * listpack = bytes:u32 elements:u16 element* 0xFF       little-endian; a count of 65,535 means that many or more
 * element  = kind value length                          see {@link ListpackWriter}
 * </pre>
 */
public final class Listpack implements Iterator<Bytes> {
    static final int COUNT_MAX = 0xFFFF;
    static final int HEAD_BYTES = 6;
    static final int END = 0xFF;

    private final ByteReader in;
    private final long count;
    private long read;
    private long number;

    /** Validates the header and terminator; throws CorruptBytesException if they are wrong. */
    public Listpack(Bytes packed) {
        this.in = inside(packed, HEAD_BYTES);
        this.count = LittleEndian.read(new ByteReader(packed.slice(4, HEAD_BYTES)), 2) & 0xFFFF;
    }

    /** A reader over the elements of a listpack or ziplist, whose headers start the same way. */
    static ByteReader inside(Bytes packed, int headBytes) {
        if (packed.length() <= headBytes
                || LittleEndian.read(new ByteReader(packed), 4) != packed.length()
                || (packed.at(packed.length() - 1) & 0xFF) != END) {
            throw new CorruptBytesException("listpack or ziplist has an invalid header or terminator");
        }
        return new ByteReader(packed.slice(headBytes, packed.length() - 1));
    }

    /** At the end, throws CorruptBytesException if the element count differs from the header. */
    @Override
    public boolean hasNext() {
        if (in.remaining() > 0) {
            return true;
        }
        checkCount(read, count);
        return false;
    }

    static void checkCount(long read, long count) {
        if (read != count && count < COUNT_MAX) {
            throw new CorruptBytesException(read + " elements instead of " + count);
        }
    }

    @Override
    public Bytes next() {
        Bytes text = read();
        return text == null ? Numbers.format(number) : text;
    }

    /** Reads the next element, which must be an integer. */
    public long nextNumber() {
        Bytes text = read();
        return text == null
                ? number
                : Numbers.asLong(text)
                        .orElseThrow(() -> new CorruptBytesException("listpack element is not an integer"));
    }

    /** Reads an element; returns its string, or null after storing its integer in {@link #number}. */
    private @Nullable Bytes read() {
        int start = in.at();
        Bytes text = content(in.u8());
        int length = in.at() - start;
        int lengthBytes = ListpackWriter.lengthBytes(length);
        for (int i = 0; i < lengthBytes; i++) {
            if (in.u8() != ListpackWriter.lengthByte(length, lengthBytes, i)) {
                throw new CorruptBytesException("listpack element has a wrong back-length");
            }
        }
        read++;
        return text;
    }

    private @Nullable Bytes content(int first) {
        if (first < 0x80) {
            number = first;
            return null;
        }
        if (first < 0xC0) {
            return text(first & 0x3F);
        }
        if (first < 0xE0) {
            // A signed 13-bit integer.
            int signed = ((((first & 0x1F) << 8) | in.u8()) << 19) >> 19;
            number = signed;
            return null;
        }
        if (first < 0xF0) {
            return text(((first & 0x0F) << 8) | in.u8());
        }
        if (first == 0xF0) {
            return text(in.count(LittleEndian.read(in, 4) & 0xFFFFFFFFL));
        }
        number = switch (first) {
            case 0xF1 -> LittleEndian.read(in, 2);
            case 0xF2 -> LittleEndian.read(in, 3);
            case 0xF3 -> LittleEndian.read(in, 4);
            case 0xF4 -> LittleEndian.read(in, 8);
            default -> throw new CorruptBytesException("unknown listpack element encoding " + first);
        };
        return null;
    }

    private Bytes text(int length) {
        int start = in.take(length);
        return Bytes.of(in.array(), start, length);
    }
}
