// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.zset;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Numbers;
import io.meridian.engine.Reply;

/** A score or lexicographic range of a sorted set: the members that are neither below nor above it. */
interface Range {
    Reply.Failure BAD_SCORE_RANGE = new Reply.Failure("ERR min or max is not a float");
    Reply.Failure BAD_LEX_RANGE = new Reply.Failure("ERR min or max not valid string range item");

    boolean isBelow(Bytes member, double score);

    boolean isAbove(Bytes member, double score);

    /** A half-open range of ranks. */
    record Ranks(int from, int to) {
        int size() {
            return to - from;
        }

        /** The ranks between two inclusive indexes. Negative indexes count from the end, as in LRANGE and ZRANGE. */
        static Ranks between(long first, long last, int size) {
            long from = Math.max(0, first < 0 ? first + size : first);
            long to = Math.min(size - 1, last < 0 ? last + size : last) + 1;
            return from >= to ? new Ranks(0, 0) : new Ranks((int) from, (int) to);
        }
    }

    /** Whether the range is contiguous in the set's order: all members below it come first, and all above it last. */
    boolean isMonotonic();

    default Ranks in(SortedSetValue set) {
        int from = set.countWhile(isMonotonic(), this::isBelow);
        int to = set.countWhile(isMonotonic(), (member, score) -> !isAbove(member, score));
        return new Ranks(from, Math.max(from, to));
    }

    /** Parses a score range. A {@code (} prefix makes a bound exclusive. */
    static Range ofScores(Bytes min, Bytes max) {
        boolean isMinExclusive = startsWith(min, '(');
        boolean isMaxExclusive = startsWith(max, '(');
        double lower = bound(min, isMinExclusive);
        double upper = bound(max, isMaxExclusive);
        return new Range() {
            @Override
            public boolean isMonotonic() {
                return true;
            }

            @Override
            public boolean isBelow(Bytes member, double score) {
                return isMinExclusive ? score <= lower : score < lower;
            }

            @Override
            public boolean isAbove(Bytes member, double score) {
                return isMaxExclusive ? score >= upper : score > upper;
            }
        };
    }

    /** Parses a bound as C does: an empty string is 0, and a number too large for a double is infinite. */
    private static double bound(Bytes word, boolean isExclusive) {
        Bytes number = (isExclusive ? word.slice(1, word.length()) : word).beforeZero();
        return number.isEmpty()
                ? 0
                : Numbers.asSaturatedDouble(number).orElseThrow(() -> new CommandException(BAD_SCORE_RANGE));
    }

    /**
     * Parses a lexicographic range, meant for sets whose scores are all equal. A bound is {@code [text} (inclusive),
     * {@code (text} (exclusive), {@code -} or {@code +}.
     */
    static Range ofLex(Bytes min, Bytes max) {
        LexBound lower = LexBound.parse(min);
        LexBound upper = LexBound.parse(max);
        return new Range() {
            @Override
            public boolean isMonotonic() {
                return false; // not if scores differ, which Redis leaves unspecified
            }

            @Override
            public boolean isBelow(Bytes member, double score) {
                int order = lower.compare(member);
                return order < 0 || (order == 0 && lower.isExclusive);
            }

            @Override
            public boolean isAbove(Bytes member, double score) {
                int order = upper.compare(member);
                return order > 0 || (order == 0 && upper.isExclusive);
            }
        };
    }

    /**
     * A lexicographic bound.
     *
     * @param infinity -1 for negative infinity, 1 for positive infinity, otherwise 0
     */
    record LexBound(Bytes bytes, boolean isExclusive, int infinity) {
        static LexBound parse(Bytes word) {
            if (word.isWord("-") || word.isWord("+")) {
                return new LexBound(Bytes.EMPTY, true, word.isWord("-") ? -1 : 1);
            }
            if (!startsWith(word, '(') && !startsWith(word, '[')) {
                throw new CommandException(BAD_LEX_RANGE);
            }
            return new LexBound(word.slice(1, word.length()), startsWith(word, '('), 0);
        }

        /** Compares a member with this bound; negative if the member is before it. */
        int compare(Bytes member) {
            return infinity == 0 ? member.compareTo(bytes) : -infinity;
        }
    }

    private static boolean startsWith(Bytes word, char first) {
        return !word.isEmpty() && word.at(0) == first;
    }
}
