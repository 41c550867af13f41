// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.stats;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/** A histogram of times, in the buckets of {@link LatencyBuckets}. Thread-safe. */
public final class LatencyHistogram {
    private final AtomicLongArray counts = new AtomicLongArray(LatencyBuckets.COUNT);
    private final AtomicLong sumMicros = new AtomicLong();

    public void add(long nanos) {
        counts.incrementAndGet(LatencyBuckets.of(nanos));
        sumMicros.addAndGet(Math.max(0, nanos) / 1_000);
    }

    /** A copy of the counts, by bucket. */
    public long[] counts() {
        long[] copy = new long[counts.length()];
        Arrays.setAll(copy, counts::get);
        return copy;
    }

    public long sumMicros() {
        return sumMicros.get();
    }
}
