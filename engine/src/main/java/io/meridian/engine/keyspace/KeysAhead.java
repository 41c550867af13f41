// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.keyspace;

import io.meridian.engine.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Has the memory fetched that the next commands will look at, for all of them at once.
 *
 * <p>A command finds its key by three reads of memory, each of which needs the one before it, and in a large keyspace a
 * processor waits some 100 ns for each. Done for many keys side by side, they wait together. It changes nothing, and a
 * word that is no key costs only time.
 */
public final class KeysAhead {
    /**
     * The most keys at a time: what they touch fits into the nearest cache, and a processor has no more reads under
     * way.
     */
    public static final int COUNT = 16;

    /** A table with no more keys than this is in the caches anyway. */
    private static final long KEYS_MIN = 20_000;

    private final GroupKeys keys;
    private final int[] tags = new int[COUNT];
    private final @Nullable Segment[] segments = new @Nullable Segment[COUNT];
    private final @Nullable Object[] slots = new @Nullable Object[COUNT];
    private int count;
    // Only written: without it the compiler would leave out reads that nobody needs.
    @SuppressWarnings("UnusedVariable")
    private int sum;

    KeysAhead(GroupKeys keys) {
        this.keys = keys;
    }

    /** Whether it is worth it to {@link #add} the keys of a numbered database. */
    public boolean isOfUse(int database, int number) {
        return isOfUse(keys.at(database, number));
    }

    static boolean isOfUse(NumberedKeys held) {
        return held.table.size() > KEYS_MIN;
    }

    /** Adds a key; at most {@link #COUNT}. */
    public void add(int database, int number, Bytes key) {
        KeyTable table = keys.at(database, number).table;
        int tag = table.tagOf(key);
        tags[count] = tag;
        segments[count++] = table.segmentOf(tag);
    }

    /** Reads what leads to the keys that were added, and forgets them. */
    public void fetch() {
        int read = 0;
        for (int i = 0; i < count; i++) {
            read += java.util.Objects.requireNonNull(segments[i]).touchHome(tags[i]);
        }
        for (int i = 0; i < count; i++) {
            slots[i] = java.util.Objects.requireNonNull(segments[i]).slotOf(tags[i]);
            segments[i] = null;
        }
        for (int i = 0; i < count; i++) {
            read += Slot.touch(slots[i]);
            slots[i] = null;
        }
        count = 0;
        sum += read;
    }
}
