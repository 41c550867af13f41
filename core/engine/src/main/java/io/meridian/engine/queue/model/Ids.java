// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.model;

import java.util.HexFormat;

/** The format of the ids that the queue assigns: a prefix, and then a nonce and a number in hexadecimal. */
public final class Ids {
    private static final int DIGITS = 16;

    private Ids() {}

    public static String of(String prefix, long nonce, long number) {
        return prefix + HexFormat.of().toHexDigits(nonce) + Long.toHexString(number);
    }

    /** The number in an id; 0 if the id is malformed. Only the prefix's length is used. */
    static long numberOf(String prefix, String id) {
        int start = prefix.length() + DIGITS;
        boolean isValid = id.length() > start
                && id.length() <= start + DIGITS
                && id.chars().skip(start).allMatch(HexFormat::isHexDigit);
        return isValid ? HexFormat.fromHexDigitsToLong(id, start, id.length()) : 0;
    }
}
