// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.json;

import io.meridian.engine.Bytes;
import io.meridian.engine.family.json.document.Edits;
import io.meridian.engine.family.json.document.Json;
import io.meridian.engine.family.json.document.JsonValue;
import io.meridian.engine.family.json.document.PackedJson;
import io.meridian.engine.family.json.path.JsonPath;
import io.meridian.engine.family.json.path.PathParser;
import io.meridian.engine.family.json.path.Selection;
import io.meridian.engine.keyspace.GroupKeys;
import io.meridian.engine.keyspace.Keyspace;
import io.meridian.engine.keyspace.NumberedView;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Builds documents for tests in other packages. */
public final class JsonShape {
    private JsonShape() {}

    /** A document with this many strings: half in an array, and half in an object inside that array. */
    public static JsonValue of(int strings, IntFunction<String> string) {
        String members = IntStream.range(0, strings / 2)
                .mapToObj(i -> "\"" + i + "\":\"" + string.apply(i) + "\"")
                .collect(Collectors.joining(",", "{", "}"));
        String elements = IntStream.range(strings / 2, strings)
                .mapToObj(i -> "\"" + string.apply(i) + "\"")
                .collect(Collectors.joining(",", "[" + members + ",", "]"));
        return JsonValue.of(3, elements);
    }

    /** Changes, adds and removes some of the strings without notifying the keyspace. */
    public static void change(Keyspace keys, Bytes key, int i) {
        JsonValue document = keys.findToChange(key, JsonValue.class).orElseThrow();
        Edits edits = new Edits(document.hash());
        Selection selection = new Selection(keys, document);
        List<Selection.Match> matches = List.of(
                selection.matches(path("$[0]")).getFirst(),
                selection.matches(path("$[0].*")).get(i),
                selection.matches(path("$[" + (i + 1) + "]")).getFirst());
        Json now = Changes.atEach(edits, document.root(), matches, (old, match) -> switch (match) {
            case 0 -> edits.withMember(old, Bytes.of("new" + i), PackedJson.of(i));
            case 1 -> null;
            default -> PackedJson.of(Bytes.of("other"));
        });
        document.root(Objects.requireNonNull(now));
    }

    /** A selection on a document that is not stored at a key. */
    public static Selection selectionIn(JsonValue document) {
        return new Selection(NumberedView.forQuery(new GroupKeys(1), 0, 0, 0, 0, 0), document);
    }

    public static JsonPath path(String text) {
        return PathParser.parse(Bytes.of(text));
    }
}
