// SPDX-License-Identifier: Apache-2.0
package io.meridian.metadata;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Counts the groups in which each node votes, and finds the vote moves that balance a region's nodes. */
public final class VoteBalancer {
    /** The number of voters per group in a region with enough nodes. */
    public static final int DEFAULT_VOTERS = 3;

    /** The smallest difference worth a move. Below it, a move would only swap the two nodes' counts. */
    static final int MIN_IMBALANCE = 2;

    private final Topology topology;
    private final Map<NodeId, Integer> counts = new HashMap<>();

    /** The transfer of one group's vote from one node to another. */
    record Move(GroupId group, NodeId from, NodeId to) {}

    public VoteBalancer(Topology topology) {
        this.topology = topology;
        topology.groups().forEach(group -> group.voters().forEach(voter -> counts.merge(voter, 1, Integer::sum)));
    }

    public int of(NodeId node) {
        return counts.getOrDefault(node, 0);
    }

    /** Whether no node of the region has two votes more than any reachable node. */
    public boolean areBalanced(RegionId region, Predicate<NodeId> isReachable) {
        return balancingMove(region, isReachable, _ -> true).isEmpty();
    }

    /** The candidates, best first, for a vote that a group has lacked since it changed its home. */
    public List<NodeId> missingIn(Group group) {
        boolean lacksVoters = topology.record().getGroupsList().stream()
                .anyMatch(kept -> kept.getWantedVoters() > kept.getVotersCount()
                        && kept.getId().equals(group.id().toString()));
        return lacksVoters
                ? fewestFirst(group.home()).stream()
                        .filter(node -> !group.isVoter(node))
                        .sorted(Comparator.comparing(node -> !group.isOn(node)))
                        .toList()
                : List.of();
    }

    /** A region's nodes that are not leaving, fewest votes first. Ties keep the topology's order. */
    List<NodeId> fewestFirst(RegionId region) {
        return topology.nodesOf(region).stream()
                .map(NodeAddress::id)
                .filter(node -> !topology.isLeaving(node))
                .sorted(Comparator.comparingInt(this::of))
                .toList();
    }

    /** A move in one of these groups that improves the balance of a region's nodes. */
    Optional<Move> balancingMove(RegionId region, Predicate<NodeId> isReachable, Predicate<Group> mayChange) {
        return fewestFirst(region).stream()
                .filter(isReachable)
                .findFirst()
                .flatMap(taker -> moveTo(taker, MIN_IMBALANCE, mayChange));
    }

    /**
     * A move to a node in one of these groups, from the node of its region with the most votes.
     *
     * @param surplus the minimum number of votes that the giver must have more than the taker
     */
    Optional<Move> moveTo(NodeId taker, int surplus, Predicate<Group> mayChange) {
        RegionId region = topology.node(taker).region();
        return topology.groups().stream()
                .filter(group -> !group.isVoter(taker) && mayChange.test(group))
                .flatMap(group -> group.voters().stream().map(giver -> new Move(group.id(), giver, taker)))
                .filter(move ->
                        topology.node(move.from()).region().equals(region) && of(move.from()) - of(taker) >= surplus)
                // Avoid the leader: losing its vote forces a leadership transfer, which delays writes.
                .max(Comparator.<Move>comparingInt(move -> of(move.from()))
                        .thenComparing(move -> !topology.leaderOf(move.group()).equals(Optional.of(move.from()))));
    }
}
