// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.spill;

import io.meridian.engine.cold.ColdRecord;
import io.meridian.engine.value.Value;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The cold values that a node's clients have read lately, decoded. Records never change, so nothing is invalidated.
 * It evicts by the CLOCK algorithm, so that a hit takes no lock. Thread-safe.
 */
final class ValueCache {
    /** The heap bytes of an entry without its value. */
    private static final int ENTRY_BYTES = 112;

    private final LongSupplier capacityBytes;
    private final Map<ColdRecord, Entry> entries = new ConcurrentHashMap<>();
    // Oldest first; it includes entries that were taken. Guarded by the monitor, like changes of the map.
    private final Queue<Entry> clock = new ArrayDeque<>();
    private final AtomicLong bytes = new AtomicLong();

    private static final class Entry {
        final ColdRecord record;
        volatile @Nullable Value value;
        boolean isReferenced;

        Entry(ColdRecord record, Value value) {
            this.record = record;
            this.value = value;
        }
    }

    ValueCache(LongSupplier capacityBytes) {
        this.capacityBytes = capacityBytes;
    }

    long bytes() {
        return bytes.get();
    }

    @Nullable
    Value get(ColdRecord record) {
        Entry entry = entries.get(record);
        if (entry == null) {
            return null;
        }
        // Written only on change, so that the cache line of a hot value stays shared between CPUs.
        if (!entry.isReferenced) {
            entry.isReferenced = true;
        }
        return entry.value;
    }

    synchronized void put(ColdRecord record, Value value) {
        Entry entry = new Entry(record, value);
        long size = ENTRY_BYTES + value.memoryBytes();
        trim(size);
        if (entries.putIfAbsent(record, entry) == null) {
            clock.add(entry);
            bytes.addAndGet(size);
        }
    }

    /** Removes a value, and returns it. */
    synchronized @Nullable Value take(ColdRecord record) {
        Entry entry = entries.remove(record);
        Value value = entry == null ? null : entry.value;
        if (entry != null && value != null) {
            entry.value = null;
            bytes.addAndGet(-value.memoryBytes());
        }
        return value;
    }

    /** Evicts values until this many more bytes fit. */
    synchronized void trim(long moreBytes) {
        long bytesMax = clock.isEmpty() ? 0 : capacityBytes.getAsLong() - moreBytes;
        // Readers set the marks again meanwhile, so second chances end after one round.
        for (int chances = clock.size();
                !clock.isEmpty() && (bytes() > bytesMax || clock.element().value == null);
                chances--) {
            Entry entry = clock.remove();
            if (entry.value != null && entry.isReferenced && chances > 0) {
                entry.isReferenced = false;
                clock.add(entry);
                continue;
            }
            if (entry.value != null) {
                var _ = take(entry.record);
            }
            bytes.addAndGet(-ENTRY_BYTES);
        }
    }
}
