// SPDX-License-Identifier: Apache-2.0
package io.meridian.graphql.document;

/** Refuses long numbers before parsing. graphql-java's lexer takes seconds for one before its own limit applies. */
final class NumberLimit {
    /** More than an alias may have. */
    private static final int DIGITS_MAX = 1_000;

    private static final String BLOCK_QUOTE = "\"\"\"";

    private NumberLimit() {}

    static void check(String document) {
        int digits = 0;
        for (int at = 0; at < document.length(); at = next(document, at)) {
            char c = document.charAt(at);
            digits = c >= '0' && c <= '9' ? digits + 1 : 0;
            if (digits > DIGITS_MAX) {
                throw InvalidRequestException.tooMany("consecutive digits", DIGITS_MAX);
            }
        }
    }

    /** The position after the comment, string or single character that starts here. */
    private static int next(String document, int start) {
        return switch (document.charAt(start)) {
            case '#' -> Template.endOfLine(document, start);
            case '"' -> endOfString(document, start, document.startsWith(BLOCK_QUOTE, start) ? BLOCK_QUOTE : "\"");
            default -> start + 1;
        };
    }

    private static int endOfString(String document, int start, String quote) {
        int at = start + quote.length();
        while (at < document.length() && !document.startsWith(quote, at)) {
            // A block string has no escape but that of its quotes.
            boolean isEscape =
                    document.charAt(at) == '\\' && (quote.length() == 1 || document.startsWith(quote, at + 1));
            at += isEscape ? 1 + quote.length() : 1;
        }
        return at + quote.length();
    }
}
