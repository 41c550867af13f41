// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.runtime;

import io.meridian.lua.text.Ascii;
import io.meridian.lua.text.Conversion;
import io.meridian.lua.text.NumberPrefix;
import org.jspecify.annotations.Nullable;

/** Converts between numbers and strings as Lua 5.1 does with the Linux C library. */
public final class NumberText {
    private static final int DIGITS = 14;
    private static final double INTEGER_MAX = 1e14;

    private NumberText() {}

    /** Formats a number as {@code %.14g}. */
    public static LuaString of(double number) {
        long integer = (long) number;
        if (integer == number && Math.abs(number) < INTEGER_MAX && (integer != 0 || 1 / number > 0)) {
            return LuaString.wrap(ofInteger(integer));
        }
        return LuaString.of(Conversion.general(number, DIGITS));
    }

    private static byte[] ofInteger(long number) {
        long rest = Math.abs(number);
        int length = number < 0 ? 2 : 1;
        for (long left = rest / 10; left > 0; left /= 10) {
            length++;
        }
        byte[] text = new byte[length];
        for (int at = length - 1; at >= 0; at--) {
            text[at] = (byte) ('0' + rest % 10);
            rest /= 10;
        }
        if (number < 0) {
            text[0] = '-';
        }
        return text;
    }

    /**
     * Parses a whole string, ignoring surrounding whitespace: decimal, hexadecimal, {@code inf} or {@code nan}.
     *
     * @return {@code null} if it is not a number
     */
    public static @Nullable Double parse(LuaString text) {
        byte[] bytes = text.bytes();
        int start = skipWhitespace(bytes, 0);
        NumberPrefix number = NumberPrefix.read(bytes, start);
        int end = skipWhitespace(bytes, number.end());
        // C strings end at the first zero byte.
        return number.end() > start && (end == bytes.length || bytes[end] == 0) ? (Double) number.value() : null;
    }

    private static int skipWhitespace(byte[] bytes, int from) {
        int at = from;
        while (at < bytes.length && Ascii.isSpace(bytes[at])) {
            at++;
        }
        return at;
    }
}
