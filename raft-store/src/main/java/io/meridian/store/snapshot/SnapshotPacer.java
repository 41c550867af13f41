// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.snapshot;

import io.meridian.time.NodeClock;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Limits a snapshot to a third of a core while other threads are waiting for one (ADR 0091). On saturated cores, event
 * loops and the collector wait for whole time slices, and every client sees that.
 */
final class SnapshotPacer {
    // A yield that takes longer has let another thread run.
    private static final long CONTENDED_YIELD_NANOS = 50_000;
    private static final long CONTENDED_FOR_NANOS = 100_000_000;
    private static final int REST_FACTOR = 2;
    // A block that took longer was waiting for the disk or the lock, and not using the core.
    private static final long WORK_NANOS_MAX = 1_000_000;

    private final LongSupplier nanoTime;
    private final Runnable yieldCore;
    private final LongConsumer sleep;
    private long resumedNanos;
    private long contendedUntilNanos;

    // Nothing depends on what the scheduler makes of the yield.
    @SuppressWarnings("ThreadPriorityCheck")
    SnapshotPacer(NodeClock clock) {
        this(clock::nanos, Thread::yield, clock::park);
    }

    SnapshotPacer(LongSupplier nanoTime, Runnable yieldCore, LongConsumer sleep) {
        this.nanoTime = nanoTime;
        this.yieldCore = yieldCore;
        this.sleep = sleep;
        this.resumedNanos = nanoTime.getAsLong();
        this.contendedUntilNanos = resumedNanos;
    }

    /**
     * Call after each block, without a lock.
     *
     * @param mayRest false if the log or the retained old values would outgrow a slower snapshot
     */
    void afterBlock(boolean mayRest) {
        long workedUntilNanos = nanoTime.getAsLong();
        yieldCore.run();
        long nowNanos = nanoTime.getAsLong();
        if (nowNanos - workedUntilNanos > CONTENDED_YIELD_NANOS) {
            contendedUntilNanos = nowNanos + CONTENDED_FOR_NANOS;
        }
        if (mayRest && nowNanos - contendedUntilNanos < 0) {
            sleep.accept(REST_FACTOR * Math.min(WORK_NANOS_MAX, workedUntilNanos - resumedNanos));
        }
        resumedNanos = nanoTime.getAsLong();
    }
}
