// SPDX-License-Identifier: Apache-2.0
package io.meridian.graphql.document;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A document without its comments and strings, so that requests that differ only in their keys and values share one
 * compiled document.
 *
 * <p>Each string is replaced by its index: {@code {redisGet(key: "0")}}. Equal strings get the same index, so fields
 * can be merged in the template exactly if they can in the document.
 *
 * @param strings empty if the strings in the text stand for themselves
 */
public record Template(String text, List<String> strings) {
    private static final String ESCAPES = "\"\\/bfnrt";
    private static final String ESCAPED = "\"\\/\b\f\n\r\t";

    /** The document as it is. */
    public static Template verbatim(String document) {
        return new Template(document, List.of());
    }

    /** Extracts the strings. A document with a block string, a Unicode escape or an invalid string stays verbatim. */
    public static Template of(String document) {
        StringBuilder text = new StringBuilder();
        List<String> strings = new ArrayList<>();
        Map<String, Integer> indexes = new HashMap<>();
        int copied = 0;
        int at = 0;
        while (at < document.length()) {
            char c = document.charAt(at);
            if (c == '#') {
                text.append(document, copied, at);
                at = endOfLine(document, at);
                copied = at;
            } else if (c == '"') {
                int end = closingQuote(document, at);
                String string = end < 0 ? null : unescaped(document.substring(at + 1, end));
                if (string == null || strings.size() == DocumentLimits.TOKENS_MAX) {
                    return verbatim(document);
                }
                Integer known = indexes.putIfAbsent(string, strings.size());
                text.append(document, copied, at + 1).append(known == null ? strings.size() : known);
                if (known == null) {
                    strings.add(string);
                }
                copied = end;
                at = end + 1;
            } else {
                at++;
            }
        }
        return copied == 0
                ? verbatim(document)
                : new Template(text.append(document, copied, document.length()).toString(), strings);
    }

    static int endOfLine(String document, int from) {
        int at = from;
        while (at < document.length() && document.charAt(at) != '\n' && document.charAt(at) != '\r') {
            at++;
        }
        return at;
    }

    /** The end of the string that starts here, or -1 if it is a block string or does not end on its line. */
    private static int closingQuote(String document, int start) {
        if (document.startsWith("\"\"\"", start)) {
            return -1;
        }
        int at = start + 1;
        while (at < document.length() && document.charAt(at) >= ' ') {
            char c = document.charAt(at);
            if (c == '"') {
                return at;
            }
            at += c == '\\' ? 2 : 1;
        }
        return -1;
    }

    /** Decodes the escapes of one character; returns null if there is another kind. */
    private static @Nullable String unescaped(String raw) {
        int backslash = raw.indexOf('\\');
        if (backslash < 0) {
            return raw;
        }
        StringBuilder string = new StringBuilder(raw.length());
        int copied = 0;
        while (backslash >= 0) {
            int kind = ESCAPES.indexOf(raw.charAt(backslash + 1));
            if (kind < 0) {
                return null;
            }
            string.append(raw, copied, backslash).append(ESCAPED.charAt(kind));
            copied = backslash + 2;
            backslash = raw.indexOf('\\', copied);
        }
        return string.append(raw, copied, raw.length()).toString();
    }
}
