// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine;

import java.text.BreakIterator;
import java.util.Locale;
import java.util.function.UnaryOperator;

/**
 * Converts the case of a text as {@link String} does for {@link Locale#ROOT}, but in linear time. Use it for any text
 * that comes from a user.
 *
 * <p>The JDK copies its whole result for each letter that becomes longer, such as U+0130 or the sharp s, and searches
 * the whole word again for each capital sigma.
 */
public final class Casing {
    /** The JDK converts this many characters at a time, which bounds what it copies. */
    private static final int PIECE_CHARS = 64;

    private static final char SIGMA = '\u03a3';
    private static final char SMALL_SIGMA = '\u03c3';
    private static final char FINAL_SIGMA = '\u03c2';

    /** The first and last character of each range that the JDK counts as cased, although its category is not. */
    private static final String OTHER_CASED =
            "\u02b0\u02b8\u02c0\u02c1\u02e0\u02e4\u0345\u0345\u037a\u037a\u1d2c\u1d61\u2160\u217f\u24b6\u24e9";

    private Casing() {}

    public static String lower(String text) {
        return inPieces(
                text.indexOf(SIGMA) < 0 ? text : withSmallSigmas(text), piece -> piece.toLowerCase(Locale.ROOT));
    }

    public static String upper(String text) {
        return inPieces(text, piece -> piece.toUpperCase(Locale.ROOT));
    }

    private static String inPieces(String text, UnaryOperator<String> conversion) {
        if (text.length() <= PIECE_CHARS) {
            return conversion.apply(text);
        }
        StringBuilder converted = new StringBuilder(text.length());
        int start = 0;
        while (start < text.length()) {
            int end = start + Math.min(PIECE_CHARS, text.length() - start);
            if (end < text.length() && Character.isHighSurrogate(text.charAt(end - 1))) {
                end--;
            }
            converted.append(conversion.apply(text.substring(start, end)));
            start = end;
        }
        return converted.toString();
    }

    /**
     * Sigma is the only letter whose lower case depends on its neighbours: it is final as a word's last cased letter.
     */
    private static String withSmallSigmas(String text) {
        char[] letters = text.replace(SIGMA, SMALL_SIGMA).toCharArray();
        BreakIterator words = BreakIterator.getWordInstance(Locale.ROOT);
        words.setText(text);
        int wordEnd = words.next();
        int casedCount = 0;
        int lastCased = 0;
        int at = 0;
        while (at < text.length()) {
            int letter = text.codePointAt(at);
            if (isCased(letter)) {
                casedCount++;
                lastCased = at;
            }
            at += Character.charCount(letter);
            // The JDK also ends a word after a surrogate pair, unless that starts the text.
            if (at >= wordEnd || (at > 2 && Character.isSupplementaryCodePoint(letter))) {
                if (casedCount > 1 && text.charAt(lastCased) == SIGMA) {
                    letters[lastCased] = FINAL_SIGMA;
                }
                casedCount = 0;
                wordEnd = at >= wordEnd ? words.next() : wordEnd;
            }
        }
        return new String(letters);
    }

    private static boolean isCased(int letter) {
        for (int i = 0; i < OTHER_CASED.length(); i += 2) {
            if (letter >= OTHER_CASED.charAt(i) && letter <= OTHER_CASED.charAt(i + 1)) {
                return true;
            }
        }
        int type = Character.getType(letter);
        return type == Character.LOWERCASE_LETTER
                || type == Character.UPPERCASE_LETTER
                || type == Character.TITLECASE_LETTER;
    }
}
