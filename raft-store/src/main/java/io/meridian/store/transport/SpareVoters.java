// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.transport;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Paces the entries that one group's leader sends to voters that its quorum does not need (ADR 0093).
 *
 * <p>A voter is spare if its last acknowledgement came after the entries were committed. While entries follow each
 * other closely, a spare voter is sent one request per {@link #INTERVAL_NANOS}, with all entries since the last. The
 * voters of the last quorum are never spare. If one of them stalls, a spare voter has the entries after one interval,
 * acknowledges them first, and so takes its place.
 *
 * <p>JRaft's replicator sends when the log grows, and when it gets an acknowledgement, so both events are held back.
 * Thread-safe.
 */
public final class SpareVoters {
    /** Bounds a spare voter's extra lag, and the delay if another voter stalls. 4 ms saves no more CPU time. */
    static final long INTERVAL_NANOS = 2_000_000;
    /** The number of consecutive entries whose rate decides whether to pace. */
    static final int WINDOW_ENTRIES = 16;
    /** Slower streams are not paced: no entries would be merged, and a slow disk would lose a tenth of its rate. */
    static final long WINDOW_NANOS_MAX = WINDOW_ENTRIES * INTERVAL_NANOS / 2;

    /** A voter is not paced for this long after it has asked for a read index. */
    static final long READING_NANOS = 100_000_000;

    private final LongSupplier nanoTime;
    // By node.
    private final Map<String, Voter> voters = new ConcurrentHashMap<>();
    private volatile boolean isPacing;
    // The current window. Applier thread only.
    private int windowEntries;
    private long windowStartNanos;

    private static final class Voter {
        // At most one task per request in flight, and one for the growth of the log.
        private final List<Runnable> held = new ArrayList<>();
        private volatile boolean isSpare;
        private volatile long sentNanos;
        private volatile long readingUntilNanos;

        Voter(long nowNanos) {
            readingUntilNanos = nowNanos;
        }

        void release() {
            List<Runnable> due;
            synchronized (this) {
                due = List.copyOf(held);
                held.clear();
            }
            due.forEach(Runnable::run);
        }
    }

    SpareVoters(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.windowStartNanos = nanoTime.getAsLong();
    }

    /**
     * Records that the leader has applied an entry. Applier thread only.
     *
     * @param isInStream whether another entry follows shortly, and no client of another node waits for this one
     */
    public void applied(boolean isInStream) {
        if (!isInStream || ++windowEntries == WINDOW_ENTRIES) {
            long now = nanoTime.getAsLong();
            isPacing = isInStream && now - windowStartNanos < WINDOW_NANOS_MAX;
            windowEntries = 0;
            windowStartNanos = now;
        }
    }

    /** Records that entries were sent to a voter. */
    void sent(String node) {
        voterOn(node).sentNanos = nanoTime.getAsLong();
    }

    /** Records that a voter has asked for a read index. Its reads wait for the entries, so they are not held back. */
    public void reads(String node) {
        voterOn(node).readingUntilNanos = nanoTime.getAsLong() + READING_NANOS;
    }

    private Voter voterOn(String node) {
        return voters.computeIfAbsent(node, _ -> new Voter(nanoTime.getAsLong()));
    }

    /**
     * Passes a voter's reply to its replicator, now or when the voter's next request is due.
     *
     * @param isNeeded whether the entries are not committed yet, or the request has failed
     * @param link the calling thread, which may block
     */
    void replied(String node, boolean isNeeded, Runnable replicator, ScheduledExecutorService link) {
        Voter voter = voterOn(node);
        voter.isSpare = !isNeeded;
        if (!hold(voter, replicator, link)) {
            // The replicator takes replies in order.
            voter.release();
            replicator.run();
        }
    }

    /** Resumes a replicator that waits for the log to grow, on the thread of its link. Does not block. */
    public void resume(String node, Runnable replicator, ScheduledExecutorService link) {
        Voter voter = voters.get(node);
        if (voter == null || !hold(voter, replicator, link)) {
            link.execute(replicator);
        }
    }

    private boolean hold(Voter voter, Runnable task, ScheduledExecutorService link) {
        if (!voter.isSpare || !isPacing) {
            return false;
        }
        long now = nanoTime.getAsLong();
        long leftNanos = voter.sentNanos + INTERVAL_NANOS - now;
        if (leftNanos <= 0 || now - voter.readingUntilNanos < 0) {
            return false;
        }
        synchronized (voter) {
            if (voter.held.isEmpty()) {
                try {
                    var _ = link.schedule(voter::release, leftNanos, TimeUnit.NANOSECONDS);
                } catch (RejectedExecutionException closing) {
                    return false;
                }
            }
            voter.held.add(task);
        }
        return true;
    }
}
