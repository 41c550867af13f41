// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.redis.aggregate;

import io.meridian.engine.Bytes;
import io.meridian.engine.family.search.SearchArgs;
import io.meridian.engine.family.search.expression.Datum;
import io.meridian.index.redis.document.Fields;
import io.meridian.index.search.Best;
import io.meridian.index.search.QueryBudget;
import java.util.ArrayList;
import java.util.List;

/** The properties of a SORTBY. A row without a value comes last in both directions. */
record RowOrder(List<By> keys) {
    /** One property with its direction. */
    record By(Bytes name, boolean isDescending) {}

    /** Consumes properties and directions, up to the end or MAX. */
    static RowOrder parse(SearchArgs in) {
        List<By> keys = new ArrayList<>();
        while (in.hasNext() && !in.isAt("MAX")) {
            keys.add(new By(Fields.withoutAt(in.next()), !in.take("ASC") && in.take("DESC")));
            Row.checkProperties(keys.size());
        }
        return new RowOrder(keys);
    }

    /**
     * Something to sort, with its values for the properties.
     *
     * @param number breaks the last ties by the order of arrival
     */
    record Keyed<T>(T item, List<Datum> values, long number, long bytes) {}

    List<Bytes> names() {
        return keys.stream().map(By::name).toList();
    }

    <T> Best<Keyed<T>> best(long count, QueryBudget budget) {
        return new Best<>(count, this::compare, Keyed::bytes, budget);
    }

    private int compare(Keyed<?> one, Keyed<?> other) {
        for (int i = 0; i < one.values.size(); i++) {
            int order =
                    Best.compare(one.values.get(i), other.values.get(i), i < keys.size() && keys.get(i).isDescending);
            if (order != 0) {
                return order;
            }
        }
        return Long.compare(one.number, other.number);
    }

    <T> Keyed<T> keyed(T item, long itemBytes, Row row, long number) {
        List<Datum> values = new ArrayList<>(keys.size() + 1);
        keys.forEach(key -> values.add(row.property(key.name)));
        if (!keys.isEmpty()) {
            // Documents arrive in an order that merges change, which would shuffle ties between pages.
            values.add(row.key());
        }
        return new Keyed<>(item, values, number, itemBytes + new Datum.Many(values).memoryBytes());
    }
}
