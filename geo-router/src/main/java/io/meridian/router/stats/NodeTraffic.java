// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.stats;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The traffic of this node's clients since it started, over all event loops. An idle database keeps only its totals.
 * Safe for any thread.
 */
public final class NodeTraffic {
    // What request handlers count on threads of their own.
    private final LoopTraffic handlers = new LoopTraffic();
    private final List<LoopTraffic> loops = new ArrayList<>(List.of(handlers));
    // The totals at the time of each database's last release, and their sum, which includes removed databases.
    private final Map<Integer, Traffic.Sum> released = new HashMap<>();
    private Traffic.Sum allReleased = Traffic.Sum.NOTHING;
    // The activity of released databases that has not been drained yet.
    private final Map<Integer, ActivityCounts> undrained = new HashMap<>();

    /** Creates the counters of an event loop. */
    public synchronized LoopTraffic newLoop() {
        LoopTraffic loop = new LoopTraffic();
        loops.add(loop);
        return loop;
    }

    /** Counts records of topics that are being sent to a client. */
    public void consumed(int database, long records, long bytes) {
        handlers.of(database).consumed(records, bytes);
    }

    public synchronized Traffic.Sum total() {
        return loops.stream().map(LoopTraffic::total).reduce(allReleased, Traffic.Sum::plus);
    }

    /** One database's totals, which never decrease while it exists. */
    public synchronized Traffic.Sum of(int database) {
        Traffic.Sum sum = atRelease(database);
        for (LoopTraffic loop : loops) {
            sum = sum.plus(loop.sum(database));
        }
        return sum;
    }

    /** A database's totals when it was last released. */
    public synchronized Traffic.Sum atRelease(int database) {
        return released.getOrDefault(database, Traffic.Sum.NOTHING);
    }

    /** A database's activity since the last call. */
    public synchronized ActivityCounts drain(int database) {
        ActivityCounts sum = Objects.requireNonNullElse(undrained.remove(database), ActivityCounts.NONE);
        for (LoopTraffic loop : loops) {
            sum = sum.plus(loop.drain(database));
        }
        return sum;
    }

    /** The databases that were released with activity left to drain. */
    public synchronized List<Integer> releasedUndrained() {
        return List.copyOf(undrained.keySet());
    }

    /** Replaces the counters of a database that has no clients by their totals. */
    public synchronized void release(int database) {
        ActivityCounts left = drain(database);
        if (!left.isEmpty()) {
            undrained.put(database, left);
        }
        Traffic.Sum sum =
                loops.stream().map(loop -> loop.remove(database)).reduce(Traffic.Sum.NOTHING, Traffic.Sum::plus);
        if (!sum.equals(Traffic.Sum.NOTHING)) {
            released.merge(database, sum, Traffic.Sum::plus);
            allReleased = allReleased.plus(sum);
        }
    }

    /** Forgets the totals of a database that was removed. */
    public synchronized void forget(int database) {
        released.remove(database);
        undrained.remove(database);
    }
}
