// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.testing;

import io.meridian.engine.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Parses and prints command lines as redis-cli does, quoting arguments where needed. */
public final class CommandLine {
    private CommandLine() {}

    /** Splits at spaces; {@code "…"} takes {@code \n \r \t \a \b \xHH \" \\}, {@code '…'} takes {@code \'} only. */
    public static List<Bytes> split(String line) {
        List<Bytes> args = new ArrayList<>();
        int at = 0;
        while (true) {
            while (at < line.length() && line.charAt(at) == ' ') {
                at++;
            }
            if (at == line.length()) {
                return args;
            }
            StringBuilder arg = new StringBuilder();
            at = switch (line.charAt(at)) {
                case '"' -> doubleQuoted(line, at + 1, arg);
                case '\'' -> singleQuoted(line, at + 1, arg);
                default -> bare(line, at, arg);
            };
            args.add(Bytes.of(arg.toString().getBytes(StandardCharsets.ISO_8859_1)));
        }
    }

    /** Formats arguments so that {@link #split} reads them back. */
    public static String join(List<Bytes> args) {
        StringBuilder line = new StringBuilder();
        for (Bytes arg : args) {
            if (!line.isEmpty()) {
                line.append(' ');
            }
            show(arg, line);
        }
        return line.toString();
    }

    /** Formats one argument, quoted if necessary. */
    public static String show(Bytes arg) {
        StringBuilder text = new StringBuilder();
        show(arg, text);
        return text.toString();
    }

    private static void show(Bytes arg, StringBuilder into) {
        boolean plain = !arg.isEmpty();
        for (int i = 0; i < arg.length(); i++) {
            int b = arg.at(i) & 0xFF;
            plain &= b > ' ' && b < 127 && b != '"' && b != '\'' && b != '\\';
        }
        into.append(plain ? "" : "\"");
        for (int i = 0; i < arg.length(); i++) {
            int b = arg.at(i) & 0xFF;
            if (b == '"' || b == '\\') {
                into.append('\\').append((char) b);
            } else if (b < ' ' || b >= 127) {
                into.append(String.format("\\x%02x", b));
            } else {
                into.append((char) b);
            }
        }
        into.append(plain ? "" : "\"");
    }

    private static int bare(String line, int from, StringBuilder arg) {
        int end = line.indexOf(' ', from);
        end = end < 0 ? line.length() : end;
        // Tests write UTF-8 text; the argument is its bytes.
        arg.append(new String(line.substring(from, end).getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1));
        return end;
    }

    private static int singleQuoted(String line, int from, StringBuilder arg) {
        int at = from;
        while (line.charAt(at) != '\'') {
            if (line.charAt(at) == '\\' && line.charAt(at + 1) == '\'') {
                at++;
            }
            arg.append(line.charAt(at++));
        }
        return at + 1;
    }

    private static int doubleQuoted(String line, int from, StringBuilder arg) {
        int at = from;
        while (line.charAt(at) != '"') {
            if (line.charAt(at) != '\\') {
                arg.append(line.charAt(at++));
                continue;
            }
            char escaped = line.charAt(at + 1);
            if (escaped == 'x') {
                arg.append((char) Integer.parseInt(line.substring(at + 2, at + 4), 16));
                at += 4;
                continue;
            }
            arg.append(
                    switch (escaped) {
                        case 'n' -> '\n';
                        case 'r' -> '\r';
                        case 't' -> '\t';
                        case 'a' -> '\u0007';
                        case 'b' -> '\b';
                        default -> escaped;
                    });
            at += 2;
        }
        return at + 1;
    }
}
