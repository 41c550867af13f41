// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.testing.differential;

import io.meridian.engine.Bytes;
import io.meridian.engine.Numbers;
import io.meridian.engine.Reply;
import io.meridian.engine.testing.CommandLine;
import java.util.List;
import java.util.stream.Collectors;

/** A reply as it appears on the wire, which preserves the differences between RESP2 and RESP3. */
public sealed interface RespValue {
    /** A simple string, {@code +}. */
    record Status(Bytes text) implements RespValue {
        @Override
        public String toString() {
            return "+" + CommandLine.show(text);
        }
    }

    /** An error line, {@code -}. */
    record Failure(Bytes bytes) implements RespValue {
        public String line() {
            return bytes.toString();
        }

        @Override
        public String toString() {
            return "-" + CommandLine.show(bytes);
        }
    }

    record Int(long value) implements RespValue {
        @Override
        public String toString() {
            return ":" + value;
        }
    }

    record Bulk(Bytes bytes) implements RespValue {
        @Override
        public String toString() {
            return CommandLine.show(bytes);
        }
    }

    /** A null. The mark is {@code $-1} or {@code *-1} in RESP2, and {@code _} in RESP3. */
    record Nil(String mark) implements RespValue {
        public static final Nil BULK = new Nil("$-1");
        public static final Nil ARRAY = new Nil("*-1");
        public static final Nil RESP3 = new Nil("_");

        @Override
        public String toString() {
            return mark;
        }
    }

    /**
     * An aggregate. The mark is {@code *} for arrays, {@code ~} for sets, {@code %} for maps and {@code >} for pushes.
     */
    record Items(char mark, List<RespValue> items) implements RespValue {
        @Override
        public String toString() {
            return mark + items.stream().map(RespValue::toString).collect(Collectors.joining(", ", "[", "]"));
        }
    }

    /** Another scalar. The mark is {@code ,} for a double, {@code #} for a boolean and {@code =} for verbatim text. */
    record Scalar(char mark, String text) implements RespValue {
        @Override
        public String toString() {
            return mark + text;
        }
    }

    /** The text of a status or bulk. */
    default Bytes content() {
        return switch (this) {
            case Status status -> status.text;
            case Bulk bulk -> bulk.bytes;
            default -> throw new AssertionError("no text: " + this);
        };
    }

    default List<RespValue> items() {
        if (this instanceof Items several) {
            return several.items;
        }
        throw new AssertionError("no items: " + this);
    }

    /** Converts an engine reply as a frontend would encode it. */
    static RespValue of(Reply reply, int protocol) {
        boolean resp3 = protocol == 3;
        return switch (reply) {
            case Reply.Status status -> new Status(Bytes.of(status.text()));
            case Reply.Failure failure -> new Failure(failure.bytes());
            case Reply.Int number -> new Int(number.value());
            case Reply.Bulk bulk -> new Bulk(bulk.bytes());
            case Reply.Nil _ -> resp3 ? Nil.RESP3 : Nil.BULK;
            case Reply.NilArray _ -> resp3 ? Nil.RESP3 : Nil.ARRAY;
            case Reply.Array array -> new Items('*', all(array.items(), protocol));
            case Reply.Pairs pairs -> new Items(resp3 ? '%' : '*', all(pairs.keysAndValues(), protocol));
            case Reply.Tuples tuples -> tuples(all(tuples.keysAndValues(), protocol), resp3);
            case Reply.Streams streams -> {
                List<RespValue> all = all(streams.keysAndValues(), protocol);
                yield resp3 ? new Items('%', all) : tuples(all, true);
            }
            case Reply.Members members -> new Items(resp3 ? '~' : '*', all(members.items(), protocol));
            case Reply.Push push -> new Items(resp3 ? '>' : '*', all(push.items(), protocol));
            case Reply.ByProtocol either -> of(resp3 ? either.resp3() : either.resp2(), protocol);
            case Reply.Real real -> real(real.value(), resp3);
            case Reply.Decimal decimal ->
                resp3 ? new Scalar(',', decimal.digits().toString()) : new Bulk(decimal.digits());
            case Reply.Truth truth ->
                resp3 ? new Scalar('#', truth.value() ? "t" : "f") : new Int(truth.value() ? 1 : 0);
            case Reply.Verbatim verbatim ->
                resp3 ? new Scalar('=', verbatim.format() + ":" + verbatim.bytes()) : new Bulk(verbatim.bytes());
        };
    }

    private static List<RespValue> all(List<Reply> replies, int protocol) {
        return replies.stream().map(reply -> of(reply, protocol)).toList();
    }

    private static RespValue tuples(List<RespValue> flat, boolean resp3) {
        if (!resp3) {
            return new Items('*', flat);
        }
        List<RespValue> pairs = new java.util.ArrayList<>();
        for (int i = 0; i < flat.size(); i += 2) {
            pairs.add(new Items('*', flat.subList(i, i + 2)));
        }
        return new Items('*', pairs);
    }

    private static RespValue real(double value, boolean resp3) {
        String text = Numbers.format(value);
        return resp3 ? new Scalar(',', text) : new Bulk(Bytes.of(text));
    }
}
