// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.metrics;

import io.meridian.router.stats.LatencyBuckets;
import io.meridian.router.stats.LatencyHistogram;
import java.util.function.IntToLongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * A read-only view of a histogram that another module maintains.
 *
 * @param counts a copy of the count per bucket, in ascending order; always the same length
 * @param upperBound the largest value in a bucket; increases with the bucket
 * @param sum the sum of all values
 * @param unit converts values to the metric's unit: 1e-6 for microseconds to seconds
 * @param boundMax buckets above this bound, in the values' unit, are merged into one
 */
public record HistogramView(
        Supplier<long[]> counts, IntToLongFunction upperBound, LongSupplier sum, double unit, long boundMax) {
    /** The buckets of {@link LatencyBuckets} per doubling, which are exported as one. */
    private static final int MERGED_BUCKETS = 4;

    /** The exported bounds reach from a millisecond to a little over two minutes. */
    private static final int FIRST_BUCKET = LatencyBuckets.of(1_000_000) / MERGED_BUCKETS;

    /** In microseconds. The last bucket has no upper bound. */
    public static HistogramView of(LatencyHistogram times) {
        int last = LatencyBuckets.COUNT / MERGED_BUCKETS - 1 - FIRST_BUCKET;
        IntToLongFunction upperBound =
                bucket -> LatencyBuckets.startNanos((FIRST_BUCKET + bucket + 1) * MERGED_BUCKETS) / 1_000;
        Supplier<long[]> counts = () -> {
            long[] fine = times.counts();
            long[] merged = new long[last + 1];
            for (int bucket = 0; bucket < fine.length; bucket++) {
                merged[Math.max(0, bucket / MERGED_BUCKETS - FIRST_BUCKET)] += fine[bucket];
            }
            return merged;
        };
        return new HistogramView(counts, upperBound, times::sumMicros, 1e-6, upperBound.applyAsLong(last - 1));
    }
}
