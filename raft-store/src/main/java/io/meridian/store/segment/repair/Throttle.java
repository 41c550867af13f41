// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment.repair;

import io.meridian.store.time.NodeClock;
import java.io.InterruptedIOException;
import java.util.concurrent.TimeUnit;

/** Limits the bytes per second of several threads together. Thread-safe. */
final class Throttle {
    private final NodeClock clock;
    // Guarded by the monitor.
    private long bytesPerSecond;
    private long paidUntilNanos;

    Throttle(NodeClock clock, long bytesPerSecond) {
        this.clock = clock;
        this.bytesPerSecond = bytesPerSecond;
        this.paidUntilNanos = clock.nanos();
    }

    synchronized void limit(long newBytesPerSecond) {
        bytesPerSecond = newBytesPerSecond;
    }

    /** Counts bytes, and blocks until the rate allows for all earlier ones. */
    void pass(int bytes) throws InterruptedIOException {
        pause(charge(bytes));
    }

    private synchronized long charge(int bytes) {
        long now = clock.nanos();
        long waitNanos = Math.max(0, paidUntilNanos - now);
        paidUntilNanos = now + waitNanos + TimeUnit.SECONDS.toNanos(bytes) / bytesPerSecond;
        return waitNanos;
    }

    static void pause(long nanos) throws InterruptedIOException {
        try {
            TimeUnit.NANOSECONDS.sleep(nanos);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while reading a segment");
        }
    }
}
