// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.text;

import java.nio.charset.StandardCharsets;

/**
 * The number at the start of a string, parsed like C's {@code strtod}: decimal, hexadecimal, infinity or NaN.
 *
 * @param end the index after the number; the start index if there is no number
 */
public record NumberPrefix(double value, int end) {
    /** Integers of up to this many digits are exact. */
    private static final int PLAIN_DIGITS = 15;

    /** Parses the number at an index, without skipping whitespace. */
    public static NumberPrefix read(byte[] text, int from) {
        int at = from;
        boolean negative = code(text, at) == '-';
        if (negative || code(text, at) == '+') {
            at++;
        }
        NumberPrefix magnitude = unsigned(text, at);
        if (magnitude.end == at) {
            return new NumberPrefix(0, from);
        }
        return negative ? new NumberPrefix(-magnitude.value, magnitude.end) : magnitude;
    }

    private static NumberPrefix unsigned(byte[] text, int from) {
        if (isWord(text, from, "inf")) {
            return new NumberPrefix(Double.POSITIVE_INFINITY, from + (isWord(text, from, "infinity") ? 8 : 3));
        }
        if (isWord(text, from, "nan")) {
            return new NumberPrefix(Double.NaN, nanEnd(text, from + 3));
        }
        if (code(text, from) == '0' && Ascii.lower(code(text, from + 1)) == 'x') {
            int start = from + 2;
            boolean isNumber = Ascii.isHexDigit(code(text, start))
                    || (code(text, start) == '.' && Ascii.isHexDigit(code(text, start + 1)));
            return isNumber ? hexadecimal(text, start) : new NumberPrefix(0, from + 1);
        }
        return decimal(text, from);
    }

    private static NumberPrefix decimal(byte[] text, int from) {
        int at = digitsEnd(text, from);
        if (at > from && at - from <= PLAIN_DIGITS && code(text, at) != '.' && Ascii.lower(code(text, at)) != 'e') {
            return new NumberPrefix(integer(text, from, at), at);
        }
        int digits = at - from;
        if (code(text, at) == '.') {
            int end = digitsEnd(text, at + 1);
            digits += end - at - 1;
            at = end;
        }
        if (digits == 0) {
            return new NumberPrefix(0, from);
        }
        at = exponentEnd(text, at, 'e');
        return new NumberPrefix(Double.parseDouble(new String(text, from, at - from, StandardCharsets.US_ASCII)), at);
    }

    private static double integer(byte[] text, int from, int to) {
        long value = 0;
        for (int i = from; i < to; i++) {
            value = value * 10 + text[i] - '0';
        }
        return value;
    }

    /** Parses a hexadecimal number. Java's parser accepts the same notation, but requires an exponent. */
    private static NumberPrefix hexadecimal(byte[] text, int from) {
        int at = hexDigitsEnd(text, from);
        if (code(text, at) == '.') {
            at = hexDigitsEnd(text, at + 1);
        }
        int end = exponentEnd(text, at, 'p');
        String digits = new String(text, from, end - from, StandardCharsets.US_ASCII);
        return new NumberPrefix(Double.parseDouble("0x" + digits + (end == at ? "p0" : "")), end);
    }

    /** The index after the exponent, if a complete one follows. */
    private static int exponentEnd(byte[] text, int at, char letter) {
        if (Ascii.lower(code(text, at)) != letter) {
            return at;
        }
        int sign = code(text, at + 1);
        int start = sign == '-' || sign == '+' ? at + 2 : at + 1;
        int end = digitsEnd(text, start);
        return end == start ? at : end;
    }

    private static int digitsEnd(byte[] text, int from) {
        int at = from;
        while (Ascii.isDigit(code(text, at))) {
            at++;
        }
        return at;
    }

    private static int hexDigitsEnd(byte[] text, int from) {
        int at = from;
        while (Ascii.isHexDigit(code(text, at))) {
            at++;
        }
        return at;
    }

    /** The index after "nan" and the optional parenthesized suffix that C allows. */
    private static int nanEnd(byte[] text, int from) {
        if (code(text, from) != '(') {
            return from;
        }
        int at = from + 1;
        while (Ascii.isLetter(code(text, at)) || Ascii.isDigit(code(text, at)) || code(text, at) == '_') {
            at++;
        }
        return code(text, at) == ')' ? at + 1 : from;
    }

    /** Whether the word occurs at an index, ignoring case. */
    public static boolean isWord(byte[] text, int from, String word) {
        for (int i = 0; i < word.length(); i++) {
            if (Ascii.lower(code(text, from + i)) != word.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    private static int code(byte[] text, int index) {
        return index < text.length ? text[index] & 0xFF : 0;
    }
}
