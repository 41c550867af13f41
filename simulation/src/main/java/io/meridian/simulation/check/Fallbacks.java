// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.check;

import io.meridian.metadata.Group;
import io.meridian.metadata.NodeId;
import io.meridian.router.route.GroupRoute;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.patch.Fallback;
import io.meridian.store.segment.SegmentOwner;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** Forces the {@link Fallback}s that a plan's tuning has drawn, each at its own rate. */
public final class Fallbacks {
    private final Cluster cluster;
    private final Map<Fallback, Integer> callsPerFallback = new EnumMap<>(Fallback.class);

    Fallbacks(Cluster cluster) {
        this.cluster = cluster;
    }

    public void start() {
        for (Fallback fallback : Fallback.values()) {
            if (cluster.tuning().isRarely(fallback.name(), 3)) {
                callsPerFallback.put(fallback, cluster.tuning().oneOf("rate of " + fallback, List.of(4, 12, 50)));
            }
        }
        cluster.timeline().add("one call in this many falls back: " + callsPerFallback);
    }

    public void stop() {
        callsPerFallback.clear();
    }

    /** The forced answer of a method; its object if it should run. */
    @Nullable
    Object answer(Fallback fallback, Object target) {
        Integer calls = callsPerFallback.get(fallback);
        SplittableRandom random = cluster.scheduler().random();
        if (calls == null || random.nextInt(calls) != 0) {
            return target;
        }
        return switch (fallback) {
            case LOCK_IS_TAKEN -> null;
            case READ_GOES_TO_THE_LEADER, BUDGET_IS_EXHAUSTED, INDEX_LOSES_CHANGES -> false;
            case LEASE_IS_ENDING -> true;
            // The checks of last copies rely on the voters.
            case LEARNER_SKIPS_RECORDS -> ((SegmentOwner) target).isVoter() ? target : false;
            case ROUTE_IS_STALE -> {
                GroupRoute route = (GroupRoute) target;
                // A node that has missed a failover cannot know the new voters.
                List<NodeId> nodes = cluster.topology()
                        .flatMap(known -> known.findGroup(route.id()))
                        .filter(group -> group.lineage().getEpoch().getNumber() == route.epoch())
                        .map(Group::voters)
                        .orElse(List.of());
                int chosen = random.nextInt(nodes.size() + 1);
                yield chosen < nodes.size() ? Optional.of(nodes.get(chosen).name()) : Optional.empty();
            }
        };
    }
}
