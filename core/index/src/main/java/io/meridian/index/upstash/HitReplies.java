// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.upstash;

import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.family.json.document.Json;
import io.meridian.engine.family.json.document.JsonText;
import io.meridian.index.document.Content;
import io.meridian.index.search.Hit;
import io.meridian.index.search.QueryBudget;
import io.meridian.index.upstash.field.IndexedFields;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds the reply of one SEARCH.QUERY, within the limits of a reply. */
final class HitReplies {
    private static final Bytes ROOT = Bytes.of("$");
    private static final int ITEM_BYTES = 96;

    private final IndexedFields fields;
    private final QueryOptions options;
    private final Highlighter highlighter;
    private final QueryBudget budget;
    private long items;
    private long bytes;

    HitReplies(IndexedFields fields, QueryOptions options, Highlighter highlighter, QueryBudget budget) {
        this.budget = budget;
        this.fields = fields;
        this.options = options;
        this.highlighter = highlighter;
    }

    Reply of(Hit hit) {
        Reply id = bulk(hit.id());
        Reply score = new Reply.Real(hit.score());
        if (!options.hasContent) {
            return new Reply.Array(List.of(id, score));
        }
        hit.snapshot().checkDeadline();
        List<Reply> pairs = new ArrayList<>();
        Content content = fields.areJson() ? highlighter.inJson(hit.content()) : hit.content();
        if (options.selected.isEmpty() && fields.areJson()) {
            pairs.add(pair(ROOT, content.bytes()));
        } else if (options.selected.isEmpty()) {
            content.forEachField((name, value) -> pairs.add(pair(name, highlighter.inField(name, value))));
        }
        for (Bytes name : options.selected) {
            hit.snapshot().checkDeadline();
            Bytes value =
                    fields.areJson() ? textAt(content.json().root(), IndexedFields.pathOf(name)) : content.field(name);
            if (value != null) {
                // A copy, because a slice would keep the whole document.
                pairs.add(pair(name, (fields.areJson() ? value : highlighter.inField(name, value)).copy()));
            }
        }
        return new Reply.Array(List.of(id, score, new Reply.Array(pairs)));
    }

    /** A string as it is, and anything else as JSON. A path through an array gives an array. Null if it is missing. */
    private static @Nullable Bytes textAt(Json value, List<Bytes> path) {
        if (path.isEmpty()) {
            return value.kind() == Json.Kind.STRING ? value.scalar().text() : JsonText.of(value);
        }
        if (value.kind() != Json.Kind.ARRAY) {
            Json.Member member = value.member(path.getFirst());
            return member == null ? null : textAt(member.value(), path.subList(1, path.size()));
        }
        List<Json> found = new ArrayList<>();
        var _ = IndexedFields.visit(value, path, found::add);
        JsonText out = new JsonText(JsonText.Layout.COMPACT);
        out.array(found);
        return found.isEmpty() ? null : out.take();
    }

    private Reply pair(Bytes name, Bytes value) {
        return new Reply.Array(List.of(bulk(name), bulk(value)));
    }

    private Reply bulk(Bytes text) {
        bytes += text.length();
        Reply.checkBytes(bytes);
        Reply.checkItems(++items);
        budget.charge((long) ITEM_BYTES + text.length());
        return new Reply.Bulk(text);
    }
}
