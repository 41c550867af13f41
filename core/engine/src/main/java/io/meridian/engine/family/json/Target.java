// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.json;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Reply;
import io.meridian.engine.family.json.document.Edits;
import io.meridian.engine.family.json.document.Json;
import io.meridian.engine.family.json.document.JsonParser;
import io.meridian.engine.family.json.document.JsonValue;
import io.meridian.engine.family.json.path.JsonPath;
import io.meridian.engine.family.json.path.Selection;
import io.meridian.engine.keyspace.Keyspace;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The locations at which a path sets a value: the values that it matches or, if there are none, a new member in each
 * object that its parent path matches.
 *
 * @param matches the values to replace, or the parent objects
 * @param name the name of the new member; null if values are replaced
 */
record Target(List<Selection.Match> matches, @Nullable Bytes name) {
    private static final Reply.Failure NOT_STATIC = new Reply.Failure("ERR wrong static path");
    private static final Reply.Failure NO_MEMBER = new Reply.Failure("ERR path must end with object key to set");
    private static final Reply.Failure OUT_OF_RANGE = new Reply.Failure("ERR array index out of range");
    private static final Target NOWHERE = new Target(List.of(), null);

    /** The condition for setting a value. */
    enum Condition {
        ALWAYS,
        /** NX: only if the path matches nothing. */
        MISSING,
        /** XX: only if the path matches a value. */
        EXISTING
    }

    /** @param steps the command's step counter */
    static Target of(JsonValue document, JsonPath path, Condition condition, Selection.StepCounter steps) {
        Selection selection = new Selection(document, steps);
        List<Selection.Match> matches = selection.matches(path);
        if (!matches.isEmpty() && condition != Condition.MISSING) {
            return new Target(matches, null);
        }
        if (condition == Condition.EXISTING) {
            return NOWHERE;
        }
        if (!path.isStatic()) {
            throw new CommandException(NOT_STATIC);
        }
        if (path.steps().isEmpty()) {
            throw new CommandException(NO_MEMBER);
        }
        if (!matches.isEmpty()) {
            return NOWHERE;
        }
        if (!(path.steps().getLast() instanceof JsonPath.Names(List<Bytes> names))) {
            throw new CommandException(OUT_OF_RANGE);
        }
        List<Selection.Match> objects = selection.matches(path.parent()).stream()
                .filter(match -> match.value().kind() == Json.Kind.OBJECT)
                .toList();
        return new Target(objects, names.getFirst());
    }

    /** Sets a value, whose memory has been reserved, at these locations. Returns whether there were any. */
    boolean set(Keyspace keys, Bytes key, JsonParser.Parsed value) {
        return change(keys, key, value, false);
    }

    /** Merges a patch into the values at these locations. A new member gets the patch unchanged. */
    boolean merge(Keyspace keys, Bytes key, JsonParser.Parsed patch) {
        return change(keys, key, patch, true);
    }

    /**
     * Returns the memory needed beyond one copy of the value. Rejects the command if the result would be nested too
     * deeply.
     */
    long check(JsonParser.Parsed value) {
        for (Selection.Match match : matches) {
            if (match.location().depth() + (name == null ? 0 : 1) + value.depth() > Json.DEPTH_MAX) {
                throw new CommandException(Documents.TOO_DEEP);
            }
        }
        return Documents.extraBytes(matches.size(), value.value().bytes());
    }

    private boolean change(Keyspace keys, Bytes key, JsonParser.Parsed value, boolean merges) {
        if (matches.isEmpty()) {
            return false;
        }
        JsonValue document = keys.findToChange(key, JsonValue.class).orElseThrow();
        Edits edits = new Edits(document.hash());
        Copies copies = new Copies(value.value());
        Json newRoot;
        if (name != null) {
            Bytes added = name;
            newRoot = Changes.atEach(
                    edits, document.root(), matches, (old, _) -> edits.withMember(old, added, copies.next()));
        } else if (merges) {
            Merge merge = new Merge(document.hash());
            newRoot = Changes.atEach(edits, document.root(), matches, (old, _) -> merge.merged(old, value.value()));
        } else {
            newRoot = Changes.atOutermost(edits, document.root(), matches, (_, _) -> copies.next());
        }
        document.root(Objects.requireNonNull(newRoot));
        keys.changed(key);
        return true;
    }
}
