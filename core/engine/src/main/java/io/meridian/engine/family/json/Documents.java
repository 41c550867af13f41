// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.json;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.FailureKind;
import io.meridian.engine.Numbers;
import io.meridian.engine.Reply;
import io.meridian.engine.SipHash;
import io.meridian.engine.family.json.document.Json;
import io.meridian.engine.family.json.document.JsonParser;
import io.meridian.engine.family.json.document.JsonValue;
import io.meridian.engine.family.json.document.Utf8;
import io.meridian.engine.family.json.path.JsonPath;
import io.meridian.engine.keyspace.Keyspace;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.value.StringValue;
import io.meridian.engine.value.Value;
import java.util.Optional;

/** Code shared by the JSON commands: key lookup, argument parsing, and RedisJSON's error messages. */
final class Documents {
    static final Reply.Failure NO_PATH = new Reply.Failure("ERR Path does not exist");
    static final Reply.Failure TOO_DEEP = new Reply.Failure("ERR recursion limit exceeded");
    private static final Reply.Failure NO_KEY =
            new Reply.Failure("ERR could not perform this operation on a key that doesn't exist");
    private static final Reply.Failure WRONG_TYPE = new Reply.Failure("Existing key has wrong Redis type");
    private static final Reply.Failure NOT_UTF8 = new Reply.Failure("Couldn't parse as UTF-8 string");
    private static final Reply.Failure NOT_AN_INTEGER = new Reply.Failure("Couldn't parse as integer");
    private static final PathCache PATHS = new PathCache();

    private Documents() {}

    /** The document at a key. Rejects the command if the key has another type. */
    static Optional<JsonValue> find(KeyspaceView keys, Bytes key) {
        Optional<Value> value = keys.find(key);
        if (value.isPresent() && !(value.get() instanceof JsonValue)) {
            throw new CommandException(WRONG_TYPE);
        }
        return value.map(JsonValue.class::cast);
    }

    /** Like {@link #find}, but also rejects the command if the key is missing. */
    static JsonValue require(KeyspaceView keys, Bytes key) {
        return find(keys, key).orElseThrow(() -> new CommandException(NO_KEY));
    }

    static CommandException noPathOr(String what) {
        return new CommandException("ERR Path does not exist or " + what);
    }

    static CommandException expected(String what) {
        return new CommandException(FailureKind.WRONGTYPE.failure("wrong type of path value - expected " + what));
    }

    /** An argument that must be valid UTF-8. */
    static Bytes text(Args args, int index) {
        return checked(args.bytesAt(index));
    }

    /** Returns the bytes, or rejects the command if they are not valid UTF-8. */
    static Bytes checked(Bytes text) {
        if (!Utf8.isValid(text)) {
            throw new CommandException(NOT_UTF8);
        }
        return text;
    }

    /** Parses the path argument at an index. If it is absent, returns the root as a legacy path. */
    static JsonPath path(Args args, int index) {
        return index < args.count() ? path(args.bytesAt(index)) : JsonPath.ROOT;
    }

    static JsonPath path(Bytes arg) {
        return PATHS.of(arg);
    }

    static long integer(Args args, int index) {
        return Numbers.parseLong(args.array(), args.startAt(index), args.lengthAt(index), NOT_AN_INTEGER);
    }

    /**
     * Parses a value that will not be stored in a document. Its errors have an ERR prefix, which those for stored
     * values lack.
     */
    static Json value(Args args, int index) {
        try {
            Bytes text = text(args, index);
            // The seed is derived from the text, so that clients cannot craft colliding member names.
            long seed = SipHash.seeded(0).hash(text);
            return JsonParser.parse(text, SipHash.seeded(seed)).value();
        } catch (CommandException rejected) {
            throw new CommandException("ERR " + rejected.getMessage());
        }
    }

    /** The memory, beyond the command's own size, needed to store a value of this size at several locations. */
    static long extraBytes(int locations, long bytes) {
        return Math.max(0, locations - 1) * bytes;
    }

    /** Reserves this much memory beyond the command's own size, or rejects the command if it is too much. */
    static void reserve(Keyspace keys, long extraBytes) {
        if (extraBytes > StringValue.BYTES_MAX) {
            throw new CommandException(Errors.TOO_MANY_JSON_BYTES);
        }
        keys.reserve(extraBytes);
    }

    /** Rejects an argument count that the command's arity alone would allow. */
    static void checkCount(Args args, int min, int max, String name) {
        if (args.count() < min || args.count() > max) {
            throw new CommandException(Errors.wrongArity(name));
        }
    }
}
