// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.library.string;

import io.meridian.lua.runtime.Budget;
import io.meridian.lua.runtime.Call;
import io.meridian.lua.runtime.LuaString;
import io.meridian.lua.text.Ascii;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Matches one Lua 5.1 pattern against one subject.
 *
 * <p>Backtracking uses an explicit stack instead of the Java stack; it holds at most one choice point per pattern item.
 * A zero byte ends the pattern, as in C.
 */
final class PatternMatcher {
    static final int NO_MATCH = -1;

    private static final int CAPTURES_MAX = 32;
    private static final int FIRST_CAPTURES = 4;
    private static final int UNFINISHED = -1;
    private static final int POSITION = -2;

    private static final int[] NONE = {};

    /** The ints per choice point: its kind and three operands. */
    private static final int CHOICE = 4;

    private static final int FIRST_CHOICES = 4;

    /**
     * Retry a greedy item with fewer bytes. Operands: the count, the start in the subject, and the rest of the pattern.
     */
    private static final int GREEDY = 0;
    /** Retry a lazy item with one more byte. Operands: the position in the subject, the item, and the item's end. */
    private static final int LAZY = 1;
    /** Retry without an optional item. Operands: the position in the subject, and the rest of the pattern. */
    private static final int OPTIONAL = 2;
    /** Undo the opening of a capture. */
    private static final int OPENED = 3;
    /** Undo the closing of a capture. Operand: the capture's index. */
    private static final int CLOSED = 4;

    private static final int WORK_BETWEEN_CHECKS = 1024;

    private final Call call;
    private final Budget budget;
    private final byte[] subject;
    private final byte[] pattern;
    private final int patternEnd;
    private final boolean anchored;

    private int[] starts = NONE;
    private int[] lengths = NONE;
    private int captures;

    private int[] choices = NONE;
    private int choicesEnd;

    private int at;
    private int next;
    private int work;

    /** @param anchorable whether a leading {@code ^} anchors the match, which it does not in gmatch */
    PatternMatcher(Call call, LuaString subject, LuaString pattern, boolean anchorable) {
        this.call = call;
        this.budget = call.lua().budget();
        this.subject = subject.bytes();
        this.pattern = pattern.bytes();
        this.patternEnd = end(this.pattern);
        budget.spendBytes(patternEnd);
        this.anchored = anchorable && patternEnd > 0 && this.pattern[0] == '^';
    }

    /** Whether the pattern contains special characters. */
    static boolean isSpecial(LuaString pattern) {
        byte[] bytes = pattern.bytes();
        for (byte each : bytes) {
            switch (each) {
                case 0 -> {
                    return false;
                }
                case '^', '$', '*', '+', '?', '.', '(', '[', '%', '-' -> {
                    return true;
                }
                default -> {}
            }
        }
        return false;
    }

    boolean isAnchored() {
        return anchored;
    }

    /** Matches at this position, and returns the end of the match or {@link #NO_MATCH}. */
    int match(int from) {
        captures = 0;
        choicesEnd = 0;
        at = from;
        next = anchored ? 1 : 0;
        work(1);
        while (next < patternEnd) {
            if (!step() && !backtrack()) {
                return NO_MATCH;
            }
        }
        return at;
    }

    /** Charges for the work done since the last charge. */
    void chargeWork() {
        budget.spend(work);
        work = 0;
    }

    /** The number of values that a match returns: its captures, or the whole match if there are none. */
    int values() {
        return Math.max(captures, 1);
    }

    int captures() {
        return captures;
    }

    /** A capture, by 0-based index, of the match with the given bounds. */
    Object capture(int index, int from, int to) {
        if (index >= captures) {
            if (index == 0) {
                return slice(from, to);
            }
            throw call.error("invalid capture index");
        }
        return switch (lengths[index]) {
            case UNFINISHED -> throw call.error("unfinished capture");
            case POSITION -> (double) (starts[index] + 1);
            default -> slice(starts[index], starts[index] + lengths[index]);
        };
    }

    /** Copies the captures of the match with the given bounds into an array. */
    void copyCaptures(@Nullable Object[] into, int offset, int count, int from, int to) {
        for (int i = 0; i < count; i++) {
            into[offset + i] = capture(i, from, to);
        }
    }

    private LuaString slice(int from, int to) {
        return call.newString(subject, from, to - from);
    }

    private void work(int amount) {
        work += amount;
        if (work >= WORK_BETWEEN_CHECKS) {
            chargeWork();
        }
    }

    /** The pattern's byte at an index; 0 past the end. */
    private int code(int index) {
        return index < patternEnd ? pattern[index] & 0xFF : 0;
    }

    private static int end(byte[] pattern) {
        int end = 0;
        while (end < pattern.length && pattern[end] != 0) {
            end++;
        }
        return end;
    }

    /** Matches one pattern item; returns false on a mismatch. */
    private boolean step() {
        work(1);
        return switch (code(next)) {
            case '(' -> {
                boolean position = code(next + 1) == ')';
                open(position ? POSITION : UNFINISHED);
                next += position ? 2 : 1;
                yield true;
            }
            case ')' -> {
                close();
                next++;
                yield true;
            }
            case '%' -> escape();
            case '$' -> {
                if (next + 1 < patternEnd) {
                    yield item();
                }
                next++;
                yield at == subject.length;
            }
            default -> item();
        };
    }

    private boolean escape() {
        int letter = code(next + 1);
        if (letter == 'b') {
            return balanced();
        }
        if (letter == 'f') {
            return frontier();
        }
        if (letter >= '0' && letter <= '9') {
            next += 2;
            return backReference(letter - '1');
        }
        return item();
    }

    private void open(int kind) {
        if (captures >= CAPTURES_MAX) {
            throw call.error("too many captures");
        }
        if (captures == starts.length) {
            int length = Math.max(captures * 2, FIRST_CAPTURES);
            starts = Arrays.copyOf(starts, length);
            lengths = Arrays.copyOf(lengths, length);
        }
        starts[captures] = at;
        lengths[captures] = kind;
        captures++;
        pushChoice(OPENED, 0, 0, 0);
    }

    private void close() {
        int index = captures - 1;
        while (index >= 0 && lengths[index] != UNFINISHED) {
            index--;
        }
        if (index < 0) {
            throw call.error("invalid pattern capture");
        }
        lengths[index] = at - starts[index];
        pushChoice(CLOSED, index, 0, 0);
    }

    private boolean balanced() {
        int opening = code(next + 2);
        int closing = code(next + 3);
        if (opening == 0 || closing == 0) {
            throw call.error("unbalanced pattern");
        }
        if (at >= subject.length || (subject[at] & 0xFF) != opening) {
            return false;
        }
        int depth = 1;
        for (int i = at + 1; i < subject.length; i++) {
            work(1);
            int each = subject[i] & 0xFF;
            if (each == closing) {
                if (--depth == 0) {
                    at = i + 1;
                    next += 4;
                    return true;
                }
            } else if (each == opening) {
                depth++;
            }
        }
        return false;
    }

    /**
     * Matches {@code %f}: the previous byte is outside the set and the next is inside. The subject counts as bounded by
     * zero bytes.
     */
    private boolean frontier() {
        int set = next + 2;
        if (code(set) != '[') {
            throw call.error("missing '[' after '%f' in pattern");
        }
        int after = itemEnd(set);
        int before = at == 0 ? 0 : subject[at - 1] & 0xFF;
        int here = at < subject.length ? subject[at] & 0xFF : 0;
        if (inSet(before, set, after - 1) || !inSet(here, set, after - 1)) {
            return false;
        }
        next = after;
        return true;
    }

    private boolean backReference(int index) {
        if (index < 0 || index >= captures || lengths[index] == UNFINISHED) {
            throw call.error("invalid capture index");
        }
        int length = lengths[index];
        if (length == POSITION || subject.length - at < length) {
            return false;
        }
        work(length / Long.BYTES);
        int start = starts[index];
        if (!Arrays.equals(subject, start, start + length, subject, at, at + length)) {
            return false;
        }
        at += length;
        return true;
    }

    /** Matches one character or class, with its quantifier. */
    private boolean item() {
        int after = itemEnd(next);
        boolean matches = matches(at, next, after);
        return switch (code(after)) {
            case '?' -> {
                if (matches) {
                    pushChoice(OPTIONAL, at, after + 1, 0);
                    at++;
                }
                next = after + 1;
                yield true;
            }
            case '*' -> {
                matchGreedily(after);
                yield true;
            }
            case '+' -> {
                if (matches) {
                    at++;
                    matchGreedily(after);
                }
                yield matches;
            }
            case '-' -> {
                pushChoice(LAZY, at, next, after);
                next = after + 1;
                yield true;
            }
            default -> {
                if (matches) {
                    at++;
                    next = after;
                }
                yield matches;
            }
        };
    }

    private void matchGreedily(int after) {
        int from = at;
        while (matches(at, next, after)) {
            at++;
        }
        next = after + 1;
        if (at > from) {
            pushChoice(GREEDY, at - from, from, next);
        }
    }

    private void pushChoice(int kind, int first, int second, int third) {
        if (choicesEnd == choices.length) {
            int length = Math.max(choices.length * 2, FIRST_CHOICES * CHOICE);
            budget.allocate((long) length * Integer.BYTES);
            choices = Arrays.copyOf(choices, length);
        }
        choices[choicesEnd] = kind;
        choices[choicesEnd + 1] = first;
        choices[choicesEnd + 2] = second;
        choices[choicesEnd + 3] = third;
        choicesEnd += CHOICE;
    }

    /** Backtracks to the latest choice point that has an alternative left, and takes it. */
    private boolean backtrack() {
        while (choicesEnd > 0) {
            work(1);
            int choice = choicesEnd - CHOICE;
            int first = choices[choice + 1];
            int second = choices[choice + 2];
            int third = choices[choice + 3];
            switch (choices[choice]) {
                case GREEDY -> {
                    choices[choice + 1] = first - 1;
                    if (first == 1) {
                        choicesEnd = choice;
                    }
                    at = second + first - 1;
                    next = third;
                    return true;
                }
                case LAZY -> {
                    if (matches(first, second, third)) {
                        choices[choice + 1] = first + 1;
                        at = first + 1;
                        next = third + 1;
                        return true;
                    }
                }
                case OPTIONAL -> {
                    choicesEnd = choice;
                    at = first;
                    next = second;
                    return true;
                }
                case OPENED -> captures--;
                default -> lengths[first] = UNFINISHED;
            }
            choicesEnd = choice;
        }
        return false;
    }

    /** The end of the character or class that starts at this index. */
    private int itemEnd(int start) {
        int letter = code(start);
        if (letter == '%') {
            if (start + 1 >= patternEnd) {
                throw call.error("malformed pattern (ends with '%')");
            }
            return start + 2;
        }
        if (letter != '[') {
            return start + 1;
        }
        int index = code(start + 1) == '^' ? start + 2 : start + 1;
        do {
            if (index >= patternEnd) {
                throw call.error("malformed pattern (missing ']')");
            }
            if (code(index++) == '%' && index < patternEnd) {
                index++;
            }
        } while (code(index) != ']');
        work((index - start) / 2);
        return index + 1;
    }

    private boolean matches(int index, int item, int after) {
        if (index >= subject.length) {
            return false;
        }
        work(1);
        int value = subject[index] & 0xFF;
        return switch (code(item)) {
            case '.' -> true;
            case '%' -> inClass(value, code(item + 1));
            case '[' -> inSet(value, item, after - 1);
            default -> code(item) == value;
        };
    }

    /** @param last the index of the set's closing bracket */
    private boolean inSet(int value, int start, int last) {
        boolean inverted = code(start + 1) == '^';
        int index = inverted ? start + 2 : start + 1;
        work((last - index) / 2);
        while (index < last) {
            int each = code(index);
            if (each == '%') {
                if (inClass(value, code(index + 1))) {
                    return !inverted;
                }
                index += 2;
            } else if (code(index + 1) == '-' && index + 2 < last) {
                if (each <= value && value <= code(index + 2)) {
                    return !inverted;
                }
                index += 3;
            } else {
                if (each == value) {
                    return !inverted;
                }
                index++;
            }
        }
        return inverted;
    }

    private static boolean inClass(int value, int letter) {
        boolean inverted = Ascii.isUpper(letter);
        return switch (Ascii.lower(letter)) {
            case 'a' -> Ascii.isLetter(value) != inverted;
            case 'c' -> Ascii.isControl(value) != inverted;
            case 'd' -> Ascii.isDigit(value) != inverted;
            case 'l' -> Ascii.isLower(value) != inverted;
            case 'p' -> Ascii.isPunctuation(value) != inverted;
            case 's' -> Ascii.isSpace(value) != inverted;
            case 'u' -> Ascii.isUpper(value) != inverted;
            case 'w' -> (Ascii.isLetter(value) || Ascii.isDigit(value)) != inverted;
            case 'x' -> Ascii.isHexDigit(value) != inverted;
            case 'z' -> (value == 0) != inverted;
            default -> value == letter;
        };
    }
}
