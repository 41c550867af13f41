// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.edge;

import io.meridian.router.common.ClientContext;
import io.meridian.router.common.Loop;
import io.meridian.router.route.GroupRoute;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** The open cache links of this node, by database. Safe for any thread. */
public final class CacheLinks {
    /** Limits the pushes that one database's writes cause to about 20,000 a second. */
    private static final int PUSHES_PER_MILLI = 20;

    /** How far back a report of hits may reach. */
    private static final long REPORT_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    // A database is removed with its last link.
    private final ConcurrentMap<Integer, OfDatabase> byDatabase = new ConcurrentHashMap<>();
    private volatile Optional<String> domain = Optional.empty();

    /** What the links of one database share. */
    static final class OfDatabase {
        private final Set<ProgressPushes> links = ConcurrentHashMap.newKeySet();
        private final AtomicBoolean isPushDue = new AtomicBoolean();
        // The time up to which reports have used up what a client could have done. Guarded by the monitor.
        private long reportedNanos;

        private OfDatabase(long nowNanos) {
            this.reportedNanos = nowNanos;
        }

        /**
         * Reduces a report to what a client could have caused at this node since the last ones. Anybody with a
         * read-only token can report, and must not raise the owner's bill faster than by reading.
         */
        synchronized Hits plausible(Hits reported, long nowNanos) {
            long availableNanos = Math.clamp(nowNanos - reportedNanos, 0, REPORT_NANOS_MAX);
            double share = Math.min(1, availableNanos / Math.max(1, reported.directNanos()));
            Hits accepted = reported.limitedTo((long) (reported.count() * share));
            reportedNanos = nowNanos - availableNanos + (long) accepted.directNanos();
            return accepted;
        }

        private void pushSoon(Loop loop) {
            if (isPushDue.compareAndSet(false, true)) {
                loop.schedule(
                        () -> {
                            isPushDue.set(false);
                            links.forEach(ProgressPushes::pushSoonFromAnyThread);
                        },
                        links.size() / PUSHES_PER_MILLI);
            }
        }
    }

    /** Sets the wildcard domain of the databases' endpoints. Call it before the RESP port opens. */
    public void domain(Optional<String> wildcard) {
        domain = wildcard;
    }

    Optional<String> domain() {
        return domain;
    }

    OfDatabase add(int database, ProgressPushes link, long nowNanos) {
        return byDatabase.compute(database, (_, others) -> {
            OfDatabase all = others == null ? new OfDatabase(nowNanos) : others;
            all.links.add(link);
            return all;
        });
    }

    void remove(int database, ProgressPushes link) {
        byDatabase.computeIfPresent(database, (_, all) -> all.links.remove(link) && all.links.isEmpty() ? null : all);
    }

    /**
     * Called on the client's event loop when a write is acknowledged. The writer's session is now ahead of its edge's
     * cache, so a client of an edge gets no hits until the next progress push.
     */
    public void wrote(ClientContext client, GroupRoute route, long index) {
        OfDatabase all = byDatabase.isEmpty()
                ? null
                : byDatabase.get(client.clientState().databaseId());
        if (all == null || client.clientState().origin().edgeClient() == null) {
            return;
        }
        if (route.hasApplied(index)) {
            all.pushSoon(client.loop());
        } else {
            var _ = route.view().whenApplied(index, ProgressPushes.INTERVAL_MILLIS, _ -> all.pushSoon(client.loop()));
        }
    }
}
