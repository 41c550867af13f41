// SPDX-License-Identifier: Apache-2.0
package io.meridian.graphql.document;

/**
 * Limits the total length of a document's numbers before parsing. graphql-java's lexer reads them much more
 * slowly than other text, and limits only each single one, after it has read it.
 */
final class NumberLimit {
    private static final int CHARS_MAX = 30_000;

    private static final String BLOCK_QUOTE = "\"\"\"";

    private NumberLimit() {}

    static void check(String document) {
        if (charsInNumbers(document) > CHARS_MAX) {
            throw InvalidRequestException.tooMany("characters in numbers", CHARS_MAX);
        }
    }

    private static long charsInNumbers(String document) {
        long chars = 0;
        int at = 0;
        while (at < document.length()) {
            int end = next(document, at);
            if (end < 0) {
                return chars
                        + document.chars().skip(at).filter(NumberLimit::isDigit).count();
            }
            chars += isDigit(document.charAt(at)) ? end - at : 0;
            at = end;
        }
        return chars;
    }

    /** The position after the comment, string, number, name or single character that starts here; -1 if unknown. */
    private static int next(String document, int start) {
        return switch (document.charAt(start)) {
            case '#' -> Template.endOfLine(document, start);
            case '"' ->
                document.startsWith(BLOCK_QUOTE, start)
                        ? endOfBlockString(document, start)
                        : endOfString(document, start);
            default -> Math.max(start + 1, endOfWord(document, start));
        };
    }

    /** A fraction, or an exponent with a sign, is a word of its own. */
    private static int endOfWord(String document, int start) {
        int at = start;
        while (at < document.length()
                && (Character.isLetterOrDigit(document.charAt(at)) || document.charAt(at) == '_')) {
            at++;
        }
        return at;
    }

    private static int endOfString(String document, int start) {
        int at = start + 1;
        while (at < document.length() && document.charAt(at) != '"') {
            at += document.charAt(at) == '\\' ? 2 : 1;
        }
        return at + 1;
    }

    /** Unknown after an escaped quote, which the lexer takes for the end if it finds no other. */
    private static int endOfBlockString(String document, int start) {
        int quote = document.indexOf(BLOCK_QUOTE, start + BLOCK_QUOTE.length());
        return quote < 0 || document.charAt(quote - 1) == '\\' ? -1 : quote + BLOCK_QUOTE.length();
    }

    private static boolean isDigit(int c) {
        return c >= '0' && c <= '9';
    }
}
