// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.stats;

import static io.meridian.engine.database.DayTable.saturatedSum;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import java.util.Arrays;

/**
 * What a database's clients did during some time, as a sparse vector of counts that can be added across intervals and
 * nodes. Immutable. Nodes exchange the numbers of the slots, so these must never change.
 */
public final class ActivityCounts {
    public static final ActivityCounts NONE = new Builder().build();

    public static final int READS = 0;
    public static final int WRITES = 1;
    public static final int OTHERS = 2;
    public static final int HITS = 3;
    public static final int MISSES = 4;

    /** The sums of the latencies that the two histograms count. */
    public static final int READ_NANOS = 5;

    public static final int WRITE_NANOS = 6;

    /** The first slots of the histograms; see {@link LatencyBuckets}. */
    public static final int READ_BUCKETS = 16;

    public static final int WRITE_BUCKETS = READ_BUCKETS + LatencyBuckets.COUNT;

    /** The first slot of the calls by spec id. Those ids differ between versions. */
    public static final int COMMANDS = WRITE_BUCKETS + LatencyBuckets.COUNT;

    // Ascending, and without slots whose count is zero.
    private final int[] slots;
    private final long[] counts;

    private ActivityCounts(int[] slots, long[] counts) {
        this.slots = slots;
        this.counts = counts;
    }

    /** Collects counts in ascending order of slot. */
    public static final class Builder {
        private int[] slots = new int[16];
        private long[] counts = new long[16];
        private int size;

        public Builder add(int slot, long count) {
            if (count > 0) {
                if (size == slots.length) {
                    slots = Arrays.copyOf(slots, 2 * size);
                    counts = Arrays.copyOf(counts, 2 * size);
                }
                slots[size] = slot;
                counts[size++] = count;
            }
            return this;
        }

        public ActivityCounts build() {
            return new ActivityCounts(Arrays.copyOf(slots, size), Arrays.copyOf(counts, size));
        }
    }

    /** Receives one count. */
    @FunctionalInterface
    public interface Visitor {
        void visit(int slot, long count);
    }

    public boolean isEmpty() {
        return slots.length == 0;
    }

    public long at(int slot) {
        int position = Arrays.binarySearch(slots, slot);
        return position < 0 ? 0 : counts[position];
    }

    /** Visits the counts that are not zero, in order of slot. */
    public void forEach(Visitor visitor) {
        for (int i = 0; i < slots.length; i++) {
            visitor.visit(slots[i], counts[i]);
        }
    }

    public ActivityCounts plus(ActivityCounts other) {
        if (isEmpty() || other.isEmpty()) {
            return isEmpty() ? other : this;
        }
        Builder sum = new Builder();
        int own = 0;
        int theirs = 0;
        while (own < slots.length || theirs < other.slots.length) {
            int slot = Math.min(slotAt(own), other.slotAt(theirs));
            long one = slotAt(own) == slot ? counts[own++] : 0;
            long another = other.slotAt(theirs) == slot ? other.counts[theirs++] : 0;
            sum.add(slot, saturatedSum(one, another));
        }
        return sum.build();
    }

    private int slotAt(int position) {
        return position < slots.length ? slots[position] : Integer.MAX_VALUE;
    }

    /** Appends {@code count:varint (distanceFromPreviousSlot:varint count:varint)*}. */
    public void writeTo(ByteWriter out) {
        out.varint(slots.length);
        for (int i = 0; i < slots.length; i++) {
            out.varint(slots[i] - (i == 0 ? 0 : slots[i - 1]));
            out.varint(counts[i]);
        }
    }

    public static ActivityCounts readFrom(ByteReader in) {
        Builder all = new Builder();
        int slot = 0;
        for (int left = in.count(); left > 0; left--) {
            slot += (int) in.varint();
            all.add(slot, in.varint());
        }
        return all.build();
    }
}
