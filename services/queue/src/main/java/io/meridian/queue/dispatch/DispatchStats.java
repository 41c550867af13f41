// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.dispatch;

import io.meridian.engine.queue.model.Attempt;
import io.meridian.router.stats.LatencyHistogram;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** The counters and gauges of a node's dispatcher, since the node started. Any thread may read them. */
public final class DispatchStats {
    private final Map<Attempt.Outcome, AtomicLong> attempts = new EnumMap<>(Attempt.Outcome.class);
    private final LatencyHistogram lateness = new LatencyHistogram();
    private final LatencyHistogram duration = new LatencyHistogram();

    final AtomicInteger inFlight = new AtomicInteger();
    final AtomicLong syncs = new AtomicLong();
    final AtomicLong failedSyncs = new AtomicLong();
    final AtomicLong expiredLeases = new AtomicLong();
    final AtomicLong abandonedLeases = new AtomicLong();
    volatile long overdueMillis;

    DispatchStats() {
        for (Attempt.Outcome outcome : Attempt.Outcome.values()) {
            attempts.put(outcome, new AtomicLong());
        }
    }

    void count(Attempt.Outcome outcome) {
        Objects.requireNonNull(attempts.get(outcome)).incrementAndGet();
    }

    /** How many claims have ended with this outcome. */
    public long attempts(Attempt.Outcome outcome) {
        return Objects.requireNonNull(attempts.get(outcome)).get();
    }

    /** How many requests are waiting for their responses. */
    public int inFlight() {
        return inFlight.get();
    }

    /** The time from when a message was due until its request began, including any wait for its queue or its limits. */
    public LatencyHistogram lateness() {
        return lateness;
    }

    /** The time from the start of a request to its end. */
    public LatencyHistogram duration() {
        return duration;
    }

    /** The longest time for which a database that this node leads has had due work that it could not begin. */
    public long overdueMillis() {
        return overdueMillis;
    }

    /** How many leases of other dispatchers this one has found expired. Their messages were sent again. */
    public long expiredLeases() {
        return expiredLeases.get();
    }

    /** How often this dispatcher has aborted a database's requests because it could not renew its lease. */
    public long abandonedLeases() {
        return abandonedLeases.get();
    }

    /** How many {@code Sync} operations were sent. */
    public long syncs() {
        return syncs.get();
    }

    /** How many of them were refused or not answered. */
    public long failedSyncs() {
        return failedSyncs.get();
    }
}
