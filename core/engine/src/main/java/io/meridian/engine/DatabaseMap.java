// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine;

import java.util.Arrays;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A map from database ids to values, for lookups on the request path: two array accesses, without boxing or locks.
 *
 * <p>One thread at a time may change it. Other threads may read it meanwhile, but need their own synchronization to be
 * sure to see a change.
 */
public final class DatabaseMap<V> {
    /** The exclusive upper bound for database ids. */
    public static final int IDS_MAX = 1 << 28;

    private static final int PAGE_BITS = 10;
    private static final int PAGE_SIZE = 1 << PAGE_BITS;

    private static final class Page {
        final @Nullable Object[] values = new @Nullable Object[PAGE_SIZE];
        int size;
    }

    private volatile @Nullable Page[] pages = new @Nullable Page[0];
    private int size;

    // Only put stores values, and it takes a V.
    @SuppressWarnings("unchecked")
    public @Nullable V get(int id) {
        @Nullable Page[] all = pages;
        int index = id >>> PAGE_BITS;
        Page page = index < all.length ? all[index] : null;
        return page == null ? null : (V) page.values[id & (PAGE_SIZE - 1)];
    }

    public void put(int id, V value) {
        if (id < 0 || id >= IDS_MAX) {
            throw new IllegalArgumentException("invalid database id " + id);
        }
        int index = id >>> PAGE_BITS;
        @Nullable Page[] all = index < pages.length ? pages : Arrays.copyOf(pages, index + 1);
        Page page = all[index];
        if (page == null) {
            page = new Page();
            all[index] = page;
        }
        if (page.values[id & (PAGE_SIZE - 1)] == null) {
            page.size++;
            size++;
        }
        page.values[id & (PAGE_SIZE - 1)] = value;
        pages = all;
    }

    /** Removes an id, and returns its value; null if it had none. */
    public @Nullable V remove(int id) {
        V old = get(id);
        Page page = old == null ? null : pages[id >>> PAGE_BITS];
        if (page != null) {
            page.values[id & (PAGE_SIZE - 1)] = null;
            size--;
            if (--page.size == 0) {
                pages[id >>> PAGE_BITS] = null;
            }
        }
        return old;
    }

    public int size() {
        return size;
    }

    /** Visits all values in ascending order of id. The action may remove the id that it is given. */
    public void forEach(ObjIntConsumer<V> action) {
        @Nullable Page[] all = pages;
        for (int index = 0; index < all.length; index++) {
            for (int slot = 0; all[index] != null && slot < PAGE_SIZE; slot++) {
                int id = index << PAGE_BITS | slot;
                V value = get(id);
                if (value != null) {
                    action.accept(value, id);
                }
            }
        }
    }
}
