// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine;

import java.util.List;

/**
 * The answer to a command, as data; a frontend writes it as RESP2, RESP3 or JSON.
 *
 * <p>The reply of a query may hold slices of values in the keyspace: strings that were given out and packed values
 * never change in place, so such a slice stays as it was read.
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
     * The most items of a reply: a short command must not make of a large value what takes many times as much, on every
     * replica where a transaction or a write does it. Such a reply takes about 64 MiB beside the bytes of its items.
     */
    int ITEMS_MAX = 1 << 20;

    /** Refuses a command that would answer so many items; a write asks before it changes anything. */
    static void checkItems(long items) {
        if (items > ITEMS_MAX) {
            throw new CommandException(
                    "ERR the reply would have more than " + ITEMS_MAX + " items: ask for less at a time");
        }
    }

    /** The most bytes that a command answers which may show one long value many times. */
    long BYTES_MAX = 64 << 20;

    /** Refuses a command whose reply has come to so many bytes. */
    static void checkBytes(long bytes) {
        if (bytes > BYTES_MAX) {
            throw new CommandException("ERR the reply would take more than 64 MiB: ask for less at a time");
        }
    }

    /** A reply that consists of others. */
    sealed interface Many extends Reply {
        /** All of them in order; a key and its value are two. */
        List<Reply> items();
    }

    /** A reply that is one string of any length. */
    sealed interface Text extends Reply {
        Bytes bytes();
    }

    /** A simple string. */
    record Status(String text) implements Reply {}

    /**
     * A whole error line, its code first: {@code "ERR syntax error"}; without line breaks. It may repeat bytes that are
     * no text. Meridian itself tells errors apart by their {@link #kind}.
     *
     * @param isLookAlike whether it is a script's own, with a code by which the cluster tells of its state
     */
    record Failure(Bytes bytes, boolean isLookAlike) implements Reply {
        private static final System.Logger LOG = System.getLogger(Reply.class.getName());

        public Failure(String line) {
            this(Bytes.of(line));
        }

        public Failure(Bytes line) {
            this(line, false);
        }

        /** An error that a script has worded. The script has run, so this never says that it may be sent again. */
        public static Failure ofScript(Bytes line) {
            return new Failure(line, FailureKind.of(line).isOfTheCluster());
        }

        /**
         * The answer to a command that broke, which is a fault of Meridian's; logs how.
         *
         * <p>Without the exception's message, which the JVM leaves out of one that is thrown often: all replicas answer
         * the same.
         */
        public static Failure broken(Throwable how) {
            LOG.log(System.Logger.Level.ERROR, "a command failed", how);
            return new Failure("ERR internal error: " + how.getClass().getSimpleName());
        }

        public FailureKind kind() {
            return isLookAlike ? FailureKind.OTHER : FailureKind.of(bytes);
        }

        /** What the line says behind the beginning of its kind. */
        public String detail() {
            int from = Math.min(kind().beginning().length(), bytes.length());
            return bytes.slice(from, bytes.length()).toString();
        }

        /** The first word, by which clients tell errors apart: {@code "ERR"}. */
        public String code() {
            String line = line();
            int blank = line.indexOf(' ');
            return blank < 0 ? line : line.substring(0, blank);
        }

        /** The line as text, with U+FFFD for what is none. */
        public String line() {
            return bytes.toString();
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

    /** No value where an array was asked for: a null array in RESP2. */
    record NilArray() implements Reply {}

    record Array(List<Reply> items) implements Many {}

    /** Keys and values in turn: a map in RESP3, a flat array in RESP2 and JSON. */
    record Pairs(List<Reply> keysAndValues) implements Many {
        @Override
        public List<Reply> items() {
            return keysAndValues;
        }
    }

    /** Pairs that are an array of two-element arrays in RESP3, a flat array in RESP2 and JSON. */
    record Tuples(List<Reply> keysAndValues) implements Many {
        @Override
        public List<Reply> items() {
            return keysAndValues;
        }
    }

    /** Keys and values in turn: a map in RESP3, an array of two-element arrays elsewhere (XREAD). */
    record Streams(List<Reply> keysAndValues) implements Many {
        @Override
        public List<Reply> items() {
            return keysAndValues;
        }
    }

    /** An unordered collection: a set in RESP3, an array elsewhere. */
    record Members(List<Reply> items) implements Many {}

    /** A double in RESP3, its shortest text as a bulk string elsewhere. */
    record Real(double value) implements Reply {}

    /** A double with these very digits: as such in RESP3, as a bulk string elsewhere. */
    record Decimal(Bytes digits) implements Text {
        @Override
        public Bytes bytes() {
            return digits;
        }
    }

    /** A boolean in RESP3, 1 or 0 elsewhere. */
    record Truth(boolean value) implements Reply {}

    /** A text with a format of three letters in RESP3 (INFO), a bulk string elsewhere. */
    record Verbatim(String format, Bytes bytes) implements Text {}

    /**
     * Two answers, of which the client's protocol picks one: RESP3 the second, RESP2 and JSON the first
     * (JSON.NUMINCRBY).
     */
    record ByProtocol(Reply resp2, Reply resp3) implements Reply {}

    /** Something that was not asked for: a push in RESP3, an array in RESP2. */
    record Push(List<Reply> items) implements Many {}
}
