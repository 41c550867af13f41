// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.json.document;

import io.meridian.engine.Bytes;

/** Validates UTF-8, as RedisJSON does for all text, and decodes code points for regular expressions. */
public final class Utf8 {
    private static final int[] MIN_CODE_POINTS = {0, 0, 0x80, 0x800, 0x10000};

    private Utf8() {}

    /** Whether the bytes are valid UTF-8: no truncated, overlong or surrogate sequences. */
    public static boolean isValid(Bytes bytes) {
        byte[] array = bytes.array();
        int end = bytes.offset() + bytes.length();
        for (int at = bytes.offset(); at < end; ) {
            if (array[at] >= 0) {
                at++;
                continue;
            }
            int length = length(array[at]);
            if (length < 2 || length > end - at) {
                return false;
            }
            for (int i = 1; i < length; i++) {
                if ((array[at + i] & 0xC0) != 0x80) {
                    return false;
                }
            }
            int codePoint = codePoint(array, at);
            if (codePoint < MIN_CODE_POINTS[length]
                    || codePoint > Character.MAX_CODE_POINT
                    || (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE)) {
                return false;
            }
            at += length;
        }
        return true;
    }

    /** The length of the sequence that starts with this byte; 1 if it is not a valid start byte. */
    public static int length(byte first) {
        return (first & 0xE0) == 0xC0 ? 2 : (first & 0xF0) == 0xE0 ? 3 : (first & 0xF8) == 0xF0 ? 4 : 1;
    }

    /** Decodes the code point at an offset. The sequence must be complete. */
    public static int codePoint(byte[] array, int at) {
        int length = length(array[at]);
        if (length == 1) {
            return array[at] & 0x7F;
        }
        int codePoint = array[at] & (0x7F >> length);
        for (int i = 1; i < length; i++) {
            codePoint = (codePoint << 6) | (array[at + i] & 0x3F);
        }
        return codePoint;
    }
}
