// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.resp;

import io.meridian.edge.common.ByteBudget;

/**
 * Bounds the memory that one client's replies from the cache take. A small amount is free, and the rest is charged to
 * budgets that all clients share. Confined to the event loop.
 */
final class ReplyMemory {
    private static final long FREE_PREFETCHED_BYTES = 64 * 1024;
    private static final long SMALL_REPLY_BYTES_MAX = 64 * 1024;

    /**
     * The budgets of all clients together.
     *
     * @param prefetched for replies that wait for their turn, and may have left the cache
     * @param unsent for the copies of large replies that their clients have not read
     */
    record Budgets(ByteBudget prefetched, ByteBudget unsent) {}

    private final Budgets budgets;
    private final Output output;
    private long prefetchedBytes;
    private int unsentReplies;

    ReplyMemory(Budgets budgets, Output output) {
        this.budgets = budgets;
        this.output = output;
    }

    /** Charges a prefetched reply; returns false if there is no room for it. */
    boolean tryKeep(long heapBytes) {
        long charge = chargeFor(prefetchedBytes + heapBytes) - chargeFor(prefetchedBytes);
        if (charge > 0 && !budgets.prefetched().tryAcquire(charge)) {
            return false;
        }
        prefetchedBytes += heapBytes;
        return true;
    }

    void release(long heapBytes) {
        long charge = chargeFor(prefetchedBytes) - chargeFor(prefetchedBytes - heapBytes);
        if (charge > 0) {
            budgets.prefetched().release(charge);
        }
        prefetchedBytes -= heapBytes;
    }

    private static long chargeFor(long bytes) {
        return Math.max(0, bytes - FREE_PREFETCHED_BYTES);
    }

    /** Whether a reply of this size may be written. */
    boolean mayWrite(long wireBytes) {
        return wireBytes <= SMALL_REPLY_BYTES_MAX || !budgets.unsent().isExhausted();
    }

    /** Charges the reply that has just been written, until it is sent or the connection closes. */
    void wrote(long wireBytes) {
        if (wireBytes > SMALL_REPLY_BYTES_MAX) {
            budgets.unsent().acquire(wireBytes);
            unsentReplies++;
            output.whenSent(() -> {
                budgets.unsent().release(wireBytes);
                unsentReplies--;
            });
        }
    }

    /** Whether the client holds a part of a shared budget, which it could free by reading. */
    boolean awaitsReading() {
        return unsentReplies > 0 || (chargeFor(prefetchedBytes) > 0 && !output.isWritable());
    }
}
