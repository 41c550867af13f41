// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.entry;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Callbacks that wait for a log index to be applied. Thread-safe; the lock is held for logarithmic time. */
public final class AppliedWaiters {
    private static final System.Logger LOG = System.getLogger(AppliedWaiters.class.getName());

    /** The maximum wait in nanoseconds, so that the difference of two deadlines cannot overflow. */
    private static final long WAIT_MAX = Long.MAX_VALUE / 2;

    /** A waiting callback. Its unique number keeps equal waiters distinct in a sorted set. */
    private static final class Waiter {
        final long index;
        final long number;
        final long deadlineNanos;
        final Consumer<Boolean> action;

        Waiter(long index, long number, long deadlineNanos, Consumer<Boolean> action) {
            this.index = index;
            this.number = number;
            this.deadlineNanos = deadlineNanos;
            this.action = action;
        }
    }

    private final ReentrantLock lock = new ReentrantLock();
    private final TreeSet<Waiter> byIndex = new TreeSet<>(
            Comparator.<Waiter>comparingLong(waiter -> waiter.index).thenComparingLong(waiter -> waiter.number));
    private final TreeSet<Waiter> byDeadline = new TreeSet<>(AppliedWaiters::compareDeadlines);
    private long numbers;
    private volatile boolean isClosed;
    // The lowest awaited index, which the applier reads after each entry without the lock.
    private volatile long lowest = Long.MAX_VALUE;
    // The index of the entry that is being applied, until its effects have been delivered.
    private volatile long applying = Long.MAX_VALUE;

    /**
     * Adds a callback. The caller must then re-read the applied index, and call {@link #reached} if it has advanced.
     *
     * @param now from {@link System#nanoTime}
     * @param timeoutMillis zero or more
     * @param action receives true once the index is applied, or false on timeout
     * @return cancels the callback
     */
    public Runnable add(long index, long now, long timeoutMillis, Consumer<Boolean> action) {
        long deadlineNanos = now + Math.min(TimeUnit.MILLISECONDS.toNanos(timeoutMillis), WAIT_MAX);
        Waiter waiter;
        lock.lock();
        try {
            waiter = new Waiter(index, numbers++, deadlineNanos, action);
            byIndex.add(waiter);
            byDeadline.add(waiter);
            updateLowest();
        } finally {
            lock.unlock();
        }
        if (isClosed) {
            close();
        }
        return () -> cancel(waiter);
    }

    /** Fails all callbacks, and any later ones immediately, because deadlines are no longer checked. */
    public void close() {
        isClosed = true;
        fail(_ -> true);
    }

    /** Compares by the difference, because {@link System#nanoTime} may overflow. */
    private static int compareDeadlines(Waiter one, Waiter other) {
        long later = one.deadlineNanos - other.deadlineNanos;
        return later == 0 ? Long.compare(one.number, other.number) : Long.signum(later);
    }

    private void cancel(Waiter waiter) {
        lock.lock();
        try {
            if (byDeadline.remove(waiter)) {
                byIndex.remove(waiter);
                updateLowest();
            }
        } finally {
            lock.unlock();
        }
    }

    private void updateLowest() {
        assert byIndex.size() == byDeadline.size() : "a waiter is in only one of the sets";
        lowest = byIndex.isEmpty() ? Long.MAX_VALUE : byIndex.first().index;
    }

    /** The lowest awaited index; {@link Long#MAX_VALUE} if there are no waiters. */
    public long lowest() {
        return lowest;
    }

    /** Marks an entry as being applied; until {@link #effectsDelivered}, its index does not count as reached. */
    public void beginApply(long index) {
        applying = index;
    }

    /** Marks that entry's effects as delivered, and runs the callbacks that waited for it. */
    public void effectsDelivered(long index) {
        applying = Long.MAX_VALUE;
        reached(index);
    }

    /** The highest index whose effects have been delivered, given a fresh reading of the applied index. */
    public long deliveredIndex(long applied) {
        return Math.min(applied, applying - 1);
    }

    /** Runs the callbacks for all indexes up to this one, in index order, on the calling thread. */
    public void reached(long applied) {
        if (applied < lowest) {
            return;
        }
        List<Waiter> due = new ArrayList<>();
        lock.lock();
        try {
            while (!byIndex.isEmpty() && byIndex.first().index <= deliveredIndex(applied)) {
                Waiter first = byIndex.removeFirst();
                byDeadline.remove(first);
                due.add(first);
            }
            updateLowest();
        } finally {
            lock.unlock();
        }
        complete(due, true);
    }

    private static void complete(List<Waiter> due, boolean isApplied) {
        for (Waiter waiter : due) {
            try {
                waiter.action.accept(isApplied);
            } catch (RuntimeException | Error failure) {
                // A failure must not skip the other callbacks or kill the applier's thread.
                LOG.log(System.Logger.Level.ERROR, "a callback for an applied index failed", failure);
            }
        }
    }

    /**
     * Fails the callbacks whose deadline has passed.
     *
     * @param now from {@link System#nanoTime}
     */
    public void failOverdue(long now) {
        fail(waiter -> now - waiter.deadlineNanos > 0);
    }

    /** Fails waiters in deadline order, as long as the predicate holds. */
    private void fail(Predicate<Waiter> isOverdue) {
        if (lowest == Long.MAX_VALUE) {
            return;
        }
        List<Waiter> overdue = new ArrayList<>();
        lock.lock();
        try {
            while (!byDeadline.isEmpty() && isOverdue.test(byDeadline.first())) {
                Waiter first = byDeadline.removeFirst();
                byIndex.remove(first);
                overdue.add(first);
            }
            updateLowest();
        } finally {
            lock.unlock();
        }
        complete(overdue, false);
    }

    /** The number of waiting callbacks. */
    public int size() {
        lock.lock();
        try {
            return byDeadline.size();
        } finally {
            lock.unlock();
        }
    }
}
