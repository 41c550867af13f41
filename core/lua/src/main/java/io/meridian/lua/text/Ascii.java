// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.text;

/** Classifies unsigned bytes like C's {@code ctype.h} in the "C" locale. */
public final class Ascii {
    private static final int CASE = 'a' - 'A';

    private Ascii() {}

    public static boolean isDigit(int value) {
        return value >= '0' && value <= '9';
    }

    public static boolean isLower(int value) {
        return value >= 'a' && value <= 'z';
    }

    public static boolean isUpper(int value) {
        return value >= 'A' && value <= 'Z';
    }

    public static boolean isLetter(int value) {
        return isLower(value) || isUpper(value);
    }

    public static boolean isHexDigit(int value) {
        return isDigit(value) || (lower(value) >= 'a' && lower(value) <= 'f');
    }

    public static boolean isSpace(int value) {
        return value == ' ' || (value >= '\t' && value <= '\r');
    }

    public static boolean isControl(int value) {
        return value < ' ' || value == 0x7F;
    }

    public static boolean isPunctuation(int value) {
        return value > ' ' && value < 0x7F && !isLetter(value) && !isDigit(value);
    }

    public static int lower(int value) {
        return isUpper(value) ? value + CASE : value;
    }

    public static int upper(int value) {
        return isLower(value) ? value - CASE : value;
    }
}
