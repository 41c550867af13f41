// SPDX-License-Identifier: Apache-2.0
package io.meridian.metadata;

import io.meridian.engine.placement.Layout;
import io.meridian.proto.GroupRecord;
import io.meridian.proto.MoveRecord;
import io.meridian.proto.NodeRecord;
import io.meridian.proto.Tombstone;
import io.meridian.proto.TopologyRecord;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Builds the topology versions that record the end of a move or of a membership change. */
public final class ChangeCompletion {
    private ChangeCompletion() {}

    /**
     * The next version after a move has ended.
     *
     * @param layout the resulting layout
     * @param failure why the result differs from the last request; empty if it does not
     */
    public static Topology moved(Topology moving, Layout layout, String failure) {
        MoveRecord move = moving.move().orElseThrow();
        TopologyRecord.Builder next = moving.record().toBuilder()
                .setVersion(moving.version() + 1)
                .clearMove()
                .clearLayouts();
        moving.record().getLayoutsList().stream()
                .filter(kept -> kept.getDatabase() != move.getDatabase())
                .forEach(next::addLayouts);
        if (layout.generation() > 0) {
            next.addLayouts(Topology.recordOf(move.getDatabase(), layout));
        }
        if (next.getChange().getDescription().equals(move.getDescription())) {
            next.getChangeBuilder().setFailure(failure);
        }
        return new Topology(next.build());
    }

    /** The next version, in which the move in progress counts as just begun. */
    public static Topology restarted(Topology moving) {
        TopologyRecord.Builder next = moving.record().toBuilder().setVersion(moving.version() + 1);
        next.getMoveBuilder().setSince(next.getVersion());
        return new Topology(next.build());
    }

    /** The next version after all groups have reached their target membership. Leaving nodes are removed. */
    public static Topology completed(Topology settled) {
        return completed(settled, _ -> true);
    }

    /**
     * Completes a change although some groups may not have their target membership, as after a failover of other
     * groups. Those groups stay unchanged, and so do the leaving nodes, whose votes they may still need.
     */
    public static Topology completed(Topology settled, Predicate<Group> isSettled) {
        return completed(settled, isSettled, (_, _) -> true);
    }

    /**
     * Completes a change although some replicas may still be empty. An outgoing replica is kept while another replica
     * in its region has not caught up, because it may be the region's only copy.
     */
    public static Topology completed(
            Topology settled, Predicate<Group> isSettled, BiPredicate<NodeId, Group> hasCaughtUp) {
        boolean areAllSettled = settled.groups().stream()
                .allMatch(group -> isSettled.test(group) || !mayNeedLeavingNodes(settled, group));
        TopologyRecord.Builder next =
                settled.record().toBuilder().setVersion(settled.version() + 1).clearNodes();
        for (NodeRecord node : settled.record().getNodesList()) {
            if (!node.getIsLeaving() || !areAllSettled) {
                next.addNodes(node);
            } else {
                Tombstones.add(
                        next,
                        Tombstone.newBuilder()
                                .setName(node.getName())
                                .setSince(node.getSince())
                                .setUntil(next.getVersion()));
            }
        }
        next.getGroupsBuilderList().stream()
                .filter(group -> !settled.group(GroupId.parse(group.getId())).isStarting())
                .filter(group -> isSettled.test(settled.group(GroupId.parse(group.getId()))))
                .forEach(group -> keepNeeded(group, settled, hasCaughtUp)
                        .getLineageBuilder()
                        .setHasBegun(true)
                        .getEpochBuilder()
                        .clearSource());
        Set<String> regions =
                next.getNodesList().stream().map(NodeRecord::getRegion).collect(Collectors.toSet());
        settled.record().getReplicasMap().keySet().stream()
                .filter(region -> !regions.contains(region))
                .forEach(next::removeReplicas);
        for (GroupRecord.Builder group : next.getGroupsBuilderList()) {
            List<String> remaining =
                    group.getRegionsList().stream().filter(regions::contains).toList();
            group.clearRegions().addAllRegions(remaining);
        }
        next.getChangeBuilder().setIsUnderWay(false).clearAwaited();
        return new Topology(next.build());
    }

    /** The next version without the outgoing replicas that are no longer needed; empty if there are none. */
    public static Optional<Topology> released(
            Topology current, Predicate<Group> isSettled, BiPredicate<NodeId, Group> hasCaughtUp) {
        TopologyRecord.Builder next = current.record().toBuilder();
        next.getGroupsBuilderList().stream()
                .filter(group -> isSettled.test(current.group(GroupId.parse(group.getId()))))
                .forEach(group -> keepNeeded(group, current, hasCaughtUp));
        return next.build().equals(current.record())
                ? Optional.empty()
                : Optional.of(
                        new Topology(next.setVersion(current.version() + 1).build()));
    }

    /** A node that leaves has no vote in a restricted group unless it has a replica of it. */
    private static boolean mayNeedLeavingNodes(Topology topology, Group group) {
        return !group.isRestricted() || group.nodes().stream().anyMatch(topology::isLeaving);
    }

    private static GroupRecord.Builder keepNeeded(
            GroupRecord.Builder record, Topology topology, BiPredicate<NodeId, Group> hasCaughtUp) {
        Group group = topology.group(GroupId.parse(record.getId()));
        List<String> needed = record.getOutgoingList().stream()
                .filter(outgoing -> topology.successorsIn(group).stream()
                        .filter(learner -> topology.regionOf(learner.name()).equals(topology.regionOf(outgoing)))
                        .anyMatch(learner -> !hasCaughtUp.test(learner, group)))
                .toList();
        return record.clearOutgoing().addAllOutgoing(needed);
    }
}
