// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.cache;

import io.meridian.engine.Bytes;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One link's entries by the keys that they read. Closing it invalidates them all at once. Safe for any thread.
 *
 * <p>The store calls this class while it holds its own lock, so this class never calls the store.
 */
final class KeyIndex {
    /** How many entries that were hit one eviction passes over. */
    private static final int SECOND_CHANCES_MAX = 16;

    private final DatabaseShare share;
    // Most keys have one entry, and then an immutable set, which takes a tenth of the memory.
    private final Map<Bytes, Set<Entry>> byKey = new HashMap<>();
    /** The entries that are in the store, the next to evict first. */
    private final SequencedSet<Entry> stored = new LinkedHashSet<>();

    private volatile long storedBytes;
    private volatile boolean isClosed;

    KeyIndex(DatabaseShare share) {
        this.share = share;
    }

    DatabaseShare share() {
        return share;
    }

    long storedBytes() {
        return storedBytes;
    }

    boolean isClosed() {
        return isClosed;
    }

    synchronized void add(Entry entry) {
        if (isClosed) {
            return;
        }
        for (Bytes key : entry.keys()) {
            byKey.merge(key, Set.of(entry), (others, _) -> {
                Set<Entry> all = others instanceof HashSet ? others : new HashSet<>(others);
                all.add(entry);
                return all;
            });
        }
    }

    /** Records that a filled entry is about to be stored; returns false if it is no longer valid. */
    synchronized boolean markStored(Entry entry) {
        if (!entry.isValid()) {
            return false;
        }
        stored.add(entry);
        storedBytes += entry.weight();
        return true;
    }

    /** Drops an entry that has left the store, or will not enter it. */
    synchronized void remove(Entry entry) {
        entry.drop();
        if (isClosed) {
            return;
        }
        if (stored.remove(entry)) {
            storedBytes -= entry.weight();
        }
        for (Bytes key : entry.keys()) {
            Set<Entry> entries = byKey.getOrDefault(key, Set.of());
            if (entries.size() > 1) {
                entries.remove(entry);
            } else if (entries.contains(entry)) {
                byKey.remove(key);
            }
        }
    }

    /** Drops the entries that read a key, also those in flight, and returns them. */
    synchronized Collection<Entry> invalidate(Bytes key) {
        Set<Entry> entries = byKey.remove(key);
        if (entries == null) {
            return List.of();
        }
        entries.forEach(Entry::drop);
        return entries;
    }

    /** Drops all entries, and returns those that are in the store. */
    synchronized Collection<Entry> close() {
        if (isClosed) {
            return List.of();
        }
        isClosed = true;
        byKey.clear();
        return stored;
    }

    /** Chooses an entry to evict by the CLOCK algorithm; null if there is none. */
    synchronized @Nullable Entry nextVictim() {
        if (isClosed || stored.isEmpty()) {
            return null;
        }
        for (int i = 0; i < SECOND_CHANCES_MAX && stored.getFirst().takeHitMark(); i++) {
            stored.addLast(stored.getFirst());
        }
        return stored.getFirst();
    }
}
