// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.redis.aggregate;

import io.meridian.engine.Bytes;
import io.meridian.engine.family.search.expression.Datum;
import io.meridian.index.search.QueryBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/** A running GROUPBY. A row whose property is a list joins the group of each element. Groups leave in order. */
final class Grouping implements Sink {
    /** The heap of a reducer's state before it keeps any values. */
    private static final int STATE_BYTES = 128;

    private final List<Bytes> keys;
    private final List<Reducer> reducers;
    private final QueryBudget budget;
    private final LongConsumer passing;
    private final Sink next;
    private final TreeMap<Datum, List<Accumulator>> groups = new TreeMap<>();

    Grouping(List<Bytes> keys, List<Reducer> reducers, QueryBudget budget, Sink next) {
        this.keys = keys;
        this.reducers = reducers;
        this.budget = budget;
        this.passing = budget.newPeak();
        this.next = next;
    }

    @Override
    public boolean accept(Row row) {
        add(row, new ArrayList<>());
        return true;
    }

    private void add(Row row, List<Datum> chosen) {
        if (chosen.size() == keys.size()) {
            groups.computeIfAbsent(new Datum.Many(List.copyOf(chosen)), this::newGroup)
                    .forEach(state -> state.add(row));
            return;
        }
        Datum value = row.property(keys.get(chosen.size()));
        List<Datum> choices = !(value instanceof Datum.Many)
                ? List.of(value)
                : value.items().isEmpty() ? List.of(Datum.Null.VALUE) : value.items();
        for (Datum choice : choices) {
            budget.checkDeadline();
            chosen.add(choice);
            add(row, chosen);
            chosen.removeLast();
        }
    }

    private List<Accumulator> newGroup(Datum key) {
        budget.chargeResults(bytesOf(key));
        return reducers.stream().map(reducer -> reducer.start().apply(budget)).toList();
    }

    private long bytesOf(Datum key) {
        return key.memoryBytes() + (long) STATE_BYTES * reducers.size();
    }

    @Override
    public void flush() {
        for (boolean isWanted = true; isWanted && !groups.isEmpty(); ) {
            budget.checkDeadline();
            Map.Entry<Datum, List<Accumulator>> group = groups.pollFirstEntry();
            budget.chargeResults(-bytesOf(group.getKey()));
            Row row = new Row(budget, passing);
            for (int i = 0; i < keys.size(); i++) {
                row.put(keys.get(i), group.getKey().items().get(i));
            }
            for (int i = 0; i < reducers.size(); i++) {
                row.put(reducers.get(i).name(), group.getValue().get(i).result());
            }
            isWanted = next.accept(row);
        }
    }
}
