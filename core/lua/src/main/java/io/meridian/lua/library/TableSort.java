// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.library;

import io.meridian.lua.runtime.Call;
import io.meridian.lua.runtime.Lua;
import io.meridian.lua.runtime.LuaFunction;
import io.meridian.lua.runtime.LuaTable;
import io.meridian.lua.runtime.Results;
import org.jspecify.annotations.Nullable;

/**
 * {@code table.sort}: the median-of-three quicksort of Lua 5.1.
 *
 * <p>It compares the same pairs in the same order, because scripts can observe both the comparisons and the final order
 * of equal elements.
 */
final class TableSort {
    private final Call call;
    private final LuaTable table;
    private final @Nullable LuaFunction comparator;

    private TableSort(Call call, LuaTable table, @Nullable LuaFunction comparator) {
        this.call = call;
        this.table = table;
        this.comparator = comparator;
    }

    static Results sort(Call call) {
        LuaTable table = call.table(1);
        int length = table.length();
        LuaFunction comparator = call.isNil(2) ? null : call.function(2);
        new TableSort(call, table, comparator).sort(1, length);
        return Results.NONE;
    }

    /** Sorts the inclusive range between two indexes. */
    private void sort(int from, int to) {
        int low = from;
        int high = to;
        while (low < high) {
            orderPair(low, high);
            if (high - low == 1) {
                return;
            }
            int middle = (low + high) >>> 1;
            if (isLess(table.getAt(middle), table.getAt(low))) {
                swap(middle, low);
            } else {
                orderPair(middle, high);
            }
            if (high - low == 2) {
                return;
            }
            Object pivot = table.getAt(middle);
            swap(middle, high - 1);
            int split = partition(low, high, pivot);
            // Recurse into the smaller part only, which keeps the recursion shallow.
            if (split - low < high - split) {
                sort(low, split - 1);
                low = split + 1;
            } else {
                sort(split + 1, high);
                high = split - 1;
            }
        }
    }

    /**
     * Partitions the range around the pivot, which is at the second-to-last index, and returns the pivot's new index.
     */
    private int partition(int low, int high, @Nullable Object pivot) {
        int left = low;
        int right = high - 1;
        while (true) {
            while (isLess(table.getAt(++left), pivot)) {
                if (left > high) {
                    throw call.error("invalid order function for sorting");
                }
            }
            while (isLess(pivot, table.getAt(--right))) {
                if (right < low) {
                    throw call.error("invalid order function for sorting");
                }
            }
            if (right < left) {
                swap(high - 1, left);
                return left;
            }
            swap(left, right);
        }
    }

    private void orderPair(int first, int second) {
        if (isLess(table.getAt(second), table.getAt(first))) {
            swap(first, second);
        }
    }

    private void swap(int first, int second) {
        Object value = table.getAt(first);
        table.setAt(first, table.getAt(second));
        table.setAt(second, value);
    }

    private boolean isLess(@Nullable Object one, @Nullable Object other) {
        call.spend(1);
        if (comparator == null) {
            if (one instanceof Double number && other instanceof Double greater) {
                return number < greater;
            }
            return call.isLess(one, other);
        }
        return Lua.isTrue(call.callForOne(comparator, one, other));
    }
}
