// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.json;

import static io.meridian.engine.command.Family.JSON;
import static io.meridian.engine.command.Flag.CACHEABLE;
import static io.meridian.engine.command.KeyFlag.ACCESS;
import static io.meridian.engine.command.KeyFlag.RO;
import static io.meridian.engine.command.KeySpec.key;
import static io.meridian.engine.command.KeySpec.keys;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Exchange;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.command.Help;
import io.meridian.engine.family.json.document.Json;
import io.meridian.engine.family.json.document.JsonText;
import io.meridian.engine.family.json.document.JsonValue;
import io.meridian.engine.family.json.path.Comparison;
import io.meridian.engine.family.json.path.JsonPath;
import io.meridian.engine.family.json.path.Positions;
import io.meridian.engine.family.json.path.Selection;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.option.ArgReader;
import io.meridian.engine.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;

/** The read-only JSON commands. */
public final class JsonReads {
    public static final List<Command> ALL = List.of(
            JSON.read("JSON.ARRINDEX", -4, key(1), "1.0.0", JsonReads::indexOf, CACHEABLE),
            JSON.read("JSON.ARRLEN", -2, key(1, RO), "1.0.0", JsonReads::arrayLength, CACHEABLE),
            JSON.container("JSON.DEBUG", "1.0.0"),
            JSON.local("JSON.DEBUG|HELP", 2, "1.0.0", JsonReads::debugHelp),
            JSON.read("JSON.DEBUG|MEMORY", -3, key(2, RO), "1.0.0", JsonReads::memory),
            JSON.read("JSON.GET", -2, key(1), "1.0.0", JsonReads::get, CACHEABLE),
            JSON.read("JSON.MGET", -3, keys(1, -2, 1, RO, ACCESS), "1.0.0", JsonReads::multiGet, CACHEABLE),
            JSON.read("JSON.OBJKEYS", -2, key(1), "1.0.0", JsonReads::names, CACHEABLE),
            JSON.read("JSON.OBJLEN", -2, key(1, RO), "1.0.0", JsonReads::objectLength, CACHEABLE),
            JSON.read("JSON.RESP", -2, key(1), "1.0.0", JsonReads::asReply, CACHEABLE),
            JSON.read("JSON.STRLEN", -2, key(1, RO), "1.0.0", JsonReads::stringLength, CACHEABLE),
            JSON.read("JSON.TYPE", -2, key(1, RO), "1.0.0", JsonReads::type, CACHEABLE));

    private static final Reply.Failure NO_FORMAT = new Reply.Failure("ERR FORMAT argument is not supported on RESP2");

    private JsonReads() {}

    private static Query get(Args args) {
        Bytes key = args.bytesAt(1);
        Bytes indent = Bytes.EMPTY;
        Bytes newline = Bytes.EMPTY;
        Bytes space = Bytes.EMPTY;
        // A parsed path takes many times its length, so of several only the texts are kept.
        List<Bytes> paths = new ArrayList<>();
        JsonPath last = JsonPath.ROOT;
        boolean areLegacy = true;
        ArgReader reader = new ArgReader(args, 2);
        while (reader.hasNext()) {
            if (reader.take("INDENT")) {
                indent = option(reader);
            } else if (reader.take("NEWLINE")) {
                newline = option(reader);
            } else if (reader.take("SPACE")) {
                space = option(reader);
            } else if (reader.take("FORMAT")) {
                throw new CommandException(NO_FORMAT);
            } else if (reader.take("NOESCAPE")) {
                // Ignored, as in RedisJSON: non-ASCII characters are never escaped.
            } else {
                paths.add(reader.next());
                last = Documents.path(paths.getLast());
                areLegacy &= last.isLegacy();
            }
        }
        JsonPath only = paths.size() > 1 ? null : last;
        boolean isLegacy = areLegacy;
        JsonText.Layout layout = new JsonText.Layout(indent, newline, space);
        return keys -> Documents.find(keys, key)
                .<Reply>map(document -> {
                    Selection selection = new Selection(keys, document);
                    JsonText text = new JsonText(layout).chargingTo(keys::expectMemory);
                    if (only == null) {
                        writeAll(text, selection, paths, isLegacy);
                    } else {
                        write(text, selection, only, isLegacy);
                    }
                    return new Reply.Bulk(text.take());
                })
                .orElse(Reply.NIL);
    }

    private static Bytes option(ArgReader reader) {
        if (!reader.hasNext()) {
            throw new CommandException(Errors.wrongArity("JSON.GET"));
        }
        return Documents.checked(reader.next());
    }

    /** Serializes an object keyed by path. */
    private static void writeAll(JsonText text, Selection selection, List<Bytes> paths, boolean isLegacy) {
        TreeSet<Bytes> seen = new TreeSet<>();
        text.begin('{');
        for (Bytes path : paths) {
            if (seen.add(path)) {
                text.next(seen.size() == 1);
                text.name(path);
                write(text, selection, Documents.path(path), isLegacy);
            }
        }
        text.end('}', false);
    }

    /** Serializes one value for a legacy path, or an array for JSONPath. */
    private static void write(JsonText text, Selection selection, JsonPath path, boolean isLegacy) {
        if (isLegacy) {
            Json value = first(selection, path);
            selection.chargeReply(value);
            text.value(value);
        } else {
            List<Json> values = selection.values(path);
            for (Json value : values) {
                selection.chargeReply(value);
            }
            text.array(values);
        }
    }

    private static Json first(Selection selection, JsonPath path) {
        Json first = selection.first(path);
        if (first == null) {
            throw new CommandException(Documents.NO_PATH);
        }
        return first;
    }

    /** JSON.MGET. A key that is missing or has the wrong type yields nil, and does not fail the command. */
    private static Query multiGet(Args args) {
        List<Bytes> names = args.bytesFrom(1).subList(0, args.count() - 2);
        JsonPath path = Documents.path(args, args.count() - 1);
        return keys -> {
            JsonText text = new JsonText(JsonText.Layout.COMPACT).chargingTo(keys::expectMemory);
            Selection.StepCounter steps = new Selection.StepCounter(keys);
            List<Reply> replies = new ArrayList<>(names.size());
            for (Bytes name : names) {
                Optional<Value> value = keys.find(name);
                Reply reply = Reply.NIL;
                if (value.isPresent() && value.get() instanceof JsonValue document) {
                    Selection selection = new Selection(document, steps);
                    if (!path.isLegacy() || selection.first(path) != null) {
                        write(text, selection, path, path.isLegacy());
                        reply = new Reply.Bulk(text.take());
                    }
                }
                replies.add(reply);
            }
            return new Reply.Array(replies);
        };
    }

    /** JSON.TYPE. RESP3 wraps the reply in one more array. */
    private static Query type(Args args) {
        Bytes key = args.bytesAt(1);
        JsonPath path = Documents.path(args, 2);
        return keys -> {
            Optional<JsonValue> document = Documents.find(keys, key);
            Reply type = Reply.NIL;
            if (document.isPresent()) {
                Selection selection = new Selection(keys, document.get());
                if (path.isLegacy()) {
                    Json first = selection.first(path);
                    type = first == null
                            ? Reply.NIL
                            : Reply.Bulk.of(first.kind().text());
                } else {
                    type = each(
                            selection.values(path),
                            value -> Reply.Bulk.of(value.kind().text()));
                }
            }
            return new Reply.ByProtocol(type, new Reply.Array(List.of(type)));
        };
    }

    private static Reply each(List<Json> values, Function<Json, Reply> answer) {
        return new Reply.Array(values.stream().map(answer).toList());
    }

    private static Query stringLength(Args args) {
        Bytes key = args.bytesAt(1);
        JsonPath path = Documents.path(args, 2);
        return keys -> {
            if (!path.isLegacy()) {
                Selection selection = new Selection(keys, Documents.require(keys, key));
                return each(selection.values(path), value -> lengthIf(value, Json.Kind.STRING));
            }
            Optional<JsonValue> document = Documents.find(keys, key);
            if (document.isEmpty()) {
                return Reply.NIL;
            }
            Json value = first(new Selection(keys, document.get()), path);
            if (value.kind() != Json.Kind.STRING) {
                throw Documents.expected("string");
            }
            return lengthIf(value, Json.Kind.STRING);
        };
    }

    private static Reply lengthIf(Json value, Json.Kind kind) {
        if (value.kind() != kind) {
            return Reply.NIL;
        }
        return Reply.Int.of(kind == Json.Kind.STRING ? value.scalar().text().length() : value.size());
    }

    private static Query arrayLength(Args args) {
        Bytes key = args.bytesAt(1);
        JsonPath path = Documents.path(args, 2);
        return keys -> {
            if (!path.isLegacy()) {
                Selection selection = new Selection(keys, Documents.require(keys, key));
                return each(selection.values(path), value -> lengthIf(value, Json.Kind.ARRAY));
            }
            Optional<JsonValue> document = Documents.find(keys, key);
            if (document.isEmpty()) {
                return Reply.NIL;
            }
            Json value = first(new Selection(keys, document.get()), path);
            if (value.kind() != Json.Kind.ARRAY) {
                throw Documents.noPathOr("not an array");
            }
            return lengthIf(value, Json.Kind.ARRAY);
        };
    }

    private static Query objectLength(Args args) {
        Bytes key = args.bytesAt(1);
        JsonPath path = Documents.path(args, 2);
        return keys -> {
            Optional<JsonValue> document = Documents.find(keys, key);
            if (!path.isLegacy()) {
                JsonValue found = document.orElseThrow(() -> Documents.noPathOr("not an object"));
                return each(new Selection(keys, found).values(path), value -> lengthIf(value, Json.Kind.OBJECT));
            }
            Json value = document.map(found -> new Selection(keys, found).first(path))
                    .orElse(null);
            if (value != null && value.kind() != Json.Kind.OBJECT) {
                throw Documents.expected("object");
            }
            return value == null ? Reply.NIL : lengthIf(value, Json.Kind.OBJECT);
        };
    }

    private static Query names(Args args) {
        Bytes key = args.bytesAt(1);
        JsonPath path = Documents.path(args, 2);
        return keys -> {
            if (!path.isLegacy()) {
                List<Json> values = new Selection(keys, Documents.require(keys, key)).values(path);
                checkNames(keys, values.stream().mapToLong(JsonReads::nameCount).sum());
                ReplyLimit limit = new ReplyLimit(keys);
                return each(values, value -> value.kind() == Json.Kind.OBJECT ? namesOf(value, limit) : Reply.NIL);
            }
            Json value = Documents.find(keys, key)
                    .map(document -> new Selection(keys, document).first(path))
                    .orElse(null);
            if (value != null && value.kind() != Json.Kind.OBJECT) {
                throw Documents.noPathOr("not an object");
            }
            checkNames(keys, value == null ? 0 : nameCount(value));
            return value == null ? Reply.NIL : namesOf(value, new ReplyLimit(keys));
        };
    }

    private static void checkNames(KeyspaceView keys, long count) {
        Reply.checkItems(count);
        keys.chargeWork(count);
    }

    private static long nameCount(Json value) {
        return value.kind() == Json.Kind.OBJECT ? value.size() : 0;
    }

    /** Limits the size of a reply built from parts of a document; a path may match the same long value many times. */
    private static final class ReplyLimit {
        private final KeyspaceView keys;
        private long items;
        private long bytes;

        ReplyLimit(KeyspaceView keys) {
            this.keys = keys;
        }

        void item() {
            Reply.checkItems(++items);
            keys.expectMemory(Reply.ITEM_BYTES);
        }

        Reply text(Bytes text) {
            bytes += text.length();
            Reply.checkBytes(bytes);
            return new Reply.Bulk(text);
        }
    }

    private static Reply namesOf(Json object, ReplyLimit limit) {
        List<Reply> names = new ArrayList<>(object.size());
        object.forEachChild((name, _) -> names.add(limit.text(java.util.Objects.requireNonNull(name))));
        return new Reply.Array(names);
    }

    private static Query indexOf(Args args) {
        Documents.checkCount(args, 4, 6, "JSON.ARRINDEX");
        Bytes key = args.bytesAt(1);
        JsonPath path = Documents.path(args, 2);
        long from = args.count() > 4 ? Documents.integer(args, 4) : 0;
        long to = args.count() > 5 ? Documents.integer(args, 5) : 0;
        Json wanted = Documents.value(args, 3);
        return keys -> {
            Selection selection = new Selection(
                    keys, Documents.find(keys, key).orElseThrow(() -> new CommandException(Documents.NO_PATH)));
            if (!path.isLegacy()) {
                return each(
                        selection.values(path),
                        value -> value.kind() == Json.Kind.ARRAY
                                ? Reply.Int.of(indexOf(selection, value, wanted, from, to))
                                : Reply.NIL);
            }
            Json array = first(selection, path);
            if (array.kind() != Json.Kind.ARRAY) {
                throw Documents.expected("array");
            }
            return Reply.Int.of(indexOf(selection, array, wanted, from, to));
        };
    }

    /** @param to exclusive; 0 means the end of the array */
    private static int indexOf(Selection selection, Json array, Json wanted, long from, long to) {
        int size = array.size();
        int first = Positions.element(from, size);
        long end = to == 0 ? size : to < 0 ? Math.max(0, size + to) : Math.min(to, size);
        int[] found = {-1};
        array.forEach(first, (position, child) -> {
            if (position < end && Comparison.areStrictlyEqual(selection, child, wanted)) {
                found[0] = position;
            }
            return position < end && found[0] < 0;
        });
        return found[0];
    }

    private static Query asReply(Args args) {
        Bytes key = args.bytesAt(1);
        JsonPath path = Documents.path(args, 2);
        return keys -> {
            Optional<JsonValue> document = Documents.find(keys, key);
            if (document.isEmpty()) {
                return Reply.NIL;
            }
            Selection selection = new Selection(keys, document.get());
            ReplyLimit limit = new ReplyLimit(keys);
            return path.isLegacy()
                    ? replyOf(selection, first(selection, path), limit)
                    : each(selection.values(path), value -> replyOf(selection, value, limit));
        };
    }

    private static Reply replyOf(Selection selection, Json value, ReplyLimit limit) {
        limit.item();
        selection.count(1);
        return switch (value.kind()) {
            case NULL -> Reply.NIL;
            case BOOLEAN -> new Reply.Status(value.scalar().booleanValue() ? "true" : "false");
            case INTEGER ->
                value.scalar().isLong()
                        ? Reply.Int.of(value.scalar().integer())
                        : new Reply.Real(value.scalar().number());
            case NUMBER -> new Reply.Real(value.scalar().number());
            case STRING -> limit.text(value.scalar().text());
            case ARRAY, OBJECT -> {
                List<Reply> children = new ArrayList<>();
                children.add(new Reply.Status(value.kind() == Json.Kind.ARRAY ? "[" : "{"));
                value.forEachChild((name, child) -> {
                    if (name != null) {
                        limit.item();
                        children.add(limit.text(name));
                    }
                    return children.add(replyOf(selection, child, limit));
                });
                yield new Reply.Array(children);
            }
        };
    }

    private static Query memory(Args args) {
        Bytes key = args.bytesAt(2);
        JsonPath path = Documents.path(args, 3);
        return keys -> {
            Optional<JsonValue> document = Documents.find(keys, key);
            if (document.isEmpty()) {
                return path.isLegacy() ? Reply.ZERO : Reply.EMPTY_ARRAY;
            }
            Selection selection = new Selection(keys, document.get());
            return path.isLegacy()
                    ? Reply.Int.of(first(selection, path).bytes())
                    : each(selection.values(path), value -> Reply.Int.of(value.bytes()));
        };
    }

    private static Exchange debugHelp(Args args) {
        return session -> Help.of(
                "JSON.DEBUG",
                "MEMORY <key> [<path>]",
                "    Return the approximate memory usage of the matched values, in bytes.");
    }
}
