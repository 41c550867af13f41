// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.common;

import java.util.concurrent.atomic.AtomicLong;

/** Counts the bytes in use against a limit. It never blocks and takes no lock. Safe for any thread. */
public final class ByteBudget {
    private final long bytesMax;
    private final AtomicLong used = new AtomicLong();

    public ByteBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    public long bytesMax() {
        return bytesMax;
    }

    public long used() {
        return used.get();
    }

    /** Whether the limit is reached or exceeded. */
    public boolean isExhausted() {
        return used.get() >= bytesMax;
    }

    /** Acquires the bytes if they fit within the limit; otherwise acquires nothing and returns false. */
    public boolean tryAcquire(long bytes) {
        if (acquire(bytes) > bytesMax) {
            release(bytes);
            return false;
        }
        return true;
    }

    /** Acquires the bytes even beyond the limit, as for data that is already in memory. Returns the new total. */
    public long acquire(long bytes) {
        return used.addAndGet(bytes);
    }

    /** Releases bytes that were acquired. Returns the new total. */
    public long release(long bytes) {
        return used.addAndGet(-bytes);
    }
}
