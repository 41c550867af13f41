// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.logstorage;

import com.alipay.sofa.jraft.entity.LogEntry;
import io.meridian.engine.Threshold;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory cache of a log's last entries and of the entry read most recently. Thread-safe.
 *
 * <p>JRaft looks up the term of the last entries for every heartbeat and read index, on both ends, but drops an entry
 * from memory once it is applied. Without this cache it would read the whole entry, up to 64 MiB, from disk each time.
 * Remote learners are also served from here.
 */
final class LogTail {
    /** About what a leader writes during the round trips to a remote region, at a few thousand entries per second. */
    static final int ENTRIES_MAX = 1_024;
    /** The most bytes cached, not counting the last entry. */
    private static final Threshold BYTES_MAX = new Threshold("log tail bytes", 2 << 20, 256);

    // A ring: entry i is at i modulo the length, and all entries from first to last are present.
    private final @Nullable LogEntry[] entries = new @Nullable LogEntry[ENTRIES_MAX];
    private long first = 1;
    private long last;
    private long bytes;
    // After a restart this is the log's last entry.
    private @Nullable LogEntry lastRead;
    private long changes;

    /** @param disk called without the lock on a cache miss; returns null if it lacks the entry */
    @Nullable
    LogEntry get(long index, LongFunction<@Nullable LogEntry> disk) {
        long changesBefore;
        synchronized (this) {
            if (index >= first && index <= last) {
                LogEntry cached = entries[(int) (index % ENTRIES_MAX)];
                assert cached != null && cached.getId().getIndex() == index : "the ring holds another entry";
                return cached;
            }
            LogEntry known = lastRead;
            if (known != null && known.getId().getIndex() == index) {
                return known;
            }
            changesBefore = changes;
        }
        LogEntry read = disk.apply(index);
        synchronized (this) {
            // If the log has changed, the entry may have been truncated and replaced meanwhile.
            if (changes == changesBefore) {
                lastRead = read;
            }
        }
        return read;
    }

    /** Caches entries that were just appended. */
    synchronized void add(List<LogEntry> appended) {
        changed();
        for (LogEntry entry : appended) {
            long index = entry.getId().getIndex();
            if (index != last + 1) {
                resetTo(index);
            }
            if (last - first + 1 == ENTRIES_MAX) {
                evictFirst();
            }
            last = index;
            entries[(int) (index % ENTRIES_MAX)] = entry;
            bytes += sizeOf(entry);
            while (first < last && bytes - sizeOf(entry) > BYTES_MAX.get()) {
                evictFirst();
            }
        }
    }

    /** Clears the cache and invalidates reads in progress. The next entry has this index. */
    synchronized void resetTo(long next) {
        changed();
        while (first <= last) {
            evictFirst();
        }
        first = next;
        last = next - 1;
        bytes = 0;
    }

    private void changed() {
        changes++;
        lastRead = null;
    }

    private void evictFirst() {
        int slot = (int) (first++ % ENTRIES_MAX);
        LogEntry entry = entries[slot];
        entries[slot] = null;
        bytes -= entry == null ? 0 : sizeOf(entry);
    }

    private static long sizeOf(LogEntry entry) {
        return entry.getData() == null ? 0 : entry.getData().remaining();
    }
}
