// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.ordered;

import io.meridian.engine.Bytes;
import io.meridian.engine.Threshold;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Items in the order of their keys, as a list of sorted arrays. It costs about 6 bytes per item, where a tree costs 32.
 */
public final class SortedIndex {
    /** What the memory account charges for each item. Changing it needs a feature level. */
    public static final int ITEM_BYTES = 6;

    private static final Threshold PAGE_SIZE = new Threshold("ordered page items", 256, 4);

    /** Compares the key of an item with another key. */
    @FunctionalInterface
    public interface Order {
        int compare(Object item, Bytes key);
    }

    private final Order order;
    // No page is empty or full.
    private final List<Page> pages = new ArrayList<>();

    private static final class Page {
        @Nullable
        Object[] items;

        int size;

        Page(@Nullable Object[] items) {
            this.items = items;
            this.size = items.length;
        }

        Object at(int position) {
            return Objects.requireNonNull(items[position]);
        }

        void insert(int position, Object item) {
            if (size == items.length) {
                items = Arrays.copyOf(items, Math.min(PAGE_SIZE.get(), 2 * size));
            }
            System.arraycopy(items, position, items, position + 1, size - position);
            items[position] = item;
            size++;
        }

        void delete(int position) {
            System.arraycopy(items, position + 1, items, position, size - position - 1);
            items[--size] = null;
            if (size < items.length / 4) {
                items = Arrays.copyOf(items, items.length / 2);
            }
        }

        /** Moves the upper half into a new page. */
        Page split() {
            Page upper = new Page(Arrays.copyOfRange(items, size / 2, size));
            size /= 2;
            items = Arrays.copyOf(items, size);
            return upper;
        }
    }

    /** @param sorted the initial items, in order */
    public SortedIndex(Order order, List<Object> sorted) {
        this.order = order;
        int fill = PAGE_SIZE.get() - 1;
        for (int from = 0; from < sorted.size(); from += fill) {
            pages.add(new Page(
                    sorted.subList(from, Math.min(from + fill, sorted.size())).toArray()));
        }
    }

    /** Adds an item, or replaces the one that has its key. */
    public void put(Bytes key, Object item) {
        if (pages.isEmpty()) {
            pages.add(new Page(new Object[] {item}));
            return;
        }
        int index = pageOf(key);
        Page page = pages.get(index);
        int position = positionOf(page, key);
        if (position >= 0) {
            page.items[position] = item;
            return;
        }
        page.insert(~position, item);
        if (page.size >= PAGE_SIZE.get()) {
            pages.add(index + 1, page.split());
        }
    }

    /** Removes the item with a key, which must be there. */
    public void remove(Bytes key) {
        int index = pageOf(key);
        Page page = pages.get(index);
        page.delete(positionOf(page, key));
        if (page.size == 0) {
            pages.remove(index);
        }
    }

    public @Nullable Object first() {
        return pages.isEmpty() ? null : pages.getFirst().at(0);
    }

    /** The first item whose key is at least this one. */
    public @Nullable Object ceiling(Bytes key) {
        return near(key, 0);
    }

    /** The last item whose key is less than this one. */
    public @Nullable Object lower(Bytes key) {
        return near(key, -1);
    }

    /** A copy of the items from one key up to but excluding another. */
    public List<Object> between(Bytes from, Bytes until) {
        List<Object> items = new ArrayList<>();
        int first = pageOf(from);
        int last = pageOf(until);
        for (int index = first; index <= last && index < pages.size(); index++) {
            Page page = pages.get(index);
            int end = index == last ? ceilingIn(page, until) : page.size;
            for (int position = index == first ? ceilingIn(page, from) : 0; position < end; position++) {
                items.add(page.at(position));
            }
        }
        return items;
    }

    private int ceilingIn(Page page, Bytes key) {
        int found = positionOf(page, key);
        return found < 0 ? ~found : found;
    }

    private @Nullable Object near(Bytes key, int offset) {
        if (pages.isEmpty()) {
            return null;
        }
        int index = pageOf(key);
        Page page = pages.get(index);
        int position = ceilingIn(page, key) + offset;
        if (position < 0) {
            return index == 0 ? null : pages.get(index - 1).at(pages.get(index - 1).size - 1);
        }
        if (position == page.size) {
            return index + 1 == pages.size() ? null : pages.get(index + 1).at(0);
        }
        return page.at(position);
    }

    /** The last page that starts at or before a key, or else the first. */
    private int pageOf(Bytes key) {
        int low = 0;
        int high = pages.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (order.compare(pages.get(middle).at(0), key) <= 0) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /** The position of a key, or the complement of the position that it would take. */
    private int positionOf(Page page, Bytes key) {
        int low = 0;
        int high = page.size - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int comparison = order.compare(page.at(middle), key);
            if (comparison == 0) {
                return middle;
            } else if (comparison < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return ~low;
    }
}
