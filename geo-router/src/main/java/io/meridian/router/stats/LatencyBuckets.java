// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.stats;

/**
 * The buckets of the latency histograms that nodes exchange: four per doubling, from 256 ns to over two minutes. Their
 * bounds must never change.
 */
public final class LatencyBuckets {
    public static final int COUNT = 112;

    private static final int UNIT_BITS = 8;
    private static final int SPLIT_BITS = 2;
    private static final int SPLIT = 1 << SPLIT_BITS;

    private LatencyBuckets() {}

    public static int of(long nanos) {
        long units = Math.max(0, nanos) >> UNIT_BITS;
        int shift = Math.max(0, Long.SIZE - Long.numberOfLeadingZeros(units) - SPLIT_BITS - 1);
        return (int) Math.min(COUNT - 1, (long) shift * SPLIT + (units >> shift));
    }

    /** The lowest latency in a bucket. The bucket ends where the next one starts. */
    public static long startNanos(int bucket) {
        int shift = Math.max(0, bucket / SPLIT - 1);
        return (long) (bucket - shift * SPLIT) << (shift + UNIT_BITS);
    }
}
