// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.json.path;

import io.meridian.engine.Bytes;
import io.meridian.engine.family.json.document.Utf8;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A regular expression in the syntax of RedisJSON's filters (Rust's regex crate), without Unicode properties.
 *
 * <p>java.util.regex takes exponential time on some patterns and overflows the stack on others. This is a Thompson NFA
 * (Thompson 1968), which scans the text once while tracking all possible states.
 */
public final class TextPattern {
    /**
     * The maximum number of NFA states; a larger pattern counts as invalid. Short patterns can be large:
     * {@code (a{1000}){1000}}.
     */
    private static final int LENGTH_MAX = 5_000;

    /** The same limit for syntax nodes, counting each repetition: an empty group adds no state but still takes time. */
    private static final int PARTS_MAX = 8 * LENGTH_MAX;

    /** The maximum length of a pattern. It may come from a document, and its syntax tree takes many times its size. */
    private static final int TEXT_BYTES_MAX = 64 * 1024;

    private static final int NONE = -1;
    private static final int RANGES_PER_STEP = 8;

    /** A node of the pattern's syntax tree. */
    sealed interface Part {}

    /** A character class, possibly negated. */
    static final class CharClass implements Part {
        private final int[] ranges;
        private final boolean isNegated;
        private final int unicodeClasses;
        private final boolean foldsUnicode;

        /** @param ranges pairs of first and last characters */
        CharClass(int[] ranges, boolean isNegated) {
            this(ranges, isNegated, 0, false);
        }

        /**
         * @param unicodeClasses the {@link Unicode#CLASSES} that it includes besides the ranges
         * @param foldsUnicode whether the ranges include the other cases of their characters
         */
        CharClass(int[] ranges, boolean isNegated, int unicodeClasses, boolean foldsUnicode) {
            this.ranges = ranges;
            this.isNegated = isNegated;
            this.unicodeClasses = unicodeClasses;
            this.foldsUnicode = foldsUnicode;
        }

        int unicodeClasses() {
            return unicodeClasses;
        }

        int[] ranges() {
            return ranges;
        }

        boolean isNegated() {
            return isNegated;
        }

        boolean has(int character) {
            if (unicodeClasses != 0 && Unicode.isInAny(unicodeClasses, character)) {
                return !isNegated;
            }
            int variant = character;
            do {
                for (int i = 0; i < ranges.length; i += 2) {
                    if (variant >= ranges[i] && variant <= ranges[i + 1]) {
                        return !isNegated;
                    }
                }
                variant = foldsUnicode ? Unicode.nextCase(variant) : character;
            } while (variant != character);
            return isNegated;
        }
    }

    /** A zero-width assertion. */
    enum Boundary implements Part {
        BEGIN,
        END,
        LINE_BEGIN,
        LINE_END,
        WORD,
        NO_WORD,
        UNICODE_WORD,
        NO_UNICODE_WORD
    }

    record Sequence(List<Part> parts) implements Part {}

    record Choice(List<Part> parts) implements Part {}

    /** @param max NONE for no upper bound */
    record Repeated(Part part, int min, int max) implements Part {
        static final int ANY = NONE;
    }

    /**
     * One NFA state.
     *
     * @param test the character class or assertion to match; null for an epsilon transition
     * @param other a second epsilon transition, or NONE
     */
    private record Step(@Nullable Part test, int next, int other) {}

    private final List<Step> program = new ArrayList<>();
    // The cost per input character: the states, plus the class ranges that they scan.
    private long weight;
    private int partsAdded;
    private final boolean isValid;
    // Both sets are reused between matches, because allocating them would dominate for short texts.
    private States current;
    private States following;

    private TextPattern(Bytes text, boolean isStrict) {
        boolean isParsed = text.length() <= TEXT_BYTES_MAX;
        if (isParsed) {
            try {
                add(PatternParser.parse(text, isStrict));
            } catch (IllegalArgumentException invalid) {
                isParsed = false;
            }
        }
        this.isValid = isParsed;
        this.current = new States(program.size() + 1);
        this.following = new States(program.size() + 1);
    }

    /** Compiles a pattern. An invalid one compiles to a pattern that never matches. */
    public static TextPattern of(Bytes text) {
        return new TextPattern(text, false);
    }

    /** Like {@link #of}, but it follows Unicode, and operators that are not supported make the pattern invalid. */
    static TextPattern strict(Bytes text) {
        return new TextPattern(text, true);
    }

    public boolean isValid() {
        return isValid;
    }

    /** The compilation cost: the number of syntax nodes visited, counting each repetition. */
    public int partsAdded() {
        return partsAdded;
    }

    /** An approximate upper bound on the cost of {@link #matches}, in path evaluation steps. */
    public long steps(Bytes text) {
        return isValid ? (text.length() + 1L) * (weight + 8) / 8 : 1;
    }

    public boolean matches(Bytes text) {
        if (!isValid) {
            return false;
        }
        current.count = 0;
        int at = 0;
        while (true) {
            // A match may start at any position.
            if (addClosure(current, 0, text, at)) {
                return true;
            }
            if (at == text.length()) {
                return false;
            }
            int character = Utf8.codePoint(text.array(), text.offset() + at);
            at += Utf8.length(text.at(at));
            following.count = 0;
            for (int i = 0; i < current.count; i++) {
                Step step = program.get(current.dense[i]);
                if (step.test instanceof CharClass one
                        && one.has(character)
                        && addClosure(following, step.next, text, at)) {
                    return true;
                }
            }
            States swapped = current;
            current = following;
            following = swapped;
        }
    }

    /** Adds a state and its epsilon closure, and returns whether that includes the accepting state. */
    private boolean addClosure(States states, int first, Bytes text, int at) {
        int[] stack = states.stack;
        int count = 0;
        stack[count++] = first;
        while (count > 0) {
            int index = stack[--count];
            if (index == program.size()) {
                return true;
            }
            if (!states.add(index)) {
                continue;
            }
            Step step = program.get(index);
            if (step.test == null) {
                if (step.other != NONE) {
                    stack[count++] = step.other;
                }
                stack[count++] = step.next;
            } else if (step.test instanceof Boundary boundary && isAt(boundary, text, at)) {
                stack[count++] = step.next;
            }
        }
        return false;
    }

    private static boolean isAt(Boundary boundary, Bytes text, int at) {
        boolean isBegin = at == 0;
        boolean isEnd = at == text.length();
        return switch (boundary) {
            case BEGIN -> isBegin;
            case END -> isEnd;
            case LINE_BEGIN -> isBegin || text.at(at - 1) == '\n';
            case LINE_END -> isEnd || text.at(at) == '\n';
            case WORD, NO_WORD -> {
                boolean before = !isBegin && PatternParser.WORD.has(text.at(at - 1));
                boolean after = !isEnd && PatternParser.WORD.has(text.at(at));
                yield (before != after) == (boundary == Boundary.WORD);
            }
            case UNICODE_WORD, NO_UNICODE_WORD -> {
                boolean before = !isBegin && isUnicodeWord(text, at - 1);
                boolean after = !isEnd && isUnicodeWord(text, at);
                yield (before != after) == (boundary == Boundary.UNICODE_WORD);
            }
        };
    }

    /** Whether the character that includes this byte is a word character. */
    private static boolean isUnicodeWord(Bytes text, int at) {
        int start = at;
        while (start > 0 && (text.at(start) & 0xC0) == 0x80) {
            start--;
        }
        return Unicode.isWord(Utf8.codePoint(text.array(), text.offset() + start));
    }

    /** Appends the states of a syntax node. They continue at the state that is appended next. */
    private void add(Part part) {
        if (++partsAdded > PARTS_MAX) {
            throw new IllegalArgumentException("pattern has too many nodes");
        }
        switch (part) {
            case CharClass _, Boundary _ -> step(part, program.size() + 1, NONE);
            case Sequence(List<Part> parts) -> {
                for (Part each : parts) {
                    add(each);
                }
            }
            case Choice(List<Part> parts) -> choice(parts);
            case Repeated(Part repeated, int min, int max) -> repeated(repeated, min, max);
        }
    }

    private void step(@Nullable Part test, int next, int other) {
        if (program.size() == LENGTH_MAX) {
            throw new IllegalArgumentException("pattern is too long");
        }
        program.add(new Step(test, next, other));
        weight += test instanceof CharClass one ? 1 + one.ranges.length / RANGES_PER_STEP : 1;
    }

    private void choice(List<Part> parts) {
        List<Integer> ends = new ArrayList<>();
        for (int i = 0; i < parts.size(); i++) {
            int fork = program.size();
            boolean isLast = i == parts.size() - 1;
            step(null, fork + 1, NONE);
            add(parts.get(i));
            if (!isLast) {
                ends.add(program.size());
                step(null, NONE, NONE);
                program.set(fork, new Step(null, fork + 1, program.size()));
            }
        }
        for (int end : ends) {
            program.set(end, new Step(null, program.size(), NONE));
        }
    }

    private void repeated(Part part, int min, int max) {
        int before = NONE;
        // A node without states stays empty however often it is repeated.
        for (int i = 0; i < min && program.size() > before; i++) {
            before = program.size();
            add(part);
        }
        if (max == Repeated.ANY) {
            int fork = program.size();
            step(null, fork + 1, NONE);
            add(part);
            step(null, fork, NONE);
            program.set(fork, new Step(null, fork + 1, program.size()));
            return;
        }
        List<Integer> forks = new ArrayList<>();
        for (int i = min; i < max; i++) {
            forks.add(program.size());
            step(null, program.size() + 1, NONE);
            add(part);
        }
        for (int fork : forks) {
            program.set(fork, new Step(null, fork + 1, program.size()));
        }
    }

    /** A sparse set of states that is cleared in constant time (Briggs and Torczon 1993). */
    private static final class States {
        private final int[] dense;
        private final int[] sparse;
        private final int[] stack;
        private int count;

        States(int size) {
            this.dense = new int[size];
            this.sparse = new int[size];
            // Each added state grows the work stack by at most one.
            this.stack = new int[size + 2];
        }

        boolean add(int step) {
            int index = sparse[step];
            if (index < count && dense[index] == step) {
                return false;
            }
            sparse[step] = count;
            dense[count++] = step;
            return true;
        }
    }
}
