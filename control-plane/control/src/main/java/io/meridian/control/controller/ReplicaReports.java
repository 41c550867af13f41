// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.controller;

import io.meridian.control.operation.Table;
import io.meridian.engine.FeatureLevels;
import io.meridian.metadata.Group;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.NodeAddress;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.Topology;
import io.meridian.metadata.TopologyEdit.RefusedException;
import io.meridian.proto.Epoch;
import io.meridian.proto.ReplicaReport;
import io.meridian.proto.RestoredGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The replica reports that the responding nodes returned at about the same time.
 *
 * @param reports by node; nodes that did not respond are absent
 * @param restored by node: the restored groups that it is waiting for the cluster to add
 */
record ReplicaReports(
        Topology topology, Map<NodeId, List<ReplicaReport>> reports, Map<NodeId, List<RestoredGroup>> restored) {
    /** A replica this stale has not caught up. */
    private static final long CAUGHT_UP_MILLIS = 5_000;

    ReplicaReports(Topology topology, Map<NodeId, List<ReplicaReport>> reports) {
        this(topology, reports, Map.of());
    }

    /** The names that no other group may take, because nodes have restored groups with them. */
    Set<GroupId> reservedNames() {
        return waitingGroups().map(group -> GroupId.parse(group.getId())).collect(Collectors.toSet());
    }

    /** The restored group into which a database had moved, if the cluster has yet to add it. */
    Optional<String> waitingGroupWith(int database) {
        return waitingGroups()
                .filter(group -> group.getLayoutsList().stream().anyMatch(layout -> layout.getDatabase() == database))
                .map(RestoredGroup::getId)
                .findFirst();
    }

    private Stream<RestoredGroup> waitingGroups() {
        return restored.values().stream()
                .flatMap(List::stream)
                .filter(group ->
                        topology.findGroup(GroupId.parse(group.getId())).isEmpty());
    }

    boolean responds(NodeId node) {
        return reports.containsKey(node);
    }

    /**
     * Refuses to remove a group while a remaining node is unresponsive. That node may not know that databases have left
     * the group, and only the group's entry in session tokens keeps sessions from reading its old data.
     */
    void requireAllRespondIfGroupsRemoved(Topology next) throws RefusedException {
        if (topology.groups().stream()
                .allMatch(group -> next.findGroup(group.id()).isPresent() || awaitsBootstrap(group))) {
            return;
        }
        for (NodeAddress node : next.nodes()) {
            if (!responds(node.id()) && !next.isLeaving(node.id())) {
                throw new RefusedException(
                        "node " + node.id() + " does not respond, and may still serve data of a group that would "
                                + "be removed: start or remove it first");
            }
        }
    }

    /**
     * Whether changes proceed without a group: it has yet to bootstrap, or all of its regions are down. Such a group
     * cannot be failed over, so waiting for it would block every change until its regions return.
     */
    boolean isDormant(Group group) {
        return group.isStarting() || isStranded(group);
    }

    /** Whether a group that was added is not known to have had a leader. It needs all of its voters to get one. */
    boolean awaitsBootstrap(Group group) {
        return group.lineage().getSince() > 0
                && !group.lineage().getHasBegun()
                && leaderOf(group).isEmpty();
    }

    /** Whether a group is restricted to some regions, and none of its nodes responds. */
    boolean isStranded(Group group) {
        return group.isRestricted() && group.nodes().stream().noneMatch(this::responds);
    }

    /** The regions in which fewer than half of the nodes respond, and have a topology version on disk. */
    Set<String> regionsWithout(long version) {
        // A node writes a version before its replicas learn of it.
        Predicate<NodeId> has = node -> responds(node)
                && reports.getOrDefault(node, List.of()).stream().allMatch(report -> report.getVersion() >= version);
        return Acknowledgements.regionsWithout(has, topology);
    }

    /** Whether a node can become a voter: it responds, and none of its replicas has stopped. */
    boolean mayVote(NodeId node) {
        return responds(node)
                && reports.getOrDefault(node, List.of()).stream()
                        .noneMatch(report -> report.getIsStopped() && !isBootstrapping(report));
    }

    /** A replica of a group that was added on demand reports itself stopped until it has met the other voters. */
    private boolean isBootstrapping(ReplicaReport report) {
        return !report.getHasFailed()
                && (report.getVersion() > topology.version()
                        || topology.groups().stream()
                                .anyMatch(group -> group.isStarting()
                                        && group.id().toString().equals(report.getGroup())));
    }

    /** Whether a node's replica of a group has failed permanently. */
    boolean hasFailed(NodeId node, Group group) {
        return of(node, group).filter(ReplicaReport::getHasFailed).isPresent();
    }

    boolean isShortOfSpace(NodeId node) {
        return reports.getOrDefault(node, List.of()).stream().anyMatch(ReplicaReport::getIsShortOfSpace);
    }

    /** The report on a node's replica, unless the replica is in another epoch than the group. */
    Optional<ReplicaReport> of(NodeId node, Group group) {
        return reports.getOrDefault(node, List.of()).stream()
                .filter(report -> report.getGroup().equals(group.id().toString())
                        && report.getVersion() >= group.lineage().getSince()
                        && report.getEpoch() == group.lineage().getEpoch().getNumber())
                .findFirst();
    }

    /** The report of a failover's source, if its log has grown so that it cannot begin the epoch. */
    Optional<ReplicaReport> ofOutgrownSource(Group group) {
        Epoch epoch = group.lineage().getEpoch();
        return reports.entrySet().stream()
                .filter(node -> node.getKey().name().equals(epoch.getSource()))
                .flatMap(node -> node.getValue().stream())
                .filter(report -> report.getGroup().equals(group.id().toString())
                        && report.getOutgrownEpoch() == epoch.getNumber())
                .findFirst();
    }

    /** The reports on all replicas in a group's current epoch. */
    Stream<ReplicaReport> of(Group group) {
        return reports.keySet().stream().flatMap(node -> of(node, group).stream());
    }

    /** The group's leader, if a majority has just confirmed it. */
    Optional<NodeId> leaderOf(Group group) {
        return reports.keySet().stream()
                .filter(node -> of(node, group)
                        .filter(report -> report.getIsLeader() && report.getStalenessMillis() == 0)
                        .isPresent())
                .findFirst();
    }

    boolean isLed(GroupId group) {
        return topology.findGroup(group).flatMap(this::leaderOf).isPresent();
    }

    /** Whether a node's replica is running and is a voter. */
    boolean votes(NodeId node, Group group) {
        return of(node, group)
                .filter(report -> report.getVotes() && !report.getIsStopped())
                .isPresent();
    }

    /** The maximum number of conditions that the change in progress waits for. */
    int steps() {
        return affectedGroups().size() + topology.record().getChange().getAwaitedCount();
    }

    /**
     * The groups that the change in progress waits for: all that are not dormant. A failover waits only for its own
     * groups, because others may be lost too.
     */
    private List<Group> affectedGroups() {
        List<Group> failedOver = topology.failedOverGroups();
        return failedOver.isEmpty()
                ? topology.groups().stream().filter(group -> !isDormant(group)).toList()
                : failedOver;
    }

    /** Whether a group has a leader and the members that the topology specifies. */
    boolean isSettled(Group group) {
        return awaits(group).isEmpty();
    }

    private String awaits(Group group) {
        return leaderOf(group)
                .flatMap(leader -> of(leader, group))
                .map(report -> report.getVersion() >= topology.version()
                        ? report.getAwaits()
                        : "waiting for its leader to learn of the change")
                .orElse("waiting for a leader");
    }

    /** What the change in progress still waits for, one line each; empty once it is complete. */
    List<String> awaited() {
        List<String> lines = new ArrayList<>();
        topology.move()
                .filter(move -> move.getDescription()
                        .equals(topology.record().getChange().getDescription()))
                .ifPresent(move ->
                        lines.add("the leader of group " + Topology.moverOf(move) + " is carrying out the move"));
        for (Group group : affectedGroups()) {
            if (!isSettled(group)) {
                lines.add("group " + group.id() + ": " + awaits(group));
            }
        }
        for (String name : topology.record().getChange().getAwaitedList()) {
            NodeId node = new NodeId(name);
            if (!responds(node)) {
                lines.add("node " + node + " does not respond at "
                        + topology.node(node).peer() + ": is it running?");
            } else if (!affectedGroups().stream().allMatch(group -> hasCaughtUp(node, group))) {
                lines.add("node " + node + " is catching up");
            }
        }
        for (Group group : affectedGroups()) {
            // Includes successors that an earlier change chose.
            topology.successorsIn(group).stream()
                    .filter(node -> mayVote(node) && !hasCaughtUp(node, group))
                    .forEach(node -> lines.add("node " + node + " is catching up"));
        }
        return lines.stream().distinct().toList();
    }

    /** The heap used by a group's keys and values, in bytes. */
    long memoryBytes(Group group) {
        return of(group).mapToLong(ReplicaReport::getMemoryBytes).max().orElse(0);
    }

    /** The part of those bytes that cannot go cold. */
    long unspillableBytes(Group group) {
        return of(group)
                .mapToLong(report -> report.getMemoryBytes() - report.getSpillableBytes())
                .max()
                .orElse(0);
    }

    /**
     * Whether a move's source should push the keys, so that the target's voters need no replica of it. Between regions
     * each chunk then waits for a round trip, so they get one if it fits easily.
     *
     * @param bytesMax the nodes' memory limit
     */
    boolean shouldPush(Group source, Group target, long bytesMax) {
        Predicate<NodeId> hasRoom = voter ->
                topology.groupsOn(voter).stream().mapToLong(this::memoryBytes).sum() + 2 * memoryBytes(source)
                        <= bytesMax / 4 * 3;
        return of(topology.metadataGroup()).anyMatch(report -> report.getFeatureLevel() >= FeatureLevels.LEVEL_4)
                && target.voters().stream()
                        .filter(voter -> !source.isOn(voter))
                        .anyMatch(voter -> source.home().equals(target.home()) || !hasRoom.test(voter));
    }

    /** Whether any replica of a group has keys, in memory or asleep. */
    boolean hasKeys(Group group) {
        return of(group).anyMatch(report -> report.getMemoryBytes() > 0 || report.getSleepingBytes() > 0);
    }

    /** Also true if the node is not meant to have a replica of the group. */
    boolean hasCaughtUp(NodeId node, Group group) {
        return !group.isOn(node)
                || of(node, group)
                        .filter(report -> report.getIsServing() && report.getStalenessMillis() < CAUGHT_UP_MILLIS)
                        .isPresent();
    }

    /** One row per node of the current or a planned topology. */
    Table table(Topology shown) {
        Table table = new Table("node", "region", "peer", "state", "votes", "leads");
        for (NodeAddress node : shown.nodes()) {
            List<Group> voted = shown.groups().stream()
                    .filter(group -> group.isVoter(node.id()))
                    .toList();
            table.add(
                    node.id(),
                    node.region(),
                    node.peer(),
                    shown.isLeaving(node.id()) ? "leaving" : stateOf(node.id()),
                    voted.stream().map(Group::id).toList(),
                    voted.stream()
                            .filter(group -> leaderOf(group).equals(Optional.of(node.id())))
                            .map(Group::id)
                            .toList());
        }
        return table;
    }

    private String stateOf(NodeId node) {
        if (!responds(node)) {
            return topology.findNode(node).isPresent() ? "away" : "new";
        }
        if (!topology.groups().stream().allMatch(group -> hasCaughtUp(node, group))) {
            return "behind";
        }
        boolean lacksSegments =
                reports.getOrDefault(node, List.of()).stream().anyMatch(report -> report.getMissingSegments() > 0);
        return lacksSegments ? "repairing" : "up";
    }
}
