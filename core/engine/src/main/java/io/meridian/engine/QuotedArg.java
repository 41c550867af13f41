// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine;

import java.io.ByteArrayOutputStream;

/** Parses quoted arguments as redis-cli does (sds.c, sdssplitargs). */
public final class QuotedArg {
    private QuotedArg() {}

    /**
     * Parses an argument from its opening quote, which is {@code "} or {@code '}.
     *
     * @param end the end of the text
     * @param arg receives the unescaped bytes
     * @return the position after the closing quote, or -1 if there is none
     */
    public static int read(byte[] text, int from, int end, ByteArrayOutputStream arg) {
        byte quote = text[from];
        int i = from + 1;
        while (i < end) {
            byte b = text[i];
            if (b == quote) {
                return i + 1;
            }
            if (b != '\\' || i + 1 >= end) {
                arg.write(b);
                i++;
            } else if (quote == '\'') {
                boolean escaped = text[i + 1] == '\'';
                arg.write(escaped ? '\'' : '\\');
                i += escaped ? 2 : 1;
            } else if (text[i + 1] == 'x' && i + 3 < end && hex(text[i + 2]) >= 0 && hex(text[i + 3]) >= 0) {
                arg.write(hex(text[i + 2]) * 16 + hex(text[i + 3]));
                i += 4;
            } else {
                arg.write(unescaped(text[i + 1]));
                i += 2;
            }
        }
        return -1;
    }

    private static int unescaped(byte b) {
        return switch (b) {
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 't' -> '\t';
            case 'b' -> '\b';
            case 'a' -> 7;
            default -> b;
        };
    }

    private static int hex(byte b) {
        return Character.digit(b, 16);
    }
}
