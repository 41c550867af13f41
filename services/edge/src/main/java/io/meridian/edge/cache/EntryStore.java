// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.cache;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.RemovalCause;
import io.meridian.edge.common.EdgeCounters;
import io.meridian.edge.common.EdgeEvent;
import java.time.Duration;
import java.util.Iterator;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The entries of all credentials, within one memory limit. While several databases have links, none keeps more than
 * three quarters of it. Safe for any thread.
 *
 * <p>Limit (edge-cache): Entries, with about 1 KiB of overhead each | [{@code cache-size}](edge-settings.md) | Those
 * read least often are evicted
 *
 * <p>Limit (edge-cache): Entries of one database, while another has a cache link | Three quarters of
 * {@code cache-size} | It evicts its own
 */
final class EntryStore {
    /**
     * Limit (edge-cache): Entry | A reply of {Fill.REPLY_BYTES_MAX}; 1/{ENTRY_DIVISOR} of {@code cache-size} | That
     * read passes through for {OVERSIZED_TTL}
     */
    private static final int ENTRY_DIVISOR = 8;

    /** The number of entries that one task of an event loop removes. */
    private static final int REMOVALS_PER_TASK = 512;

    private static final int OVERSIZED_MAX = 10_000;
    private static final Duration OVERSIZED_TTL = Duration.ofMinutes(1);

    private final Databases databases;
    private final EdgeCounters counters;
    private final long entryBytesMax;
    private final long shareBytesMax;
    private final Cache<ReadKey, Entry> entries;
    /** The reads whose reply was too large. Each fill of one would send it twice, and delay the link's other reads. */
    private final Cache<Long, Boolean> oversized;

    private final AtomicLong bytes = new AtomicLong();
    /** The database that last exceeded its share. Only one can at a time. */
    private volatile DatabaseShare largest = new DatabaseShare();

    EntryStore(long bytesMax, Databases databases, EdgeCounters counters, LongSupplier clockMillis) {
        this.databases = databases;
        this.counters = counters;
        this.entryBytesMax = bytesMax / ENTRY_DIVISOR;
        this.shareBytesMax = bytesMax / 4 * 3;
        // Maintenance runs on the calling thread, because waking another one would cost more than a hit does.
        this.entries = Caffeine.newBuilder()
                .executor(Runnable::run)
                .maximumWeight(bytesMax)
                .weigher((ReadKey _, Entry entry) -> entry.weight())
                .removalListener(this::removed)
                .build();
        this.oversized = Caffeine.newBuilder()
                .executor(Runnable::run)
                .maximumSize(OVERSIZED_MAX)
                .ticker(() -> TimeUnit.MILLISECONDS.toNanos(clockMillis.getAsLong()))
                .expireAfterWrite(OVERSIZED_TTL)
                .build();
    }

    /** The stored entry, which may no longer be valid. */
    @Nullable
    Entry get(ReadKey key) {
        return entries.getIfPresent(key);
    }

    /** Stores a filled entry, unless it has been invalidated or is too large; then it is dropped. */
    void put(Entry entry) {
        boolean isOversized = entry.weight() > entryBytesMax;
        if (isOversized) {
            markOversized(entry.key());
        }
        if (isOversized || !entry.index().markStored(entry)) {
            entry.index().remove(entry);
            return;
        }
        DatabaseShare share = entry.index().share();
        bytes.addAndGet(entry.weight());
        if (share.bytes().addAndGet(entry.weight()) > shareBytesMax) {
            largest = share;
        }
        trim(largest, entry.weight());
        entries.put(entry.key(), entry);
        // An invalidation since markStored has found nothing to remove.
        if (!entry.isValid()) {
            var _ = remove(entry);
        }
    }

    /** Evicts from a database that exceeds its share, but only as many bytes as each new entry takes. */
    private void trim(DatabaseShare share, long wantedBytes) {
        long freed = 0;
        while (freed < wantedBytes && databases.areSeveral() && share.bytes().get() > shareBytesMax) {
            Entry victim = share.largestIndex().map(KeyIndex::nextVictim).orElse(null);
            if (victim == null || !remove(victim)) {
                return;
            }
            counters.count(EdgeEvent.EVICTION);
            freed += victim.weight();
        }
    }

    /** Frees dropped entries: the first at once, and the rest in later tasks, so that other clients do not wait. */
    void free(Iterator<Entry> dropped, Executor loop) {
        for (int i = 0; i < REMOVALS_PER_TASK && dropped.hasNext(); i++) {
            var _ = remove(dropped.next());
        }
        if (dropped.hasNext()) {
            loop.execute(() -> free(dropped, loop));
        }
    }

    private boolean remove(Entry entry) {
        return entries.asMap().remove(entry.key(), entry);
    }

    private void removed(@Nullable ReadKey key, @Nullable Entry entry, RemovalCause cause) {
        if (entry != null) {
            entry.index().remove(entry);
            entry.index().share().bytes().addAndGet(-entry.weight());
            bytes.addAndGet(-entry.weight());
        }
        if (cause.wasEvicted()) {
            counters.count(EdgeEvent.EVICTION);
        }
    }

    void markOversized(ReadKey key) {
        oversized.put(key.fingerprint(), true);
    }

    boolean isOversized(ReadKey key) {
        return oversized.getIfPresent(key.fingerprint()) != null;
    }

    long count() {
        return entries.estimatedSize();
    }

    long bytes() {
        return bytes.get();
    }
}
