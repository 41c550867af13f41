// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.collection;

import io.meridian.engine.Bytes;

/** Finds a byte string in texts, in linear time (Knuth, Morris and Pratt 1977). Thread-safe. */
public final class Substring {
    private final byte[] wanted;
    private final boolean ignoresCase;
    // For each prefix, the length of its longest proper prefix that is also its suffix.
    private final int[] borders;

    /** @param ignoresCase for the letters of ASCII */
    public Substring(Bytes text, boolean ignoresCase) {
        this.ignoresCase = ignoresCase;
        this.wanted = text.toArray();
        this.borders = new int[wanted.length];
        for (int i = 0; i < wanted.length; i++) {
            wanted[i] = folded(wanted[i]);
            borders[i] = i == 0 ? 0 : advance(borders[i - 1], wanted[i]);
        }
    }

    public boolean isIn(Bytes text) {
        int matched = 0;
        for (int i = 0; i < text.length() && matched < wanted.length; i++) {
            matched = advance(matched, folded(text.at(i)));
        }
        return matched == wanted.length;
    }

    private int advance(int matched, byte next) {
        int length = matched;
        while (length > 0 && wanted[length] != next) {
            length = borders[length - 1];
        }
        return wanted[length] == next ? length + 1 : 0;
    }

    private byte folded(byte b) {
        return ignoresCase && b >= 'A' && b <= 'Z' ? (byte) (b - 'A' + 'a') : b;
    }
}
