// SPDX-License-Identifier: Apache-2.0
package io.meridian.metadata;

import io.meridian.proto.GroupRecord;
import io.meridian.proto.NodeRecord;
import io.meridian.proto.TopologyRecord;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Chooses the preferred leader of each group in a region with several groups, so that all nodes lead about equally
 * many. A group keeps its preferred leader unless the balance requires a change.
 *
 * <p>This is an optimal semi-matching, found by cost-reducing paths (Harvey, Ladner, Lovász and Tamir, "Semi-matchings
 * for bipartite graphs and load balancing", 2003).
 */
final class LeaderBalancer {
    private final List<GroupRecord.Builder> groups;
    // The region's nodes. A voter in another region is never the preferred leader.
    private final Set<String> nodes;

    private LeaderBalancer(List<GroupRecord.Builder> groups, Set<String> nodes) {
        this.groups = groups;
        this.nodes = nodes;
    }

    /**
     * Writes the preferred leaders into a topology. The result is deterministic, so all nodes compute the same initial
     * topology.
     */
    static void balance(TopologyRecord.Builder topology) {
        topology.getGroupsBuilderList().stream()
                .collect(Collectors.groupingBy(GroupRecord.Builder::getHome))
                .forEach((home, groups) -> new LeaderBalancer(
                                groups,
                                topology.getNodesList().stream()
                                        .filter(node -> node.getRegion().equals(home))
                                        .map(NodeRecord::getName)
                                        .collect(Collectors.toSet()))
                        .balance());
    }

    private void balance() {
        if (groups.size() == 1) {
            groups.getFirst().clearLeader();
            return;
        }
        for (GroupRecord.Builder group : groups) {
            if (!candidates(group).contains(group.getLeader())) {
                group.setLeader(Collections.min(candidates(group), Comparator.comparingInt(this::leaderCount)));
            }
        }
        boolean hasChanged = true;
        while (hasChanged) {
            hasChanged = false;
            for (GroupRecord.Builder group : groups) {
                hasChanged |= relieve(group.getLeader());
            }
        }
    }

    private List<String> candidates(GroupRecord.Builder group) {
        return group.getVotersList().stream().filter(nodes::contains).toList();
    }

    private int leaderCount(String node) {
        return ledBy(node).size();
    }

    private List<GroupRecord.Builder> ledBy(String node) {
        return groups.stream().filter(group -> group.getLeader().equals(node)).toList();
    }

    /**
     * Moves one leadership from a node to another that leads at least two groups fewer, either directly or along a
     * chain of nodes that each take one and give one.
     */
    private boolean relieve(String busy) {
        int enough = leaderCount(busy) - 2;
        // For each node, the group that it would take over.
        Map<String, GroupRecord.Builder> taken = new HashMap<>();
        Deque<String> givers = new ArrayDeque<>(enough < 0 ? List.of() : List.of(busy));
        while (!givers.isEmpty()) {
            for (GroupRecord.Builder group : ledBy(givers.removeFirst())) {
                for (String taker : candidates(group)) {
                    if (taker.equals(busy) || taken.putIfAbsent(taker, group) != null) {
                        continue;
                    }
                    if (leaderCount(taker) <= enough) {
                        shiftAlong(taker, taken);
                        return true;
                    }
                    givers.addLast(taker);
                }
            }
        }
        return false;
    }

    private static void shiftAlong(String last, Map<String, GroupRecord.Builder> taken) {
        String taker = last;
        for (GroupRecord.Builder group = taken.get(taker); group != null; group = taken.get(taker)) {
            String giver = group.getLeader();
            group.setLeader(taker);
            taker = giver;
        }
    }
}
