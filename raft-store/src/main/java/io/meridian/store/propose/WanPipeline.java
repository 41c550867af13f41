// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.propose;

import io.meridian.engine.entry.CommandBatch;

/**
 * Paces the entries of a group whose majority spans regions (ADR 0098). With only two in flight, a write would wait for
 * up to a round trip before it starts its own. Not thread-safe; guarded by the batcher's lock.
 */
public final class WanPipeline {
    /**
     * Limit (waiting): Log entries in flight, per group with voters in several regions | {ENTRIES_MAX} | Batches queue
     * for the next entry
     */
    public static final int ENTRIES_MAX = 32;

    /** The paced entries per round trip. The rest of the limit is left for large entries, which do not wait. */
    private static final int PACED_ENTRIES = 20;

    /** Each entry costs every replica an fsync. */
    private static final long INTERVAL_NANOS_MIN = 2_000_000;

    /** Keeps a stall from slowing the entries after it. */
    private static final long SAMPLE_NANOS_MAX = 400_000_000;

    private static final int SMOOTHING = 8;

    // The moving average of the time from an entry's proposal to its completion.
    private long entryNanos;

    void completed(long nanos) {
        entryNanos += (Math.min(nanos, SAMPLE_NANOS_MAX) - entryNanos) / SMOOTHING;
    }

    /** How long the queued commands should wait for more, in nanoseconds; 0 to propose now. */
    long waitNanos(int queuedCommands, long sinceLastNanos) {
        return queuedCommands >= CommandBatch.COMMANDS_MAX.get()
                ? 0
                : Math.max(0, Math.max(INTERVAL_NANOS_MIN, entryNanos / PACED_ENTRIES) - sinceLastNanos);
    }
}
