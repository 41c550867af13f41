// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.capacity;

import static java.util.Objects.requireNonNull;

import io.meridian.metadata.Group;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.GroupSpec;
import io.meridian.metadata.NodeAddress;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.RegionId;
import io.meridian.metadata.Topology;
import io.meridian.metadata.pin.Pins;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A cluster's nodes, groups and databases, to which planned steps are applied. Not thread-safe. */
final class ClusterModel {
    /**
     * Limit (peers): Groups of a region beyond the first of each kind | One per node; {GROUPS_MAX} groups in all | The
     * rebalancer adds none
     *
     * <p>The region's remaining group names are left for read regions and dedicated databases.
     */
    private static final int GROUPS_MAX = 48;

    private final Topology topology;
    private final Map<NodeId, NodeModel> nodes = new LinkedHashMap<>();
    private final Map<GroupId, GroupModel> groups = new LinkedHashMap<>();

    ClusterModel(ClusterLoad load) {
        this.topology = load.topology();
        Pins pins = new Pins(topology);
        List<NodeId> pinnedNodes = pins.nodes();
        List<GroupId> pinnedGroups = pins.groups();
        for (NodeAddress node : topology.nodes()) {
            nodes.put(
                    node.id(),
                    new NodeModel(
                            node,
                            load.of(node.id()),
                            pinnedNodes.contains(node.id()) || topology.isLeaving(node.id())));
        }
        for (Group group : topology.groups()) {
            if (!group.isStarting()) {
                List<NodeId> staying = new ArrayList<>(group.nodes());
                staying.removeAll(topology.departingFrom(group));
                add(new GroupModel(
                        group.id(),
                        GroupSpec.like(group, group.home(), group.survivesRegion(), topology),
                        group.admits(""),
                        pinnedGroups.contains(group.id()),
                        modelsOf(group.voters()),
                        modelsOf(staying)));
                load.in(group.id()).forEach(group(group.id())::add);
            }
        }
        topology.regions().forEach(region -> compare(nodesOf(region.id()).toList()));
    }

    private static void compare(List<NodeModel> region) {
        Resources used = region.stream().map(node -> node.used).reduce(Resources.NONE, Resources::plus);
        Resources capacity =
                region.stream().map(node -> node.machine.capacity()).reduce(Resources.NONE, Resources::plus);
        region.forEach(node -> node.compareWith(
                used.over(capacity), Resources.each(resource -> capacity.of(resource) / region.size())));
    }

    private List<NodeModel> modelsOf(List<NodeId> ids) {
        return ids.stream().map(this::node).toList();
    }

    private void add(GroupModel group) {
        groups.put(group.id, group);
        group.nodes.forEach(node -> node.groups.add(group));
    }

    NodeModel node(NodeId id) {
        return requireNonNull(nodes.get(id));
    }

    GroupModel group(GroupId id) {
        return requireNonNull(groups.get(id));
    }

    boolean has(GroupModel group) {
        return groups.containsKey(group.id);
    }

    Stream<NodeModel> nodes() {
        return nodes.values().stream();
    }

    Stream<NodeModel> nodesOf(RegionId region) {
        return nodes().filter(node -> node.region.equals(region));
    }

    Stream<GroupModel> groups() {
        return groups.values().stream();
    }

    /** A group like another, on the nodes that are best for a demand; empty if none can be added. */
    Optional<GroupModel> draftLike(GroupModel like, Resources demand) {
        RegionId home = like.kind.spec().home();
        List<GroupModel.Kind> kinds = groups().filter(
                        group -> group.isShared && group.kind.spec().home().equals(home))
                .map(group -> group.kind)
                .toList();
        if (kinds.size() - Set.copyOf(kinds).size() >= nodesOf(home).count()) {
            return Optional.empty();
        }
        List<NodeModel> voters = new ArrayList<>();
        List<NodeModel> members = new ArrayList<>();
        GroupModel.countByRegion(like.nodes).forEach((region, count) -> {
            // Without a replica limit, even a pinned node becomes a learner.
            List<NodeModel> best = nodesOf(region)
                    .filter(node ->
                            node.takesReplicas() || topology.replicasMax(region).isEmpty())
                    .sorted(Comparator.<NodeModel>comparingDouble(node -> node.costOfAdding(demand))
                            .thenComparingInt(node -> node.groups.size()))
                    .limit(count)
                    .toList();
            members.addAll(best);
            voters.addAll(
                    region.equals(home) ? 0 : voters.size(),
                    best.stream()
                            .filter(NodeModel::takesReplicas)
                            .limit(like.kind.voters().getOrDefault(region, 0L))
                            .toList());
        });
        return IntStream.range(0, GROUPS_MAX)
                .mapToObj(number -> new GroupId(home, number))
                .filter(id -> !groups.containsKey(id) && topology.findGroup(id).isEmpty())
                .findFirst()
                .filter(_ -> voters.size() == like.voters.size() && members.size() == like.nodes.size())
                .map(id -> new GroupModel(id, like.kind.spec(), true, false, voters, members));
    }

    void apply(Step step) {
        switch (step) {
            case Step.FitReplicas _ -> throw new IllegalArgumentException("this step needs a new model");
            case Step.MoveReplica move -> group(move.group()).moveReplica(node(move.from()), node(move.to()));
            case Step.MoveDatabase move -> {
                GroupModel source = group(move.source());
                move.added()
                        .ifPresent(added -> add(new GroupModel(
                                move.target(),
                                source.kind.spec(),
                                true,
                                false,
                                modelsOf(added.voters()),
                                modelsOf(Stream.concat(added.voters().stream(), added.learners().stream())
                                        .toList()))));
                assert !move.source().equals(move.target()) : "a plan moves a database to its own group";
                assert source.isShared && group(move.target()).isShared : "a plan changes a group that is not shared";
                group(move.target()).add(source.remove(move.id()).leaving(source.id));
            }
        }
    }
}
