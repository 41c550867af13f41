// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.library;

import io.meridian.lua.runtime.LuaString;
import org.jspecify.annotations.Nullable;

/** Parses integers in any base, like C's {@code strtoul}. */
final class RadixNumbers {
    private static final int HEXADECIMAL = 16;

    private RadixNumbers() {}

    /** Parses a whole string, ignoring surrounding whitespace; {@code null} if it is not a number. */
    static @Nullable Double parse(LuaString text, int base) {
        String digits = text.toString().strip();
        boolean isNegative = digits.startsWith("-");
        int at = isNegative || digits.startsWith("+") ? 1 : 0;
        if (base == HEXADECIMAL && digits.regionMatches(true, at, "0x", 0, 2) && digits.length() > at + 2) {
            at += 2;
        }
        if (at == digits.length()) {
            return null;
        }
        long number = 0;
        boolean isTooLarge = false;
        for (; at < digits.length(); at++) {
            int digit = digits.charAt(at) < 0x80 ? Character.digit(digits.charAt(at), base) : -1;
            if (digit < 0) {
                return null;
            }
            isTooLarge |= Long.compareUnsigned(number, Long.divideUnsigned(-1L - digit, base)) > 0;
            number = number * base + digit;
        }
        if (isTooLarge) {
            number = -1;
        } else if (isNegative) {
            number = -number;
        }
        return number >= 0 ? (double) number : (number >>> 1) * 2.0;
    }
}
