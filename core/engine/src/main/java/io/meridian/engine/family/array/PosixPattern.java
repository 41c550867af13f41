// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.array;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.family.json.path.TextPattern;
import io.meridian.engine.keyspace.KeyspaceView;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Translates an extended POSIX regular expression over bytes into the syntax of {@link TextPattern}, which matches in
 * linear time. Each byte stands for the character with its code. The errors are those of Redis' library, TRE.
 */
final class PosixPattern {
    /** Limit (commands): Regular expression of {@code ARGREP}, as in Redis | {BYTES_MAX} | The command is refused */
    static final int BYTES_MAX = 2048;

    /** The approximate heap of a compiled syntax node. */
    private static final int PART_BYTES = 64;

    private static final int REPEATED_MAX = 255;
    private static final Pattern BOUNDS = Pattern.compile("([0-9]*)(,?)([0-9]*)");
    private static final Pattern FLAGS = Pattern.compile("\\?(-?i)?[:)]");
    private static final Pattern HEXADECIMAL = Pattern.compile("[0-9a-fA-F]{1,2}|\\{[0-9a-fA-F]{1,4}}");
    private static final Map<String, String> CLASSES = Map.ofEntries(
            Map.entry("alnum", "0-9A-Za-z"),
            Map.entry("alpha", "A-Za-z"),
            Map.entry("blank", " \\t"),
            Map.entry("cntrl", "\\x00-\\x1f\\x7f"),
            Map.entry("digit", "0-9"),
            Map.entry("graph", "!-~"),
            Map.entry("lower", "a-z"),
            Map.entry("print", " -~"),
            Map.entry("punct", "!-/:-@\\x5b-`{-~"),
            Map.entry("space", " \\t-\\r"),
            Map.entry("upper", "A-Z"),
            Map.entry("xdigit", "0-9A-Fa-f"));

    private final String text;
    private final StringBuilder out = new StringBuilder();
    private int at;
    private int depth;
    // Whether something precedes that an operator can repeat.
    private boolean hasAtom;

    private PosixPattern(String text) {
        this.text = text;
    }

    /** @param keys is charged for the compilation, and for each match before it runs */
    static Predicate<Bytes> compile(Bytes expression, boolean ignoresCase, KeyspaceView keys) {
        if (expression.isEmpty()) {
            throw new CommandException("ERR regular expression is empty");
        }
        if (expression.length() > BYTES_MAX) {
            throw new CommandException("ERR regular expression is too long, maximum is " + BYTES_MAX + " bytes");
        }
        String translated = new PosixPattern(latin(expression)).translate();
        TextPattern pattern = TextPattern.of(Bytes.of((ignoresCase ? "(?is)" : "(?s)") + translated));
        keys.chargeWork(pattern.partsAdded());
        keys.expectMemory((long) pattern.partsAdded() * PART_BYTES);
        if (!pattern.isValid()) {
            throw CommandException.limit("ERR regular expression is too complex: nest or repeat less");
        }
        return element -> {
            keys.chargeWork(pattern.steps(element));
            return pattern.matches(Bytes.of(latin(element)));
        };
    }

    private static String latin(Bytes bytes) {
        return new String(bytes.array(), bytes.offset(), bytes.length(), StandardCharsets.ISO_8859_1);
    }

    private String translate() {
        while (at < text.length()) {
            char symbol = text.charAt(at++);
            switch (symbol) {
                case '*', '+', '?' -> repeat(String.valueOf(symbol));
                case '{' -> repeat(bounds());
                case '(' -> open();
                case ')' -> {
                    out.append(depth == 0 ? literal(symbol) : ")");
                    depth = Math.max(0, depth - 1);
                }
                case '[' -> set();
                case '\\' -> out.append(escape());
                case '.', '^', '$', '|' -> out.append(symbol);
                default -> out.append(literal(symbol));
            }
            hasAtom = symbol != '(' && symbol != '|';
        }
        if (depth > 0) {
            throw invalid("Missing ')'");
        }
        return out.toString();
    }

    private void open() {
        out.append('(');
        String flags = take(FLAGS);
        if (flags.equals("?)") || (flags.isEmpty() && text.startsWith("?", at))) {
            throw invalid("Invalid regexp");
        }
        out.append(flags);
        depth += flags.endsWith(")") ? 0 : 1;
    }

    /** Consumes and returns what a pattern matches next, which may be nothing. */
    private String take(Pattern pattern) {
        Matcher next = pattern.matcher(text).region(at, text.length());
        String taken = next.lookingAt() ? next.group() : "";
        at += taken.length();
        return taken;
    }

    private void repeat(String operator) {
        if (text.startsWith("*", at) || text.startsWith("+", at)) {
            throw invalid("Invalid use of repetition operators");
        }
        // A lazy operator finds a match whenever a greedy one does.
        at += text.startsWith("?", at) ? 1 : 0;
        out.append(hasAtom ? "" : "()").append(operator).append('?');
    }

    private String bounds() {
        String inside = take(BOUNDS);
        if (at == text.length()) {
            throw invalid("Missing '}'");
        }
        String[] numbers = inside.split(",", -1);
        int min = count(numbers[0], 0);
        int max = count(numbers[numbers.length - 1], Integer.MAX_VALUE);
        if (inside.isEmpty() || text.charAt(at++) != '}' || max < min) {
            throw invalid("Invalid contents of {}");
        }
        return "{" + min + "," + (max == Integer.MAX_VALUE ? "" : max) + "}";
    }

    private static int count(String digits, int otherwise) {
        if (digits.isEmpty()) {
            return otherwise;
        }
        if (digits.length() > 9 || Integer.parseInt(digits) > REPEATED_MAX) {
            throw invalid("Maximum repetition in {} larger than " + REPEATED_MAX);
        }
        return Integer.parseInt(digits);
    }

    private String escape() {
        if (at == text.length()) {
            throw invalid("Trailing backslash");
        }
        char symbol = text.charAt(at++);
        if (symbol >= '0' && symbol <= '9') {
            throw new CommandException("ERR regular expression backreferences are not supported");
        }
        return switch (symbol) {
            case 'd', 'D', 's', 'S', 'w', 'W', 'b', 'B', 't', 'n', 'r', 'f', 'a' -> "\\" + symbol;
            case 'e' -> literal(0x1B);
            case 'x' ->
                literal(Integer.parseInt(
                        "0" + take(HEXADECIMAL).replace("{", "").replace("}", ""), 16));
            case '<', '>', 'Q' -> throw invalid("\\" + symbol + " is not supported");
            default -> literal(symbol);
        };
    }

    /** A bracket expression, in which a backslash has no special meaning. */
    private void set() {
        out.append('[');
        if (text.startsWith("^", at)) {
            out.append(text.charAt(at++));
        }
        for (int first = at; at == first || !text.startsWith("]", at); ) {
            if (at == text.length()) {
                throw invalid("Missing ']'");
            }
            if (at + 2 < text.length() && text.charAt(at + 1) == '-' && text.charAt(at + 2) != ']') {
                if (text.charAt(at) > text.charAt(at + 2)) {
                    throw invalid("Invalid character range");
                }
                out.append(literal(text.charAt(at))).append('-').append(literal(text.charAt(at + 2)));
                at += 3;
            } else if (text.startsWith("[.", at) || text.startsWith("[=", at)) {
                throw invalid("Unknown collating element");
            } else if (text.startsWith("[:", at)) {
                int end = text.indexOf(":]", at + 2);
                String ranges = end < 0 ? null : CLASSES.get(text.substring(at + 2, end));
                if (ranges == null) {
                    throw invalid("Unknown character class name");
                }
                out.append(ranges);
                at = end + 2;
            } else {
                out.append(literal(text.charAt(at++)));
            }
        }
        out.append(text.charAt(at++));
    }

    private static String literal(int character) {
        return "\\x{" + Integer.toHexString(character) + "}";
    }

    private static CommandException invalid(String reason) {
        return new CommandException("ERR invalid regular expression: " + reason);
    }
}
