// SPDX-License-Identifier: Apache-2.0
package io.meridian.metadata;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Chooses the voters of a group that survives a region (ADR 0098).
 *
 * <p>They are two at home, two in another region and one in a third; or one in each, if there are too few nodes. Either
 * way the home and the nearest other region are a majority. With five, the leader also stays at home if a node fails.
 *
 * @param isReachable whether a node is reachable; only reachable nodes get a new vote
 */
public record VoterSpread(Predicate<NodeId> isReachable, RoundTrips roundTrips) {
    /** Fewer regions cannot keep a majority without any one of them. */
    public static final int REGIONS = 3;

    /** Assumes that all nodes are reachable, and knows no distances. */
    public static VoterSpread ofAnyNodes() {
        return new VoterSpread(_ -> true, new RoundTrips());
    }

    /** The reason for refusing a request with too few regions. */
    public static String tooFewRegions(String whose, int regions) {
        return "surviving a region needs voters in three regions, so that any two of them are a majority, but " + whose
                + " has only " + regions;
    }

    /** Whether a group's voters keep a majority without any one region. */
    public static boolean isSpread(Group group, Topology topology) {
        return Survival.of(group.voters(), _ -> true, topology) == Survival.REGION;
    }

    /** Better voters for a group that is meant to survive a region: it does not yet, or it can have five now. */
    public Optional<List<NodeId>> improve(Group group, Topology topology) {
        if (!group.survivesRegion() || group.isStarting()) {
            return Optional.empty();
        }
        return choose(topology, group, _ -> false)
                .filter(voters -> !isSpread(group, topology)
                        || voters.size() > group.voters().size());
    }

    /** The voters of an existing group, with as few changes as possible; empty if too few regions have a candidate. */
    Optional<List<NodeId>> choose(Topology topology, Group group, Predicate<NodeId> isExcluded) {
        Optional<NodeId> leader = topology.leaderOf(group.id());
        VoteBalancer votes = new VoteBalancer(topology);
        return choose(
                topology,
                group.home(),
                topology.regionsOf(group),
                group::isVoter,
                region -> votes.fewestFirst(region).stream()
                        .filter(node -> !isExcluded.test(node) && (group.isVoter(node) || isReachable.test(node)))
                        .sorted(first(group::isVoter)
                                .thenComparing(first(isReachable))
                                .thenComparing(first(node -> leader.equals(Optional.of(node))))
                                .thenComparing(first(group::isOn)))
                        .toList());
    }

    /** The voters of a new group; empty if too few regions have a candidate. */
    public Optional<List<NodeId>> choose(Topology topology, GroupSpec spec) {
        VoteBalancer votes = new VoteBalancer(topology);
        return choose(
                topology,
                spec.home(),
                spec.regions(),
                _ -> false,
                region -> votes.fewestFirst(region).stream().filter(isReachable).toList());
    }

    private Optional<List<NodeId>> choose(
            Topology topology,
            RegionId home,
            Set<RegionId> regions,
            Predicate<NodeId> isVoter,
            Function<RegionId, List<NodeId>> nodesIn) {
        Function<RegionId, List<NodeId>> candidatesIn =
                nodesIn.andThen(nodes -> without(nodes, node -> topology.isPinned(node) && !isVoter.test(node)));
        List<NodeId> atHome = candidatesIn.apply(home);
        List<List<NodeId>> others = roundTrips.nearestTo(home, regions).stream()
                .map(candidatesIn)
                .filter(nodes -> !nodes.isEmpty())
                .sorted(forVote(0, isVoter))
                .limit(REGIONS - 1)
                .toList();
        if (atHome.isEmpty() || others.size() < REGIONS - 1) {
            return Optional.empty();
        }
        List<NodeId> voters = new ArrayList<>(List.of(atHome.getFirst()));
        others.forEach(nodes -> voters.add(nodes.getFirst()));
        others.stream()
                .filter(nodes -> nodes.size() > 1 && atHome.size() > 1)
                .min(forVote(1, isVoter))
                .ifPresent(nodes -> voters.addAll(1, List.of(atHome.get(1), nodes.get(1))));
        return Optional.of(voters);
    }

    /** Leaves out some of a region's candidates, but keeps the first if there is no other. */
    private static List<NodeId> without(List<NodeId> nodes, Predicate<NodeId> isLastResort) {
        List<NodeId> others = nodes.stream().filter(isLastResort.negate()).toList();
        return others.isEmpty() ? nodes.stream().limit(1).toList() : others;
    }

    /** Orders regions by their candidate at a position: reachable ones first, and then those that already vote. */
    private Comparator<List<NodeId>> forVote(int position, Predicate<NodeId> isVoter) {
        return Comparator.comparing(
                nodes -> nodes.get(position), first(isReachable).thenComparing(first(isVoter)));
    }

    private static Comparator<NodeId> first(Predicate<NodeId> isBetter) {
        return Comparator.comparing(node -> !isBetter.test(node));
    }
}
