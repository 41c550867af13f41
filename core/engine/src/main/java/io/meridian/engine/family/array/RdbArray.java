// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.array;

import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.Numbers;
import io.meridian.engine.rdb.RdbInput;
import io.meridian.engine.rdb.RdbReader;
import io.meridian.engine.rdb.RdbType;
import io.meridian.engine.rdb.RdbWriter;
import java.io.IOException;

/**
 * The RDB encoding of arrays, from Redis 8.8.
 *
 * <pre>
 * array   = count:number (0 | 1 lastInserted:number) (index:number element)*
 * element = (0 | 3) string | 1 integer:i64 | 2 double:i64        little-endian
 * </pre>
 */
public final class RdbArray {
    private static final int STRING = 0;
    private static final int INTEGER = 1;
    private static final int DOUBLE = 2;
    private static final int SHORT_STRING = 3;

    private RdbArray() {}

    public static void write(RdbWriter out, ArrayValue array) {
        out.type(RdbType.ARRAY);
        out.number(array.count());
        out.number(array.cursor() == 0 ? 0 : 1);
        if (array.cursor() != 0) {
            out.number(array.cursor() - 1);
        }
        array.visit(IndexRange.ALL, (index, element) -> {
            out.number(index);
            out.number(STRING);
            out.string(element);
            return true;
        });
    }

    /** Reads an array that follows its type. */
    public static ArrayValue read(RdbReader in) {
        ArrayValue array = new ArrayValue();
        int count = in.count();
        long hasCursor = in.number();
        check(count > 0 && (hasCursor == 0 || hasCursor == 1));
        array.seek(hasCursor == 0 ? 0 : in.number() + 1);
        for (int left = count; left > 0; left--) {
            in.grows(array::memoryBytes);
            long index = in.number();
            check(index != ArrayValue.END && array.set(index, element(in)));
        }
        return array;
    }

    private static Bytes element(RdbReader in) {
        long tag = in.number();
        if (tag == INTEGER) {
            return Numbers.format(in.millis());
        }
        if (tag == DOUBLE) {
            // Redis stores a text as a double only if this restores it.
            String text = Numbers.format(in.score());
            return Bytes.of(text.chars().allMatch(c -> c == '-' || Character.isDigit(c)) ? text + ".0" : text);
        }
        check(tag == STRING || tag == SHORT_STRING);
        return in.string();
    }

    /** Skips over an array that follows its type and its key. */
    public static void skip(RdbInput in) throws IOException {
        long count = in.count();
        in.skipNumbers(in.number() == 0 ? 0 : 1);
        for (long left = count; left > 0; left--) {
            in.skipNumbers(1);
            long tag = in.number();
            if (tag == INTEGER || tag == DOUBLE) {
                in.skip(Long.BYTES);
            } else {
                in.skipString();
            }
        }
    }

    private static void check(boolean isValid) {
        if (!isValid) {
            throw new CorruptBytesException("an invalid array");
        }
    }
}
