// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.keyspace;

import io.meridian.engine.Bytes;
import io.meridian.engine.Threshold;
import org.jspecify.annotations.Nullable;

/**
 * Prefetches the keys of upcoming commands into the CPU cache.
 *
 * <p>A key lookup is three dependent memory reads, each of which takes about 100 ns in a large keyspace. Issuing them
 * for many keys at once overlaps the waits. Prefetching changes nothing, so an argument that is not a key only wastes
 * time.
 */
public final class KeyPrefetcher {
    /** The maximum keys per round. */
    public static final int COUNT = KeyTable.PREFETCHED_MAX;

    /** A table with at most this many keys is already in the cache. */
    private static final Threshold KEYS_MIN = new Threshold("least keys for prefetching", 20_000, 8);

    private final GroupKeys keys;
    private final int[] tags = new int[COUNT];
    private final @Nullable TableSegment[] segments = new @Nullable TableSegment[COUNT];
    private final int[] positions = new int[COUNT];
    private int count;
    // Never read; it keeps the JIT compiler from eliminating the prefetching loads.
    @SuppressWarnings("UnusedVariable")
    private int sum;

    public KeyPrefetcher(GroupKeys keys) {
        this.keys = keys;
    }

    /** Whether a numbered database is large enough for prefetching to pay off. */
    public boolean isWorthwhile(int database, int number) {
        return isWorthwhile(keys.inMemory(database, number));
    }

    static boolean isWorthwhile(NumberedKeys held) {
        return held.table.size() > KEYS_MIN.get();
    }

    /** Adds a key; at most {@link #COUNT} per round. */
    public void add(int database, int number, Bytes key) {
        KeyTable table = keys.inMemory(database, number).table;
        int tag = table.tagOf(key);
        tags[count] = tag;
        segments[count++] = table.segmentOf(tag);
    }

    /** Prefetches the added keys, and starts a new round. */
    public void fetch() {
        int read = 0;
        for (int i = 0; i < count; i++) {
            read += java.util.Objects.requireNonNull(segments[i]).touchHome(tags[i]);
        }
        for (int i = 0; i < count; i++) {
            positions[i] = java.util.Objects.requireNonNull(segments[i]).probe(tags[i]);
        }
        for (int i = 0; i < count; i++) {
            read += java.util.Objects.requireNonNull(segments[i]).touchSlot(positions[i]);
            segments[i] = null;
        }
        count = 0;
        sum += read;
    }
}
