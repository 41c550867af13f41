// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.fetch;

import io.meridian.router.budget.SharedBudget;
import io.meridian.time.NodeClock;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** The bytes that one request holds of a node-wide budget. Thread-safe; reserving may block. */
public final class MemoryReservation implements FetchMemory, AutoCloseable {
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** Consumers ask for 50 MiB by default, and one of them must not take the whole budget. */
    private static final int GRANT_DIVISOR = 8;

    private final NodeClock clock;
    private final SharedBudget budget;
    private final int database;
    private final long waitMillis;
    private final BooleanSupplier mayWait;
    private final AtomicLong held = new AtomicLong();

    /** @param waitMillis how long each attempt to reserve waits for room in the budget */
    public MemoryReservation(SharedBudget budget, int database, long waitMillis, NodeClock clock) {
        this(budget, database, waitMillis, () -> true, clock);
    }

    /** @param mayWait ends a wait early by returning false */
    public MemoryReservation(
            SharedBudget budget, int database, long waitMillis, BooleanSupplier mayWait, NodeClock clock) {
        this.clock = clock;
        this.budget = budget;
        this.database = database;
        this.waitMillis = waitMillis;
        this.mayWait = mayWait;
    }

    /** Grants at most an eighth of the budget, and nothing if the budget stays full. */
    @Override
    public int reserve(int wantedBytes) {
        if (!awaitRoom()) {
            return 0;
        }
        int granted = Math.clamp(budget.bytesMax() / GRANT_DIVISOR, 0, Math.max(0, wantedBytes));
        add(granted);
        return granted;
    }

    /**
     * Reserves all of the bytes or none, for a request that cannot use a part. If it already holds memory it gets more
     * at once, so that such requests never fail each other halfway.
     */
    public boolean tryReserveAll(long bytes) {
        if (held.get() == 0 && !awaitRoom()) {
            return false;
        }
        add(bytes);
        return true;
    }

    /** Reserves all of the bytes if the node has room for them, whatever the request already holds. Never waits. */
    public boolean tryAdd(long bytes) {
        boolean hasRoom = budget.nodeAdmits(database, bytes);
        if (hasRoom) {
            add(bytes);
        }
        return hasRoom;
    }

    private boolean awaitRoom() {
        long deadlineNanos = clock.nanos() + TimeUnit.MILLISECONDS.toNanos(waitMillis);
        while (!budget.hasRoom(database)) {
            if (clock.nanos() - deadlineNanos >= 0 || !mayWait.getAsBoolean()) {
                return false;
            }
            clock.park(RETRY_NANOS);
        }
        return true;
    }

    private void add(long bytes) {
        var _ = budget.acquire(database, bytes);
        held.addAndGet(bytes);
    }

    /**
     * Replaces the reservation by one for bytes that are already in memory. Returns false if nothing had been reserved
     * for them and they overdraw the budget, see {@link SharedBudget#acquire}. They are held in either case.
     */
    public boolean resize(long bytes) {
        long before = held.getAndSet(bytes);
        if (bytes < before) {
            budget.release(database, before - bytes);
        }
        return bytes <= before || budget.acquire(database, bytes - before) || before > 0;
    }

    /** Returns all bytes to the budget. */
    @Override
    public void close() {
        var _ = resize(0);
    }
}
