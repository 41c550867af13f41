// SPDX-License-Identifier: Apache-2.0
package io.meridian.metadata.pin;

import io.meridian.metadata.Group;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.Topology;
import io.meridian.metadata.VoteBalancer;
import io.meridian.proto.GroupRecord;
import io.meridian.proto.NodeRecord;
import io.meridian.proto.TopologyRecord;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Edits what a topology tells the rebalancer: whether it is on, and what it must leave alone. Not thread-safe. */
public final class Pins {
    private final TopologyRecord.Builder record;

    /** A cluster that has never had the rebalancer has recorded no choices, so whatever may have been one is pinned. */
    public Pins(Topology topology) {
        this.record = topology.record().toBuilder();
        if (!record.hasRebalancing()) {
            record.getRebalancingBuilder().addAllPinnedDatabases(new TreeSet<>(topology.movedDatabases()));
            topology.move().ifPresent(move -> pin(move.getDatabase(), true));
            topology.groups().stream().filter(Pins::mayHaveChosenVoters).forEach(group -> pin(group.id(), true));
        }
    }

    private static boolean mayHaveChosenVoters(Group group) {
        Set<NodeId> initial =
                group.lineage().getInitialVotersList().stream().map(NodeId::new).collect(Collectors.toSet());
        return !group.survivesRegion()
                && (group.voters().size() > VoteBalancer.DEFAULT_VOTERS || !initial.equals(Set.copyOf(group.voters())));
    }

    public void turn(boolean isOn) {
        record.getRebalancingBuilder().setIsOn(isOn);
    }

    public void pin(int database, boolean isPinned) {
        Set<Integer> ids = databases();
        var _ = isPinned ? ids.add(database) : ids.remove(database);
        record.getRebalancingBuilder().clearPinnedDatabases().addAllPinnedDatabases(ids);
    }

    public void pin(GroupId id, boolean isPinned) {
        record.getGroupsBuilderList().stream()
                .filter(group -> group.getId().equals(id.toString()))
                .forEach(group -> group.setIsPinned(isPinned));
    }

    public void pin(NodeId id, boolean isPinned) {
        record.getNodesBuilderList().stream()
                .filter(node -> node.getName().equals(id.name()))
                .forEach(node -> node.setIsPinned(isPinned));
    }

    /** The ids of the databases that stay in their groups. */
    public Set<Integer> databases() {
        return new TreeSet<>(record.getRebalancing().getPinnedDatabasesList());
    }

    /** The groups whose voters stay, unless their nodes are lost. */
    public List<GroupId> groups() {
        return record.getGroupsList().stream()
                .filter(GroupRecord::getIsPinned)
                .map(group -> GroupId.parse(group.getId()))
                .toList();
    }

    /** The nodes that get no further replica, and are not replaced. */
    public List<NodeId> nodes() {
        return record.getNodesList().stream()
                .filter(NodeRecord::getIsPinned)
                .map(node -> new NodeId(node.getName()))
                .toList();
    }

    /** The edited topology, with the same version. */
    public Topology topology() {
        return new Topology(record.build());
    }
}
