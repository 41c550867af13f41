// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.budget;

import java.util.HashMap;
import java.util.Map;

/** Bounds a quantity for each database and for the node. A database that holds none has no state here. Thread-safe. */
public final class PerDatabaseLimit {
    private final long databaseMax;
    private final long nodeMax;

    /** These two are guarded by the monitor. */
    private final Map<Integer, Long> held = new HashMap<>();

    private long total;

    public PerDatabaseLimit(long databaseMax, long nodeMax) {
        this.databaseMax = databaseMax;
        this.nodeMax = nodeMax;
    }

    /** Acquires an amount if it fits both limits. A negative amount is a release, and always fits. */
    public synchronized boolean tryAcquire(int database, long amount) {
        long after = held.getOrDefault(database, 0L) + amount;
        if (amount > 0 && (after > databaseMax || !fitsNode(amount))) {
            return false;
        }
        total += amount;
        held.compute(database, (_, _) -> after == 0 ? null : after);
        return true;
    }

    /** Whether the node's limit leaves room for an amount. */
    public synchronized boolean fitsNode(long amount) {
        return total + amount <= nodeMax;
    }

    public void release(int database, long amount) {
        var _ = tryAcquire(database, -amount);
    }
}
