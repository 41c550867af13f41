// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.budget;

import io.meridian.engine.ByteBudget;
import io.meridian.engine.DatabaseIds;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A byte budget that all databases share, and of which one that was created at run time may hold an eighth.
 * Thread-safe.
 */
public final class SharedBudget {
    /**
     * Limit (clients): A created database's part of the budgets for subscriptions, tracking and blocked commands |
     * 1/{SHARES} of each | As beyond the whole budget
     */
    private static final int SHARES = 8;

    private final ByteBudget total;
    // Only databases that hold bytes.
    private final Map<Integer, Long> held = new ConcurrentHashMap<>();

    public SharedBudget(long bytesMax) {
        this.total = new ByteBudget(bytesMax);
    }

    public long bytesMax() {
        return total.bytesMax();
    }

    public long used() {
        return total.used();
    }

    /** The limit that applies to a database, as a phrase that follows "the limit". */
    public String limitOf(int database) {
        return "for all clients of this node is " + bytesMax() + " bytes"
                + (DatabaseIds.isCreated(database) ? ", of which this database may use " + bytesMax() / SHARES : "");
    }

    /** Acquires the bytes if they fit within both limits; otherwise acquires nothing and returns false. */
    public boolean tryAcquire(int database, long bytes) {
        if (!total.tryAcquire(bytes)) {
            return false;
        }
        if (add(database, bytes) > bytesMax() / SHARES && DatabaseIds.isCreated(database)) {
            release(database, bytes);
            return false;
        }
        return true;
    }

    /**
     * Acquires bytes that are already in memory. Returns false if the budget is exceeded and this database was over its
     * share before, or if the budget is exceeded twice over.
     */
    public boolean acquire(int database, long bytes) {
        long used = total.acquire(bytes);
        long before = add(database, bytes) - bytes;
        return used <= bytesMax() || before == 0 || (before <= bytesMax() / SHARES && used <= 2 * bytesMax());
    }

    /**
     * Whether a database may {@link #acquire} more. A created one may exceed its share for as long as a quarter of the
     * budget is free.
     */
    public boolean hasRoom(int database) {
        long free = bytesMax() - used();
        return free > 0
                && (!DatabaseIds.isCreated(database)
                        || free > bytesMax() / 4
                        || held.getOrDefault(database, 0L) < bytesMax() / SHARES);
    }

    public void release(int database, long bytes) {
        var _ = add(database, -bytes);
        var _ = total.release(bytes);
    }

    private long add(int database, long bytes) {
        Long now = held.compute(database, (_, before) -> {
            long sum = (before == null ? 0 : before) + bytes;
            return sum == 0 ? null : sum;
        });
        return now == null ? 0 : now;
    }
}
