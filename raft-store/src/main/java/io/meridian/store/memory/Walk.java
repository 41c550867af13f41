// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.memory;

import com.sun.management.ThreadMXBean;
import io.meridian.engine.keyspace.KeysSnapshot;
import io.meridian.store.lock.GroupLock;
import java.lang.management.ManagementFactory;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The memory accounting of one running snapshot, digest or export, for {@link WalkBudget}.
 *
 * <p>The engine counts a modified collection in full, although its old and new versions share most elements. But the
 * heap cannot have grown by more than the applier has allocated since the walk started, so the lower figure is used. A
 * few pushes to a huge list thus block no writes.
 */
final class Walk {
    private static final ThreadMXBean THREADS = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);

    private final KeysSnapshot keys;
    private final GroupLock lock;
    private final LongSupplier nanoTime;
    private final boolean isPacedByClient;
    // The group's size at the start, plus everything that its applier has allocated since. Guarded by the group's lock.
    private long ceilingBytes;
    private long allocatedBefore;
    private volatile long keptBytes;
    private final AtomicLong logBytes = new AtomicLong();
    private volatile long progressNanos;

    Walk(KeysSnapshot keys, GroupLock lock, LongSupplier nanoTime, long liveBytes, boolean isPacedByClient) {
        this.keys = keys;
        this.lock = lock;
        this.nanoTime = nanoTime;
        this.progressNanos = nanoTime.getAsLong();
        this.ceilingBytes = liveBytes;
        this.isPacedByClient = isPacedByClient;
    }

    boolean isOf(KeysSnapshot walked) {
        return keys.equals(walked);
    }

    /** Records that this thread starts applying an entry of this size. Needs the exclusive lock. */
    void beginEntry(int entryBytes) {
        ceilingBytes += entryBytes;
        logBytes.addAndGet(entryBytes);
        allocatedBefore = THREADS.getCurrentThreadAllocatedBytes();
    }

    /** Accounts for the entry's changes so far. Applier thread only, under the exclusive lock. */
    void applied(long liveBytes) {
        long allocated = THREADS.getCurrentThreadAllocatedBytes();
        // Negative if the JVM does not measure allocation; the engine's figure is used then.
        resized(allocated < 0 ? keys.retainedBytes() : allocated - allocatedBefore, liveBytes);
        allocatedBefore = allocated;
    }

    /** Accounts for an allocation and the group's new size. Needs the exclusive lock. */
    void resized(long allocatedBytes, long liveBytes) {
        ceilingBytes += allocatedBytes;
        keptBytes = Math.min(keys.retainedBytes(), Math.max(0, ceilingBytes - liveBytes));
    }

    /** Records that the walk has fetched the next keys and released the previous ones. Needs the shared lock. */
    void advanced() {
        keptBytes = Math.min(keptBytes, keys.retainedBytes());
        progressed();
    }

    /** Records progress, including within one large value. Needs no lock. */
    void progressed() {
        progressNanos = nanoTime.getAsLong();
    }

    /** Releases the old values and fails the walk with this reason. The caller must hold no lock. */
    void cancel(String reason) {
        long stamp = lock.lockExclusively();
        try {
            keys.cancel(reason);
            keptBytes = 0;
        } finally {
            lock.unlockExclusive(stamp);
        }
    }

    /** Inspects the keys under the exclusive lock. The caller must hold no lock. */
    boolean keysMatch(Predicate<KeysSnapshot> condition) {
        long stamp = lock.lockExclusively();
        try {
            return condition.test(keys);
        } finally {
            lock.unlockExclusive(stamp);
        }
    }

    long keptBytes() {
        return keptBytes;
    }

    long backlogBytes() {
        return logBytes.get() + keptBytes;
    }

    boolean isPacedByClient() {
        return isPacedByClient;
    }

    long idleNanos() {
        return nanoTime.getAsLong() - progressNanos;
    }
}
