// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.common;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** A reference-counted set of database ids. Modified on one event loop, read by any thread. */
public final class DatabaseCounts {
    private final Map<Integer, Integer> counts = new ConcurrentHashMap<>();

    /** Adjusts a database's count by a positive or negative amount. */
    public void add(int database, int delta) {
        counts.compute(database, (_, before) -> {
            int count = (before == null ? 0 : before) + delta;
            return count == 0 ? null : count;
        });
    }

    public boolean has(int database) {
        return counts.containsKey(database);
    }

    public boolean isEmpty() {
        return counts.isEmpty();
    }
}
