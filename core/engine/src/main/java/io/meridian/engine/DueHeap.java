// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/** A binary min-heap of items by the time at which they are due, which can change. Not thread-safe. */
public final class DueHeap<T extends DueHeap.Item> {
    /** The time of an item that is in no heap. */
    public static final long NEVER = Long.MAX_VALUE;

    private final List<T> heap = new ArrayList<>();

    /** Something that is in at most one heap, and knows its position there. */
    public static class Item {
        long dueMillis = NEVER;
        int position;

        public final long dueMillis() {
            return dueMillis;
        }
    }

    /** Adds or moves an item; {@link #NEVER} removes it. */
    public void schedule(T item, long dueMillis) {
        if (dueMillis == item.dueMillis) {
            return;
        }
        if (item.dueMillis == NEVER) {
            item.position = heap.size();
            heap.add(item);
        }
        item.dueMillis = dueMillis;
        T moved = dueMillis == NEVER ? heap.removeLast() : item;
        if (item.position < heap.size()) {
            sift(moved, item.position);
        }
    }

    private void sift(T item, int from) {
        int at = from;
        while (at > 0 && heap.get((at - 1) / 2).dueMillis > item.dueMillis) {
            place(heap.get((at - 1) / 2), at);
            at = (at - 1) / 2;
        }
        for (int child = 2 * at + 1; child < heap.size(); child = 2 * at + 1) {
            if (child + 1 < heap.size() && heap.get(child + 1).dueMillis < heap.get(child).dueMillis) {
                child++;
            }
            if (heap.get(child).dueMillis >= item.dueMillis) {
                break;
            }
            place(heap.get(child), at);
            at = child;
        }
        place(item, at);
    }

    private void place(T item, int position) {
        heap.set(position, item);
        item.position = position;
    }

    public int size() {
        return heap.size();
    }

    /** The item at a position below {@link #size}; positions change with every {@link #schedule}. */
    public T at(int position) {
        return heap.get(position);
    }

    /**
     * The earliest time at which an item is due; {@link #NEVER} if none is. Takes constant time unless items are
     * postponed.
     *
     * @param notBefore the time until which an item is postponed
     */
    public long earliest(ToLongFunction<T> notBefore) {
        return earliest(0, NEVER, notBefore);
    }

    private long earliest(int position, long best, ToLongFunction<T> notBefore) {
        if (position >= heap.size() || heap.get(position).dueMillis >= best) {
            return best;
        }
        T item = heap.get(position);
        long own = Math.min(best, Math.max(item.dueMillis, notBefore.applyAsLong(item)));
        return earliest(2 * position + 2, earliest(2 * position + 1, own, notBefore), notBefore);
    }

    /** Visits the items that are due by a time, in no particular order. The action must not change the heap. */
    public void forEachDue(long millis, Consumer<T> action) {
        forEachDue(0, millis, action);
    }

    private void forEachDue(int position, long millis, Consumer<T> action) {
        if (position < heap.size() && heap.get(position).dueMillis <= millis) {
            action.accept(heap.get(position));
            forEachDue(2 * position + 1, millis, action);
            forEachDue(2 * position + 2, millis, action);
        }
    }
}
