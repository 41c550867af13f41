// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.stats;

import io.meridian.engine.Reply;
import io.meridian.engine.command.Flag;
import io.meridian.engine.command.Spec;
import io.meridian.router.common.ReplySink;
import io.meridian.time.NodeClock;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/**
 * The calls per command and the latencies of one database's clients on one event loop, in the slots of
 * {@link ActivityCounts}. Only that loop counts; one thread at a time drains.
 *
 * <p>A latency lasts from the acceptance of a command to its reply, so it includes replication and forwarding.
 */
public final class Activity {
    private static final int PAGE_BITS = 3;
    private static final int PAGE_SLOTS = 1 << PAGE_BITS;

    private static final @Nullable AtomicLongArray[] NO_PAGES = new @Nullable AtomicLongArray[0];

    // Allocated on first use, because a database uses few slots, and released when it is idle. Each page has its
    // counts, then their values at the last drain. The table is copied on write, under the monitor.
    private volatile @Nullable AtomicLongArray[] pages = NO_PAGES;
    // The table that the last drain released. It is drained once more, because the loop may have been counting in it.
    private @Nullable AtomicLongArray[] retired = NO_PAGES;
    private final Sampler reads = new Sampler(ActivityCounts.READ_NANOS, ActivityCounts.READ_BUCKETS);
    private final Sampler writes = new Sampler(ActivityCounts.WRITE_NANOS, ActivityCounts.WRITE_BUCKETS);

    /** Times the first commands after each drain, then fewer and fewer. A sample stands for those that it skipped. */
    private static final class Sampler {
        private static final int SAMPLES_PER_STRIDE = 32;

        /** Strides are odd, so that they do not always hit the same position in a client's pipelines. */
        private static final int STRIDE_MAX = 63;

        final int nanosSlot;
        final int firstBucket;
        // A drain resets it. If the loop overwrites that, one more interval is sampled sparsely.
        volatile int stride = 1;
        private int skipped;
        private int samples;

        Sampler(int nanosSlot, int firstBucket) {
            this.nanosSlot = nanosSlot;
            this.firstBucket = firstBucket;
        }

        /** How many commands the next one stands for; 0 if it is not to be timed. */
        int nextWeight() {
            int weight = stride;
            if (++skipped < weight) {
                return 0;
            }
            skipped = 0;
            if (weight < STRIDE_MAX && ++samples % SAMPLES_PER_STRIDE == 0) {
                stride = 2 * weight + 1;
            }
            return weight;
        }
    }

    void count(int slot, long amount) {
        @Nullable AtomicLongArray[] all = pages;
        int index = slot >> PAGE_BITS;
        AtomicLongArray page = index < all.length ? all[index] : null;
        if (page == null) {
            page = addPage(index);
        }
        int position = slot & (PAGE_SLOTS - 1);
        page.setOpaque(position, page.getPlain(position) + amount);
    }

    private synchronized AtomicLongArray addPage(int index) {
        AtomicLongArray page = new AtomicLongArray(2 * PAGE_SLOTS);
        @Nullable AtomicLongArray[] all = Arrays.copyOf(pages, Math.max(pages.length, index + 1));
        all[index] = page;
        pages = all;
        return page;
    }

    /** Wraps the sink of a command that is about to run, if it is to be timed. EXEC counts as a write. */
    public ReplySink timed(Spec command, ReplySink sink, NodeClock clock, long waitedNanos) {
        Sampler sampler = command.has(Flag.READONLY) ? reads : writes;
        boolean isTimed = command.has(Flag.READONLY) || command.has(Flag.WRITE) || command.has(Flag.ENDS_TRANSACTION);
        int weight = isTimed && !command.has(Flag.BLOCKING) ? sampler.nextWeight() : 0;
        if (weight == 0) {
            return sink;
        }
        long startNanos = clock.nanos() - waitedNanos;
        return new ReplySink() {
            @Override
            public void reply(Reply reply) {
                long nanos = clock.nanos() - startNanos;
                count(sampler.nanosSlot, nanos * weight);
                count(sampler.firstBucket + LatencyBuckets.of(nanos), weight);
                sink.reply(reply);
            }

            @Override
            public boolean isAnswer(Reply reply) {
                return sink.isAnswer(reply);
            }
        };
    }

    /** Whether it has counters allocated. */
    synchronized boolean hasPages() {
        return pages.length > 0 || retired.length > 0;
    }

    /** The counts since the last drain. If there are none, the counters are released. */
    synchronized ActivityCounts drain() {
        if (!hasPages()) {
            return ActivityCounts.NONE;
        }
        ActivityCounts counts = drain(retired).plus(drain(pages));
        retired = NO_PAGES;
        if (counts.isEmpty()) {
            retired = pages;
            pages = NO_PAGES;
        }
        reads.stride = 1;
        writes.stride = 1;
        return counts;
    }

    private static ActivityCounts drain(@Nullable AtomicLongArray[] all) {
        ActivityCounts.Builder counts = new ActivityCounts.Builder();
        for (int index = 0; index < all.length; index++) {
            AtomicLongArray page = all[index];
            for (int position = 0; page != null && position < PAGE_SLOTS; position++) {
                long count = page.getOpaque(position);
                long more = count - page.getPlain(PAGE_SLOTS + position);
                if (more != 0) {
                    page.setPlain(PAGE_SLOTS + position, count);
                    counts.add((index << PAGE_BITS) + position, more);
                }
            }
        }
        return counts.build();
    }
}
