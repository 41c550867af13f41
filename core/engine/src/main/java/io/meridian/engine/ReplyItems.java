// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/**
 * An append-only list for the items of a reply that may be long.
 *
 * <p>After the first few thousand items, strings and doubles are stored without objects of their own, and are recreated
 * when they are read. Half a million live objects would add about 20 ms to each young collection.
 */
public final class ReplyItems extends AbstractList<Reply> implements RandomAccess {
    private static final int PLAIN_ITEMS = 4096;
    private static final int CAPACITY_DEFAULT = 10;
    private static final long[] NO_DETAILS = {};
    private static final Object REAL = new Object();
    private static final Tail NO_TAIL = new Tail(0, 0, 0);

    // A reply, the array of a bulk string, or REAL.
    private Object[] items;
    // From item PLAIN_ITEMS on: a string's offset above its length, or the bits of a double.
    private long[] details = NO_DETAILS;
    private int size;
    // The Tail of the items that are stored without objects.
    private int packedCount;
    private long packedBytes;
    private long packedArrayBytes;
    private byte @Nullable [] lastArray;

    /**
     * A summary of a list's last items, which are strings or doubles. Visiting 250,000 of them instead takes up to
     * 70 ms, on an event loop or under the group's exclusive lock.
     *
     * @param bytes the total length of the strings
     * @param arrayBytes the total length of their arrays; one that adjacent strings share counts once
     */
    public record Tail(int count, long bytes, long arrayBytes) {}

    public ReplyItems() {
        this(CAPACITY_DEFAULT);
    }

    public ReplyItems(int capacity) {
        this.items = new Object[capacity];
    }

    @Override
    public boolean add(Reply item) {
        if (size == items.length) {
            items = Arrays.copyOf(items, size + (size >> 1) + 1);
        }
        items[size] = size < PLAIN_ITEMS ? item : packed(item);
        size++;
        return true;
    }

    // Compares references, because adjacent strings are often slices of the same array.
    @SuppressWarnings("ReferenceEquality")
    private Object packed(Reply item) {
        int at = size - PLAIN_ITEMS;
        if (at == details.length) {
            details = Arrays.copyOf(details, items.length - PLAIN_ITEMS);
        }
        if (item instanceof Reply.Bulk(Bytes bytes)) {
            details[at] = ((long) bytes.offset() << Integer.SIZE) | bytes.length();
            packedCount++;
            packedBytes += bytes.length();
            if (bytes.array() != lastArray) {
                lastArray = bytes.array();
                packedArrayBytes += lastArray.length;
            }
            return bytes.array();
        }
        if (item instanceof Reply.Real(double value)) {
            details[at] = Double.doubleToRawLongBits(value);
            packedCount++;
            return REAL;
        }
        return item;
    }

    /** The summary of a list's last items; it has none unless the list is a long instance of this class. */
    public static Tail tailOf(List<Reply> items) {
        return items instanceof ReplyItems many && many.packedCount == many.size - PLAIN_ITEMS
                ? new Tail(many.packedCount, many.packedBytes, many.packedArrayBytes)
                : NO_TAIL;
    }

    @Override
    public Reply get(int index) {
        Object item = items[Objects.checkIndex(index, size)];
        if (item instanceof byte[] array) {
            long range = details[index - PLAIN_ITEMS];
            return new Reply.Bulk(Bytes.of(array, (int) (range >>> Integer.SIZE), (int) range));
        }
        return item instanceof Reply reply
                ? reply
                : new Reply.Real(Double.longBitsToDouble(details[index - PLAIN_ITEMS]));
    }

    @Override
    public int size() {
        return size;
    }
}
