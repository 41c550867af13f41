// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.read;

import io.meridian.engine.entry.Visibility;
import io.meridian.store.common.Callbacks;
import io.meridian.time.NodeClock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Batches the requests for a read index: one round answers all that wait. One round runs at a time, and requests that
 * arrive meanwhile share the next.
 *
 * <p>A round is valid only for reads that were waiting before it started. Thread-safe.
 */
public final class ReadIndexes {
    /**
     * Limit (waiting): Requests waiting for a read index | {WAITING_MAX} | Refused, and retried
     *
     * <p>The limit is far above the number of connections that a node has.
     */
    private static final int WAITING_MAX = 100_000;

    /**
     * The result of a round. The local replica may not have applied either index yet.
     *
     * @param acknowledged covers the writes that were acknowledged when the round began
     * @param committed from a leader: also covers the entries that any read has seen by then
     * @param holder see {@link Visibility.ReadIndex#holder}
     */
    record Indexes(long acknowledged, long committed, String holder) {}

    /** A read that waits for a round. One of its methods is called, on any thread. */
    interface Read {
        void confirmed(Indexes indexes);

        void failed(String reason);
    }

    /** Runs the rounds. */
    interface Quorum {
        /** Starts a round, which may complete before this returns. */
        void start(Read completion);
    }

    private final Quorum quorum;
    private final NodeClock nodeClock;
    private final long deadlineNanos;
    private final ReentrantLock lock = new ReentrantLock();

    // Guarded by the lock.
    private List<Read> waiting = new ArrayList<>();
    private @Nullable Round running;

    ReadIndexes(Quorum quorum, long deadlineMillis, NodeClock nodeClock) {
        this.quorum = quorum;
        this.deadlineNanos = deadlineMillis * 1_000_000;
        this.nodeClock = nodeClock;
    }

    /** Adds a read to the next round, which starts immediately unless one is running. */
    void add(Read read) {
        add(read, Runnable::run);
    }

    /**
     * Adds a read to the next round.
     *
     * @param starter starts that round unless one is running. An event loop does so at the end of its iteration, so
     *     that all reads of the iteration share the round instead of the first having its own
     */
    public void add(Read read, Executor starter) {
        boolean isQueued;
        boolean isIdle;
        lock.lock();
        try {
            isQueued = waiting.size() < WAITING_MAX && waiting.add(read);
            isIdle = running == null;
        } finally {
            lock.unlock();
        }
        if (!isQueued) {
            read.failed("busy");
        } else if (isIdle) {
            // Each read uses its own starter, so that none waits for another, busy event loop.
            try {
                starter.execute(() -> start(false));
            } catch (RejectedExecutionException _) {
                start(false);
            }
        }
    }

    /**
     * Starts a round without reads, to learn whether this replica still leads. Does nothing while a round is running.
     */
    public void confirm() {
        start(true);
    }

    private void start(boolean evenWithoutReads) {
        Round next;
        lock.lock();
        try {
            if (running != null || (waiting.isEmpty() && !evenWithoutReads)) {
                return;
            }
            next = begin();
        } finally {
            lock.unlock();
        }
        next.send();
    }

    /** Fails a round that was never answered. */
    public void timeOutOverdue() {
        Round overdue;
        lock.lock();
        try {
            overdue = running;
        } finally {
            lock.unlock();
        }
        if (overdue != null && nodeClock.nanos() - overdue.startedNanos > deadlineNanos) {
            overdue.failed("no quorum answered within the deadline");
        }
    }

    private Round begin() {
        Round round = new Round(waiting);
        waiting = new ArrayList<>();
        running = round;
        return round;
    }

    /** The next round, if reads have queued during the last one. */
    private @Nullable Round next() {
        lock.lock();
        try {
            assert running != null : "a round ends that is not running";
            if (waiting.isEmpty()) {
                running = null;
                return null;
            }
            return begin();
        } finally {
            lock.unlock();
        }
    }

    private final class Round implements Read {
        private final List<Read> reads;
        private final long startedNanos = nodeClock.nanos();
        private final AtomicBoolean claimed = new AtomicBoolean();

        Round(List<Read> reads) {
            this.reads = reads;
        }

        void send() {
            quorum.start(this);
        }

        @Override
        public void confirmed(Indexes indexes) {
            if (claimed.compareAndSet(false, true)) {
                // The next round's messages are in flight while these reads run.
                Round next = next();
                if (next != null) {
                    next.send();
                }
                for (Read read : reads) {
                    Callbacks.run(() -> read.confirmed(indexes));
                }
            }
        }

        @Override
        public void failed(String reason) {
            if (claimed.compareAndSet(false, true)) {
                for (Read read : reads) {
                    Callbacks.run(() -> read.failed(reason));
                }
                Round next = next();
                if (next != null) {
                    next.send();
                }
            }
        }
    }
}
