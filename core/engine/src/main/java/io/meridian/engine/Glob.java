// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine;

import java.util.Arrays;
import java.util.BitSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A Redis glob pattern (util.c, stringmatchlen), as used by KEYS, SCAN, CONFIG GET and PSUBSCRIBE.
 *
 * <p>{@code *} matches any bytes, {@code ?} one byte, {@code [a-z]} and {@code [^a-z]} a character class, and {@code \}
 * escapes the next byte.
 *
 * <p>Matching never backtracks. The parts before the first star and after the last are anchored; the part between them
 * is bounded in length and found in one pass. Thread-safe.
 */
public final class Glob {
    /**
     * Limit (commands): Glob pattern | {BYTES_MAX}, with {MIDDLE_MAX} elements between its first and last star | The
     * command is refused
     *
     * <p>A pattern's character classes take up to 16 times its length in memory.
     */
    static final int BYTES_MAX = 1 << 20;

    /** The maximum number of elements between the first and last star; each 64 cost one step per byte of text. */
    static final int MIDDLE_MAX = 256;

    /** The most heap for a byte of a pattern, while it is compiled. */
    static final int EXPANSION = 32;

    private static final int BYTES = 1 << Byte.SIZE;
    private static final int CASE_OFFSET = 'a' - 'A';

    private final Bytes pattern;
    private final boolean ignoresCase;
    // One element per matched byte: either the literal byte, or the offset of its character class.
    private final int[] elements;
    // The character classes, from offset BYTES on. Each has BYTES bits in signed byte order, like C's char on x86. The
    // first matches every byte.
    private final BitSet sets = new BitSet();
    private int setsEnd = 2 * BYTES;
    // If case is ignored, the class of each letter; 0 until it occurs.
    private final int[] letterSets;
    private final boolean hasStar;
    // The range of elements between the first and last star; without a star it is empty and comes last.
    private final int middleFrom;
    private final int middleTo;
    private final @Nullable Middle middle;

    /** @param isCompiled false only checks the limits, and yields an unusable instance */
    private Glob(Bytes pattern, boolean ignoresCase, boolean isCompiled) {
        if (pattern.length() > BYTES_MAX) {
            throw CommandException.limit("ERR pattern too long. Limit: " + BYTES_MAX + " bytes");
        }
        this.pattern = pattern;
        this.ignoresCase = ignoresCase;
        this.letterSets = new int[ignoresCase ? 'z' - 'a' + 1 : 0];
        sets.set(BYTES, setsEnd);
        int[] found = new int[isCompiled ? pattern.length() : 0];
        // Marks the elements that follow a star; the bit after the last element marks a trailing star.
        BitSet stars = new BitSet();
        int count = 0;
        for (int p = 0; p < pattern.length(); p = afterElement(p)) {
            if (pattern.at(p) == '*') {
                stars.set(count);
            } else if (isCompiled) {
                found[count++] = element(p);
            } else {
                count++;
            }
        }
        this.elements = isCompiled ? Arrays.copyOf(found, count) : found;
        this.hasStar = !stars.isEmpty();
        this.middleFrom = hasStar ? stars.nextSetBit(0) : count;
        this.middleTo = hasStar ? stars.length() - 1 : count;
        if (middleTo - middleFrom > MIDDLE_MAX) {
            throw CommandException.limit(
                    "ERR pattern too long between its first and last star. Limit: " + MIDDLE_MAX + " characters");
        }
        this.middle = isCompiled && middleFrom < middleTo ? new Middle(stars) : null;
    }

    public static Glob of(Bytes pattern) {
        return new Glob(pattern, false, true);
    }

    /** Like {@link #of}, for a command that may wait before it runs. The pattern's bytes must not change. */
    public static Recomputed<Glob> ofArgument(Bytes pattern) {
        return ofArgument(pattern, false);
    }

    public static Recomputed<Glob> ofArgument(Bytes pattern, boolean ignoresCase) {
        Supplier<Glob> compiler = () -> new Glob(pattern, ignoresCase, true);
        if (pattern.length() <= Recomputed.EAGER_BYTES_MAX) {
            return new Recomputed<>(compiler);
        }
        var _ = new Glob(pattern, ignoresCase, false);
        return Recomputed.lazy((long) EXPANSION * pattern.length(), compiler);
    }

    /** Compiles a pattern that ignores the case of ASCII letters. */
    public static Glob ignoringCase(Bytes pattern) {
        return new Glob(pattern, true, true);
    }

    /** Whether a text matches. As in Redis, the empty text matches only the empty pattern, not even {@code *}. */
    public boolean matches(Bytes text) {
        if (text.isEmpty() || pattern.isEmpty()) {
            return text.isEmpty() == pattern.isEmpty();
        }
        int more = text.length() - elements.length;
        return (hasStar ? more >= 0 : more == 0)
                && areAt(0, middleFrom, text, 0)
                && areAt(middleTo, elements.length, text, more)
                && (middle == null || middle.isIn(text, middleFrom, middleTo + more));
    }

    /** An upper bound on the work units that {@link #matches} needs for a text. */
    public long workUnits(Bytes text) {
        return elements.length > text.length()
                ? 0
                : elements.length / Long.SIZE + (middle == null ? 0 : (long) text.length() / Long.SIZE * middle.words);
    }

    /** The approximate heap bytes of the compiled pattern, excluding its source. */
    public long memoryBytes() {
        return 200L
                + (long) Integer.BYTES * elements.length
                + sets.size() / Byte.SIZE
                + (middle == null ? 0 : (long) Long.BYTES * BYTES * middle.words);
    }

    /** Whether each element in the range accepts the text's byte at its own index plus an offset. */
    private boolean areAt(int from, int to, Bytes text, int offset) {
        for (int i = from; i < to; i++) {
            if (!accepts(elements[i], text.at(i + offset))) {
                return false;
            }
        }
        return true;
    }

    private boolean accepts(int element, byte b) {
        return element < BYTES ? element == b : sets.get(element + b - Byte.MIN_VALUE);
    }

    private int afterElement(int p) {
        return switch (pattern.at(p)) {
            case '[' -> afterClass(p);
            case '\\' -> Math.min(p + 2, pattern.length());
            default -> p + 1;
        };
    }

    /** The position after a character class; an unterminated class extends to the end of the pattern. */
    private int afterClass(int from) {
        int p = isNegated(from) ? from + 2 : from + 1;
        while (p < pattern.length() && pattern.at(p) != ']') {
            p = afterClassItem(p);
        }
        return Math.min(p + 1, pattern.length());
    }

    private boolean isNegated(int classStart) {
        return classStart + 1 < pattern.length() && pattern.at(classStart + 1) == '^';
    }

    /** The position after one item of a character class: a byte, an escaped byte or a range. */
    private int afterClassItem(int p) {
        if (pattern.at(p) == '\\' && p + 1 < pattern.length()) {
            return p + 2;
        }
        return isRange(p) ? p + 3 : p + 1;
    }

    private boolean isRange(int p) {
        return p + 2 < pattern.length() && pattern.at(p + 1) == '-';
    }

    private int element(int p) {
        return switch (pattern.at(p)) {
            case '?' -> BYTES;
            case '[' -> characterClass(p);
            // A trailing backslash is a literal.
            case '\\' -> literal(pattern.at(Math.min(p + 1, pattern.length() - 1)));
            default -> literal(pattern.at(p));
        };
    }

    private int literal(byte b) {
        if (!ignoresCase || lower(b) == upper(b)) {
            return b;
        }
        int letter = lower(b) - 'a';
        if (letterSets[letter] == 0) {
            letterSets[letter] = newSet();
            accept(letterSets[letter], lower(b), lower(b));
            accept(letterSets[letter], upper(b), upper(b));
        }
        return letterSets[letter];
    }

    private int characterClass(int from) {
        int set = newSet();
        boolean negated = isNegated(from);
        int end = pattern.length();
        for (int p = negated ? from + 2 : from + 1; p < end && pattern.at(p) != ']'; p = afterClassItem(p)) {
            if (pattern.at(p) == '\\' && p + 1 < end) {
                // Redis does not fold the case of an escaped byte.
                accept(set, pattern.at(p + 1), pattern.at(p + 1));
            } else {
                // A range may be given backwards.
                byte last = pattern.at(isRange(p) ? p + 2 : p);
                acceptFolded(set, Math.min(pattern.at(p), last), Math.max(pattern.at(p), last));
            }
        }
        if (negated) {
            sets.flip(set, set + BYTES);
        }
        return set;
    }

    /** Adds the bytes that fall into a range after lower-casing both them and the range's bounds. */
    private void acceptFolded(int set, int first, int last) {
        if (!ignoresCase) {
            accept(set, first, last);
            return;
        }
        int low = lower((byte) first);
        int high = lower((byte) last);
        accept(set, low, Math.min(high, 'A' - 1));
        accept(set, Math.max(low, 'Z' + 1), high);
        accept(set, Math.max(low, 'a') - CASE_OFFSET, Math.min(high, 'z') - CASE_OFFSET);
    }

    private void accept(int set, int low, int high) {
        if (low <= high) {
            sets.set(set + low - Byte.MIN_VALUE, set + high - Byte.MIN_VALUE + 1);
        }
    }

    private int newSet() {
        setsEnd += BYTES;
        return setsEnd - BYTES;
    }

    private static byte lower(byte b) {
        return b >= 'A' && b <= 'Z' ? (byte) (b + CASE_OFFSET) : b;
    }

    private static byte upper(byte b) {
        return b >= 'a' && b <= 'z' ? (byte) (b - CASE_OFFSET) : b;
    }

    /**
     * The elements between the first and last star, matched with the bit-parallel Shift-And algorithm, 64 states per
     * step.
     */
    private final class Middle {
        private final int words = (middleTo - middleFrom + Long.SIZE - 1) / Long.SIZE;
        /** For each byte, a bit mask of the elements that accept it. */
        private final long[] accepting = new long[BYTES * words];
        /** A bit mask of the elements that are followed by a star. */
        private final long[] starred = new long[words];

        private final long last = 1L << (middleTo - middleFrom - 1);

        Middle(BitSet stars) {
            for (int i = 0; i < middleTo - middleFrom; i++) {
                int word = i / Long.SIZE;
                int element = elements[middleFrom + i];
                if (stars.get(middleFrom + i + 1)) {
                    starred[word] |= 1L << i;
                }
                if (element < BYTES) {
                    accepting[(element & 0xff) * words + word] |= 1L << i;
                    continue;
                }
                int end = element + BYTES;
                for (int at = sets.nextSetBit(element); at >= 0 && at < end; at = sets.nextSetBit(at + 1)) {
                    accepting[(at + Byte.MIN_VALUE & 0xff) * words + word] |= 1L << i;
                }
            }
        }

        /** Whether the elements occur in order somewhere in this range of the text. */
        boolean isIn(Bytes text, int from, int to) {
            return words == 1 ? isShortIn(text, from, to) : isLongIn(text, from, to);
        }

        private boolean isShortIn(Bytes text, int from, int to) {
            long states = 0;
            for (int t = from; t < to; t++) {
                states = ((states << 1 | 1) & accepting[text.at(t) & 0xff]) | (states & starred[0]);
                if ((states & last) != 0) {
                    return true;
                }
            }
            return false;
        }

        private boolean isLongIn(Bytes text, int from, int to) {
            long[] states = new long[words];
            for (int t = from; t < to; t++) {
                int accepted = (text.at(t) & 0xff) * words;
                long carry = 1;
                for (int word = 0; word < words; word++) {
                    long before = states[word];
                    states[word] = ((before << 1 | carry) & accepting[accepted + word]) | (before & starred[word]);
                    carry = before >>> (Long.SIZE - 1);
                }
                if ((states[words - 1] & last) != 0) {
                    return true;
                }
            }
            return false;
        }
    }

    /** Whether every text that starts with a prefix matches. */
    public boolean matchesAllWith(Bytes prefix) {
        return hasStar && middleTo == elements.length && matches(prefix);
    }
}
