// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.redis.aggregate;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.family.search.expression.Datum;
import io.meridian.engine.family.search.expression.Expression;
import io.meridian.index.redis.query.Matches;
import io.meridian.index.search.Hit;
import io.meridian.index.search.QueryBudget;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** The properties of a document or a group on their way through a pipeline. */
final class Row implements Expression.Scope {
    /** Limit (search): Properties or reducers of a step, and loaded fields | {PROPERTIES_MAX} | Refused */
    private static final int PROPERTIES_MAX = 256;

    /** Limit (search): Words that {@code matched_terms} returns | {MATCHED_TERMS_MAX} | The rest is left out */
    private static final int MATCHED_TERMS_MAX = 1_000;

    private static final int ROW_BYTES = 160;

    private final Map<Bytes, Datum> values = new LinkedHashMap<>();
    private final QueryBudget budget;
    private final LongConsumer growth;
    private final @Nullable Hit hit;
    private final @Nullable Matches matches;
    private long bytes = ROW_BYTES;
    private long heldBytes;

    /** The row of a group; {@code growth} receives its size. */
    Row(QueryBudget budget, LongConsumer growth) {
        this.budget = budget;
        this.growth = growth;
        this.hit = null;
        this.matches = null;
    }

    /** The row of a document. */
    Row(Hit hit, Matches matches, LongConsumer growth) {
        this.budget = hit.snapshot().budget();
        this.growth = growth;
        this.hit = hit;
        this.matches = matches;
    }

    static void checkProperties(int count) {
        if (count > PROPERTIES_MAX) {
            throw CommandException.limit("ERR a step can have at most " + PROPERTIES_MAX + " properties or reducers");
        }
    }

    @Override
    public Datum property(Bytes name) {
        budget.checkDeadline();
        return values.getOrDefault(name, Datum.Null.VALUE);
    }

    @Override
    public void hold(long more) {
        heldBytes += more;
        growth.accept(bytes + heldBytes);
    }

    @Override
    public List<Datum> matchedTerms() {
        return hit == null || matches == null ? List.of() : matches.matchedWords(hit, MATCHED_TERMS_MAX);
    }

    /** The document's key, even if it is not loaded; null for a group. */
    Datum key() {
        return hit == null ? Datum.Null.VALUE : new Datum.Text(hit.id());
    }

    /** Throws if the row alone grows beyond what a query may keep. */
    void put(Bytes name, Datum value) {
        Datum replaced = values.put(name, value);
        bytes += value.memoryBytes() + (replaced == null ? name.length() : -replaced.memoryBytes());
        QueryBudget.checkResults(bytes);
        growth.accept(bytes);
    }

    long memoryBytes() {
        return bytes;
    }

    Set<Bytes> names() {
        return values.keySet();
    }

    /** The properties of these names that it has, as a record. */
    Datum record(Collection<Bytes> names) {
        List<Datum> items = new ArrayList<>();
        for (Bytes name : names) {
            Datum value = values.get(name);
            if (value != null) {
                items.add(new Datum.Text(name));
                items.add(value);
            }
        }
        return new Datum.Named(items);
    }
}
