// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.read;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import io.meridian.store.common.Callbacks;
import io.meridian.store.common.ReplicaCounters;
import io.meridian.time.NodeClock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Batches Raft's read index protocol: one quorum round confirms for all waiting linearizable reads that the local state
 * is current. One round runs at a time, and reads that arrive meanwhile share the next.
 *
 * <p>A round is valid only for reads that were waiting before it started. Thread-safe.
 */
public final class ReadIndexes {
    /**
     * Limit (waiting): Linearizable reads waiting for a majority | {WAITING_MAX} | Refused, and retried
     *
     * <p>The limit is far above the number of connections that a node has.
     */
    private static final int WAITING_MAX = 100_000;

    private static final byte[] NO_CONTEXT = new byte[0];

    /** A read that waits for a round. */
    interface Read {
        /** Called, on any thread, once the latest state is applied here. */
        void confirmed();

        void failed(String reason);
    }

    /** The part of Raft that reads need. */
    interface Raft {
        /**
         * Completes the closure on any thread, possibly before returning. Throws IllegalStateException after shutdown.
         */
        void readIndex(byte[] context, ReadIndexClosure closure);

        /** Reports that a quorum confirmed this replica, or its leader, as leader at some point after this time. */
        void confirmed(long sinceNanos);
    }

    private final Raft raft;
    private final NodeClock nodeClock;
    private final ReplicaCounters counters;
    private final long deadlineNanos;
    private final ReentrantLock lock = new ReentrantLock();

    // Guarded by the lock.
    private List<Read> waiting = new ArrayList<>();
    private @Nullable Round running;

    public ReadIndexes(Raft raft, ReplicaCounters counters, long deadlineMillis, NodeClock nodeClock) {
        this.raft = raft;
        this.counters = counters;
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
            overdue.fail("no quorum answered within the deadline");
        }
    }

    private Round begin() {
        Round round = new Round(waiting);
        waiting = new ArrayList<>();
        running = round;
        counters.readIndexes.increment();
        return round;
    }

    /** The next round, if reads have queued during the last one. */
    private @Nullable Round next() {
        lock.lock();
        try {
            if (waiting.isEmpty()) {
                running = null;
                return null;
            }
            return begin();
        } finally {
            lock.unlock();
        }
    }

    private final class Round extends ReadIndexClosure {
        private final List<Read> reads;
        private final long startedNanos = nodeClock.nanos();
        private final AtomicBoolean claimed = new AtomicBoolean();

        Round(List<Read> reads) {
            // No JRaft timer, since each would stay on the timer wheel for two seconds. The store's tick times out
            // rounds.
            super(-1);
            this.reads = reads;
        }

        void send() {
            try {
                raft.readIndex(NO_CONTEXT, this);
            } catch (IllegalStateException shutDown) {
                fail("the replica is closed");
            }
        }

        @Override
        public void run(Status status, long index, byte[] context) {
            if (!status.isOk()) {
                fail(status.getErrorMsg());
            } else if (claimed.compareAndSet(false, true)) {
                raft.confirmed(startedNanos);
                // The next round's messages are in flight while these reads run.
                Round next = next();
                if (next != null) {
                    next.send();
                }
                for (Read read : reads) {
                    Callbacks.run(read::confirmed);
                }
            }
        }

        void fail(String reason) {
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
