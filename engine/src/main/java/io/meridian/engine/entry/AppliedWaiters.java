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

/** Actions that wait for an index to be applied. Safe for any thread; the lock is held for logarithmic time. */
public final class AppliedWaiters {
    private static final System.Logger LOG = System.getLogger(AppliedWaiters.class.getName());

    /** The longest wait, in ns: the difference of any two deadlines cannot overflow. */
    private static final long WAIT_MAX = Long.MAX_VALUE / 2;

    /** An action that waits. Its number is its own, so that no two are equal in a sorted set. */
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
    // The lowest index waited for, which the applier reads after each entry, without the lock.
    private volatile long lowest = Long.MAX_VALUE;
    // The entry that is being applied, until its effects are told.
    private volatile long untold = Long.MAX_VALUE;

    /**
     * Adds an action. The caller then looks at the applied index again, and calls {@link #reached} if it has passed
     * meanwhile.
     *
     * @param now by {@link System#nanoTime}
     * @param timeoutMillis from 0 on
     * @param action is told true once the index is applied, or false when that took longer
     * @return forgets the action
     */
    public Runnable add(long index, long now, long timeoutMillis, Consumer<Boolean> action) {
        long deadlineNanos = now + Math.min(TimeUnit.MILLISECONDS.toNanos(timeoutMillis), WAIT_MAX);
        Waiter waiter;
        lock.lock();
        try {
            waiter = new Waiter(index, numbers++, deadlineNanos, action);
            byIndex.add(waiter);
            byDeadline.add(waiter);
            noteLowest();
        } finally {
            lock.unlock();
        }
        if (isClosed) {
            close();
        }
        return () -> forget(waiter);
    }

    /** Tells all actions that their index was not applied, later ones at once: nobody looks at deadlines any more. */
    public void close() {
        isClosed = true;
        giveUp(_ -> true);
    }

    /** Compares by the difference, because {@link System#nanoTime} may overflow. */
    private static int compareDeadlines(Waiter one, Waiter other) {
        long later = one.deadlineNanos - other.deadlineNanos;
        return later == 0 ? Long.compare(one.number, other.number) : Long.signum(later);
    }

    private void forget(Waiter waiter) {
        lock.lock();
        try {
            if (byDeadline.remove(waiter)) {
                byIndex.remove(waiter);
                noteLowest();
            }
        } finally {
            lock.unlock();
        }
    }

    private void noteLowest() {
        lowest = byIndex.isEmpty() ? Long.MAX_VALUE : byIndex.first().index;
    }

    /** The lowest index that is waited for; {@link Long#MAX_VALUE} where nobody waits. */
    public long lowest() {
        return lowest;
    }

    /** Notes that an entry is about to be applied: until {@link #told}, it is not reached, whoever says so. */
    public void applies(long index) {
        untold = index;
    }

    /** Notes that the effects of that entry are told, and runs the actions that waited for it. */
    public void told(long index) {
        untold = Long.MAX_VALUE;
        reached(index);
    }

    /** The highest index whose effects are told, by the applied index as it was just read. */
    public long toldOf(long applied) {
        return Math.min(applied, untold - 1);
    }

    /** Runs, on this thread, the actions that waited for an index up to this one, in the order of the indexes. */
    public void reached(long applied) {
        if (applied < lowest) {
            return;
        }
        List<Waiter> due = new ArrayList<>();
        lock.lock();
        try {
            while (!byIndex.isEmpty() && byIndex.first().index <= toldOf(applied)) {
                Waiter first = byIndex.removeFirst();
                byDeadline.remove(first);
                due.add(first);
            }
            noteLowest();
        } finally {
            lock.unlock();
        }
        tell(due, true);
    }

    private static void tell(List<Waiter> due, boolean isApplied) {
        for (Waiter waiter : due) {
            try {
                waiter.action.accept(isApplied);
            } catch (RuntimeException | Error broken) {
                // It must not keep the next from running, or end the applier's thread.
                LOG.log(System.Logger.Level.ERROR, "an action that waited for an index failed", broken);
            }
        }
    }

    /**
     * Tells actions whose time is up that their index was not applied.
     *
     * @param now by {@link System#nanoTime}
     */
    public void giveUpOverdue(long now) {
        giveUp(waiter -> now - waiter.deadlineNanos > 0);
    }

    /** Gives up waiters in the order of their deadlines, as long as the test holds. */
    private void giveUp(Predicate<Waiter> isOverdue) {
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
            noteLowest();
        } finally {
            lock.unlock();
        }
        tell(overdue, false);
    }

    /** How many actions wait. */
    public int size() {
        lock.lock();
        try {
            return byDeadline.size();
        } finally {
            lock.unlock();
        }
    }
}
