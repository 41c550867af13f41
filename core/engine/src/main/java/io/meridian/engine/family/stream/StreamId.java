// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.stream;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Numbers;
import io.meridian.engine.Reply;
import java.util.OptionalLong;

/** A stream entry's ID: a time in milliseconds, and a sequence number within that millisecond. Both are unsigned. */
record StreamId(long millis, long number) implements Comparable<StreamId> {
    static final StreamId ZERO = new StreamId(0, 0);
    static final StreamId MAX = new StreamId(-1, -1);

    private static final Reply.Failure INVALID =
            new Reply.Failure("ERR Invalid stream ID specified as stream command argument");
    private static final Reply.Failure NO_START = new Reply.Failure("ERR invalid start ID for the interval");
    private static final Reply.Failure NO_END = new Reply.Failure("ERR invalid end ID for the interval");
    private static final int LENGTH_MAX = 127;

    /** Parses an ID such as {@code 5-3}. Rejects {@code -} and {@code +}. */
    static StreamId parse(Bytes word) {
        return parse(word, 0);
    }

    private static StreamId parse(Bytes word, long missingNumber) {
        Bytes text = word.beforeZero();
        int dash = 0;
        while (dash < text.length() && text.at(dash) != '-') {
            dash++;
        }
        OptionalLong millis = unsigned(text.slice(0, dash));
        OptionalLong number =
                dash == text.length() ? OptionalLong.of(missingNumber) : unsigned(text.slice(dash + 1, text.length()));
        if (word.length() > LENGTH_MAX || millis.isEmpty() || number.isEmpty()) {
            throw new CommandException(INVALID);
        }
        return new StreamId(millis.getAsLong(), number.getAsLong());
    }

    /** Parses an ID, accepting {@code -} and {@code +} for the minimum and maximum. */
    static StreamId parseOrBound(Bytes word, long missingNumber) {
        Bytes text = word.beforeZero();
        return text.isWord("-") ? ZERO : text.isWord("+") ? MAX : parse(word, missingNumber);
    }

    /** The first ID of a range. A {@code (} prefix makes the bound exclusive. */
    static StreamId rangeStart(Bytes word) {
        if (!isExclusive(word)) {
            return parseOrBound(word, 0);
        }
        StreamId id = parse(word.slice(1, word.length()), 0);
        if (id.equals(MAX)) {
            throw new CommandException(NO_START);
        }
        return id.next();
    }

    /** The last ID of a range. A {@code (} prefix makes the bound exclusive. */
    static StreamId rangeEnd(Bytes word) {
        if (!isExclusive(word)) {
            return parseOrBound(word, -1);
        }
        StreamId id = parse(word.slice(1, word.length()), -1);
        if (id.equals(ZERO)) {
            throw new CommandException(NO_END);
        }
        return id.previous();
    }

    private static boolean isExclusive(Bytes word) {
        return word.length() > 1 && word.at(0) == '(';
    }

    /** Parses an unsigned number like C's strtoull, which allows leading whitespace, a sign and zeros. */
    private static OptionalLong unsigned(Bytes text) {
        OptionalLong plain = Numbers.asLong(text);
        if (plain.isPresent()) {
            return plain.getAsLong() < 0 ? OptionalLong.empty() : plain;
        }
        int at = 0;
        while (at < text.length() && (text.at(at) == ' ' || (text.at(at) >= '\t' && text.at(at) <= '\r'))) {
            at++;
        }
        boolean isNegative = at < text.length() && text.at(at) == '-';
        if (at < text.length() && (isNegative || text.at(at) == '+')) {
            at++;
        }
        try {
            String digits = text.slice(at, text.length()).toString();
            if (digits.isEmpty() || digits.charAt(0) == '+') {
                return OptionalLong.empty();
            }
            long value = Long.parseUnsignedLong(digits);
            return OptionalLong.of(isNegative ? -value : value);
        } catch (NumberFormatException notANumber) {
            return OptionalLong.empty();
        }
    }

    /** The next ID, wrapping from the maximum to the minimum. */
    StreamId next() {
        return number == -1 ? new StreamId(millis + 1, 0) : new StreamId(millis, number + 1);
    }

    /** The previous ID, wrapping from the minimum to the maximum. */
    StreamId previous() {
        return number == 0 ? new StreamId(millis - 1, -1) : new StreamId(millis, number - 1);
    }

    boolean isAfter(StreamId other) {
        return compareTo(other) > 0;
    }

    @Override
    public int compareTo(StreamId other) {
        int order = Long.compareUnsigned(millis, other.millis);
        return order != 0 ? order : Long.compareUnsigned(number, other.number);
    }

    Reply.Bulk reply() {
        return Reply.Bulk.of(toString());
    }

    @Override
    public String toString() {
        return Long.toUnsignedString(millis) + "-" + Long.toUnsignedString(number);
    }
}
