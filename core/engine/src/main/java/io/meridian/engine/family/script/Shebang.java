// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.script;

import io.meridian.engine.Bytes;
import io.meridian.engine.QuotedArg;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The first line of a script or library, if it starts with {@code #!}. */
final class Shebang {
    private Shebang() {}

    static boolean isIn(Bytes text) {
        return text.length() >= 2 && text.at(0) == '#' && text.at(1) == '!';
    }

    /** The length of the first line without its line feed; the whole length if there is no line feed. */
    static int lengthIn(Bytes text) {
        int end = 0;
        while (end < text.length() && text.at(end) != '\n') {
            end++;
        }
        return end;
    }

    /**
     * Splits a line at whitespace, with redis-cli's quoting (sds.c, sdssplitargs). Empty if a quote is unclosed, or
     * closes in the middle of a word.
     */
    static Optional<List<String>> words(Bytes line) {
        byte[] text = line.toArray();
        List<String> words = new ArrayList<>();
        int at = 0;
        while (at < text.length) {
            if (isSpace(text[at])) {
                at++;
                continue;
            }
            ByteArrayOutputStream word = new ByteArrayOutputStream();
            while (at < text.length && !isSpace(text[at])) {
                if (text[at] == '"' || text[at] == '\'') {
                    at = QuotedArg.read(text, at, text.length, word);
                    if (at < 0 || (at < text.length && !isSpace(text[at]))) {
                        return Optional.empty();
                    }
                } else {
                    word.write(text[at++]);
                }
            }
            words.add(Bytes.of(word.toByteArray()).toString());
        }
        return Optional.of(words);
    }

    private static boolean isSpace(byte b) {
        return b == ' ' || (b >= '\t' && b <= '\r');
    }
}
