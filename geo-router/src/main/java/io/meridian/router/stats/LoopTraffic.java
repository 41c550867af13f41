// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.stats;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The {@link Traffic} of one event loop's clients, by database. Safe for any thread. */
public final class LoopTraffic {
    private final Map<Integer, Traffic> byDatabase = new ConcurrentHashMap<>();

    /**
     * One database's counters.
     *
     * @param database {@link Traffic#UNAUTHENTICATED} for unauthenticated clients
     */
    public Traffic of(int database) {
        return byDatabase.computeIfAbsent(database, _ -> new Traffic());
    }

    Traffic.Sum sum(int database) {
        Traffic traffic = byDatabase.get(database);
        return traffic == null ? Traffic.Sum.NOTHING : traffic.sum();
    }

    ActivityCounts drain(int database) {
        Traffic traffic = byDatabase.get(database);
        return traffic == null ? ActivityCounts.NONE : traffic.drain();
    }

    /** Removes the counters of a database without clients, and returns their values. */
    Traffic.Sum remove(int database) {
        Traffic traffic = byDatabase.remove(database);
        return traffic == null ? Traffic.Sum.NOTHING : traffic.sum();
    }

    Traffic.Sum total() {
        return byDatabase.values().stream().map(Traffic::sum).reduce(Traffic.Sum.NOTHING, Traffic.Sum::plus);
    }
}
