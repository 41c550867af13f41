// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.compaction;

import java.util.concurrent.TimeUnit;

/** Limits the bytes per second of all runs of a node together. Thread-safe. */
final class ByteRate {
    /** A thread runs ahead by this much before it sleeps, so that small batches do not cost a system call each. */
    private static final long SLACK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final double nanosPerByte;

    // Guarded by the monitor.
    private long paidUntilNanos = System.nanoTime();

    ByteRate(long bytesPerSecond) {
        this.nanosPerByte = 1e9 / bytesPerSecond;
    }

    /** Counts bytes, and blocks until the rate allows for them. */
    void pass(long bytes) throws InterruptedException {
        long waitNanos = charge(bytes);
        if (waitNanos > SLACK_NANOS) {
            TimeUnit.NANOSECONDS.sleep(waitNanos);
        }
    }

    private synchronized long charge(long bytes) {
        long now = System.nanoTime();
        long waitNanos = Math.max(0, paidUntilNanos - now) + (long) (bytes * nanosPerByte);
        paidUntilNanos = now + waitNanos;
        return waitNanos;
    }
}
