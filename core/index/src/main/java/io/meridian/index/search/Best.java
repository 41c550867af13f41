// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.search;

import io.meridian.engine.family.search.expression.Datum;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.ToLongFunction;

/** Keeps the first items of an order, within a query's budget. */
public final class Best<T> {
    private final long count;
    private final Comparator<T> order;
    private final ToLongFunction<T> bytes;
    private final QueryBudget budget;
    private final PriorityQueue<T> lastFirst;

    public Best(long count, Comparator<T> order, ToLongFunction<T> bytes, QueryBudget budget) {
        this.count = count;
        this.order = order;
        this.bytes = bytes;
        this.budget = budget;
        this.lastFirst = new PriorityQueue<>(1, order.reversed());
    }

    /** Compares values in either direction, with the missing ones last. */
    public static int compare(Datum one, Datum other, boolean isDescending) {
        return isDescending && !one.isNull() && !other.isNull() ? other.compareTo(one) : one.compareTo(other);
    }

    /** False if an item would certainly be dropped, by an order that leaves some ties of the full one open. */
    public boolean mayKeep(T item, Comparator<T> coarse) {
        return lastFirst.size() < count || (count > 0 && coarse.compare(item, lastFirst.element()) <= 0);
    }

    public void offer(T item) {
        if (lastFirst.size() == count) {
            if (count == 0 || order.compare(item, lastFirst.element()) >= 0) {
                return;
            }
            budget.chargeResults(-bytes.applyAsLong(lastFirst.remove()));
        }
        budget.chargeResults(bytes.applyAsLong(item));
        lastFirst.add(item);
    }

    /** Removes the items, and returns them in order. They stay charged, but not as results. */
    public List<T> drain() {
        List<T> items = new ArrayList<>(lastFirst);
        lastFirst.clear();
        long kept = items.stream().mapToLong(bytes).sum();
        budget.chargeResults(-kept);
        budget.charge(kept);
        items.sort(order);
        return items;
    }
}
