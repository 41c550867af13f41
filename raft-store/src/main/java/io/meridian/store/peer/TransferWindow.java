// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.peer;

import java.util.concurrent.TimeUnit;

/**
 * The congestion window of a file transfer: just enough chunks in flight to fill the link.
 *
 * <p>A chunk that takes longer than the fastest one was queued somewhere, and delays other traffic, including Raft's
 * entries and heartbeats. The window therefore grows only while that queueing delay is short (LEDBAT, RFC 6817).
 */
final class TransferWindow {
    /**
     * Limit (peers): Snapshot chunks in flight to one replica | {CHUNKS_MAX} of {PartialSnapshot.CHUNK_BYTES} | No
     * further chunk is requested
     *
     * <p>Enough for 100 MiB/s with 1 MiB chunks and a round trip of 150 ms.
     */
    static final int CHUNKS_MAX = 16;

    private static final int INITIAL_CHUNKS = 2;
    /** The window grows below the first queueing delay, and shrinks above the second. */
    private static final long SHORT_QUEUE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long LONG_QUEUE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private int chunks = INITIAL_CHUNKS;
    private long fastestNanos = Long.MAX_VALUE;

    int chunks() {
        return chunks;
    }

    /** Records a chunk's round-trip time. */
    void arrived(long tookNanos) {
        fastestNanos = Math.min(fastestNanos, tookNanos);
        long queueNanos = tookNanos - fastestNanos;
        if (queueNanos < SHORT_QUEUE_NANOS) {
            chunks = Math.min(CHUNKS_MAX, chunks + 1);
        } else if (queueNanos > LONG_QUEUE_NANOS) {
            chunks = Math.max(1, chunks - 1);
        }
    }

    /** Records a lost chunk. */
    void lost() {
        chunks = Math.max(1, chunks / 2);
    }
}
