// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.controller;

import com.google.protobuf.ByteString;
import io.meridian.engine.placement.Layout;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.RegionId;
import io.meridian.metadata.Tombstones;
import io.meridian.metadata.Topology;
import io.meridian.proto.GroupRecord;
import io.meridian.proto.LayoutRecord;
import io.meridian.proto.NodeRecord;
import io.meridian.proto.TopologyRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A node's newest topology, and the parts of its earlier ones that a failover of the metadata group has forgotten (ADR
 * 0052). Immutable.
 *
 * @param forgotten only nodes, groups of which this node has a replica, and the layouts that name those groups
 */
record KnownTopology(Topology topology, TopologyRecord forgotten) {
    KnownTopology(Topology topology) {
        this(topology, TopologyRecord.getDefaultInstance());
    }

    /** What a node knows once it has learned a later version. */
    KnownTopology followedBy(Topology next, NodeId self) {
        TopologyRecord.Builder all = forgotten.toBuilder();
        // Within one epoch a single log orders all versions, so whatever the next one lacks was removed.
        if (next.metadataEpoch() != topology.metadataEpoch()) {
            TopologyRecord own = topology.record();
            own.getNodesList().stream()
                    .filter(node -> node.getSince() > 0 && !node.getIsLeaving())
                    .forEach(all::addNodes);
            own.getGroupsList().stream()
                    .filter(group -> !group.getTenancy().getIsClosed()
                            && topology.group(GroupId.parse(group.getId())).isOn(self))
                    .forEach(all::addGroups);
            all.addAllLayouts(own.getLayoutsList());
            topology.move()
                    .ifPresent(move -> all.addLayouts(LayoutRecord.newBuilder()
                            .setDatabase(move.getDatabase())
                            .setLayout(move.getTo())));
        }
        return new KnownTopology(next, missingFrom(next, all.build()));
    }

    /** A group whose name the topology has given to another one is left out: the name is part of its state. */
    private static TopologyRecord missingFrom(Topology now, TopologyRecord parts) {
        TopologyRecord.Builder missing = TopologyRecord.newBuilder();
        parts.getNodesList().stream()
                .filter(node ->
                        Tombstones.find(now, node.getName(), node.getSince()).isEmpty())
                .filter(node -> now.record().getNodesList().stream()
                        .noneMatch(member -> member.getName().equals(node.getName())
                                || member.getPeer().equals(node.getPeer())))
                .forEach(missing::addNodes);
        parts.getGroupsList().stream()
                .filter(group -> now.findGroup(GroupId.parse(group.getId())).isEmpty()
                        && Tombstones.find(
                                        now, group.getId(), group.getLineage().getSince())
                                .isEmpty())
                .forEach(missing::addGroups);
        Set<String> names = namesOf(missing.getGroupsList());
        parts.getLayoutsList().stream()
                .filter(stored -> !names.isEmpty() && namesAny(stored.getLayout(), names))
                .forEach(missing::addLayouts);
        return missing.build();
    }

    private static boolean namesAny(ByteString stored, Set<String> groups) {
        Layout layout = Topology.layoutOf(stored);
        return KeyCopies.groupsOf(layout, layout).stream().anyMatch(groups::contains);
    }

    private static Set<String> namesOf(List<GroupRecord> groups) {
        return groups.stream().map(GroupRecord::getId).collect(Collectors.toSet());
    }

    boolean hasForgotten() {
        return forgotten.getNodesCount() > 0 || forgotten.getGroupsCount() > 0;
    }

    Set<String> forgottenGroups() {
        return namesOf(forgotten.getGroupsList());
    }

    boolean isForgotten(String group, long since) {
        return forgotten.getGroupsList().stream()
                .anyMatch(own -> own.getId().equals(group) && own.getLineage().getSince() == since);
    }

    boolean isForgotten(NodeId node) {
        return forgotten.getNodesList().stream().anyMatch(own -> own.getName().equals(node.name()));
    }

    /** The last layout of each database that moved to a forgotten group, or was about to. */
    Map<Integer, Layout> forgottenLayouts() {
        Map<Integer, Layout> layouts = new TreeMap<>();
        forgotten.getLayoutsList().forEach(own -> layouts.put(own.getDatabase(), Topology.layoutOf(own.getLayout())));
        return layouts;
    }

    /** The next version, which has the forgotten nodes again, or if there are none, the forgotten groups. */
    Topology adopted(NodeId self) {
        TopologyRecord.Builder next = topology.record().toBuilder().setVersion(topology.version() + 1);
        for (NodeRecord node : forgotten.getNodesList()) {
            next.addNodes(node);
        }
        if (forgotten.getNodesCount() == 0) {
            forgotten.getGroupsList().forEach(group -> next.addGroups(onMembers(group, self)));
        }
        return new Topology(next.build());
    }

    /** Omits the nodes and regions that have been removed meanwhile. Without its voters, a group needs a failover. */
    private GroupRecord onMembers(GroupRecord group, NodeId self) {
        Predicate<String> isMember = node -> topology.regionOf(node).isPresent();
        Predicate<String> isRegion =
                region -> !topology.nodesOf(new RegionId(region)).isEmpty();
        List<String> voters =
                new ArrayList<>(group.getVotersList().stream().filter(isMember).toList());
        GroupRecord.Builder adopted = group.toBuilder();
        if (voters.isEmpty() || !isRegion.test(group.getHome())) {
            voters.add(self.name());
            adopted.setHome(topology.node(self).region().name());
        }
        return adopted.clearVoters()
                .addAllVoters(voters.stream().distinct().toList())
                .clearLearners()
                .addAllLearners(
                        group.getLearnersList().stream().filter(isMember).toList())
                .clearOutgoing()
                .addAllOutgoing(
                        group.getOutgoingList().stream().filter(isMember).toList())
                .clearRegions()
                .addAllRegions(group.getRegionsList().stream().filter(isRegion).toList())
                .build();
    }
}
