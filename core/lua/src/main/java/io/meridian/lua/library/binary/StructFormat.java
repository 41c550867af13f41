// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.library.binary;

import io.meridian.lua.runtime.Call;
import io.meridian.lua.text.Ascii;

/** Iterates over the options in a {@code struct} format string. A zero byte ends the string. */
final class StructFormat {
    private static final int INTEGER_BYTES_MAX = 32;
    private static final int ALIGNMENT_DEFAULT = 8;

    private final Call call;
    private final byte[] letters;
    private int at;
    private int letter;
    private int size;
    private int alignment = 1;
    private boolean isLittleEndian = true;

    StructFormat(Call call) {
        this.call = call;
        this.letters = call.string(1).bytes();
    }

    /** Advances to the next option, and returns whether there is one. */
    boolean next() {
        letter = code();
        if (letter == 0) {
            return false;
        }
        call.spend(1);
        at++;
        size = switch (letter) {
            case 'b', 'B', 'x' -> Byte.BYTES;
            case 'h', 'H' -> Short.BYTES;
            case 'l', 'L', 'T', 'd' -> Long.BYTES;
            case 'f' -> Float.BYTES;
            case 'c' -> digits(1);
            case 'i', 'I' -> integerBytes();
            default -> 0;
        };
        return true;
    }

    int letter() {
        return letter;
    }

    /** The size of the current option's value; 0 if it depends on the value. */
    int size() {
        return size;
    }

    boolean isLittleEndian() {
        return isLittleEndian;
    }

    /** The padding needed to align the next value. */
    int padding(long position) {
        if (size == 0 || letter == 'c') {
            return 0;
        }
        int unit = Math.min(size, alignment);
        int mask = unit - 1;
        return (unit - (int) (position & mask)) & mask;
    }

    /** Applies an option that controls byte order or alignment and stands for no value. */
    void control() {
        switch (letter) {
            case ' ' -> {}
            case '<' -> isLittleEndian = true;
            case '>' -> isLittleEndian = false;
            case '!' -> {
                int wanted = digits(ALIGNMENT_DEFAULT);
                if (Integer.bitCount(wanted) != 1) {
                    throw call.error("alignment " + wanted + " is not a power of 2");
                }
                alignment = wanted;
            }
            default -> throw call.badArgument(1, "invalid format option '" + (char) letter + "'");
        }
    }

    private int code() {
        return at < letters.length ? letters[at] & 0xFF : 0;
    }

    private int integerBytes() {
        int bytes = digits(Integer.BYTES);
        if (bytes > INTEGER_BYTES_MAX) {
            throw call.error("integral size " + bytes + " is larger than limit of " + INTEGER_BYTES_MAX);
        }
        return bytes;
    }

    private int digits(int fallback) {
        if (!Ascii.isDigit(code())) {
            return fallback;
        }
        long number = 0;
        while (Ascii.isDigit(code())) {
            number = number * 10 + code() - '0';
            if (number > Integer.MAX_VALUE) {
                throw call.error("integral size overflow");
            }
            at++;
        }
        return (int) number;
    }
}
