// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.time;

import io.meridian.time.NodeClock;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Limits the bytes per second of several threads together. Thread-safe. */
public final class Throttle {
    /** A thread runs ahead by this much before it sleeps, so that small amounts do not cost a system call each. */
    private static final long SLACK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final NodeClock clock;
    // Guarded by the monitor.
    private long bytesPerSecond;
    private long paidUntilNanos;

    public Throttle(NodeClock clock, long bytesPerSecond) {
        this.clock = clock;
        this.bytesPerSecond = bytesPerSecond;
        this.paidUntilNanos = clock.nanos();
    }

    public synchronized void limit(long newBytesPerSecond) {
        bytesPerSecond = newBytesPerSecond;
    }

    /** Counts bytes, and blocks until the rate allows for all earlier ones. */
    public void pass(long bytes) throws InterruptedIOException {
        long waitNanos = charge(bytes);
        if (waitNanos > SLACK_NANOS) {
            pause(waitNanos, clock);
        }
    }

    private synchronized long charge(long bytes) {
        long now = clock.nanos();
        long waitNanos = Math.max(0, paidUntilNanos - now);
        paidUntilNanos = now + waitNanos + TimeUnit.SECONDS.toNanos(bytes) / bytesPerSecond;
        return waitNanos;
    }

    public static void pause(long nanos, NodeClock clock) throws InterruptedIOException {
        try {
            clock.sleep(Duration.ofNanos(nanos));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while reading a segment");
        }
    }
}
