// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.disk;

import io.meridian.store.files.DiskSpace;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Reserves disk space for a replica's entries from their acceptance until they are applied, when their records are
 * written again to segments. Without it, a log that is far ahead of the applier could fill the disk. The applier would
 * then stall, and with it the snapshots that free the log. Thread-safe.
 */
public final class SegmentReserve {
    /** Entries share a reservation up to this size, so the disk's size bounds the number of reservations. */
    private static final long SHARED_BYTES = 1 << 20;

    private final DiskSpace disk;

    // Guarded by the monitor.
    private final Deque<Reservation> reservations = new ArrayDeque<>();
    private boolean isClosed;

    private record Reservation(long lastIndex, long bytes) {}

    public SegmentReserve(DiskSpace disk) {
        this.disk = disk;
    }

    /** Reserves space for the entries that follow an index, in the place of any earlier ones beyond it. */
    public synchronized void add(long previousIndex, int entries, long bytes) {
        if (isClosed) {
            return;
        }
        while (!reservations.isEmpty() && reservations.getLast().lastIndex > previousIndex) {
            disk.reserve(-reservations.removeLast().bytes);
        }
        Reservation last = reservations.peekLast();
        long earlier = last != null && last.bytes < SHARED_BYTES ? reservations.removeLast().bytes : 0;
        reservations.addLast(new Reservation(previousIndex + entries, earlier + bytes));
        disk.reserve(bytes);
    }

    public synchronized void releaseUpTo(long appliedIndex) {
        while (!reservations.isEmpty() && reservations.getFirst().lastIndex <= appliedIndex) {
            disk.reserve(-reservations.removeFirst().bytes);
        }
    }

    public synchronized void close() {
        isClosed = true;
        releaseUpTo(Long.MAX_VALUE);
    }
}
