// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.usage;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.router.stats.ActivityCounts;
import io.meridian.router.stats.LatencyBuckets;
import java.util.Arrays;

/**
 * A database's activity during one interval.
 *
 * @param connections the most that were seen on each node, summed over the nodes
 * @param keys at the end of the interval; {@link #UNKNOWN} on a node that lacks a replica
 * @param bytes likewise
 */
public record ActivitySample(ActivityCounts counts, long connections, long keys, long bytes) {
    public static final long UNKNOWN = -1;

    public static final ActivitySample NONE = of(ActivityCounts.NONE);

    private static final double NANOS_PER_SECOND = 1e9;

    /** Which commands a latency is about. */
    public enum Commands {
        READS,
        WRITES,
        ALL;

        private long sum(ActivityCounts counts, int readSlot, int writeSlot) {
            return (this == WRITES ? 0 : counts.at(readSlot)) + (this == READS ? 0 : counts.at(writeSlot));
        }
    }

    static ActivitySample of(ActivityCounts counts) {
        return new ActivitySample(counts, 0, UNKNOWN, UNKNOWN);
    }

    public boolean hasSize() {
        return keys != UNKNOWN;
    }

    /** Appends the activity that followed. */
    ActivitySample followedBy(ActivitySample later) {
        ActivitySample sized = later.hasSize() ? later : this;
        return new ActivitySample(
                counts.plus(later.counts), Math.max(connections, later.connections), sized.keys, sized.bytes);
    }

    /** Adds another node's activity during the same time. Replicas have the same size, apart from their lag. */
    ActivitySample plusNode(ActivitySample other) {
        return new ActivitySample(
                counts.plus(other.counts),
                connections + other.connections,
                Math.max(keys, other.keys),
                Math.max(bytes, other.bytes));
    }

    private long[] histogram(Commands commands) {
        long[] buckets = new long[LatencyBuckets.COUNT];
        Arrays.setAll(
                buckets,
                bucket -> commands.sum(
                        counts, ActivityCounts.READ_BUCKETS + bucket, ActivityCounts.WRITE_BUCKETS + bucket));
        return buckets;
    }

    /** The mean latency in seconds; NaN if no command was timed. */
    public double meanSeconds(Commands commands) {
        double nanos = (commands == Commands.WRITES ? 0.0 : (double) counts.at(ActivityCounts.READ_NANOS))
                + (commands == Commands.READS ? 0.0 : (double) counts.at(ActivityCounts.WRITE_NANOS));
        long timed = Arrays.stream(histogram(commands)).sum();
        return timed == 0 ? Double.NaN : nanos / (double) timed / NANOS_PER_SECOND;
    }

    /** A quantile of the latency in seconds, interpolated within its bucket; NaN if no command was timed. */
    public double quantileSeconds(Commands commands, double quantile) {
        long[] buckets = histogram(commands);
        double rank = quantile * (double) Arrays.stream(buckets).sum();
        for (int bucket = 0; bucket < buckets.length; bucket++) {
            double count = (double) buckets[bucket];
            if (count > 0 && rank <= count) {
                double start = (double) LatencyBuckets.startNanos(bucket);
                return (start + ((double) LatencyBuckets.startNanos(bucket + 1) - start) * rank / count)
                        / NANOS_PER_SECOND;
            }
            rank -= count;
        }
        return Double.NaN;
    }

    /** Appends {@code counts connections:varint (keys + 1):varint (bytes + 1):varint}. */
    void writeTo(ByteWriter out) {
        counts.writeTo(out);
        out.varint(connections);
        out.varint(keys + 1);
        out.varint(bytes + 1);
    }

    static ActivitySample decoded(Bytes encoded) {
        ByteReader in = new ByteReader(encoded);
        return new ActivitySample(ActivityCounts.readFrom(in), in.varint(), in.varint() - 1, in.varint() - 1);
    }
}
