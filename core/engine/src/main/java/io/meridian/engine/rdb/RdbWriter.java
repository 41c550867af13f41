// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.rdb;

import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.Numbers;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Writes RDB primitives that every Redis since 4.0 can read, without compression. */
public final class RdbWriter {
    /** The maximum text length of a 32-bit integer. */
    private static final int INT_TEXT_MAX = 11;

    private final ByteWriter out;
    private @Nullable Bytes key;

    public RdbWriter(ByteWriter out) {
        this.out = out;
    }

    public void type(RdbType type) {
        out.u8(type.code());
        if (key != null) {
            string(key);
            key = null;
        }
    }

    /** Sets a key to write after the next type code, as an RDB file requires. */
    public void nextKey(Bytes name) {
        key = name;
    }

    /** Writes a length-encoded number, which is unsigned if it has 64 bits. */
    public void number(long number) {
        if (number < 0 || number > 0xFFFFFFFFL) {
            out.u8(0x81);
            out.i64(number);
        } else if (number >= 1 << 14) {
            out.u8(0x80);
            out.i32((int) number);
        } else if (number >= 1 << 6) {
            out.u8(0x40 | ((int) number >> 8));
            out.u8((int) number);
        } else {
            out.u8((int) number);
        }
    }

    public void string(Bytes string) {
        OptionalLong number = string.length() > INT_TEXT_MAX ? OptionalLong.empty() : Numbers.asLong(string);
        if (number.isPresent() && number.getAsLong() == (int) number.getAsLong()) {
            int value = (int) number.getAsLong();
            int code = value == (byte) value ? 0 : value == (short) value ? 1 : 2;
            out.u8(0xC0 | code);
            LittleEndian.write(out, value, 1 << code);
        } else {
            number(string.length());
            raw(string);
        }
    }

    /** Writes bytes without a length prefix. */
    public void raw(Bytes bytes) {
        out.raw(bytes.array(), bytes.offset(), bytes.length());
    }

    /** Writes a signed Unix time in milliseconds. */
    public void millis(long millis) {
        out.i64(Long.reverseBytes(millis));
    }

    public void score(double score) {
        out.i64(Long.reverseBytes(Double.doubleToRawLongBits(score)));
    }
}
