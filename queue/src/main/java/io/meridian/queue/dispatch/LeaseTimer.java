// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.dispatch;

import io.meridian.engine.queue.Sync;
import java.util.concurrent.TimeUnit;

/** A dispatcher's view of its lease in one database. It is timed from when each Sync was sent, and so ends early. */
final class LeaseTimer {
    private static final long RENEWAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Leaves time to notice the end and to abort the requests, before another dispatcher may send them again. */
    private static final long USABLE_NANOS = TimeUnit.MILLISECONDS.toNanos(Sync.LEASE_MILLIS - 1_000);

    private static final long FIFO_RENEWAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long FIFO_USABLE_NANOS = TimeUnit.MILLISECONDS.toNanos(Sync.FIFO_LEASE_MILLIS - 500);

    private long renewedNanos = System.nanoTime();

    /**
     * Starts overdue, so that the first Sync returns any claims that a delayed earlier one made. A holder never expires
     * its own lease.
     */
    private long reconciledNanos = renewedNanos - RENEWAL_NANOS;

    private boolean isInDoubt;
    private boolean isAbandoned;
    private boolean isFifoAbandoned;

    /** @param isReconciled whether the Sync listed all claims that the dispatcher holds */
    void renewed(long sentNanos, boolean isReconciled) {
        renewedNanos = sentNanos;
        isAbandoned = false;
        isFifoAbandoned = false;
        if (isReconciled) {
            reconciledNanos = sentNanos;
            isInDoubt = false;
        }
    }

    /** Records that a Sync may have claimed messages of which the dispatcher has not heard. */
    void doubt() {
        isInDoubt = true;
    }

    boolean isInDoubt() {
        return isInDoubt;
    }

    /** Whether it is time to list the held claims, which also reveals those that have been canceled. */
    boolean mustReconcile() {
        return isInDoubt || System.nanoTime() - reconciledNanos >= RENEWAL_NANOS;
    }

    boolean isEnding() {
        return System.nanoTime() - renewedNanos >= USABLE_NANOS;
    }

    boolean mustRenewFifo() {
        return System.nanoTime() - renewedNanos >= FIFO_RENEWAL_NANOS;
    }

    /** Whether the shorter lease on the messages of FIFO queues is about to end. */
    boolean isFifoEnding() {
        return System.nanoTime() - renewedNanos >= FIFO_USABLE_NANOS;
    }

    /** Returns true once after each renewal, when the lease is about to end. */
    boolean abandonIfEnding() {
        boolean isFirst = !isAbandoned && isEnding();
        isAbandoned |= isFirst;
        return isFirst;
    }

    /** The same for the shorter lease. */
    boolean abandonFifoIfEnding() {
        boolean isFirst = !isFifoAbandoned && isFifoEnding();
        isFifoAbandoned |= isFirst;
        return isFirst;
    }
}
