// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.array;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Numbers;
import io.meridian.engine.Reply;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The unsigned indexes from a start to an end, both inclusive. The end may lie below the start. */
record IndexRange(long start, long end) {
    static final IndexRange ALL = new IndexRange(0, ArrayValue.END - 1);

    private static final Reply.Failure INVALID = new Reply.Failure("ERR invalid array index");

    /** As C's strtoull reads a number, which Redis falls back on. */
    private static final Pattern UNSIGNED = Pattern.compile("\\s*+(?:\\+?0*([0-9]{1,20})|-0++)");

    /** Parses two adjacent arguments. */
    static IndexRange parse(Args args, int at) {
        return new IndexRange(index(args.bytesAt(at)), index(args.bytesAt(at + 1)));
    }

    static long index(Bytes text) {
        long index = cursor(text);
        if (index == ArrayValue.END) {
            throw new CommandException(INVALID);
        }
        return index;
    }

    /** Parses an index, or {@link ArrayValue#END}. */
    static long cursor(Bytes text) {
        long usual = Numbers.asLong(text).orElse(-1);
        if (usual >= 0) {
            return usual;
        }
        Matcher number = UNSIGNED.matcher(text.beforeZero().toString());
        try {
            if (number.matches()) {
                return number.group(1) == null ? 0 : Long.parseUnsignedLong(number.group(1));
            }
        } catch (NumberFormatException _) {
            throw new CommandException(INVALID);
        }
        throw new CommandException(INVALID);
    }

    /** The reply for an index or a length: an integer, or its digits if it exceeds RESP's integers. */
    static Reply reply(long index) {
        return index < 0 ? Reply.Bulk.of(Long.toUnsignedString(index)) : Reply.Int.of(index);
    }

    boolean isUpwards() {
        return Long.compareUnsigned(start, end) <= 0;
    }

    long low() {
        return isUpwards() ? start : end;
    }

    long high() {
        return isUpwards() ? end : start;
    }

    boolean contains(long index) {
        return Long.compareUnsigned(index - low(), high() - low()) <= 0;
    }
}
