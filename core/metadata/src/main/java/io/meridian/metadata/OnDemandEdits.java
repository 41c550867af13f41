// SPDX-License-Identifier: Apache-2.0
package io.meridian.metadata;

import io.meridian.engine.FeatureLevels;
import io.meridian.metadata.TopologyEdit.RefusedException;
import io.meridian.proto.GroupRecord;
import io.meridian.proto.LayoutRecord;
import io.meridian.proto.RestoredGroup;
import io.meridian.proto.Tenancy;
import io.meridian.proto.TopologyRecord;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds the topology versions that add, close and remove groups for managed databases (ADR 0080).
 *
 * <p>These edits change no member of a group that holds data. They are therefore not recorded as changes, and need not
 * wait for the change in progress. All of them need feature level 3.
 */
public final class OnDemandEdits {
    private OnDemandEdits() {}

    /**
     * Adds a {@linkplain Group#isStarting starting} group, as the last one. If only two of three voters are available,
     * the third is promoted later.
     *
     * @param level the metadata group's feature level, which all nodes support. A move needs the same in its target
     * @param groupsMax the highest number of groups that may have been added on demand
     * @param reserved the names that restored groups are waiting for
     * @param nodes tells which nodes are available; a group can bootstrap only with all of its voters
     * @param leaderOf the current leader of a group, which stays its leader if the balance allows that
     */
    public static Topology added(
            Topology now,
            GroupSpec spec,
            int level,
            int groupsMax,
            Set<GroupId> reserved,
            VoterSpread nodes,
            Function<GroupId, Optional<String>> leaderOf)
            throws RefusedException {
        if (!spec.isUnrestricted() && !hasRoom(now, groupsMax)) {
            throw new RefusedException(limitReached(groupsMax));
        }
        GroupId id = TopologyEdit.freeGroupId(now, spec.home(), reserved);
        List<NodeId> voters = spec.survivesRegion()
                ? nodes.choose(now, spec)
                        .orElseThrow(() -> new RefusedException("too few regions have a node that is up"))
                : votersAt(now, spec.home(), Comparator.comparing(now::isPinned), nodes.isReachable());
        return new Topology(withGroup(now, id, spec, level, voters, nodes.isReachable(), leaderOf)
                .build());
    }

    /** Adds a starting group of an existing kind on the given nodes, as the last one. See {@link #added}. */
    public static Topology addedLike(
            Topology now,
            Group like,
            List<NodeId> voters,
            List<NodeId> learners,
            int level,
            Set<GroupId> reserved,
            Function<GroupId, Optional<String>> leaderOf)
            throws RefusedException {
        GroupSpec spec = GroupSpec.like(like, like.home(), like.survivesRegion(), now);
        TopologyRecord.Builder next = withGroup(
                now, TopologyEdit.freeGroupId(now, like.home(), reserved), spec, level, voters, _ -> true, leaderOf);
        next.getGroupsBuilderList()
                .getLast()
                .clearWantedVoters()
                .clearLearners()
                .addAllLearners(learners.stream()
                        .filter(node -> now.replicasMax(now.node(node).region()).isPresent())
                        .map(NodeId::name)
                        .sorted()
                        .toList());
        return new Topology(next.build());
    }

    private static List<NodeId> votersAt(
            Topology now, RegionId home, Comparator<NodeId> bestFirst, Predicate<NodeId> mayVote)
            throws RefusedException {
        return new TopologyEdit(now).choose(home, VoteBalancer.DEFAULT_VOTERS, bestFirst, mayVote);
    }

    /**
     * Adds a starting group for a restored state, whatever the limit of groups, and stores the layouts of its
     * databases. Only its home region has the state, so its voters are spread later if it survives a region.
     *
     * @param hasState whether a node is available and has that state
     * @param usedBytes the memory that a node's other groups need
     */
    public static Topology restored(
            Topology now,
            RestoredGroup restored,
            Predicate<NodeId> hasState,
            ToLongFunction<NodeId> usedBytes,
            Function<GroupId, Optional<String>> leaderOf)
            throws RefusedException {
        GroupId id = GroupId.parse(restored.getId());
        Set<RegionId> regions = restored.getRegionsList().stream()
                .map(RegionId::new)
                .filter(region -> !now.nodesOf(region).isEmpty())
                .collect(Collectors.toSet());
        TopologyRecord.Builder next = withGroup(
                now,
                id,
                new GroupSpec(
                        id.home(),
                        regions,
                        restored.getDedicatedTo(),
                        restored.getSurvivesRegion(),
                        restored.getRegionsCount() == 0),
                FeatureLevels.LEVEL_3,
                votersAt(now, id.home(), Comparator.comparingLong(usedBytes), hasState),
                hasState,
                leaderOf);
        next.getGroupsBuilderList().getLast().getLineageBuilder().setRestoredDigest(restored.getDigest());
        Map<Integer, LayoutRecord> layouts = Stream.concat(
                        next.getLayoutsList().stream(), restored.getLayoutsList().stream())
                .collect(Collectors.toMap(
                        LayoutRecord::getDatabase, stored -> stored, OnDemandEdits::later, TreeMap::new));
        return new Topology(next.clearLayouts().addAllLayouts(layouts.values()).build());
    }

    private static LayoutRecord later(LayoutRecord one, LayoutRecord other) {
        return Topology.layoutOf(other.getLayout()).supersedes(Topology.layoutOf(one.getLayout())) ? other : one;
    }

    private static TopologyRecord.Builder withGroup(
            Topology now,
            GroupId id,
            GroupSpec spec,
            int level,
            List<NodeId> voters,
            Predicate<NodeId> mayVote,
            Function<GroupId, Optional<String>> leaderOf) {
        GroupRecord.Builder group = Topology.newGroup(id, voters, now.version() + 1).toBuilder()
                .addAllRegions(
                        spec.isUnrestricted()
                                ? List.of()
                                : spec.regions().stream().map(RegionId::name).toList())
                .setSurvivesRegion(spec.survivesRegion())
                .setTenancy(Tenancy.newBuilder().setIsOnDemand(true).setDedicatedTo(spec.dedicatedTo()));
        group.getLineageBuilder().setInitialLevel(level);
        int wanted = Math.min(
                VoteBalancer.DEFAULT_VOTERS,
                new VoteBalancer(now).fewestFirst(spec.home()).size());
        if (voters.size() < wanted) {
            group.setWantedVoters(wanted);
        }

        TopologyRecord.Builder next = next(now);
        LearnerPlacement.limitByDefault(now, next);
        // Only the new group's learners are kept: another group's may change only with a change.
        TopologyRecord.Builder placed = next.clone().addGroups(group);
        new LearnerPlacement(now, placed, node -> isElsewhere(now, node, spec) || mayVote.test(node)).write();
        next.addGroups(placed.getGroupsList().getLast());
        for (GroupRecord.Builder other :
                next.getGroupsBuilderList().subList(0, now.groups().size())) {
            if (other.getLeader().isEmpty()
                    && other.getHome().equals(spec.home().name())) {
                leaderOf.apply(GroupId.parse(other.getId())).ifPresent(other::setLeader);
            }
        }
        LeaderBalancer.balance(next);
        return next;
    }

    private static boolean isElsewhere(Topology now, NodeId node, GroupSpec spec) {
        return !now.node(node).region().equals(spec.home());
    }

    /** The error for a request that needs one more group than may be added. */
    public static String limitReached(int groupsMax) {
        return "this needs another Raft group, and the cluster has reached its limit of " + groupsMax
                + " groups added on demand: choose other regions or a shared group, or ask the operator to raise"
                + " placement.groups-max";
    }

    /**
     * Whether another group may be added on demand. Unrestricted ones do not count: a region needs at most two. Nor do
     * the rebalancer's further groups of one kind.
     */
    public static boolean hasRoom(Topology now, int groupsMax) {
        return now.groups().stream()
                        .filter(group -> group.tenancy().getIsOnDemand() && group.isRestricted())
                        .map(group -> group.isDedicated()
                                ? group.id()
                                : GroupSpec.like(group, group.home(), group.survivesRegion(), now))
                        .distinct()
                        .count()
                < groupsMax;
    }

    /** Records that all voters of a starting group have bootstrapped. Its learners then join. */
    public static Topology begun(Topology now, GroupId id) {
        TopologyRecord.Builder next = next(now);
        next.getGroupsBuilder(indexOf(now, id)).getLineageBuilder().setHasBegun(true);
        return new Topology(next.build());
    }

    /** Closes groups to new databases, or opens them again. */
    public static Topology closed(Topology now, Collection<GroupId> ids, boolean isClosed) {
        TopologyRecord.Builder next = next(now);
        for (GroupId id : ids) {
            GroupRecord.Builder group = next.getGroupsBuilder(indexOf(now, id));
            group.getTenancyBuilder().setIsClosed(isClosed);
            if (group.getTenancy().equals(Tenancy.getDefaultInstance())) {
                group.clearTenancy();
            }
        }
        return new Topology(next.build());
    }

    /** Removes a group, which the caller must have closed and then found empty. */
    public static Topology removed(Topology now, GroupId id) {
        TopologyRecord.Builder next = Tombstones.removeGroup(next(now), indexOf(now, id));
        LeaderBalancer.balance(next);
        return new Topology(next.build());
    }

    /** Removes the layouts and pins of deleted databases. */
    public static Topology withoutLayouts(Topology now, Set<Integer> databases) {
        List<LayoutRecord> kept = now.record().getLayoutsList().stream()
                .filter(stored -> !databases.contains(stored.getDatabase()))
                .toList();
        TopologyRecord.Builder next = next(now).clearLayouts().addAllLayouts(kept);
        if (next.hasRebalancing()) {
            next.getRebalancingBuilder()
                    .clearPinnedDatabases()
                    .addAllPinnedDatabases(now.record().getRebalancing().getPinnedDatabasesList().stream()
                            .filter(id -> !databases.contains(id))
                            .toList());
        }
        return new Topology(next.build());
    }

    private static TopologyRecord.Builder next(Topology now) {
        return now.record().toBuilder().setVersion(now.version() + 1);
    }

    private static int indexOf(Topology topology, GroupId id) {
        return topology.groups().indexOf(topology.group(id));
    }
}
