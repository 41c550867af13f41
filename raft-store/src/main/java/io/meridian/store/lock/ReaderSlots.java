// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.lock;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.locks.LockSupport;

/**
 * Admits readers without a write to a shared cache line, as long as no writer holds or wants the lock (ADR 0092).
 *
 * <p>A reader marks its thread's slot and then checks for writers; a writer announces itself and then checks the slots.
 * So at least one of them sees the other. A reader that is not admitted takes the ordinary lock. Thread-safe.
 */
final class ReaderSlots {
    static final int NONE = -1;

    /** Twice the default number of event loops, so that threads rarely share a slot. */
    static final int COUNT = Math.min(128, 2 * Runtime.getRuntime().availableProcessors());

    /** 128 bytes, because CPUs fetch cache lines in pairs. */
    private static final int STRIDE = 32;

    private static final int SPINS = 200;
    private static final long PAUSE_NANOS = 20_000;

    private static final AtomicInteger THREADS = new AtomicInteger();
    private static final ThreadLocal<Integer> OWN_SLOT =
            ThreadLocal.withInitial(() -> Math.floorMod(THREADS.getAndIncrement(), COUNT));

    private final AtomicIntegerArray marks = new AtomicIntegerArray((COUNT + 1) * STRIDE);
    private final AtomicInteger writers = new AtomicInteger();

    /** Returns the slot to {@link #leave}, or {@link #NONE} if there is a writer or the slot is taken. */
    int tryEnter() {
        int slot = OWN_SLOT.get();
        if (writers.get() > 0 || !marks.compareAndSet(indexOf(slot), 0, 1)) {
            return NONE;
        }
        if (writers.get() > 0) {
            leave(slot);
            return NONE;
        }
        return slot;
    }

    void leave(int slot) {
        marks.setRelease(indexOf(slot), 0);
    }

    /** Admits no reader until the matching {@link #open}. Returns whether all slots are empty already. */
    boolean close() {
        writers.incrementAndGet();
        for (int slot = 0; slot < COUNT; slot++) {
            if (isTaken(slot)) {
                return false;
            }
        }
        return true;
    }

    /** Waits for the readers that entered before {@link #close}. It polls, so that leaving needs no memory fence. */
    void awaitEmpty() {
        for (int slot = 0; slot < COUNT; slot++) {
            for (int spin = 0; spin < SPINS && isTaken(slot); spin++) {
                Thread.onSpinWait();
            }
            while (isTaken(slot)) {
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
    }

    void open() {
        writers.decrementAndGet();
    }

    private boolean isTaken(int slot) {
        return marks.get(indexOf(slot)) != 0;
    }

    /** Skips the first stride, which shares its cache line with the array's length. */
    private static int indexOf(int slot) {
        return (slot + 1) * STRIDE;
    }
}
