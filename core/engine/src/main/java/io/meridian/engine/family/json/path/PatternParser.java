// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.json.path;

import io.meridian.engine.Bytes;
import io.meridian.engine.family.json.path.TextPattern.Boundary;
import io.meridian.engine.family.json.path.TextPattern.CharClass;
import io.meridian.engine.family.json.path.TextPattern.Choice;
import io.meridian.engine.family.json.path.TextPattern.Part;
import io.meridian.engine.family.json.path.TextPattern.Repeated;
import io.meridian.engine.family.json.path.TextPattern.Sequence;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Parses regular expressions, and throws IllegalArgumentException for invalid ones. */
final class PatternParser {
    /** The maximum nesting depth, as in Rust's regex crate; traversal needs stack for each level. */
    private static final int DEPTH_MAX = 250;

    private static final int REPEATED_MAX = 1_000;
    private static final int END = -1;

    private static final CharClass DIGIT = new CharClass(new int[] {'0', '9'}, false);
    private static final CharClass WHITESPACE = new CharClass(new int[] {'\t', '\r', ' ', ' '}, false);

    /** The word characters of ASCII. */
    static final CharClass WORD = new CharClass(new int[] {'0', '9', 'A', 'Z', '_', '_', 'a', 'z'}, false);

    private final int[] text;
    private final boolean isStrict;
    private int at;
    private int depth;
    private boolean ignoresCase;
    private boolean isDotAll;
    private boolean isMultiline;
    private boolean isUnicode;

    private PatternParser(int[] text, boolean isStrict) {
        this.text = text;
        this.isStrict = isStrict;
        this.isUnicode = isStrict;
    }

    /**
     * @param isStrict whether classes and cases follow Unicode as in Rust, and its operators that this parser lacks are
     *     rejected instead of taken literally
     */
    static Part parse(Bytes text, boolean isStrict) {
        PatternParser parser = new PatternParser(text.toString().codePoints().toArray(), isStrict);
        Part part = parser.choice();
        if (parser.at < parser.text.length) {
            throw parser.syntaxError();
        }
        parser.check(List.of(part), 0);
        return part;
    }

    /** Rejects excessive nesting. Each group counts as a level, and so does each stacked quantifier. */
    private void check(List<Part> parts, int nesting) {
        for (Part part : parts) {
            if (nesting > DEPTH_MAX) {
                throw syntaxError();
            }
            switch (part) {
                case CharClass _, Boundary _ -> {}
                case Sequence(List<Part> inside) -> check(inside, nesting + 1);
                case Choice(List<Part> inside) -> check(inside, nesting + 1);
                case Repeated repeated -> check(List.of(repeated.part()), nesting + 1);
            }
        }
    }

    private Part choice() {
        if (depth++ > DEPTH_MAX) {
            throw syntaxError();
        }
        List<Part> parts = new ArrayList<>();
        do {
            parts.add(sequence());
        } while (accept('|'));
        depth--;
        return parts.size() == 1 ? parts.getFirst() : new Choice(parts);
    }

    private Part sequence() {
        List<Part> parts = new ArrayList<>();
        while (peek() != END && peek() != '|' && peek() != ')') {
            parts.add(repeated(atom()));
        }
        return parts.size() == 1 ? parts.getFirst() : new Sequence(parts);
    }

    private Part repeated(Part part) {
        Part repeated = part;
        while (true) {
            if (accept('*')) {
                repeated = new Repeated(repeated, 0, Repeated.ANY);
            } else if (accept('+')) {
                repeated = new Repeated(repeated, 1, Repeated.ANY);
            } else if (accept('?')) {
                repeated = new Repeated(repeated, 0, 1);
            } else if (accept('{')) {
                int min = number();
                int max = !accept(',') ? min : peek() == '}' ? Repeated.ANY : number();
                if (!accept('}') || (max != Repeated.ANY && max < min)) {
                    throw syntaxError();
                }
                repeated = new Repeated(repeated, min, max);
            } else {
                return repeated;
            }
            // Skip the lazy modifier: greediness does not affect whether there is a match.
            accept('?');
        }
    }

    private int number() {
        int from = at;
        int number = 0;
        while (peek() >= '0' && peek() <= '9') {
            number = number * 10 + next() - '0';
            if (number > REPEATED_MAX) {
                throw syntaxError();
            }
        }
        if (at == from) {
            throw syntaxError();
        }
        return number;
    }

    private Part atom() {
        int symbol = next();
        return switch (symbol) {
            case '(' -> group();
            case '[' -> set();
            case '.' -> isDotAll ? new CharClass(new int[0], true) : new CharClass(new int[] {'\n', '\n'}, true);
            case '^' -> isMultiline ? Boundary.LINE_BEGIN : Boundary.BEGIN;
            case '$' -> isMultiline ? Boundary.LINE_END : Boundary.END;
            case '\\' -> boundaryOrClass();
            case '*', '+', '?', '{' -> throw syntaxError();
            default -> character(symbol);
        };
    }

    private Part boundaryOrClass() {
        if (accept('A')) {
            return Boundary.BEGIN;
        }
        if (accept('z')) {
            return Boundary.END;
        }
        if (accept('b')) {
            return isUnicode ? Boundary.UNICODE_WORD : Boundary.WORD;
        }
        if (accept('B')) {
            return isUnicode ? Boundary.NO_UNICODE_WORD : Boundary.NO_WORD;
        }
        if (isStrict && (peek() == '<' || peek() == '>')) {
            throw syntaxError();
        }
        CharClass named = named();
        return named != null ? named : character(escaped());
    }

    private Part group() {
        boolean ignoredCase = ignoresCase;
        boolean wasDotAll = isDotAll;
        boolean wasMultiline = isMultiline;
        boolean wasUnicode = isUnicode;
        if (accept('?') && !groupName() && flags()) {
            // Flags without a group of their own apply to the rest of the enclosing group.
            return new Sequence(List.of());
        }
        Part group = new Sequence(List.of(choice()));
        if (!accept(')')) {
            throw syntaxError();
        }
        ignoresCase = ignoredCase;
        isDotAll = wasDotAll;
        isMultiline = wasMultiline;
        isUnicode = wasUnicode;
        return group;
    }

    private boolean groupName() {
        int from = at;
        accept('P');
        if (!accept('<')) {
            at = from;
            return false;
        }
        while (WORD.has(peek())) {
            at++;
        }
        if (!accept('>')) {
            throw syntaxError();
        }
        return true;
    }

    /** Parses inline flags, and returns whether they close the group. */
    private boolean flags() {
        boolean isOn = true;
        while (true) {
            switch (next()) {
                case '-' -> isOn = false;
                case 'i' -> ignoresCase = isOn;
                case 's' -> isDotAll = isOn;
                case 'm' -> isMultiline = isOn;
                case 'u' -> isUnicode = isOn && isStrict;
                case 'U' -> {}
                case ':' -> {
                    return false;
                }
                case ')' -> {
                    return true;
                }
                default -> throw syntaxError();
            }
        }
    }

    private CharClass character(int character) {
        return classOf(new int[] {character, character}, false, 0);
    }

    private CharClass set() {
        boolean isNegated = accept('^');
        List<Integer> ranges = new ArrayList<>();
        int unicodeClasses = 0;
        boolean isFirst = true;
        while (isFirst || peek() != ']') {
            if (isStrict && !isFirst && isAtSetOperator()) {
                throw syntaxError();
            }
            isFirst = false;
            int from = next();
            if (from == '[') {
                throw syntaxError();
            }
            if (from == '\\') {
                CharClass named = named();
                if (named != null) {
                    addRanges(ranges, named);
                    unicodeClasses |= named.unicodeClasses();
                    continue;
                }
                from = escaped();
            }
            int to = from;
            if (isStrict && isAtSetOperator()) {
                throw syntaxError();
            }
            if (peek() == '-' && at + 1 < text.length && text[at + 1] != ']') {
                at++;
                to = next();
                to = to == '\\' ? escaped() : to;
            }
            if (to < from) {
                throw syntaxError();
            }
            ranges.addAll(List.of(from, to));
        }
        at++;
        return classOf(ranges.stream().mapToInt(Integer::intValue).toArray(), isNegated, unicodeClasses);
    }

    private CharClass classOf(int[] ranges, boolean isNegated, int unicodeClasses) {
        return isUnicode
                ? new CharClass(ranges, isNegated, unicodeClasses, ignoresCase)
                : new CharClass(caseFolded(ranges), isNegated);
    }

    /** Whether an intersection, a difference or a symmetric difference of classes follows. */
    private boolean isAtSetOperator() {
        return at + 1 < text.length && text[at + 1] == peek() && (peek() == '&' || peek() == '-' || peek() == '~');
    }

    private static void addRanges(List<Integer> ranges, CharClass named) {
        int from = 0;
        for (int i = 0; i < named.ranges().length; i += 2) {
            int first = named.ranges()[i];
            int last = named.ranges()[i + 1];
            if (!named.isNegated()) {
                ranges.addAll(List.of(first, last));
            } else if (from < first) {
                ranges.addAll(List.of(from, first - 1));
            }
            from = last + 1;
        }
        if (named.isNegated()) {
            ranges.addAll(List.of(from, Character.MAX_CODE_POINT));
        }
    }

    /** The class that a backslash escape denotes; null if it is not a class. */
    private @Nullable CharClass named() {
        if (isUnicode && Unicode.CLASSES.indexOf(peek()) >= 0) {
            return new CharClass(new int[0], false, 1 << Unicode.CLASSES.indexOf(next()), false);
        }
        return switch (peek()) {
            case 'd', 'D' -> new CharClass(DIGIT.ranges(), next() == 'D');
            case 's', 'S' -> new CharClass(WHITESPACE.ranges(), next() == 'S');
            case 'w', 'W' -> new CharClass(WORD.ranges(), next() == 'W');
            default -> null;
        };
    }

    /** The character that a backslash escape denotes. */
    private int escaped() {
        int symbol = next();
        return switch (symbol) {
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 't' -> '\t';
            case 'f' -> '\f';
            case 'v' -> 0x0B;
            case 'a' -> 0x07;
            case 'x' -> hexadecimal(2);
            case 'u' -> hexadecimal(4);
            case 'U' -> hexadecimal(8);
            default -> {
                if (WORD.has(symbol)) {
                    throw syntaxError();
                }
                yield symbol;
            }
        };
    }

    private int hexadecimal(int digits) {
        boolean isBraced = accept('{');
        long value = 0;
        for (int i = 0; isBraced ? peek() != '}' : i < digits; i++) {
            int digit = Character.digit(next(), 16);
            value = (value << 4) | digit;
            if (digit < 0 || value > Character.MAX_CODE_POINT) {
                throw syntaxError();
            }
        }
        if (isBraced) {
            at++;
        }
        return (int) value;
    }

    private int[] caseFolded(int[] ranges) {
        if (!ignoresCase) {
            return ranges;
        }
        List<Integer> all = new ArrayList<>();
        for (int i = 0; i < ranges.length; i += 2) {
            all.addAll(List.of(ranges[i], ranges[i + 1]));
            addOverlap(all, ranges[i], ranges[i + 1], 'A', 'a');
            addOverlap(all, ranges[i], ranges[i + 1], 'a', 'A');
        }
        return all.stream().mapToInt(Integer::intValue).toArray();
    }

    /** Adds the part of a range that lies within the 26 letters of one case, mapped to the other case. */
    private static void addOverlap(List<Integer> ranges, int from, int to, int letters, int others) {
        int first = Math.max(from, letters);
        int last = Math.min(to, letters + 25);
        if (first <= last) {
            ranges.addAll(List.of(first - letters + others, last - letters + others));
        }
    }

    private int peek() {
        return at < text.length ? text[at] : END;
    }

    private int next() {
        if (at == text.length) {
            throw syntaxError();
        }
        return text[at++];
    }

    private boolean accept(char symbol) {
        if (peek() != symbol) {
            return false;
        }
        at++;
        return true;
    }

    private IllegalArgumentException syntaxError() {
        return new IllegalArgumentException("invalid pattern at " + at);
    }
}
