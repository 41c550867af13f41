// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.entry;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.Reply;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes replies for transfer between nodes and for the deduplication table.
 *
 * <pre>
 * reply = 0 (OK) | 1 text:bytes | 2 line:bytes | 3 zigzag:varint | 4 content:bytes | 5 (nil) | 6 (nil array)
 *       | 7..11 count:varint reply* (array, pairs, tuples, members, push)
 *       | 12 bits:i64 (real) | 13 | 14 (false, true) | 15 format:bytes content:bytes | 16 (streams, as 8)
 *       | 17 digits:bytes (decimal)
 *       | 18 reply reply (for RESP2, for RESP3)
 *       | 19 line:bytes (a script's error that looks like a cluster error)
 * </pre>
 */
public final class ReplyCodec {
    /** The deepest possible reply: JSON.RESP of a maximum-depth document, inside a transaction. */
    static final int DEPTH_MAX = 136;

    private static final int OK = 0;
    private static final int STATUS = 1;
    private static final int FAILURE = 2;
    private static final int INT = 3;
    private static final int BULK = 4;
    private static final int NIL = 5;
    private static final int NIL_ARRAY = 6;
    private static final int ARRAY = 7;
    private static final int PAIRS = 8;
    private static final int TUPLES = 9;
    private static final int MEMBERS = 10;
    private static final int PUSH = 11;
    private static final int REAL = 12;
    private static final int FALSE = 13;
    private static final int TRUE = 14;
    private static final int VERBATIM = 15;
    private static final int STREAMS = 16;
    private static final int DECIMAL = 17;
    private static final int BY_PROTOCOL = 18;
    private static final int LOOK_ALIKE = 19;

    private ReplyCodec() {}

    /** Writes a reply; throws IllegalArgumentException if it is nested too deeply. */
    public static void write(ByteWriter out, Reply reply) {
        write(out, reply, DEPTH_MAX);
    }

    /**
     * Reads the next reply, whose strings are slices of the reader's array; throws CorruptBytesException if it is
     * malformed.
     */
    public static Reply read(ByteReader in) {
        return read(in, DEPTH_MAX);
    }

    /**
     * The exact number of bytes that {@link #write} produces, for sizing messages. Reply limits use {@code ReplySize}
     * instead.
     */
    public static long length(Reply reply) {
        return switch (reply) {
            case Reply.Status status ->
                status.text().equals("OK")
                        ? 1
                        : taggedLength(Bytes.of(status.text()).length());
            case Reply.Failure failure -> taggedLength(failure.bytes().length());
            case Reply.Int number -> 1 + varintLength((number.value() << 1) ^ (number.value() >> 63));
            case Reply.Bulk bulk -> taggedLength(bulk.bytes().length());
            case Reply.Nil _, Reply.NilArray _, Reply.Truth _ -> 1;
            case Reply.Array array -> itemsLength(array.items());
            case Reply.Pairs pairs -> itemsLength(pairs.keysAndValues());
            case Reply.Tuples tuples -> itemsLength(tuples.keysAndValues());
            case Reply.Streams streams -> itemsLength(streams.keysAndValues());
            case Reply.Members members -> itemsLength(members.items());
            case Reply.Push push -> itemsLength(push.items());
            case Reply.ByProtocol either -> 1 + length(either.resp2()) + length(either.resp3());
            case Reply.Real _ -> 1 + Long.BYTES;
            case Reply.Decimal decimal -> taggedLength(decimal.digits().length());
            case Reply.Verbatim verbatim ->
                taggedLength(Bytes.of(verbatim.format()).length())
                        + taggedLength(verbatim.bytes().length())
                        - 1;
        };
    }

    private static long taggedLength(int content) {
        return 1L + varintLength(content) + content;
    }

    private static long itemsLength(List<Reply> items) {
        long length = 1L + varintLength(items.size());
        for (Reply item : items) {
            length += length(item);
        }
        return length;
    }

    private static int varintLength(long value) {
        return Math.max(1, (Long.SIZE - Long.numberOfLeadingZeros(value) + 6) / 7);
    }

    private static void write(ByteWriter out, Reply reply, int depth) {
        if (depth == 0) {
            throw new IllegalArgumentException("a reply nested deeper than " + DEPTH_MAX);
        }
        switch (reply) {
            case Reply.Status status -> {
                if (status.text().equals("OK")) {
                    out.u8(OK);
                } else {
                    tagged(out, STATUS, Bytes.of(status.text()));
                }
            }
            case Reply.Failure failure -> tagged(out, failure.isLookAlike() ? LOOK_ALIKE : FAILURE, failure.bytes());
            case Reply.Int number -> {
                out.u8(INT);
                out.varint((number.value() << 1) ^ (number.value() >> 63));
            }
            case Reply.Bulk bulk -> tagged(out, BULK, bulk.bytes());
            case Reply.Nil _ -> out.u8(NIL);
            case Reply.NilArray _ -> out.u8(NIL_ARRAY);
            case Reply.Array array -> items(out, ARRAY, array.items(), depth);
            case Reply.Pairs pairs -> items(out, PAIRS, pairs.keysAndValues(), depth);
            case Reply.Tuples tuples -> items(out, TUPLES, tuples.keysAndValues(), depth);
            case Reply.Streams streams -> items(out, STREAMS, streams.keysAndValues(), depth);
            case Reply.Members members -> items(out, MEMBERS, members.items(), depth);
            case Reply.Push push -> items(out, PUSH, push.items(), depth);
            case Reply.ByProtocol either -> {
                out.u8(BY_PROTOCOL);
                write(out, either.resp2(), depth - 1);
                write(out, either.resp3(), depth - 1);
            }
            case Reply.Real real -> {
                out.u8(REAL);
                out.i64(Double.doubleToLongBits(real.value()));
            }
            case Reply.Decimal decimal -> tagged(out, DECIMAL, decimal.digits());
            case Reply.Truth truth -> out.u8(truth.value() ? TRUE : FALSE);
            case Reply.Verbatim verbatim -> {
                tagged(out, VERBATIM, Bytes.of(verbatim.format()));
                out.bytes(verbatim.bytes());
            }
        }
    }

    private static void tagged(ByteWriter out, int tag, Bytes content) {
        out.u8(tag);
        out.bytes(content);
    }

    private static void items(ByteWriter out, int tag, List<Reply> items, int depth) {
        out.u8(tag);
        out.varint(items.size());
        for (Reply item : items) {
            write(out, item, depth - 1);
        }
    }

    private static Reply read(ByteReader in, int depth) {
        if (depth == 0) {
            throw new CorruptBytesException("a reply nested deeper than " + DEPTH_MAX);
        }
        int tag = in.u8();
        return switch (tag) {
            case OK -> Reply.OK;
            case STATUS -> new Reply.Status(in.bytes().toString());
            case FAILURE -> new Reply.Failure(in.bytes());
            case LOOK_ALIKE -> new Reply.Failure(in.bytes(), true);
            case INT -> {
                long zigzag = in.varint();
                yield Reply.Int.of((zigzag >>> 1) ^ -(zigzag & 1));
            }
            case BULK -> new Reply.Bulk(in.bytes());
            case NIL -> Reply.NIL;
            case NIL_ARRAY -> Reply.NIL_ARRAY;
            case ARRAY -> new Reply.Array(items(in, depth));
            case PAIRS -> new Reply.Pairs(items(in, depth));
            case TUPLES -> new Reply.Tuples(items(in, depth));
            case STREAMS -> new Reply.Streams(items(in, depth));
            case MEMBERS -> new Reply.Members(items(in, depth));
            case PUSH -> new Reply.Push(items(in, depth));
            case BY_PROTOCOL -> new Reply.ByProtocol(read(in, depth - 1), read(in, depth - 1));
            case REAL -> new Reply.Real(Double.longBitsToDouble(in.i64()));
            case DECIMAL -> new Reply.Decimal(in.bytes());
            case FALSE -> new Reply.Truth(false);
            case TRUE -> new Reply.Truth(true);
            case VERBATIM -> new Reply.Verbatim(in.bytes().toString(), in.bytes());
            default -> throw new CorruptBytesException("unknown reply tag " + tag);
        };
    }

    private static List<Reply> items(ByteReader in, int depth) {
        int count = in.count();
        // Grow the list as items arrive, so that corrupt nested counts cannot cause a large allocation at every level.
        List<Reply> items = new ArrayList<>(Math.min(count, 64));
        for (int i = 0; i < count; i++) {
            items.add(read(in, depth - 1));
        }
        return items;
    }
}
