// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.ordered;

import io.meridian.engine.Bytes;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.function.Function;

/**
 * Sorts millions of items by their keys, four bytes at a time.
 *
 * <p>A comparison sort would miss the processor's cache at almost every comparison. This one reads each key once per
 * pass, and sorts an array of numbers.
 */
public final class KeySort {
    /** Fewer items, and those with a longer common prefix, are sorted by comparison. */
    private static final int ITEMS_MIN = 32;

    private static final int PREFIX_BYTES_MAX = 128;

    /** Items whose keys have the same first {@code depth} bytes, if short keys are padded with zeros. */
    private record Range(int from, int to, int depth) {}

    private KeySort() {}

    public static void sort(Object[] items, Function<Object, Bytes> keyOf) {
        // Four bytes of an item's key, and then its position in its range.
        long[] order = new long[items.length];
        Deque<Range> unsorted = new ArrayDeque<>();
        unsorted.push(new Range(0, items.length, 0));
        while (!unsorted.isEmpty()) {
            Range range = unsorted.pop();
            if (range.to - range.from < ITEMS_MIN || range.depth >= PREFIX_BYTES_MAX) {
                Arrays.sort(items, range.from, range.to, Comparator.comparing(keyOf));
                continue;
            }
            Object[] before = Arrays.copyOfRange(items, range.from, range.to);
            for (int i = 0; i < before.length; i++) {
                order[range.from + i] = ((long) wordAt(keyOf.apply(before[i]), range.depth) << Integer.SIZE) | i;
            }
            Arrays.sort(order, range.from, range.to);
            int start = range.from;
            for (int i = range.from; i < range.to; i++) {
                items[i] = before[(int) order[i]];
                if (i + 1 == range.to || order[i + 1] >> Integer.SIZE != order[i] >> Integer.SIZE) {
                    if (i > start) {
                        unsorted.push(new Range(start, i + 1, range.depth + Integer.BYTES));
                    }
                    start = i + 1;
                }
            }
        }
    }

    /** Four bytes of a key, as a signed number that sorts as they do. */
    private static int wordAt(Bytes key, int depth) {
        int word = 0;
        for (int at = depth; at < depth + Integer.BYTES; at++) {
            word = (word << Byte.SIZE) | (at < key.length() ? key.at(at) & 0xFF : 0);
        }
        return word ^ Integer.MIN_VALUE;
    }
}
