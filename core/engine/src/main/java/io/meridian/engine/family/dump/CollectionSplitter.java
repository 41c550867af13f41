// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.dump;

import io.meridian.engine.ByteReader;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.Numbers;
import io.meridian.engine.family.hash.HashValue;
import io.meridian.engine.rdb.Listpack;
import io.meridian.engine.rdb.RdbInput;
import io.meridian.engine.rdb.RdbReader;
import io.meridian.engine.rdb.RdbType;
import io.meridian.engine.rdb.Ziplist;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Converts the elements of an RDB collection, a few at a time, into the commands that add them to a key. */
final class CollectionSplitter {
    /** The maximum number of arguments per command; each takes many times its size in memory. */
    private static final int ARGS_MAX = 4_096;

    /** The container code of a quicklist node that holds a single element. */
    private static final int PLAIN_NODE = 1;

    /** A length byte of at least this value encodes a special score instead of a length. */
    private static final int SCORE_WITHOUT_TEXT = 253;

    private final Bytes key;
    private final Encoding encoding;
    private final long earliestMillis;
    private final int lineBytesMax;
    private final Consumer<List<Bytes>> lines;

    private final List<Bytes> args = new ArrayList<>();
    private long bytes;

    /** The encodings of a collection's elements. */
    enum Encoding {
        ELEMENTS("RPUSH"),
        ZIPLISTS("RPUSH"),
        LISTPACKS("RPUSH"),
        MEMBERS("SADD"),
        SCORED("ZADD"),
        SCORED_AS_TEXT("ZADD"),
        FIELDS("HSET"),
        /** Each field is preceded by its expiry: 0 for none, otherwise 1 plus its offset from the earliest expiry. */
        EXPIRING_FIELDS("HSET"),
        /** Each field is followed by its 8-byte expiry; -1 for none. */
        VALKEY_FIELDS("HSET");

        private final String command;

        Encoding(String command) {
            this.command = command;
        }

        /** The encoding of a type that is stored as a count followed by elements. */
        static Encoding of(RdbType type) {
            return switch (type) {
                case LIST -> ELEMENTS;
                case LIST_OF_ZIPLISTS -> ZIPLISTS;
                case LIST_OF_LISTPACKS -> LISTPACKS;
                case SET -> MEMBERS;
                case SORTED_SET -> SCORED;
                case OLD_SORTED_SET -> SCORED_AS_TEXT;
                case HASH -> FIELDS;
                default -> throw new IllegalArgumentException(type + " is not a counted collection");
            };
        }

        /** Skips over one element, or over one node of a quicklist. */
        void skip(RdbInput in) throws IOException {
            if (this == LISTPACKS || this == EXPIRING_FIELDS) {
                in.skipNumbers(1);
            }
            in.skipString();
            switch (this) {
                case ELEMENTS, ZIPLISTS, LISTPACKS, MEMBERS -> {}
                case SCORED -> in.skip(Double.BYTES);
                case SCORED_AS_TEXT -> {
                    int length = in.u8();
                    in.skip(length < SCORE_WITHOUT_TEXT ? length : 0);
                }
                case FIELDS, EXPIRING_FIELDS -> in.skipString();
                case VALKEY_FIELDS -> {
                    in.skipString();
                    in.skip(Long.BYTES);
                }
            }
        }
    }

    /**
     * @param earliestMillis the base that field expiry times are relative to
     * @param lineBytesMax the maximum size of a command, unless a single element is larger
     */
    CollectionSplitter(
            Bytes key, Encoding encoding, long earliestMillis, int lineBytesMax, Consumer<List<Bytes>> lines) {
        this.key = key;
        this.encoding = encoding;
        this.earliestMillis = earliestMillis;
        this.lineBytesMax = lineBytesMax;
        this.lines = lines;
    }

    /** Emits the commands for a run of complete elements. */
    void add(Bytes elements) {
        ByteReader raw = new ByteReader(elements);
        RdbReader in = new RdbReader(raw, _ -> {});
        while (!raw.isAtEnd()) {
            switch (encoding) {
                case ELEMENTS, MEMBERS -> element(in.string());
                case ZIPLISTS -> new Ziplist(in.string()).forEachRemaining(this::element);
                case LISTPACKS -> node(in.number(), in.string());
                case SCORED -> scored(in.string(), in.score());
                case SCORED_AS_TEXT -> scored(in.string(), in.oldScore());
                case FIELDS -> add(List.of(in.string(), in.string()));
                case EXPIRING_FIELDS -> {
                    long offset = in.number();
                    field(in.string(), in.string(), offset == 0 ? -1 : earliestMillis + offset - 1);
                }
                case VALKEY_FIELDS -> field(in.string(), in.string(), in.millis());
            }
        }
        flush();
    }

    private void node(long kind, Bytes node) {
        if (kind == PLAIN_NODE) {
            element(node);
        } else {
            new Listpack(node).forEachRemaining(this::element);
        }
    }

    private void element(Bytes element) {
        add(List.of(element));
    }

    private void scored(Bytes member, double score) {
        if (Double.isNaN(score)) {
            throw new CorruptBytesException("a score that is not a number");
        }
        add(List.of(Bytes.of(Numbers.format(score)), member));
    }

    /** @param expiryMillis negative for no expiry */
    private void field(Bytes field, Bytes value, long expiryMillis) {
        if (expiryMillis < 0) {
            add(List.of(field, value));
            return;
        }
        // Valkey allows later field expiry times than Redis.
        Bytes expiry = Numbers.format(Math.clamp(expiryMillis, 1, HashValue.EXPIRY_MILLIS_MAX));
        lines.accept(List.of(
                Bytes.of("HSETEX"), key, Bytes.of("PXAT"), expiry, Bytes.of("FIELDS"), Bytes.of("1"), field, value));
    }

    private void add(List<Bytes> element) {
        long more = ImportBatch.bytesOf(element);
        if (args.size() >= ARGS_MAX || bytes + more > lineBytesMax) {
            flush();
        }
        if (args.isEmpty()) {
            args.add(Bytes.of(encoding.command));
            args.add(key);
            bytes = ImportBatch.bytesOf(args);
        }
        args.addAll(element);
        bytes += more;
    }

    private void flush() {
        if (!args.isEmpty()) {
            lines.accept(args);
            args.clear();
        }
    }
}
