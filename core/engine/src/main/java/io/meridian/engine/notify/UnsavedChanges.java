// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.notify;

import io.meridian.engine.DatabaseMap;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The number of key changes that a replica has applied to each database since its last save point, for INFO.
 *
 * <p>Not replicated. Only the applier counts; any thread may read and reset.
 */
public final class UnsavedChanges {
    private final DatabaseMap<AtomicLong> counts = new DatabaseMap<>();

    void add(int database) {
        AtomicLong count = counts.get(database);
        if (count == null) {
            count = new AtomicLong();
            counts.put(database, count);
        }
        count.incrementAndGet();
    }

    void remove(int database) {
        var _ = counts.remove(database);
    }

    public long of(int database) {
        AtomicLong count = counts.get(database);
        return count == null ? 0 : count.get();
    }

    /** Resets a database's count; returns whether it had changes. */
    public boolean reset(int database) {
        AtomicLong count = counts.get(database);
        return count != null && count.getAndSet(0) > 0;
    }

    /** Resets all counts; returns the databases that had changes. */
    public List<Integer> resetAll() {
        List<Integer> changed = new ArrayList<>();
        counts.forEach((count, database) -> {
            if (count.getAndSet(0) > 0) {
                changed.add(database);
            }
        });
        return changed;
    }
}
