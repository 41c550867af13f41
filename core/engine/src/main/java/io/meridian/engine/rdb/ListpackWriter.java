// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.rdb;

import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.Numbers;
import java.util.OptionalLong;

/**
 * Writes a {@link Listpack}.
 *
 * <pre>
 * element = 0nnnnnnn length                         an integer from 0 to 127
 *         | 110nnnnn u8 length                      a 13-bit integer
 *         | 0xF1 i16 length | 0xF2 i24 length | 0xF3 i32 length | 0xF4 i64 length
 *         | 10llllll u8* length                     a length-prefixed string
 *         | 1110llll u8 u8* length | 0xF0 u32 u8* length
 * length  = the element's length so far, 7 bits per byte, read backwards
 * </pre>
 */
public final class ListpackWriter {
    private final ByteWriter out = new ByteWriter(512);
    private int count;

    public ListpackWriter() {
        LittleEndian.write(out, 0, Listpack.HEAD_BYTES);
    }

    /** The size of an empty listpack. */
    public static int emptyBytes() {
        return Listpack.HEAD_BYTES + 1;
    }

    /** The encoded size of an element. */
    public static int bytesFor(Bytes element) {
        OptionalLong number = Numbers.asLong(element);
        int length =
                number.isPresent() ? numberBytes(number.getAsLong()) : textHead(element.length()) + element.length();
        return length + lengthBytes(length);
    }

    /** Adds an element; a string that is a valid integer is encoded as one. */
    public void add(Bytes element) {
        OptionalLong number = Numbers.asLong(element);
        if (number.isPresent()) {
            add(number.getAsLong());
            return;
        }
        int length = element.length();
        switch (textHead(length)) {
            case 1 -> out.u8(0x80 | length);
            case 2 -> {
                out.u8(0xE0 | (length >> 8));
                out.u8(length);
            }
            default -> {
                out.u8(0xF0);
                LittleEndian.write(out, length, 4);
            }
        }
        out.raw(element.array(), element.offset(), length);
        end(textHead(length) + length);
    }

    public void add(long number) {
        int bytes = numberBytes(number);
        switch (bytes) {
            case 1 -> out.u8((int) number);
            case 2 -> {
                out.u8(0xC0 | ((int) (number >> 8) & 0x1F));
                out.u8((int) number);
            }
            default -> {
                out.u8(bytes == 9 ? 0xF4 : 0xF1 + bytes - 3);
                LittleEndian.write(out, number, bytes - 1);
            }
        }
        end(bytes);
    }

    private void end(int length) {
        int lengthBytes = lengthBytes(length);
        for (int i = 0; i < lengthBytes; i++) {
            out.u8(lengthByte(length, lengthBytes, i));
        }
        count++;
    }

    /** Completes and returns the listpack; nothing may be added afterwards. */
    public Bytes finish() {
        out.u8(Listpack.END);
        ByteWriter head = new ByteWriter(Listpack.HEAD_BYTES);
        LittleEndian.write(head, out.length(), 4);
        LittleEndian.write(head, Math.min(count, Listpack.COUNT_MAX), 2);
        head.toBytes().copyTo(out.array(), 0);
        return out.toBytes();
    }

    private static int numberBytes(long number) {
        if (number >= 0 && number < 1 << 7) {
            return 1;
        }
        if (number >= -(1 << 12) && number < 1 << 12) {
            return 2;
        }
        if (number == (short) number) {
            return 3;
        }
        if (number >= -(1 << 23) && number < 1 << 23) {
            return 4;
        }
        return number == (int) number ? 5 : 9;
    }

    private static int textHead(int length) {
        return length < 1 << 6 ? 1 : length < 1 << 12 ? 2 : 5;
    }

    /**
     * The size of an element's back-length. The thresholds are Redis': all but the first are one lower than necessary.
     */
    static int lengthBytes(int length) {
        return length < 1 << 7
                ? 1
                : length < (1 << 14) - 1 ? 2 : length < (1 << 21) - 1 ? 3 : length < (1 << 28) - 1 ? 4 : 5;
    }

    /** One byte of the back-length, indexed from the left. */
    static int lengthByte(int length, int bytes, int index) {
        return ((int) ((long) length >> (7 * (bytes - 1 - index))) & 0x7F) | (index == 0 ? 0 : 0x80);
    }
}
