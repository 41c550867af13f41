// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.check;

import io.meridian.engine.apply.GroupState;
import io.meridian.simulation.cluster.Invariant;
import io.meridian.simulation.runtime.Scheduler;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Checks that a leader removes expired keys soon, although reads would hide them anyway. */
final class ExpiryWatch {
    private static final long OVERDUE_NANOS_MAX = TimeUnit.SECONDS.toNanos(4);

    private final Scheduler scheduler;
    private final Activities activities;
    // By group.
    private final Map<String, Overdue> overdue = new HashMap<>();

    private record Overdue(long expiryMillis, long sinceNanos) {}

    ExpiryWatch(Scheduler scheduler, Activities activities) {
        this.scheduler = scheduler;
        this.activities = activities;
    }

    void elected(String group) {
        overdue.remove(group);
    }

    /** Checks a leader's state after an entry. */
    void applied(String group, GroupState state) {
        long expiry = state.earliestExpiry();
        Overdue first = overdue.get(group);
        if (expiry > state.epochMillis()) {
            overdue.remove(group);
        } else if (first == null || first.expiryMillis() != expiry || !activities.isCalmSince(first.sinceNanos())) {
            overdue.put(group, new Overdue(expiry, scheduler.nowNanos()));
        } else if (scheduler.nowNanos() - first.sinceNanos() > OVERDUE_NANOS_MAX) {
            throw Invariant.EXPIRY.violated("the leader of " + group + " keeps a key that expired "
                    + (state.epochMillis() - expiry) + " ms ago");
        }
    }
}
