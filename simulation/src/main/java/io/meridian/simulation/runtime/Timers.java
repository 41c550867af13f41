// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.runtime;

import java.util.Arrays;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * The actions that are due at a virtual time, in a binary heap. Those with equal times run in the order of creation.
 */
final class Timers {
    private Timer[] heap = new Timer[256];
    private int size;
    private long created;

    /** A future that only supports cancellation, which is all that the JDK uses. */
    private final class Timer implements Future<Void> {
        final long dueNanos;
        final long number = created++;
        final Runnable action;
        int position = -1;

        Timer(long dueNanos, Runnable action) {
            this.dueNanos = dueNanos;
            this.action = action;
        }

        boolean precedes(Timer other) {
            return dueNanos != other.dueNanos ? dueNanos < other.dueNanos : number < other.number;
        }

        @Override
        public boolean cancel(boolean mayInterrupt) {
            boolean isPending = position >= 0;
            if (isPending) {
                remove(this);
            }
            return isPending;
        }

        @Override
        public boolean isDone() {
            return position < 0;
        }

        @Override
        public boolean isCancelled() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Void get() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Void get(long timeout, TimeUnit unit) {
            throw new UnsupportedOperationException();
        }
    }

    Future<?> add(long dueNanos, Runnable action) {
        if (size == heap.length) {
            heap = Arrays.copyOf(heap, 2 * size);
        }
        Timer timer = new Timer(dueNanos, action);
        place(timer, size++);
        return timer;
    }

    /** {@code Long.MAX_VALUE} if there is no timer. */
    long nextDueNanos() {
        return size == 0 ? Long.MAX_VALUE : heap[0].dueNanos;
    }

    void runDue(long nowNanos) {
        while (nextDueNanos() <= nowNanos) {
            Timer first = heap[0];
            remove(first);
            first.action.run();
        }
    }

    private void remove(Timer timer) {
        Timer last = heap[--size];
        if (!last.equals(timer)) {
            place(last, timer.position);
        }
        timer.position = -1;
    }

    /** Puts a timer into the hole at this position, after moving the hole up or down as far as necessary. */
    private void place(Timer timer, int hole) {
        int at = hole;
        while (at > 0 && timer.precedes(heap[(at - 1) / 2])) {
            at = fill(at, (at - 1) / 2);
        }
        for (int child = 2 * at + 1; child < size; child = 2 * at + 1) {
            int first = child + 1 < size && heap[child + 1].precedes(heap[child]) ? child + 1 : child;
            if (!heap[first].precedes(timer)) {
                break;
            }
            at = fill(at, first);
        }
        heap[at] = timer;
        timer.position = at;
    }

    private int fill(int hole, int from) {
        heap[hole] = heap[from];
        heap[hole].position = hole;
        return from;
    }
}
