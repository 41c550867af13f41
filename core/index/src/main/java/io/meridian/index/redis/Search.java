// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.redis;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Numbers;
import io.meridian.engine.Reply;
import io.meridian.engine.family.search.QueryContext;
import io.meridian.engine.family.search.SearchArgs;
import io.meridian.engine.family.search.expression.Datum;
import io.meridian.index.redis.document.Fields;
import io.meridian.index.redis.document.Found;
import io.meridian.index.redis.document.IndexField;
import io.meridian.index.redis.document.Selector;
import io.meridian.index.redis.query.Matches;
import io.meridian.index.redis.query.QueryOptions;
import io.meridian.index.redis.query.Window;
import io.meridian.index.search.Best;
import io.meridian.index.search.Hit;
import io.meridian.index.search.QueryBudget;
import io.meridian.index.search.Snapshot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.lucene.search.Explanation;
import org.jspecify.annotations.Nullable;

/** One run of FT.SEARCH. Hits that rank equally come in the order of their keys. */
final class Search {
    /** Limit (search): Fields after {@code RETURN} | {RETURNED_MAX} | Refused */
    private static final int RETURNED_MAX = 1_024;

    /** The heap of a hit or a field in a reply, without its text. */
    private static final int ITEM_BYTES = 128;

    /** The map of a hit, and its places in the lists of both protocols. */
    private static final int HIT_BYTES = 112;

    // The names in a hit's map, which all hits share.
    private static final Reply ID = Reply.Bulk.of("id");
    private static final Reply SCORE = Reply.Bulk.of("score");
    private static final Reply PAYLOAD = Reply.Bulk.of("payload");
    private static final Reply SORT_KEY = Reply.Bulk.of("sortkey");
    private static final Reply ATTRIBUTES = Reply.Bulk.of("extra_attributes");
    private static final Reply VALUES = Reply.Bulk.of("values");

    private final Fields fields;
    private final QueryOptions options;
    private final Matches matches;
    private final Excerpts excerpts = new Excerpts();
    private final QueryBudget budget;
    // Null for the whole document.
    private @Nullable List<Returned> returned;
    private @Nullable Bytes sortBy;
    private Window window = Window.DEFAULT;
    private boolean isDescending;
    private boolean hasContent = true;
    private boolean hasScores;
    private boolean explainsScores;
    private boolean hasPayloads;
    private boolean hasSortKeys;
    private int total;

    private record Returned(Bytes source, Bytes name, Optional<Selector> selector) {}

    private record Ranked(Hit hit, Datum key, Bytes id) {}

    Search(Fields fields, Args line, QueryContext context, Snapshot snapshot) throws IOException {
        this.fields = fields;
        this.budget = snapshot.budget();
        this.options = new QueryOptions(fields, context.dialect());
        for (SearchArgs in = SearchArgs.of(line, 3); in.hasNext(); ) {
            takeOption(in, context);
        }
        if (explainsScores && !hasScores) {
            throw new CommandException("EXPLAINSCORE must be accompanied with WITHSCORES");
        }
        this.matches = new Matches(line.bytesAt(2), options, snapshot);
        if (sortBy != null
                && fields.named(sortBy).isEmpty()
                && !matches.distanceNames().contains(sortBy)) {
            throw SearchArgs.error("Property `", sortBy, "` not loaded nor in schema");
        }
    }

    private void takeOption(SearchArgs in, QueryContext context) {
        if (in.take("NOCONTENT")) {
            hasContent = false;
        } else if (in.take("WITHSCORES")) {
            hasScores = true;
        } else if (in.take("EXPLAINSCORE")) {
            explainsScores = true;
        } else if (in.take("WITHPAYLOADS")) {
            hasPayloads = true;
        } else if (in.take("WITHSORTKEYS")) {
            hasSortKeys = true;
        } else if (in.take("LIMIT")) {
            window = Window.parse(in, context.hitsMax());
        } else if (in.take("SORTBY")) {
            sortBy = Fields.withoutAt(in.next());
            isDescending = !in.take("ASC") && in.take("DESC");
        } else if (in.take("RETURN")) {
            returned = returned(in.nextPart());
            hasContent &= !returned.isEmpty();
        } else if (!options.take(in) && !options.takeFilter(in) && !excerpts.take(in)) {
            throw in.unknown();
        }
    }

    private List<Returned> returned(SearchArgs in) {
        List<Returned> all = new ArrayList<>();
        while (in.hasNext()) {
            if (all.size() == RETURNED_MAX) {
                throw CommandException.limit("ERR RETURN takes at most " + RETURNED_MAX + " fields");
            }
            Bytes source = in.next();
            all.add(new Returned(source, in.take("AS") ? in.next() : source, fields.selector(source)));
        }
        return all;
    }

    Reply reply() throws IOException {
        List<Reply> flat = new ArrayList<>();
        List<Reply> results = new ArrayList<>();
        for (Ranked ranked : window.of(rank())) {
            ranked.hit.snapshot().checkDeadline();
            budget.charge(HIT_BYTES);
            List<Reply> pairs = describe(ranked);
            for (int i = 1; i < pairs.size(); i += 2) {
                flat.add(pairs.get(i));
            }
            pairs.addAll(List.of(VALUES, Reply.EMPTY_ARRAY));
            results.add(new Reply.Pairs(List.copyOf(pairs)));
        }
        return Replies.results(total, flat, results);
    }

    private List<Ranked> rank() throws IOException {
        if (window.count() == 0) {
            total = matches.count();
            return List.of();
        }
        Best<Ranked> best = new Best<>(
                window.end(),
                Comparator.<Ranked, Datum>comparing(Ranked::key, (one, other) -> Best.compare(one, other, isDescending))
                        .thenComparing(Ranked::id),
                ranked -> ITEM_BYTES + ranked.key.memoryBytes() + ranked.id.length(),
                budget);
        matches.forEach(hasScores || (sortBy == null && !matches.isKnn()), hit -> {
            best.offer(new Ranked(hit, keyOf(hit), hit.id()));
            total++;
            return true;
        });
        return best.drain();
    }

    private Datum keyOf(Hit hit) throws IOException {
        if (sortBy == null) {
            return new Datum.Real(matches.isKnn() ? total : -hit.score());
        }
        Optional<IndexField> field = fields.named(sortBy);
        return field.isPresent() ? new Found(hit).sortKey(field.get()) : matches.distance(sortBy, hit);
    }

    /** The names and values of a hit in RESP3, which has only the values in RESP2. */
    private List<Reply> describe(Ranked ranked) throws IOException {
        Found found = new Found(ranked.hit);
        List<Reply> pairs = new ArrayList<>(List.of(ID, charged(ranked.id)));
        if (hasScores) {
            Reply score = new Reply.Real(ranked.hit.score());
            Reply explained =
                    explainsScores ? Replies.list(List.of(score, explained(matches.explain(ranked.hit)))) : score;
            pairs.addAll(List.of(SCORE, explained));
        }
        if (hasPayloads) {
            Bytes payload = fields.payloadOf(found.content());
            pairs.addAll(List.of(PAYLOAD, payload == null ? Reply.NIL : charged(payload)));
        }
        if (hasSortKeys) {
            pairs.addAll(List.of(SORT_KEY, sortKey(ranked.key)));
        }
        if (hasContent) {
            pairs.addAll(List.of(ATTRIBUTES, content(found)));
        }
        return pairs;
    }

    private Reply sortKey(Datum key) {
        if (sortBy == null || key.isNull()) {
            return Reply.NIL;
        }
        return charged(Bytes.of(
                key instanceof Datum.Real(double number) ? "#" + Numbers.formatLong(number) : "$" + key.text()));
    }

    private Reply explained(Explanation explanation) {
        Reply line = charged(Bytes.of(explanation.getValue() + " = " + explanation.getDescription()));
        List<Reply> details =
                Stream.of(explanation.getDetails()).map(this::explained).toList();
        return details.isEmpty() ? line : Replies.list(List.of(line, new Reply.Array(details)));
    }

    private Reply content(Found found) throws IOException {
        Map<Bytes, Reply> shown = new LinkedHashMap<>();
        if (returned != null) {
            for (Returned one : returned) {
                show(shown, found, one);
            }
        } else {
            for (Bytes name : matches.distanceNames()) {
                show(shown, found, new Returned(name, name, Optional.empty()));
            }
            if (sortBy != null) {
                show(shown, found, new Returned(sortBy, sortBy, fields.selector(sortBy)));
            }
            fields.forEachShown(
                    found.content(),
                    options.dialect(),
                    (name, text) -> shown.computeIfAbsent(name.copy(), _ -> charged(excerpt(found, name, text))));
        }
        List<Reply> pairs = new ArrayList<>();
        shown.forEach((name, value) -> pairs.addAll(List.of(charged(name), value)));
        return new Reply.Pairs(pairs);
    }

    private void show(Map<Bytes, Reply> shown, Found found, Returned one) throws IOException {
        found.hit().snapshot().checkDeadline();
        if (matches.distanceNames().contains(one.source)) {
            Datum distance = matches.distance(one.source, found.hit());
            if (!distance.isNull()) {
                shown.put(one.name, charged(distance.text()));
            }
        } else {
            one.selector
                    .map(selector -> selector.text(found.content(), options.dialect()))
                    .ifPresent(text -> shown.put(one.name, charged(excerpt(found, one.source, text))));
        }
    }

    /** Applies HIGHLIGHT and SUMMARIZE to the text of the field with this name or identifier. */
    private Bytes excerpt(Found found, Bytes source, Bytes text) {
        for (IndexField field : fields.texts()) {
            if (excerpts.changes(field)
                    && (field.name().equals(source)
                            || field.selector().identifier().equals(source))) {
                return excerpts.of(field, text, matches.soughtIn(field, found.content()), budget);
            }
        }
        return text;
    }

    /** A slice is copied, so that the reply does not keep its whole document. */
    private Reply charged(Bytes text) {
        budget.chargeResults((long) ITEM_BYTES + text.length());
        return new Reply.Bulk(text.length() == text.array().length ? text : text.copy());
    }
}
