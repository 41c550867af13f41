// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.runtime;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A Lua table: an array part for the keys 1, 2, 3 and so on, and an insertion-ordered hash part for all other keys.
 *
 * <p>The array part grows by the rule of Lua 5.1 (more than half of it must be in use), because scripts can observe
 * which border {@link #length} finds in a list with holes. All access here is raw; the interpreter handles metatables.
 * Growth is charged to the budget.
 */
public final class LuaTable {
    private static final long TABLE_BYTES = 64;
    private static final long NODE_BYTES = 48;
    private static final long SLOT_BYTES = 8;
    private static final int ARRAY_BITS_MAX = 26;
    private static final Node[] NO_NODES = {};
    private static final @Nullable Object[] NO_VALUES = {};

    /**
     * An entry of the hash part. It stays after its value is set to nil, because an iteration may be positioned on it.
     */
    private static final class Node {
        final Object key;
        final int hash;

        @Nullable
        Object value;
        /** The next node in the same bucket. */
        @Nullable
        Node next;
        /** The next node in insertion order. */
        @Nullable
        Node after;

        Node(Object key, int hash, @Nullable Object value) {
            this.key = key;
            this.hash = hash;
            this.value = value;
        }
    }

    private final Budget budget;
    private @Nullable LuaTable metatable;
    private boolean isReadOnly;

    private @Nullable Object[] array = NO_VALUES;
    /** The buckets of the hash part. Their number is a power of two and at least the number of nodes. */
    private @Nullable Node[] buckets = NO_NODES;
    /** The number of nodes, including those whose value is nil. */
    private int nodes;

    private @Nullable Node first;
    private @Nullable Node last;

    /**
     * Creates an empty table.
     *
     * @param budget is charged for the table and its growth
     */
    public LuaTable(Budget budget) {
        budget.allocate(TABLE_BYTES);
        this.budget = budget;
    }

    /** Creates an empty table with the given capacities for its array part and its hash part. */
    public LuaTable(Budget budget, int listed, int hashSize) {
        this(budget);
        if (listed > 0) {
            budget.allocate(listed * SLOT_BYTES);
            array = new Object[listed];
        }
        if (hashSize > 0) {
            buckets = newBuckets(hashSize);
        }
    }

    public @Nullable LuaTable metatable() {
        return metatable;
    }

    /** Sets or removes the metatable. */
    public void metatable(@Nullable LuaTable other) {
        requireWritable();
        metatable = other;
    }

    /** Makes {@link #set} throw Redis' error for read-only tables. */
    public void makeReadOnly() {
        isReadOnly = true;
    }

    /** Makes the table writable again. Only the host may call this, between runs. */
    public void makeWritable() {
        isReadOnly = false;
    }

    boolean isReadOnly() {
        return isReadOnly;
    }

    /** Counts the table and marks its references. A read-only table is a library, which no script is charged for. */
    void trace(LiveMemory live) {
        if (isReadOnly) {
            return;
        }
        live.add(TABLE_BYTES + buckets.length * SLOT_BYTES + nodes * NODE_BYTES);
        live.mark(metatable);
        live.markAll(array);
        for (Node node = first; node != null; node = node.after) {
            live.mark(node.key);
            live.mark(node.value);
        }
    }

    /**
     * Marks the parts of the globals table that a script can have changed: all of it, or only the writable tables in it
     * if it is read-only.
     */
    void markScriptValues(LiveMemory live) {
        if (!isReadOnly) {
            live.mark(this);
            return;
        }
        for (Node node = first; node != null; node = node.after) {
            if (node.value instanceof LuaTable table && !table.isReadOnly) {
                live.mark(table);
            }
        }
    }

    /** The value of a key; {@code null} if absent. */
    public @Nullable Object get(@Nullable Object key) {
        if (key instanceof LuaString string) {
            return get(string);
        }
        if (key instanceof Double number) {
            double value = number;
            int index = (int) value;
            return index == value ? getAt(index) : valueOf(find(number));
        }
        return key == null ? null : valueOf(find(key));
    }

    public @Nullable Object get(LuaString key) {
        @Nullable Node[] all = buckets;
        if (all.length == 0) {
            return null;
        }
        budget.spendBytes(key.length());
        int hash = key.hashCode();
        for (Node node = all[hash & (all.length - 1)]; node != null; node = node.next) {
            if (node.hash == hash && key.equals(node.key)) {
                return node.value;
            }
        }
        return null;
    }

    /** The value of an integer key; lists start at 1. */
    public @Nullable Object getAt(int index) {
        @Nullable Object[] listed = array;
        int slot = index - 1;
        if (slot >= 0 && slot < listed.length) {
            return listed[slot];
        }
        if (nodes == 0) {
            return null;
        }
        return valueOf(find((double) index));
    }

    /** Sets a field of a library or of a reply. */
    public void set(String key, @Nullable Object value) {
        set(LuaString.of(key), value);
    }

    /**
     * Sets a key's value; {@code null} removes it.
     *
     * @throws LuaError if the key is nil or NaN, or the table is read-only
     */
    public void set(@Nullable Object key, @Nullable Object value) {
        if (key instanceof Double number) {
            double exact = number;
            int index = (int) exact;
            if (index == exact) {
                setAt(index, value);
                return;
            }
            if (Double.isNaN(exact)) {
                requireWritable();
                throw new LuaError("table index is NaN");
            }
        }
        requireWritable();
        if (key == null) {
            throw new LuaError("table index is nil");
        }
        if (key instanceof LuaString string) {
            budget.spendBytes(string.length());
        }
        put(key, value);
    }

    /** Sets an integer key's value; {@code null} removes it. */
    public void setAt(int index, @Nullable Object value) {
        requireWritable();
        int slot = index - 1;
        if (slot >= 0 && slot < array.length) {
            array[slot] = value;
            return;
        }
        put((double) index, value);
    }

    /** Grows the array part to at least this size. */
    void reserve(int listed) {
        if (listed > array.length) {
            resize(listed, nodes);
        }
    }

    /**
     * The {@code #} operator: the same border that Lua 5.1 finds, an {@code n} with a value at {@code n} and none at
     * {@code n + 1}.
     */
    public int length() {
        int size = array.length;
        if (size > 0 && array[size - 1] == null) {
            int low = 0;
            int high = size;
            while (high - low > 1) {
                int middle = (low + high) >>> 1;
                if (array[middle - 1] == null) {
                    high = middle;
                } else {
                    low = middle;
                }
            }
            return low;
        }
        return nodes == 0 ? size : lengthBeyond(size);
    }

    private int lengthBeyond(int size) {
        int low = size;
        long high = size + 1L;
        while (getAt((int) high) != null) {
            budget.spend(1);
            low = (int) high;
            high *= 2;
            if (high > Integer.MAX_VALUE) {
                return linearLength();
            }
        }
        while (high - low > 1) {
            budget.spend(1);
            int middle = (int) ((low + high) >>> 1);
            if (getAt(middle) == null) {
                high = middle;
            } else {
                low = middle;
            }
        }
        return low;
    }

    /** Finds the border by linear search, for a table crafted to defeat the binary search. */
    private int linearLength() {
        int length = 0;
        while (getAt(length + 1) != null) {
            budget.spend(1);
            length++;
        }
        return length;
    }

    /**
     * The key after the given one in the order of {@code next}: the array part first, then insertion order.
     *
     * @param key {@code null} for the first
     * @return {@code null} after the last
     * @throws LuaError if the table has no such key
     */
    public @Nullable Object nextKey(@Nullable Object key) {
        int slot = 0;
        if (key instanceof Double number && (int) (double) number == number) {
            slot = (int) (double) number;
        }
        if (key != null && (slot <= 0 || slot > array.length)) {
            Object normal = slot == 0 && key instanceof Double number && number == 0 ? (Double) 0.0 : key;
            Node node = find(normal);
            if (node == null) {
                throw new LuaError("invalid key to 'next'");
            }
            return keyFrom(node.after);
        }
        for (; slot < array.length; slot++) {
            if (array[slot] != null) {
                return (double) (slot + 1);
            }
            budget.spend(1);
        }
        return keyFrom(first);
    }

    private @Nullable Object keyFrom(@Nullable Node start) {
        Node node = start;
        while (node != null && node.value == null) {
            budget.spend(1);
            node = node.after;
        }
        return node == null ? null : node.key;
    }

    private void requireWritable() {
        if (isReadOnly) {
            throw new LuaError("Attempt to modify a readonly table");
        }
    }

    private static @Nullable Object valueOf(@Nullable Node node) {
        return node == null ? null : node.value;
    }

    private @Nullable Node find(Object key) {
        if (key instanceof LuaString string) {
            // The cost must not depend on the hash, which differs between processes.
            budget.spendBytes(string.length());
        }
        return find(key, hash(key));
    }

    private @Nullable Node find(Object key, int hash) {
        @Nullable Node[] all = buckets;
        if (all.length == 0) {
            return null;
        }
        for (Node node = all[hash & (all.length - 1)]; node != null; node = node.next) {
            if (node.hash == hash && key.equals(node.key)) {
                return node;
            }
        }
        return null;
    }

    private static int hash(Object key) {
        return key instanceof Double number ? LuaString.hashOf(number) : key.hashCode();
    }

    private void put(Object key, @Nullable Object value) {
        int hash = hash(key);
        Node node = find(key, hash);
        if (node != null) {
            node.value = value;
        } else if (nodes < buckets.length) {
            // The key is added even for nil: that may grow the table, which scripts can observe through its length.
            insert(new Node(key, hash, value));
        } else {
            grow(key);
            set(key, value);
        }
    }

    private void insert(Node node) {
        budget.allocate(NODE_BYTES);
        link(node);
    }

    private void link(Node node) {
        int bucket = node.hash & (buckets.length - 1);
        node.next = buckets[bucket];
        buckets[bucket] = node;
        if (last == null) {
            first = node;
        } else {
            last.after = node;
        }
        last = node;
        nodes++;
    }

    /** Makes space for one more key, and redistributes the keys between the array part and the hash part. */
    private void grow(Object added) {
        budget.spend(array.length + nodes);
        // counts[bits] is the number of keys above 2^(bits-1) and up to 2^bits.
        int[] counts = new int[ARRAY_BITS_MAX + 1];
        int keys = 1;
        count(added, counts);
        for (int slot = 0; slot < array.length; slot++) {
            if (array[slot] != null) {
                keys++;
                counts[bits(slot + 1)]++;
            }
        }
        for (Node node = first; node != null; node = node.after) {
            if (node.value != null) {
                keys++;
                count(node.key, counts);
            }
        }
        int size = 0;
        int listed = 0;
        int seen = 0;
        for (int bits = 0; bits <= ARRAY_BITS_MAX; bits++) {
            seen += counts[bits];
            if (seen > 1 << bits >> 1) {
                size = 1 << bits;
                listed = seen;
            }
        }
        resize(size, keys - listed);
    }

    private static void count(Object key, int[] counts) {
        if (key instanceof Double number) {
            int index = (int) (double) number;
            if (index == number && index > 0 && index <= 1 << ARRAY_BITS_MAX) {
                counts[bits(index)]++;
            }
        }
    }

    /** The exponent of the smallest power of two that is at least the index. */
    private static int bits(int index) {
        return Integer.SIZE - Integer.numberOfLeadingZeros(index - 1);
    }

    private void resize(int size, int hashSize) {
        @Nullable Object[] oldArray = array;
        Node old = first;
        // Charge for everything first: charging may start a collection, which must find all values in the table.
        if (size != oldArray.length) {
            budget.allocate(size * SLOT_BYTES);
        }
        @Nullable Node[] newBuckets = newBuckets(hashSize);
        for (int slot = size; slot < oldArray.length; slot++) {
            if (oldArray[slot] != null) {
                budget.allocate(NODE_BYTES);
            }
        }
        if (size != oldArray.length) {
            array = Arrays.copyOf(oldArray, size);
        }
        first = null;
        last = null;
        nodes = 0;
        buckets = newBuckets;
        for (int slot = size; slot < oldArray.length; slot++) {
            if (oldArray[slot] != null) {
                Double key = (double) (slot + 1);
                link(new Node(key, hash(key), oldArray[slot]));
            }
        }
        while (old != null) {
            Node after = old.after;
            if (old.value != null) {
                if (old.key instanceof Double number
                        && number > 0
                        && number <= size
                        && (int) (double) number == number) {
                    array[(int) (double) number - 1] = old.value;
                } else {
                    old.after = null;
                    link(old);
                }
            }
            old = after;
        }
    }

    private @Nullable Node[] newBuckets(int hashSize) {
        if (hashSize == 0) {
            return NO_NODES;
        }
        int size = 1 << bits(hashSize);
        budget.allocate(size * SLOT_BYTES);
        return new Node[size];
    }
}
