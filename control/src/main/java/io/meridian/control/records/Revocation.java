// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.records;

import io.meridian.control.common.ControlException;
import io.meridian.control.common.ControlException.Kind;
import io.meridian.control.common.GroupCalls;
import io.meridian.engine.placement.Layout;
import io.meridian.metadata.Group;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.RegionId;
import io.meridian.metadata.Topology;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A committed log entry that revokes access, and the replicas that are known to have it on disk. A failover continues
 * from the newest log among the replicas that respond, so the entry is safe from the loss of its voters' region once
 * half of another region's replicas have it. For one thread; its methods block.
 */
public final class Revocation {
    private static final Duration ALL_REPLICAS_WAIT = Duration.ofSeconds(1);
    private static final long SAFE_WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final GroupCalls groups;
    private final Layout.Fence entry;
    private final Set<String> holders = new HashSet<>();

    public Revocation(GroupCalls groups, Layout.Fence entry) {
        this.groups = groups;
        this.entry = entry;
    }

    /** Waits briefly for all reachable replicas, so that their nodes stop accepting the old secret. */
    void awaitReachable() {
        holders.addAll(groups.awaitOnDisk(entry, holders, _ -> false, ALL_REPLICAS_WAIT));
    }

    /** Waits until the entry survives the loss of any one region, and otherwise reports an unknown outcome. */
    public void confirm() {
        long deadlineNanos = Math.min(groups.deadlineNanos() - System.nanoTime(), SAFE_WAIT_NANOS) + System.nanoTime();
        for (boolean isRetry = false; ; isRetry = true) {
            Topology topology = groups.topology();
            Group group = topology.findGroup(GroupId.parse(entry.group()))
                    .filter(now -> now.lineage().getEpoch().getNumber() == entry.epoch())
                    .orElseThrow(Revocation::overtaken);
            Optional<RegionId> fatal = fatalLoss(topology, group, holders);
            if (fatal.isEmpty()) {
                return;
            }
            long leftNanos = deadlineNanos - System.nanoTime();
            if (leftNanos <= 0) {
                throw Kind.UNKNOWN.error("the change is in effect, but not yet safe from the loss of region "
                        + fatal.get() + ", because too few replicas of group " + group.id()
                        + " in other regions have it: repeat the request to confirm it");
            }
            if (isRetry) {
                // No event signals that a node is back, or has synced its log.
                GroupCalls.pause(GroupCalls.RETRY_MILLIS, Kind.UNKNOWN);
            }
            Predicate<Set<String>> isSafe =
                    nodes -> fatalLoss(topology, group, nodes).isEmpty();
            holders.addAll(groups.awaitOnDisk(entry, holders, isSafe, Duration.ofNanos(leftNanos)));
        }
    }

    static ControlException overtaken() {
        return Kind.UNKNOWN.error("a failover or a move may have undone the change: repeat the request");
    }

    /**
     * The region whose loss a committed entry may not survive, if only these nodes have it. Empty for a group in a
     * single region, which cannot be failed over.
     */
    static Optional<RegionId> fatalLoss(Topology topology, Group group, Set<String> holders) {
        Map<RegionId, List<NodeId>> replicas = group.nodes().stream()
                .collect(Collectors.groupingBy(
                        node -> topology.regionOf(node.name()).orElseThrow(), TreeMap::new, Collectors.toList()));
        if (replicas.size() == 1) {
            return Optional.empty();
        }
        Set<RegionId> covered = new HashSet<>();
        replicas.forEach((region, nodes) -> {
            // Half of them intersect every majority.
            if (2 * nodes.stream().filter(node -> holders.contains(node.name())).count() >= nodes.size()) {
                covered.add(region);
            }
        });
        // During a change, the log may still name the voters of another region.
        Predicate<RegionId> needsFailover = region -> topology.isChanging()
                || 2
                                * replicas.getOrDefault(region, List.of()).stream()
                                        .filter(group::isVoter)
                                        .count()
                        >= group.voters().size();
        return replicas.keySet().stream()
                .filter(needsFailover)
                .filter(lost -> covered.stream().allMatch(lost::equals))
                .findFirst();
    }
}
