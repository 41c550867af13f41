// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.json;

import static io.meridian.engine.command.Family.JSON;
import static io.meridian.engine.command.Flag.DENYOOM;
import static io.meridian.engine.command.KeyFlag.DELETE;
import static io.meridian.engine.command.KeyFlag.RW;
import static io.meridian.engine.command.KeyFlag.UPDATE;
import static io.meridian.engine.command.KeySpec.key;
import static io.meridian.engine.command.KeySpec.keys;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.EntryContext;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.SipHash;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Mutation;
import io.meridian.engine.family.json.document.Edits;
import io.meridian.engine.family.json.document.Json;
import io.meridian.engine.family.json.document.JsonParser;
import io.meridian.engine.family.json.document.JsonValue;
import io.meridian.engine.family.json.document.PackedJson;
import io.meridian.engine.family.json.path.JsonPath;
import io.meridian.engine.family.json.path.Selection;
import io.meridian.engine.keyspace.Keyspace;
import io.meridian.engine.notify.KeyEvent;
import io.meridian.engine.option.ArgReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * The commands that set, merge and delete JSON values.
 *
 * <p>Values are parsed when the command is applied. So the key is checked first, as in Redis, and each replica parses
 * the text only once. This is safe because the meaning of JSON text never changes between versions.
 */
public final class JsonWrites {
    public static final List<Command> ALL = List.of(
            JSON.write("JSON.CLEAR", -2, key(1, RW, DELETE), "2.0.0", JsonWrites::clear),
            JSON.write("JSON.DEL", -2, key(1, RW, DELETE), "1.0.0", JsonWrites::delete),
            JSON.write("JSON.FORGET", -2, key(1, RW, DELETE), "1.0.0", JsonWrites::delete)
                    .withEvent(KeyEvent.JSON_DEL),
            JSON.write("JSON.MERGE", -4, key(1, RW, UPDATE), "2.6.0", JsonWrites::merge, DENYOOM),
            JSON.write("JSON.MSET", -4, keys(1, -1, 3, RW, UPDATE), "2.6.0", JsonWrites::multiSet, DENYOOM),
            JSON.write("JSON.SET", -4, key(1, RW, UPDATE), "1.0.0", JsonWrites::set, DENYOOM));

    private static final Reply.Failure NOT_AT_ROOT = new Reply.Failure("ERR new objects must be created at the root");
    private static final Reply.Failure REPEATED_KEY_NOT_STATIC =
            Reply.Failure.limit("ERR a key that comes again must have a path that leads to one value at most");
    private static final Reply.Failure NO_FORMAT = new Reply.Failure("ERR wrong format");

    private JsonWrites() {}

    private static Mutation set(Args args) {
        Bytes key = args.bytesAt(1);
        JsonPath path = Documents.path(args, 2);
        Bytes text = Documents.text(args, 3);
        ArgReader options = new ArgReader(args, 4);
        Target.Condition when = Target.Condition.ALWAYS;
        NarrowFloats floats = NarrowFloats.NONE;
        while (options.hasNext()) {
            if (when == Target.Condition.ALWAYS && options.take("NX")) {
                when = Target.Condition.MISSING;
            } else if (when == Target.Condition.ALWAYS && options.take("XX")) {
                when = Target.Condition.EXISTING;
            } else if (options.take("FPHA")) {
                if (!options.hasNext()) {
                    throw new CommandException(Errors.wrongArity("JSON.SET"));
                }
                floats = NarrowFloats.named(options.next());
            } else {
                takeFormat(options);
            }
        }
        Target.Condition condition = when;
        NarrowFloats narrow = floats;
        return (keys, at) -> {
            Optional<JsonValue> document = Documents.find(keys, key);
            JsonParser.Parsed value = narrow.narrowed(parsed(document, text, at), hash(document, at));
            if (document.isEmpty()) {
                return condition == Target.Condition.EXISTING ? Reply.NIL : create(keys, at, key, path, value);
            }
            if (path.isRoot() && condition == Target.Condition.MISSING) {
                return Reply.NIL;
            }
            Target target = Target.of(document.get(), path, condition, new Selection.StepCounter(keys));
            Documents.reserve(keys, target.check(value));
            return okIf(target.set(keys, key, value));
        };
    }

    /** Parses the FORMAT option, which may only request JSON text. */
    private static void takeFormat(ArgReader options) {
        if (!options.take("FORMAT", 1)) {
            throw Errors.syntax();
        }
        Bytes format = options.next();
        if (!format.equals(Bytes.of("JSON")) && !format.equals(Bytes.of("STRING"))) {
            throw new CommandException(NO_FORMAT);
        }
    }

    private static SipHash hash(Optional<JsonValue> document, EntryContext at) {
        return document.map(JsonValue::hash).orElseGet(() -> SipHash.seeded(at.seed()));
    }

    private static JsonParser.Parsed parsed(Optional<JsonValue> document, Bytes text, EntryContext at) {
        return JsonParser.parse(text, hash(document, at));
    }

    private static Reply create(Keyspace keys, EntryContext at, Bytes key, JsonPath path, JsonParser.Parsed value) {
        if (!path.isRoot()) {
            throw new CommandException(NOT_AT_ROOT);
        }
        keys.put(key, new JsonValue(at.seed(), value.value()), Keyspace.NEVER);
        return Reply.OK;
    }

    private static Reply okIf(boolean isDone) {
        return isDone ? Reply.OK : Reply.NIL;
    }

    private static Mutation merge(Args args) {
        Bytes key = args.bytesAt(1);
        JsonPath path = Documents.path(args, 2);
        Bytes text = Documents.text(args, 3);
        ArgReader options = new ArgReader(args, 4);
        while (options.hasNext()) {
            takeFormat(options);
        }
        return (keys, at) -> {
            Optional<JsonValue> document = Documents.find(keys, key);
            JsonParser.Parsed patch = parsed(document, text, at);
            if (document.isEmpty()) {
                return create(keys, at, key, path, patch);
            }
            Selection.StepCounter steps = new Selection.StepCounter(keys);
            Target target = Target.of(document.get(), path, Target.Condition.ALWAYS, steps);
            target.matches().forEach(match -> steps.add(match.copySteps() + Merge.steps(patch)));
            Documents.reserve(keys, target.check(patch));
            return okIf(target.merge(keys, key, patch));
        };
    }

    /** One key, path and value of JSON.MSET. */
    private record Setting(Bytes key, Bytes pathText, Bytes text) {
        /** Parses it again, because the parsed paths of a long command take many times its length. */
        JsonPath path() {
            return Documents.path(pathText);
        }
    }

    /**
     * JSON.MSET. All values are validated before the first is set. If an earlier value changes what a later path
     * matches, the later one may set nothing. A repeated key must therefore use a static path: a path with several
     * matches might need more memory than was checked.
     */
    private static Mutation multiSet(Args args) {
        if (args.count() % 3 != 1) {
            throw new CommandException(Errors.wrongArity("JSON.MSET"));
        }
        List<Setting> settings = new ArrayList<>();
        TreeSet<Bytes> seen = new TreeSet<>();
        for (int i = 1; i < args.count(); i += 3) {
            JsonPath path = Documents.path(args, i + 1);
            Setting setting = new Setting(args.bytesAt(i), args.bytesAt(i + 1), Documents.text(args, i + 2));
            if (!seen.add(setting.key) && !path.isStatic()) {
                throw new CommandException(REPEATED_KEY_NOT_STATIC);
            }
            settings.add(setting);
        }
        return (keys, at) -> {
            List<JsonParser.Parsed> values = new ArrayList<>(settings.size());
            Selection.StepCounter checking = new Selection.StepCounter(keys);
            long extraBytes = 0;
            for (Setting setting : settings) {
                Optional<JsonValue> document = Documents.find(keys, setting.key);
                if (document.isEmpty() && !setting.path().isRoot()) {
                    throw new CommandException(NOT_AT_ROOT);
                }
                Optional<Target> target =
                        document.map(found -> Target.of(found, setting.path(), Target.Condition.ALWAYS, checking));
                JsonParser.Parsed value = parsed(document, setting.text, at);
                extraBytes += target.isEmpty() ? 0 : target.get().check(value);
                values.add(value);
            }
            Documents.reserve(keys, extraBytes);
            for (int i = 0; i < settings.size(); i++) {
                setOne(keys, at, settings.get(i), values.get(i));
            }
            return Reply.OK;
        };
    }

    private static void setOne(Keyspace keys, EntryContext at, Setting setting, JsonParser.Parsed value) {
        Optional<JsonValue> document = Documents.find(keys, setting.key);
        if (document.isEmpty()) {
            var _ = create(keys, at, setting.key, setting.path(), value);
            return;
        }
        try {
            Target target =
                    Target.of(document.get(), setting.path(), Target.Condition.ALWAYS, new Selection.StepCounter(keys));
            var _ = target.check(value);
            var _ = target.set(keys, setting.key, value);
        } catch (CommandException noLongerMatches) {
            // As in Redis, a value that passed validation but can no longer be set is skipped.
        }
    }

    private static Mutation delete(Args args) {
        Bytes key = args.bytesAt(1);
        JsonPath path = Documents.path(args, 2);
        return (keys, at) -> {
            Optional<JsonValue> found = Documents.find(keys, key);
            if (found.isEmpty()) {
                return Reply.ZERO;
            }
            if (path.isRoot()) {
                keys.remove(key, KeyEvent.JSON_DEL);
                return Reply.ONE;
            }
            List<Selection.Match> matches = new Selection(keys, found.get()).matches(path);
            if (matches.isEmpty()) {
                return Reply.ZERO;
            }
            JsonValue document = keys.findToChange(key, JsonValue.class).orElseThrow();
            int[] removed = {0};
            Json rest = Changes.atOutermost(new Edits(document.hash()), document.root(), matches, (_, _) -> {
                removed[0]++;
                return null;
            });
            if (rest != null) {
                // Set the root even if the key is about to be deleted, so that in-place changes are accounted for
                // first.
                document.root(rest);
                keys.changed(key);
            }
            if (rest == null || (rest.kind().isContainer() && rest.size() == 0)) {
                // A document that became empty has already sent its notification.
                keys.remove(key, rest == null ? KeyEvent.JSON_DEL : KeyEvent.NONE);
            }
            return Reply.Int.of(removed[0]);
        };
    }

    /**
     * JSON.CLEAR: empties arrays and objects, and sets numbers to 0. Values that are already empty or 0 are not
     * counted.
     */
    private static Mutation clear(Args args) {
        Documents.checkCount(args, 2, 3, "JSON.CLEAR");
        Bytes key = args.bytesAt(1);
        JsonPath path = Documents.path(args, 2);
        return (keys, at) -> {
            List<Selection.Match> matches = new Selection(keys, Documents.require(keys, key))
                    .matches(path).stream()
                            .filter(match -> isClearable(match.value()))
                            .toList();
            if (matches.isEmpty()) {
                return Reply.ZERO;
            }
            JsonValue document = keys.findToChange(key, JsonValue.class).orElseThrow();
            int[] cleared = {0};
            Json newRoot = Changes.atOutermost(new Edits(document.hash()), document.root(), matches, (old, _) -> {
                cleared[0]++;
                return switch (old.kind()) {
                    case ARRAY -> PackedJson.EMPTY_ARRAY;
                    case OBJECT -> PackedJson.EMPTY_OBJECT;
                    default -> PackedJson.of(0);
                };
            });
            document.root(java.util.Objects.requireNonNull(newRoot));
            keys.changed(key);
            return Reply.Int.of(cleared[0]);
        };
    }

    private static boolean isClearable(Json value) {
        return value.kind().isContainer()
                ? value.size() > 0
                : value.kind().isNumeric() && value.scalar().number() != 0;
    }
}
