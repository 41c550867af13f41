// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.check;

import io.meridian.engine.apply.GroupState;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.cluster.Invariant;
import io.meridian.simulation.plan.Action;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Checks that one wrong clock does not move a group's time, and so expires no key. */
final class TimeWatch {
    private static final long JUMP_MILLIS_MAX = 5_000;
    private static final int NODES_MIN = 3;

    private final Cluster cluster;
    private final History history;
    // By group: how far its time was ahead of the true one at its last entry.
    private final Map<String, Sample> samples = new HashMap<>();

    private record Sample(long aheadMillis, long atNanos) {}

    TimeWatch(Cluster cluster, History history) {
        this.cluster = cluster;
        this.history = history;
    }

    /** Checks a leader's state after a new entry. */
    void applied(String group, GroupState state) {
        long nanos = cluster.scheduler().nowNanos();
        Sample now = new Sample(state.epochMillis() - TimeUnit.NANOSECONDS.toMillis(nanos), nanos);
        Sample last = samples.put(group, now);
        if (last != null
                && now.aheadMillis() - last.aheadMillis() > JUMP_MILLIS_MAX
                && history.isUnbroken()
                && history.activities().isCalmSince(last.atNanos() - TimeUnit.MILLISECONDS.toNanos(2 * JUMP_MILLIS_MAX))
                && history.activities()
                                .countSince(
                                        last.atNanos() - TimeUnit.MILLISECONDS.toNanos(JUMP_MILLIS_MAX),
                                        Action.CLOCK_SKEW)
                        == 1
                && nodesOf(group) >= NODES_MIN) {
            throw Invariant.EXPIRY.violated(
                    "the time of " + group + " jumps by " + (now.aheadMillis() - last.aheadMillis()) + " ms");
        }
    }

    private long nodesOf(String group) {
        return cluster.topology().stream()
                .flatMap(topology -> topology.groups().stream())
                .filter(known -> known.id().toString().equals(group))
                .flatMap(known -> known.nodes().stream())
                .filter(node -> cluster.machine(node.name()).isServing())
                .count();
    }
}
