// SPDX-License-Identifier: Apache-2.0
package io.meridian.metadata;

import io.meridian.proto.GroupRecord;
import io.meridian.proto.TopologyRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Chooses each group's learners in regions with a replica limit (ADR 0063). A node keeps its replica where possible,
 * because another node would have to copy the data. Not thread-safe.
 */
final class LearnerPlacement {
    private final Topology before;
    private final TopologyRecord.Builder next;
    private final Topology edited;
    private final Predicate<NodeId> isReachable;
    // Each group's learners in the limited regions.
    private final Map<GroupId, List<NodeId>> chosen = new TreeMap<>();
    // The number of replicas assigned to each node of those regions.
    private final Map<NodeId, Integer> counts = new HashMap<>();

    /**
     * Gives each group of the next topology as many learners as the regions' limits allow.
     *
     * @param isReachable whether a node is reachable; only reachable nodes get a new replica
     */
    LearnerPlacement(Topology before, TopologyRecord.Builder next, Predicate<NodeId> isReachable) {
        this.before = before;
        this.next = next;
        this.edited = new Topology(next.build());
        this.isReachable = isReachable;
        for (GroupRecord record : next.getGroupsList()) {
            Group group = edited.group(GroupId.parse(record.getId()));
            chosen.put(group.id(), new ArrayList<>());
            group.voters().forEach(voter -> counts.merge(voter, 1, Integer::sum));
            record.getLearnersList().stream()
                    .map(NodeId::new)
                    .filter(node -> isLimited(node) && isCovered(group, node))
                    .filter(node -> !edited.isLeaving(node) && !group.isVoter(node))
                    .forEach(node -> add(group, node));
        }
        for (Region region : edited.regions()) {
            edited.replicasMax(region.id())
                    .ifPresent(max -> groupsIn(region.id()).forEach(group -> fit(group, region, max)));
        }
    }

    /**
     * While the rebalancer is on, limits the replicas in each region that has outgrown three nodes, unless an operator
     * has chosen a limit. Existing learners are named, so that they stay until the next change.
     */
    static void limitByDefault(Topology before, TopologyRecord.Builder next) {
        if (!next.getRebalancing().getIsOn()) {
            return;
        }
        for (Region region : new Topology(next.build()).regions()) {
            if (region.nodes().size() > VoteBalancer.DEFAULT_VOTERS
                    && !next.containsReplicas(region.id().name())) {
                next.putReplicas(region.id().name(), VoteBalancer.DEFAULT_VOTERS);
                for (GroupRecord.Builder group : next.getGroupsBuilderList()) {
                    before.findGroup(GroupId.parse(group.getId())).stream()
                            .flatMap(known -> known.learners().stream())
                            .filter(learner -> before.node(learner).region().equals(region.id()))
                            .forEach(learner -> group.addLearners(learner.name()));
                }
            }
        }
    }

    private List<Group> groupsIn(RegionId region) {
        return edited.groups().stream().filter(group -> group.covers(region)).toList();
    }

    private boolean isCovered(Group group, NodeId node) {
        return edited.regionOf(node.name()).filter(group::covers).isPresent();
    }

    private boolean isLimited(NodeId node) {
        return edited.findNode(node)
                .filter(address -> edited.replicasMax(address.region()).isPresent())
                .isPresent();
    }

    private int count(NodeId node) {
        return counts.getOrDefault(node, 0);
    }

    private List<NodeId> of(Group group) {
        return chosen.getOrDefault(group.id(), List.of());
    }

    private void add(Group group, NodeId node) {
        of(group).add(node);
        counts.merge(node, 1, Integer::sum);
    }

    private void remove(Group group, NodeId node) {
        of(group).remove(node);
        counts.merge(node, -1, Integer::sum);
    }

    private List<NodeId> remainingNodesOf(RegionId region) {
        return edited.nodesOf(region).stream()
                .map(NodeAddress::id)
                .filter(node -> !edited.isLeaving(node))
                .toList();
    }

    private boolean hadReplica(Group group, NodeId node) {
        return before.findGroup(group.id())
                .filter(earlier -> earlier.isOn(node))
                .isPresent();
    }

    private void fit(Group group, Region region, int max) {
        List<NodeId> nodes = remainingNodesOf(region.id());
        long slots = Math.max(0, max - nodes.stream().filter(group::isVoter).count());
        Comparator<NodeId> bestFirst = Comparator.<NodeId, Boolean>comparing(node -> !hadReplica(group, node))
                .thenComparing(node -> !isReachable.test(node))
                .thenComparing(edited::isPinned)
                .thenComparingInt(this::count);
        List<NodeId> present =
                nodes.stream().filter(of(group)::contains).sorted(bestFirst).toList();
        present.stream().skip(slots).forEach(node -> remove(group, node));
        nodes.stream()
                .filter(node -> !group.isVoter(node) && !present.contains(node))
                .filter(node -> hadReplica(group, node) || isReachable.test(node))
                .sorted(bestFirst)
                .limit(Math.max(0, slots - present.size()))
                .toList()
                .forEach(node -> add(group, node));
    }

    /** Moves learners within a region until no node has two replicas more than a node that could take one over. */
    void balance(RegionId region) {
        List<NodeId> nodes = remainingNodesOf(region);
        boolean hasMoved = true;
        while (hasMoved) {
            hasMoved = false;
            for (Group group : groupsIn(region)) {
                Optional<NodeId> giver =
                        nodes.stream().filter(of(group)::contains).max(Comparator.comparingInt(this::count));
                Optional<NodeId> taker = nodes.stream()
                        .filter(node -> isReachable.test(node)
                                && !group.isVoter(node)
                                && !of(group).contains(node))
                        .min(Comparator.comparingInt(this::count));
                if (giver.isPresent()
                        && taker.isPresent()
                        && count(giver.get()) - count(taker.get()) >= VoteBalancer.MIN_IMBALANCE) {
                    remove(group, giver.get());
                    add(group, taker.get());
                    hasMoved = true;
                }
            }
        }
    }

    /** Writes the learners into the next topology. */
    void write() {
        for (GroupRecord.Builder record : next.getGroupsBuilderList()) {
            List<NodeId> learners = of(edited.group(GroupId.parse(record.getId())));
            record.clearLearners()
                    .addAllLearners(learners.stream().map(NodeId::name).sorted().toList());
        }
    }

    /**
     * Lets nodes that lose a replica keep it until the change is complete. Such a node may still be a voter according
     * to the group's log, and its successor has not copied the data yet.
     *
     * @return the nodes that get a new replica of an existing group
     */
    Set<String> writeOutgoing() {
        Set<String> incoming = new TreeSet<>();
        for (GroupRecord.Builder record : next.getGroupsBuilderList()) {
            Group group = edited.group(GroupId.parse(record.getId()));
            record.clearOutgoing();
            for (NodeAddress address : edited.nodes()) {
                NodeId node = address.id();
                boolean has = group.isVoter(node)
                        || (!group.isStarting()
                                && isCovered(group, node)
                                && (!isLimited(node) || of(group).contains(node)));
                if (!has && hadReplica(group, node)) {
                    record.addOutgoing(node.name());
                } else if (has && !hadReplica(group, node) && isKnown(group, node) && isReachable.test(node)) {
                    incoming.add(node.name());
                }
            }
        }
        return incoming;
    }

    private boolean isKnown(Group group, NodeId node) {
        return before.findGroup(group.id()).isPresent() && before.findNode(node).isPresent();
    }
}
