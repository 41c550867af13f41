// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.redis.document;

import io.meridian.engine.Bytes;
import io.meridian.engine.Casing;

/** Steps through the words of a text. White space and punctuation other than _ end a word, unless they are escaped. */
public final class Words {
    private final Bytes text;
    private int start;
    private int end;

    public Words(Bytes text) {
        this.text = text;
    }

    /** Whether a byte, from 0 to 255, belongs to a word without an escape. */
    public static boolean isLetter(int c) {
        return c >= 0x80 || c == '_' || (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
    }

    public static String fold(Bytes word) {
        return Casing.lower(word.toString());
    }

    /** The end of the word that starts at an offset; the offset itself if none does. */
    public static int endOf(Bytes text, int start) {
        int at = start;
        while (at < text.length()) {
            if (text.at(at) == '\\' && at + 1 < text.length()) {
                at += 2;
            } else if (isLetter(text.at(at) & 0xff)) {
                at++;
            } else {
                break;
            }
        }
        return at;
    }

    /** Removes the backslash of each escape. */
    public static Bytes unescaped(Bytes text) {
        byte[] plain = new byte[text.length()];
        int length = 0;
        int at = 0;
        while (at < text.length()) {
            at += text.at(at) == '\\' && at + 1 < text.length() ? 1 : 0;
            plain[length++] = text.at(at++);
        }
        return Bytes.of(plain, 0, length);
    }

    /** Moves to the next word; returns false if there is none. */
    public boolean next() {
        for (start = end; start < text.length(); start++) {
            end = endOf(text, start);
            if (end > start) {
                return true;
            }
        }
        return false;
    }

    /** The current word, in lower case. */
    public String word() {
        return fold(unescaped(text.slice(start, end)));
    }

    public int start() {
        return start;
    }

    public int end() {
        return end;
    }
}
