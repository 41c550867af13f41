// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.vector;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.SipHash;
import io.meridian.engine.family.json.document.Json;
import io.meridian.engine.family.json.document.JsonParser;
import io.meridian.engine.family.json.document.Utf8;
import java.util.Optional;

/** Finds a top-level field in an element's attributes. As in Redis, the rest of the text need not be valid JSON. */
final class Attributes {
    /** Only objects of many members hash their names. */
    private static final SipHash HASH = SipHash.seeded(0);

    private Attributes() {}

    /** The value of the first field with this name; empty if there is none, or if it is not valid JSON. */
    static Optional<Json> field(Bytes text, Bytes name) {
        int open = skipSpace(text, 0);
        if (open == text.length() || text.at(open) != '{') {
            return Optional.empty();
        }
        for (int at = open; at < text.length() && text.at(at) != '}'; ) {
            int quote = skipSpace(text, at + 1);
            int colon = endOfValue(text, quote);
            if (colon == text.length() || text.at(colon) != ':') {
                break;
            }
            at = endOfValue(text, colon + 1);
            int closing = quote + 1 + name.length();
            if (closing < colon
                    && text.at(closing) == '"'
                    && text.slice(quote + 1, closing).equals(name)) {
                return parse(text.slice(colon + 1, at));
            }
        }
        return Optional.empty();
    }

    private static int skipSpace(Bytes text, int from) {
        int at = from;
        while (at < text.length() && (text.at(at) & 0xFF) <= ' ') {
            at++;
        }
        return at;
    }

    /** The position of the next colon, comma or closing brace outside strings and containers, or the text's end. */
    private static int endOfValue(Bytes text, int from) {
        int depth = 0;
        boolean isInString = false;
        for (int at = from; at < text.length(); at++) {
            byte symbol = text.at(at);
            if (isInString) {
                at += symbol == '\\' ? 1 : 0;
                isInString = symbol != '"';
            } else if (depth == 0 && (symbol == ':' || symbol == ',' || symbol == '}')) {
                return at;
            } else {
                isInString = symbol == '"';
                depth += symbol == '[' || symbol == '{' ? 1 : symbol == ']' || symbol == '}' ? -1 : 0;
            }
        }
        return text.length();
    }

    private static Optional<Json> parse(Bytes text) {
        try {
            return Utf8.isValid(text) ? Optional.of(JsonParser.parse(text, HASH).value()) : Optional.empty();
        } catch (CommandException _) {
            return Optional.empty();
        }
    }
}
