// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.json;

import static io.meridian.engine.command.Family.JSON;
import static io.meridian.engine.command.Flag.DENYOOM;
import static io.meridian.engine.command.KeyFlag.ACCESS;
import static io.meridian.engine.command.KeyFlag.DELETE;
import static io.meridian.engine.command.KeyFlag.INSERT;
import static io.meridian.engine.command.KeyFlag.RW;
import static io.meridian.engine.command.KeyFlag.UPDATE;
import static io.meridian.engine.command.KeySpec.key;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Numbers;
import io.meridian.engine.Reply;
import io.meridian.engine.SipHash;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Mutation;
import io.meridian.engine.family.json.document.Edits;
import io.meridian.engine.family.json.document.Json;
import io.meridian.engine.family.json.document.JsonParser;
import io.meridian.engine.family.json.document.JsonText;
import io.meridian.engine.family.json.document.JsonValue;
import io.meridian.engine.family.json.document.PackedJson;
import io.meridian.engine.family.json.document.Undo;
import io.meridian.engine.family.json.path.JsonPath;
import io.meridian.engine.family.json.path.Positions;
import io.meridian.engine.family.json.path.Selection;
import io.meridian.engine.keyspace.Keyspace;
import io.meridian.engine.notify.KeyEvent;
import io.meridian.engine.value.StringValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * The commands that update every matched value of one type.
 *
 * <p>With JSONPath they return an array, with nil for values of other types. With a legacy path they return the result
 * for the last value of the type, or an error if there is none.
 */
public final class JsonUpdates {
    public static final List<Command> ALL = List.of(
            JSON.write("JSON.ARRAPPEND", -3, key(1, RW, INSERT), "1.0.0", JsonUpdates::append, DENYOOM),
            JSON.write("JSON.ARRINSERT", -4, key(1, RW, INSERT), "1.0.0", JsonUpdates::insert, DENYOOM),
            JSON.write("JSON.ARRPOP", -2, key(1, RW, ACCESS, DELETE), "1.0.0", JsonUpdates::pop),
            JSON.write("JSON.ARRTRIM", 5, key(1, RW, DELETE), "1.0.0", JsonUpdates::trim),
            JSON.write(
                    "JSON.NUMINCRBY",
                    4,
                    key(1, RW, ACCESS, UPDATE),
                    "1.0.0",
                    args -> number(args, NumericOperation.ADD)),
            JSON.write(
                    "JSON.NUMMULTBY",
                    4,
                    key(1, RW, ACCESS, UPDATE),
                    "1.0.0",
                    args -> number(args, NumericOperation.MULTIPLY)),
            JSON.write("JSON.STRAPPEND", -3, key(1, RW, INSERT), "1.0.0", JsonUpdates::appendText, DENYOOM),
            JSON.write("JSON.TOGGLE", 3, key(1, RW, ACCESS, UPDATE), "2.0.0", JsonUpdates::toggle));

    private static final Reply.Failure OUT_OF_BOUNDS = new Reply.Failure("ERR index out of bounds");
    private static final Reply.Failure OVERFLOW = new Reply.Failure("ERR numeric overflow");
    private static final Reply.Failure NO_NUMBER = new Reply.Failure("ERR result is not a number");
    private static final Reply.Failure BAD_NUMBER = new Reply.Failure("ERR bad input number");

    private JsonUpdates() {}

    /** An updated value, and the reply for it. */
    private record Updated(Json result, Reply reply) {}

    /** Updates one value of the expected type. If it rejects the command, it does so before changing anything. */
    @FunctionalInterface
    private interface Update {
        Updated of(Json old, Edits edits);
    }

    /**
     * What an update adds to each value.
     *
     * @param bytes the approximate size, including the cost of inserting it
     * @param depth its nesting depth
     * @param index the array index, counted from the end if negative; {@code Integer.MAX_VALUE}, which no array
     *     reaches, means append
     */
    private record Growth(long bytes, int depth, long index) {
        static final Growth NONE = new Growth(0, 0, Integer.MAX_VALUE);

        /** Rejects the command if the matched value cannot grow this way. */
        void check(Selection.Match match) {
            if (depth > 0 && match.location().depth() + 1 + depth > Json.DEPTH_MAX) {
                throw new CommandException(Documents.TOO_DEEP);
            }
            int size = match.value().size();
            if (positionIn(size) < 0 || positionIn(size) > size) {
                throw new CommandException(OUT_OF_BOUNDS);
            }
        }

        long positionIn(int size) {
            return index == Integer.MAX_VALUE ? size : index < 0 ? index + size : index;
        }
    }

    /**
     * The replies for the matched values.
     *
     * @param each one per match; nil for values of other types
     * @param last for the last value of the expected type; nil if there is none
     */
    private record Replies(List<Reply> each, Reply last) {
        Reply by(JsonPath path) {
            return path.isLegacy() ? last : new Reply.Array(each);
        }
    }

    private static Replies update(Keyspace keys, Bytes key, JsonPath path, Kinds kinds, Update update) {
        return update(keys, key, path, kinds, Growth.NONE, update);
    }

    private static Replies update(Keyspace keys, Bytes key, JsonPath path, Kinds kinds, Growth growth, Update update) {
        Selection selection = new Selection(keys, Documents.require(keys, key));
        List<Selection.Match> matches = selection.matches(path);
        int last = -1;
        int changed = 0;
        for (int i = 0; i < matches.size(); i++) {
            if (kinds.has(matches.get(i).value())) {
                last = i;
                changed++;
                selection.count(matches.get(i).copySteps());
                growth.check(matches.get(i));
            }
        }
        Reply[] replies = new Reply[matches.size()];
        Arrays.fill(replies, Reply.NIL);
        if (last < 0) {
            if (path.isLegacy()) {
                throw Documents.noPathOr(kinds.error);
            }
            return new Replies(List.of(replies), Reply.NIL);
        }
        Documents.reserve(keys, Documents.extraBytes(changed, growth.bytes));
        JsonValue document = keys.findToChange(key, JsonValue.class).orElseThrow();
        // A later update may reject the command, and the document must then be unchanged.
        Undo undo = new Undo();
        Edits edits = new Edits(document.hash(), changed == 1 ? null : undo);
        try {
            Json result = Changes.atEach(edits, document.root(), matches, (old, match) -> {
                if (!kinds.has(old)) {
                    return old;
                }
                Updated updated = update.of(old, edits);
                replies[match] = updated.reply;
                return updated.result;
            });
            document.root(Objects.requireNonNull(result));
        } catch (CommandException rejected) {
            undo.run();
            throw rejected;
        }
        keys.changed(key);
        return new Replies(List.of(replies), replies[last]);
    }

    /** The value types that a command can update, each with the error for a legacy path that matches none. */
    private enum Kinds {
        ARRAYS("not an array"),
        BOOLEANS("not a bool"),
        NUMBERS("does not contains a number"),
        STRINGS("not a string");

        private final String error;

        Kinds(String error) {
            this.error = error;
        }

        boolean has(Json value) {
            return switch (this) {
                case ARRAYS -> value.kind() == Json.Kind.ARRAY;
                case BOOLEANS -> value.kind() == Json.Kind.BOOLEAN;
                case NUMBERS -> value.kind().isNumeric();
                case STRINGS -> value.kind() == Json.Kind.STRING;
            };
        }
    }

    private static Mutation append(Args args) {
        return added(args, 3, "JSON.ARRAPPEND", Integer.MAX_VALUE);
    }

    private static Mutation insert(Args args) {
        Documents.checkCount(args, 5, Integer.MAX_VALUE, "JSON.ARRINSERT");
        long index = Math.min(Documents.integer(args, 3), Integer.MAX_VALUE - 1);
        return added(args, 4, "JSON.ARRINSERT", index);
    }

    /**
     * Inserts the values that start at an argument index.
     *
     * @param index the array index, as in {@link Growth}
     */
    private static Mutation added(Args args, int firstValue, String name, long index) {
        Documents.checkCount(args, firstValue + 1, Integer.MAX_VALUE, name);
        Bytes key = args.bytesAt(1);
        JsonPath path = Documents.path(args, 2);
        List<Bytes> texts = new ArrayList<>();
        for (int i = firstValue; i < args.count(); i++) {
            texts.add(Documents.text(args, i));
        }
        return (keys, at) -> {
            Added added =
                    Added.parsed(texts, index, Documents.require(keys, key).hash());
            return update(keys, key, path, Kinds.ARRAYS, added.growth, (array, edits) -> {
                        int position = (int) added.growth.positionIn(array.size());
                        Json result = edits.inserted(array, position, added.next());
                        return new Updated(result, Reply.Int.of(result.size()));
                    })
                    .by(path);
        };
    }

    /** The values to insert into arrays. */
    private record Added(List<Copies> values, Growth growth) {
        // The overhead of inserting even a small value, because its neighbours are copied.
        private static final int INSERT_OVERHEAD_BYTES = 256;

        static Added parsed(List<Bytes> texts, long index, SipHash hash) {
            List<Copies> values = new ArrayList<>(texts.size());
            long bytes = 0;
            int depth = 0;
            for (Bytes text : texts) {
                JsonParser.Parsed value = JsonParser.parse(text, hash);
                values.add(new Copies(value.value()));
                bytes += INSERT_OVERHEAD_BYTES + value.value().bytes();
                depth = Math.max(depth, value.depth());
            }
            return new Added(values, new Growth(bytes, depth, index));
        }

        List<Json> next() {
            return values.stream().map(Copies::next).toList();
        }
    }

    /** JSON.ARRPOP. A non-numeric index means the last element, as in RedisJSON. */
    private static Mutation pop(Args args) {
        Bytes key = args.bytesAt(1);
        JsonPath path = Documents.path(args, 2);
        long index = args.count() > 3 ? Numbers.asLong(args.bytesAt(3)).orElse(-1) : -1;
        return (keys, at) -> {
            JsonText text = new JsonText(JsonText.Layout.COMPACT);
            // For empty arrays, RedisJSON sends a keyspace notification only with a legacy path.
            keys.event(path.isLegacy() ? KeyEvent.JSON_ARRPOP : KeyEvent.NONE);
            return update(keys, key, path, Kinds.ARRAYS, (array, edits) -> {
                        if (array.size() == 0) {
                            return new Updated(array, Reply.NIL);
                        }
                        keys.event(KeyEvent.JSON_ARRPOP);
                        int position = Positions.element(index, array.size());
                        text.value(array.at(position));
                        return new Updated(edits.without(array, position), new Reply.Bulk(text.take()));
                    })
                    .by(path);
        };
    }

    private static Mutation trim(Args args) {
        Bytes key = args.bytesAt(1);
        JsonPath path = Documents.path(args, 2);
        long first = Documents.integer(args, 3);
        long last = Documents.integer(args, 4);
        return (keys, at) -> update(keys, key, path, Kinds.ARRAYS, (array, edits) -> {
                    int size = array.size();
                    int from = first >= size ? size : Positions.element(first, size);
                    int to = size == 0 ? 0 : Positions.element(last, size) + 1;
                    Json result = from < to ? edits.trimmed(array, from, to) : PackedJson.EMPTY_ARRAY;
                    return new Updated(result, Reply.Int.of(result.size()));
                })
                .by(path);
    }

    private static Mutation toggle(Args args) {
        Bytes key = args.bytesAt(1);
        JsonPath path = Documents.path(args, 2);
        return (keys, at) -> update(keys, key, path, Kinds.BOOLEANS, (old, _) -> {
                    boolean result = !old.scalar().booleanValue();
                    Reply reply =
                            path.isLegacy() ? Reply.Bulk.of(Boolean.toString(result)) : Reply.Int.of(result ? 1 : 0);
                    return new Updated(PackedJson.of(result), reply);
                })
                .by(path);
    }

    private static Mutation appendText(Args args) {
        Bytes key = args.bytesAt(1);
        JsonPath path = args.count() > 3 ? Documents.path(args, 2) : JsonPath.ROOT;
        Json added = Documents.value(args, args.count() > 3 ? 3 : 2);
        if (added.kind() != Json.Kind.STRING) {
            throw Documents.expected("string");
        }
        Bytes more = added.scalar().text();
        Growth growth = new Growth(more.length(), 0, Integer.MAX_VALUE);
        return (keys, at) -> update(keys, key, path, Kinds.STRINGS, growth, (old, _) -> {
                    Bytes text = old.scalar().text();
                    int length = Math.addExact(text.length(), more.length());
                    StringValue.checkLength(length);
                    byte[] joined = new byte[length];
                    text.copyTo(joined, 0);
                    more.copyTo(joined, text.length());
                    return new Updated(PackedJson.of(Bytes.of(joined)), Reply.Int.of(length));
                })
                .by(path);
    }

    /** An arithmetic operation. Two integers always yield an integer. */
    private enum NumericOperation {
        ADD {
            @Override
            long of(long one, long other) {
                return Math.addExact(one, other);
            }

            @Override
            double of(double one, double other) {
                return one + other;
            }
        },
        MULTIPLY {
            @Override
            long of(long one, long other) {
                return Math.multiplyExact(one, other);
            }

            @Override
            double of(double one, double other) {
                return one * other;
            }
        };

        abstract long of(long one, long other);

        abstract double of(double one, double other);

        PackedJson of(PackedJson one, PackedJson other) {
            if (one.isLong() && other.isLong()) {
                try {
                    return PackedJson.of(of(one.integer(), other.integer()));
                } catch (ArithmeticException overflow) {
                    throw new CommandException(OVERFLOW);
                }
            }
            double result = of(one.number(), other.number());
            if (!Double.isFinite(result)) {
                throw new CommandException(NO_NUMBER);
            }
            return PackedJson.of(result);
        }
    }

    /**
     * JSON.NUMINCRBY and JSON.NUMMULTBY. RESP2 returns the results as JSON text, an array for JSONPath; RESP3 returns
     * numbers.
     */
    private static Mutation number(Args args, NumericOperation operation) {
        Bytes key = args.bytesAt(1);
        JsonPath path = Documents.path(args, 2);
        Json other = Documents.value(args, 3);
        if (!other.kind().isNumeric()) {
            throw new CommandException(BAD_NUMBER);
        }
        return (keys, at) -> {
            Replies replies = update(keys, key, path, Kinds.NUMBERS, (old, _) -> {
                PackedJson result = operation.of(old.scalar(), other.scalar());
                return new Updated(
                        result, result.isLong() ? Reply.Int.of(result.integer()) : new Reply.Real(result.number()));
            });
            JsonText text = new JsonText(JsonText.Layout.COMPACT);
            if (path.isLegacy()) {
                text.value(json(replies.last));
            } else {
                text.array(replies.each.stream().map(JsonUpdates::json).toList());
            }
            return new Reply.ByProtocol(new Reply.Bulk(text.take()), new Reply.Array(replies.each));
        };
    }

    private static Json json(Reply number) {
        return switch (number) {
            case Reply.Int integer -> PackedJson.of(integer.value());
            case Reply.Real real -> PackedJson.of(real.value());
            default -> PackedJson.NULL;
        };
    }
}
