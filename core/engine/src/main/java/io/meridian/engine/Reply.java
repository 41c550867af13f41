// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A command's reply as data; a frontend encodes it as RESP2, RESP3 or JSON.
 *
 * <p>A query's reply may hold slices of stored values. That is safe because packed values, and strings that have been
 * handed out, never change in place.
 */
public sealed interface Reply extends Response {
    Status OK = new Status("OK");
    Status PONG = new Status("PONG");
    Status QUEUED = new Status("QUEUED");
    Int ZERO = new Int(0);
    Int ONE = new Int(1);
    Nil NIL = new Nil();
    NilArray NIL_ARRAY = new NilArray();
    Array EMPTY_ARRAY = new Array(List.of());

    /**
     * Limit (commands): Reply items, for the [commands](commands.md) that say so | {ITEMS_MAX} | The command is refused
     *
     * <p>Such a reply takes about 64 MiB plus its content. Without the limit a short command could allocate many times
     * the size of a large value, and inside a write or transaction it would do so on every replica.
     */
    int ITEMS_MAX = 1 << 20;

    /** The approximate heap of an item that is an object of its own, without its content. */
    int ITEM_BYTES = 64;

    /** Rejects a command whose reply would have too many items; a write must check before it changes anything. */
    static void checkItems(long items) {
        if (items > ITEMS_MAX) {
            throw new CommandException(Errors.TOO_MANY_ITEMS);
        }
    }

    /** The size limit for replies that can repeat one long value many times. */
    long BYTES_MAX = 64 << 20;

    /** Rejects a command whose reply has grown beyond {@link #BYTES_MAX}. */
    static void checkBytes(long bytes) {
        if (bytes > BYTES_MAX) {
            throw new CommandException(Errors.TOO_MANY_BYTES);
        }
    }

    /** An aggregate reply. */
    sealed interface Aggregate extends Reply {
        /** All items in order; a key and its value count as two. */
        List<Reply> items();
    }

    /** A reply that is a single string of any length. */
    sealed interface Text extends Reply {
        Bytes bytes();
    }

    /** A simple string. */
    record Status(String text) implements Reply {}

    /**
     * An error line with its code and no line breaks: {@code "ERR syntax error"}.
     *
     * <p>It may quote binary input. Meridian distinguishes errors by their {@link #kind}.
     *
     * @param isLookAlike whether a script produced it with a code that normally describes the cluster's state
     * @param isLimit see {@link #limit}. It is not encoded, so equality ignores it.
     */
    record Failure(Bytes bytes, boolean isLookAlike, boolean isLimit) implements Reply {
        private static final System.Logger LOG = System.getLogger(Reply.class.getName());

        public Failure(String line) {
            this(Bytes.of(line));
        }

        public Failure(Bytes line) {
            this(line, false);
        }

        public Failure(Bytes line, boolean isLookAlike) {
            this(line, isLookAlike, false);
        }

        /** The error for a size limit that Redis lacks, or sets higher. It rolls back its transaction or script. */
        public static Failure limit(String line) {
            return new Failure(Bytes.of(line), false, true);
        }

        /** An error that a script returned. The script has run, so this error never counts as safe to retry. */
        public static Failure ofScript(Bytes line) {
            return new Failure(line, FailureKind.of(line).describesClusterState());
        }

        /**
         * Logs an internal error and returns its reply.
         *
         * <p>The reply omits the exception's message, because the JVM drops it from frequently thrown exceptions and
         * all replicas must reply identically.
         */
        public static Failure internalError(Throwable cause) {
            LOG.log(System.Logger.Level.ERROR, "a command failed with an internal error", cause);
            return new Failure("ERR internal error: " + cause.getClass().getSimpleName());
        }

        public FailureKind kind() {
            return isLookAlike ? FailureKind.OTHER : FailureKind.of(bytes);
        }

        /** The text after the kind's prefix. */
        public String detail() {
            int from = Math.min(kind().prefix().length(), bytes.length());
            return bytes.slice(from, bytes.length()).toString();
        }

        /** The error code, which is the first word: {@code "ERR"}. */
        public String code() {
            String line = line();
            int space = line.indexOf(' ');
            return space < 0 ? line : line.substring(0, space);
        }

        /** The line as text, with U+FFFD for invalid UTF-8. */
        public String line() {
            return bytes.toString();
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Failure failure
                    && bytes.equals(failure.bytes)
                    && isLookAlike == failure.isLookAlike;
        }

        @Override
        public int hashCode() {
            return bytes.hashCode();
        }

        @Override
        public String toString() {
            return "Failure[bytes=" + bytes + ", isLookAlike=" + isLookAlike + "]";
        }
    }

    record Int(long value) implements Reply {
        public static Int of(long value) {
            return value == 0 ? ZERO : value == 1 ? ONE : new Int(value);
        }
    }

    record Bulk(Bytes bytes) implements Text {
        public static Bulk of(String text) {
            return new Bulk(Bytes.of(text));
        }
    }

    /** No value: a null bulk string in RESP2. */
    record Nil() implements Reply {}

    /** No value where an array was expected: a null array in RESP2. */
    record NilArray() implements Reply {}

    record Array(List<Reply> items) implements Aggregate {}

    /** Alternating keys and values: a map in RESP3, a flat array in RESP2 and JSON. */
    record Pairs(List<Reply> keysAndValues) implements Aggregate {
        @Override
        public List<Reply> items() {
            return keysAndValues;
        }
    }

    /** Pairs that are an array of two-element arrays in RESP3, a flat array in RESP2 and JSON. */
    record Tuples(List<Reply> keysAndValues) implements Aggregate {
        @Override
        public List<Reply> items() {
            return keysAndValues;
        }
    }

    /** Alternating keys and values: a map in RESP3, an array of two-element arrays elsewhere (XREAD). */
    record Streams(List<Reply> keysAndValues) implements Aggregate {
        @Override
        public List<Reply> items() {
            return keysAndValues;
        }
    }

    /** An unordered collection: a set in RESP3, an array elsewhere. */
    record Members(List<Reply> items) implements Aggregate {}

    /** A double in RESP3, its shortest text as a bulk string elsewhere. */
    record Real(double value) implements Reply {}

    /** A number with exactly these digits: a double in RESP3, a bulk string elsewhere. */
    record Decimal(Bytes digits) implements Text {
        @Override
        public Bytes bytes() {
            return digits;
        }
    }

    /** A boolean in RESP3, 1 or 0 elsewhere. */
    record Truth(boolean value) implements Reply {}

    /** A verbatim string with a three-letter format in RESP3 (INFO), a bulk string elsewhere. */
    record Verbatim(String format, Bytes bytes) implements Text {}

    /** Two alternative replies: the first for RESP2 and JSON, the second for RESP3 (JSON.NUMINCRBY). */
    record ByProtocol(Reply resp2, Reply resp3) implements Reply {}

    /** An out-of-band message: a push in RESP3, an array in RESP2. */
    record Push(List<Reply> items) implements Aggregate {}
}
