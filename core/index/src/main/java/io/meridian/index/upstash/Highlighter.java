// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.upstash;

import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.family.json.document.Json;
import io.meridian.engine.family.json.document.JsonText;
import io.meridian.engine.family.json.document.PackedJson;
import io.meridian.index.document.Content;
import io.meridian.index.search.Snapshot;
import io.meridian.index.upstash.field.IndexedField;
import io.meridian.index.upstash.field.IndexedFields;
import io.meridian.index.upstash.field.Words;
import io.meridian.index.upstash.filter.Retrieval;
import java.util.BitSet;
import java.util.List;
import java.util.Set;

/** Puts tags around the words that a filter looks for, in a copy of a document. One instance serves one query. */
final class Highlighter {
    /** A character of a tag in the growing text, and in the copies that are made of that. */
    private static final int TAG_CHAR_BYTES = 6;

    private final QueryOptions options;
    private final Retrieval retrieval;
    private final Snapshot snapshot;
    private final List<Target> targets;
    private long tagBytes;

    /** A field to highlight, and the part of its path that is still to be followed. */
    private record Target(IndexedField field, List<Bytes> path) {}

    Highlighter(QueryOptions options, Retrieval retrieval, Snapshot snapshot) {
        this.options = options;
        this.retrieval = retrieval;
        this.snapshot = snapshot;
        this.targets = options.highlighted.stream()
                .filter(field -> !retrieval.soughtIn(field).isEmpty())
                .map(field ->
                        new Target(field, IndexedFields.pathOf(field.declared().source())))
                .toList();
    }

    Content inJson(Content document) {
        return targets.isEmpty() ? document : new Content(textOf(document.json().root(), targets));
    }

    /** The value of a field of a hash or an entry. */
    Bytes inField(Bytes name, Bytes value) {
        List<Target> here = targets.stream()
                .filter(target -> target.field.declared().source().equals(name))
                .map(target -> new Target(target.field, List.of()))
                .toList();
        if (here.isEmpty()) {
            return value;
        }
        Json json = IndexedFields.jsonOf(value, here.getFirst().field);
        return json.kind() == Json.Kind.ARRAY ? textOf(json, here) : marked(value, here);
    }

    private Bytes textOf(Json value, List<Target> wanted) {
        JsonText out = new JsonText(JsonText.Layout.COMPACT);
        write(value, wanted, out);
        return out.take();
    }

    private void write(Json value, List<Target> wanted, JsonText out) {
        if (wanted.isEmpty() || !value.kind().isContainer()) {
            boolean isMarked = !wanted.isEmpty() && value.kind() == Json.Kind.STRING;
            out.value(isMarked ? PackedJson.of(marked(value.scalar().text(), wanted)) : value);
            return;
        }
        boolean isArray = value.kind() == Json.Kind.ARRAY;
        out.begin(isArray ? '[' : '{');
        int[] written = {0};
        value.forEachChild((name, child) -> {
            snapshot.checkDeadline();
            out.next(written[0]++ == 0);
            if (name != null) {
                out.name(name);
            }
            write(child, name == null ? wanted : below(wanted, name), out);
            return true;
        });
        out.end(isArray ? ']' : '}', written[0] == 0);
    }

    private static List<Target> below(List<Target> wanted, Bytes name) {
        return wanted.stream()
                .filter(target ->
                        !target.path.isEmpty() && target.path.getFirst().equals(name))
                .map(target -> new Target(target.field, target.path.subList(1, target.path.size())))
                .toList();
    }

    private Bytes marked(Bytes value, List<Target> wanted) {
        String text = value.toString();
        BitSet marks = new BitSet();
        for (Target target : wanted) {
            Set<String> sought = retrieval.soughtIn(target.field);
            for (Words words = target.field.words(text); target.path.isEmpty() && words.next(); ) {
                snapshot.checkDeadline();
                if (sought.contains(words.word())) {
                    marks.set(words.start(), words.end());
                }
            }
        }
        if (marks.isEmpty()) {
            return value;
        }
        StringBuilder out = new StringBuilder();
        int end = 0;
        for (int start = marks.nextSetBit(0); start >= 0; start = marks.nextSetBit(end)) {
            tagBytes += options.openingTag.length() + options.closingTag.length();
            Reply.checkBytes(tagBytes);
            snapshot.budget()
                    .charge((long) TAG_CHAR_BYTES * (options.openingTag.length() + options.closingTag.length()));
            out.append(text, end, start).append(options.openingTag);
            end = marks.nextClearBit(start);
            out.append(text, start, end).append(options.closingTag);
        }
        return Bytes.of(out.append(text, end, text.length()).toString());
    }
}
