// SPDX-License-Identifier: Apache-2.0
package io.meridian.metadata;

import io.meridian.engine.placement.Layout;
import io.meridian.proto.Change;
import io.meridian.proto.Epoch;
import io.meridian.proto.EpochEnd;
import io.meridian.proto.GroupRecord;
import io.meridian.proto.LayoutRecord;
import io.meridian.proto.Lineage;
import io.meridian.proto.LoggedBatch;
import io.meridian.proto.MoveRecord;
import io.meridian.proto.NodeRecord;
import io.meridian.proto.TopologyRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Builds the next version of a topology. It validates the edits, and knows nothing about the nodes' current state.
 *
 * <p>Each method declares a desired state, and changes nothing if that state already holds. Not thread-safe.
 */
public final class TopologyEdit {
    /** The number of a group's earlier epochs whose end is remembered. */
    private static final int EPOCHS_KEPT = 8;

    /** More voters make each write wait for more disks, and protect only against unlikely failures. */
    private static final int VOTERS_MAX = 7;

    /** The number of earlier changes that are remembered, so that a repeated request does not start one again. */
    private static final int EARLIER_MAX = 8;

    private final Topology before;
    private final TopologyRecord.Builder next;
    private final VoterSpread spread;
    private final Set<String> awaited = new TreeSet<>();
    private long version;
    // Whether this edit resumes a removal that a failover interrupted.
    private boolean resumes;

    /** A rejected edit. The message tells the operator why, and what to do. */
    public static final class RefusedException extends Exception {
        public RefusedException(String message) {
            super(message);
        }
    }

    public TopologyEdit(Topology before) {
        this(before, VoterSpread.ofAnyNodes());
    }

    /** @param spread chooses the voters of the groups that survive a region */
    public TopologyEdit(Topology before, VoterSpread spread) {
        this.spread = spread;
        this.before = before;
        this.next = before.record().toBuilder();
        this.version = before.version() + 1;
    }

    /** Raises the next version's number. Must be called before any other edit. */
    public void skipToVersion(long number) {
        version = Math.max(version, number);
    }

    /** Lets the change complete without waiting for the nodes named so far to catch up. */
    public void awaitNoNodes() {
        awaited.clear();
    }

    /** The topology with the edits so far. */
    public Topology now() {
        return new Topology(next.build());
    }

    /** Whether anything was edited. */
    public boolean hasChanges() {
        return resumes || !next.build().equals(before.record());
    }

    /** Adds a node as a non-voter, or changes the address of an existing node. */
    public void addNode(NodeAddress node) throws RefusedException {
        Topology now = now();
        for (NodeAddress other : now.nodes()) {
            if (other.id().equals(node.id()) && !other.region().equals(node.region())) {
                throw new RefusedException(
                        "node " + node.id() + " is in region " + other.region() + ": remove it first");
            }
            if (!other.id().equals(node.id()) && other.peer().equals(node.peer())) {
                throw new RefusedException(node.peer() + " is the address of node " + other.id());
            }
        }
        if (now.findNode(node.id()).isEmpty()) {
            next.addNodes(Topology.recordOf(node).toBuilder().setIsAdded(true).setSince(version));
            awaited.add(node.id().name());
            LearnerPlacement.limitByDefault(before, next);
        } else if (!now.node(node.id()).equals(node)) {
            node(node.id()).setPeer(node.peer().toString()).setIsAdded(true);
        }
        node(node.id()).setIsLeaving(false);
    }

    /** Creates a group for a region whose nodes have been added, unless a group is already named after it. */
    public void addGroupOf(RegionId region) throws RefusedException {
        if (now().groups().stream().noneMatch(group -> group.id().home().equals(region))) {
            var _ = addGroup(region, List.of(), _ -> true);
        }
    }

    /** See {@link #addGroup(RegionId, List, Set, Predicate)}. */
    public GroupId addGroup(RegionId region, List<NodeId> voters, Predicate<NodeId> isReachable)
            throws RefusedException {
        return addGroup(region, voters, Set.of(), isReachable);
    }

    /**
     * Adds a group to a region, with the lowest number that is neither used nor reserved.
     *
     * @param voters empty to choose the region's nodes with the fewest votes
     * @param isReachable whether a node is reachable; a group can bootstrap only with all of its voters
     */
    public GroupId addGroup(RegionId region, List<NodeId> voters, Set<GroupId> reserved, Predicate<NodeId> isReachable)
            throws RefusedException {
        Topology now = now();
        GroupId id = freeGroupId(now, region, reserved);
        List<NodeId> initialVoters = voters.isEmpty()
                ? choose(region, VoteBalancer.DEFAULT_VOTERS, (_, _) -> 0, isReachable)
                : voters.stream().distinct().toList();
        if (voters.isEmpty()
                && initialVoters.size()
                        < Math.min(
                                VoteBalancer.DEFAULT_VOTERS, now.nodesOf(region).size())) {
            throw new RefusedException("group " + id + " would have only " + initialVoters.size()
                    + " voters: start or remove the other nodes of " + region + " first");
        }
        requireVoters(id, region.name(), initialVoters, VOTERS_MAX);
        for (NodeId initialVoter : initialVoters) {
            if (!isReachable.test(initialVoter)) {
                throw new RefusedException(
                        "node " + initialVoter + " does not answer, or has a stopped replica: start or fix it first");
            }
        }
        next.addGroups(Topology.newGroup(id, initialVoters, version).toBuilder().setIsPinned(!voters.isEmpty()));
        // An initial voter that has not joined when the group counts as bootstrapped would be treated as having lost
        // its disk.
        initialVoters.forEach(initialVoter -> awaited.add(initialVoter.name()));
        return id;
    }

    static GroupId freeGroupId(Topology topology, RegionId region, Set<GroupId> reserved) throws RefusedException {
        return IntStream.range(0, Seeding.GROUPS_MAX)
                .mapToObj(number -> new GroupId(region, number))
                .filter(free -> topology.findGroup(free).isEmpty() && !reserved.contains(free))
                .findFirst()
                .orElseThrow(() -> new RefusedException("a region has " + Seeding.GROUPS_MAX + " groups at most"));
    }

    /**
     * Removes a group if it exists. Each node then sets its replica aside, unless {@link #markEmpty} follows.
     *
     * @param contents describes the databases or keys in a group; empty if there are none
     */
    public void removeGroup(GroupId id, Function<Group, Optional<String>> contents) throws RefusedException {
        Topology now = now();
        Group group = now.findGroup(id).orElse(null);
        if (group == null) {
            return;
        }
        if (id.equals(before.metadataGroup().id())) {
            throw new RefusedException("group " + id + " is the metadata group, and cannot be removed");
        }
        Optional<String> held = contents.apply(group);
        if (held.isPresent()) {
            throw new RefusedException("group " + id + " has " + held.get() + ": move them to other groups first");
        }
        Tombstones.removeGroup(next, now.groups().indexOf(group));
    }

    /** Lets nodes delete their replicas of a group that this edit has removed. */
    public void markEmpty(Group removed) {
        Tombstones.addGroup(next, removed, version);
    }

    /** Removes a node's votes without replacing them. The node leaves once the groups no longer need it. */
    public void removeNode(NodeId node) throws RefusedException {
        removeNode(node, _ -> false);
    }

    /** Removes a node, and passes its votes to other nodes like {@link #removeVotes}. */
    public void removeNode(NodeId node, Predicate<NodeId> isReachable) throws RefusedException {
        if (now().findNode(node).isPresent()) {
            respreadWithout(node::equals);
            removeVotes(node, isReachable);
            resumes |= before.isLeaving(node) && !before.isChanging();
            node(node).setIsLeaving(true);
        }
    }

    /** Replaces departing voters of the spread groups. A group that is left with two regions returns to its home. */
    private void respreadWithout(Predicate<NodeId> departs) throws RefusedException {
        for (Group group : now().groups()) {
            if (group.voters().stream().anyMatch(departs) && now().keepsSpread(group)) {
                Topology now = now();
                changeVoters(
                        group.id(),
                        spread.choose(now, group, departs)
                                .orElseGet(() -> new VoteBalancer(now)
                                        .fewestFirst(group.home()).stream()
                                                .filter(node -> !departs.test(node)
                                                        && (group.isVoter(node)
                                                                || spread.isReachable()
                                                                        .test(node)))
                                                .sorted(Comparator.comparing(node -> !group.isVoter(node)))
                                                .limit(VoteBalancer.DEFAULT_VOTERS)
                                                .toList()));
            }
        }
    }

    /**
     * Removes all of a node's votes. In a group of three voters, it is replaced by the node of its region with the
     * fewest votes, if there is one.
     *
     * @param isReachable whether a node is reachable; only reachable nodes are chosen
     */
    public void removeVotes(NodeId node, Predicate<NodeId> isReachable) throws RefusedException {
        RegionId region = new RegionId(node(node).getRegion());
        for (Group group : now().groups()) {
            if (!group.isVoter(node)) {
                continue;
            }
            if (now().keepsSpread(group)) {
                // With fewer voters, the cluster would promote the node again.
                changeVoters(
                        group.id(),
                        spread.choose(now(), group, node::equals)
                                .filter(voters ->
                                        voters.size() >= group.voters().size())
                                .orElseThrow(() -> new RefusedException("group " + group.id()
                                        + " survives a region, and no other node can take the vote of " + node
                                        + ": add or start one in " + region + ", or name another group with --group")));
                continue;
            }
            Optional<NodeId> successor = new VoteBalancer(now())
                    .fewestFirst(region).stream()
                            .filter(other -> !group.isVoter(other) && isReachable.test(other))
                            .sorted(Comparator.comparing(other -> !group.isOn(other)))
                            .findFirst();
            if (group.voters().size() == VoteBalancer.DEFAULT_VOTERS && successor.isPresent()) {
                apply(new VoteBalancer.Move(group.id(), node, successor.get()));
            } else {
                vote(group.id(), node, false);
            }
        }
    }

    /**
     * Gives a node its share of the votes in its region's groups, at least one. It first fills groups that lack a
     * voter, and then takes votes from the nodes that have the most.
     */
    public void assignVoteShare(NodeId node) throws RefusedException {
        RegionId region = new RegionId(node(node).getRegion());
        Predicate<Group> isAtHome = group -> group.home().equals(region) && !now().keepsSpread(group);
        for (Group group : now().groups()) {
            if (isAtHome.test(group) && group.voters().size() < VoteBalancer.DEFAULT_VOTERS) {
                vote(group.id(), node, true);
            }
        }
        while (true) {
            VoteBalancer votes = new VoteBalancer(now());
            Optional<VoteBalancer.Move> move =
                    votes.moveTo(node, votes.of(node) == 0 ? 1 : VoteBalancer.MIN_IMBALANCE, isAtHome);
            if (move.isEmpty()) {
                return;
            }
            apply(move.get());
        }
    }

    /**
     * Moves votes within each region from the nodes with the most to those with the fewest. At most one vote per group
     * moves, so a majority of its voters stays.
     *
     * @param isReachable whether a node is reachable; only reachable nodes get votes
     * @return whether any vote moved; if not, the nodes are balanced
     */
    public boolean balanceOnce(List<RegionId> regions, Predicate<NodeId> isReachable) throws RefusedException {
        Set<GroupId> changed = new HashSet<>();
        for (RegionId region : regions) {
            while (true) {
                Optional<VoteBalancer.Move> move = new VoteBalancer(now())
                        .balancingMove(region, isReachable, group -> !changed.contains(group.id()));
                if (move.isEmpty()) {
                    break;
                }
                apply(move.get());
                changed.add(move.get().group());
            }
        }
        return !changed.isEmpty();
    }

    /**
     * Limits each group's replicas in a region, including voters.
     *
     * @param max at least 1; empty for all nodes
     */
    public void limitReplicas(RegionId region, OptionalInt max) throws RefusedException {
        if (now().nodesOf(region).isEmpty()) {
            throw new RefusedException(UnknownName.region(region, before));
        }
        if (max.isPresent() || next.hasRebalancing()) {
            // A 0 keeps the rebalancer from setting its default.
            next.putReplicas(region.name(), max.orElse(0));
        } else {
            next.removeReplicas(region.name());
        }
    }

    /**
     * Gives each group as many replicas as its regions' limits say. Unless the group is pinned, that includes voters
     * beyond three.
     *
     * @param favoured the voters to keep if possible
     */
    public void fitReplicas(Predicate<NodeId> isReachable, Set<NodeId> favoured) throws RefusedException {
        LearnerPlacement.limitByDefault(before, next);
        Topology now = now();
        for (Group group : now.groups()) {
            int max = Math.max(
                    VoteBalancer.DEFAULT_VOTERS, now.replicasMax(group.home()).orElse(Integer.MAX_VALUE));
            if (group.voters().size() > max
                    && !now.spansRegions(group)
                    && !group(group.id()).getIsPinned()) {
                setVoters(
                        group.id(),
                        group.voters().stream()
                                .sorted(Comparator.<NodeId, Boolean>comparing(voter -> !isReachable.test(voter))
                                        .thenComparing(voter -> !favoured.contains(voter))
                                        .thenComparingInt(new VoteBalancer(now())::of))
                                .limit(max)
                                .toList());
            }
        }
        new LearnerPlacement(before, next, isReachable).write();
    }

    /** Gives one node's replica of a group, with its vote, to another node of the same region. */
    public void moveReplica(GroupId id, NodeId from, NodeId to) throws RefusedException {
        GroupRecord.Builder group = group(id);
        if (group.getVotersList().contains(from.name())) {
            apply(new VoteBalancer.Move(id, from, to));
        } else if (group.getLearnersList().contains(from.name())) {
            group.setLearners(group.getLearnersList().indexOf(from.name()), node(to).getName());
        } else {
            throw new RefusedException("node " + from + " has no replica of group " + id + " that can move");
        }
    }

    /** Turns the rebalancer on in the seed of a new cluster. */
    public void startRebalancing() {
        next.getRebalancingBuilder().setIsOn(true);
    }

    /**
     * Balances the learners over the nodes of those regions that have a replica limit.
     *
     * @param isReachable whether a node is reachable; only reachable nodes get replicas
     */
    public void balanceLearners(List<RegionId> regions, Predicate<NodeId> isReachable) {
        LearnerPlacement learners = new LearnerPlacement(before, next, isReachable);
        regions.forEach(learners::balance);
        learners.write();
    }

    private void apply(VoteBalancer.Move move) throws RefusedException {
        changeVoters(
                move.group(),
                group(move.group()).getVotersList().stream()
                        .map(NodeId::new)
                        .map(voter -> voter.equals(move.from()) ? move.to() : voter)
                        .toList());
    }

    /**
     * Removes a region's nodes, and the groups whose home it is.
     *
     * @param contents describes the databases or keys in a group; empty if there are none
     */
    public void removeRegion(RegionId region, Function<Group, Optional<String>> contents) throws RefusedException {
        for (Group group : now().groups()) {
            if (!group.home().equals(region)) {
                continue;
            }
            List<String> held = new ArrayList<>();
            contents.apply(group).ifPresent(held::add);
            if (group.id().equals(before.metadataGroup().id())) {
                held.add("the cluster metadata");
            }
            if (!held.isEmpty()) {
                throw new RefusedException("group " + group.id() + " has its home in " + region + ", and has "
                        + String.join(" and ", held)
                        + ": move the group first, with 'admin switchover' or 'admin failover'");
            }
            Tombstones.removeGroup(next, now().groups().indexOf(group));
        }
        respreadWithout(node -> before.node(node).region().equals(region));
        for (NodeAddress node : now().nodesOf(region)) {
            removeNode(node.id());
        }
    }

    /** Makes a node a voter or a learner of a group. */
    public void vote(GroupId group, NodeId node, boolean isVoter) throws RefusedException {
        var _ = node(node);
        List<NodeId> voters = new ArrayList<>(
                group(group).getVotersList().stream().map(NodeId::new).toList());
        if (voters.contains(node) != isVoter) {
            var _ = isVoter ? voters.add(node) : voters.remove(node);
            changeVoters(group, voters);
            if (!isVoter) {
                group(group).clearWantedVoters();
            }
        }
    }

    /** Sets a group's voters. They may be in any region, but at least one must be in its home region. */
    public void setVoters(GroupId id, List<NodeId> voters) throws RefusedException {
        changeVoters(id, voters);
        group(id).clearWantedVoters();
    }

    private void changeVoters(GroupId id, List<NodeId> voters) throws RefusedException {
        GroupRecord.Builder group = group(id);
        requireVoters(id, group.getHome(), voters, Math.max(VOTERS_MAX, group.getVotersCount()));
        Set<String> names =
                new LinkedHashSet<>(voters.stream().map(NodeId::name).toList());
        if (!names.equals(Set.copyOf(group.getVotersList()))) {
            names.stream().filter(name -> !group.getVotersList().contains(name)).forEach(awaited::add);
            group.clearVoters().addAllVoters(names);
        }
        if (names.size() >= group.getWantedVoters()) {
            group.clearWantedVoters();
        }
    }

    private void requireVoters(GroupId id, String home, List<NodeId> voters, int max) throws RefusedException {
        boolean isAnyAtHome = false;
        for (NodeId voter : voters) {
            if (node(voter).getIsLeaving()) {
                throw new RefusedException("node " + voter + " is being removed");
            }
            isAnyAtHome |= node(voter).getRegion().equals(home);
        }
        if (!isAnyAtHome) {
            throw new RefusedException("group " + id + " would have no voter in its home region " + home
                    + ": promote another node first, or move the group with 'admin switchover'");
        }
        if (Set.copyOf(voters).size() > max) {
            throw new RefusedException("a group has " + VOTERS_MAX + " voters at most");
        }
    }

    /**
     * Makes a region the home of a group, with all voters there. It prefers existing voters, then nodes that already
     * have a replica, then nodes with few votes.
     *
     * @param isReachable whether a node is reachable; only reachable nodes are chosen
     */
    public void moveHome(GroupId id, RegionId to, Predicate<NodeId> isReachable) throws RefusedException {
        GroupRecord.Builder group = group(id);
        Group present = now().group(id);
        Comparator<NodeId> bestFirst = Comparator.<NodeId, Boolean>comparing(node -> !present.isVoter(node))
                .thenComparing(node -> !present.isOn(node));
        setHome(present, to);
        int count = present.survivesRegion()
                ? VoteBalancer.DEFAULT_VOTERS
                : Math.max(
                        VoteBalancer.DEFAULT_VOTERS, Math.max(present.voters().size(), group.getWantedVoters()));
        setVoters(id, choose(to, count, bestFirst, isReachable));
        int wanted = Math.min(count, new VoteBalancer(now()).fewestFirst(to).size());
        if (group.getVotersCount() < wanted) {
            group.setWantedVoters(wanted);
        }
    }

    private void setHome(Group group, RegionId to) throws RefusedException {
        group(group.id()).setHome(to.name());
        if (group.isRestricted()) {
            // The old home stays one of its regions, so that the group can be switched back without a copy.
            setRegions(group.id(), group.regions());
        }
    }

    /** Makes a group survive a region, with this home. The caller must check for feature level 4. */
    public void spread(GroupId id, RegionId home) throws RefusedException {
        if (before.nodesOf(home).isEmpty()) {
            throw new RefusedException(UnknownName.region(home, before));
        }
        group(id).setSurvivesRegion(true);
        setHome(now().group(id), home);
        Topology now = now();
        setVoters(
                id,
                spread.choose(now, now.group(id), _ -> false)
                        .filter(voters -> spread.isReachable().test(voters.getFirst()))
                        .orElseThrow(() -> new RefusedException("group " + id + " needs voters in " + home
                                + " and two other regions, and too few of their nodes respond: see 'admin doctor'")));
    }

    /** Gives a dedicated group the home, regions and voters of another kind. */
    public void place(GroupId id, GroupSpec spec) throws RefusedException {
        Group group = now().group(id);
        if (!spec.survivesRegion() && (group.survivesRegion() || !group.home().equals(spec.home()))) {
            moveHome(id, spec.home(), spread.isReachable());
        }
        group(id).setHome(spec.home().name()).clearSurvivesRegion();
        setRegions(id, spec.regions());
        if (spec.survivesRegion()) {
            spread(id, spec.home());
        }
    }

    /** Sets whether the cluster moves the databases out of the metadata group, and then keeps its voters spread. */
    public void keepMetadataSpread(boolean isKept) {
        GroupRecord.Builder group = next.getGroupsBuilder(now().groups().indexOf(now().metadataGroup()));
        if (isKept) {
            group.setSurvivesRegion(true).getTenancyBuilder().setDedicatedTo(Group.METADATA);
        } else {
            group.clearSurvivesRegion().clearTenancy();
        }
    }

    /** Restricts a group's learners to these regions and its home. The caller must check for feature level 3. */
    public void setRegions(GroupId id, Set<RegionId> regions) throws RefusedException {
        if (id.equals(before.metadataGroup().id())) {
            throw new RefusedException("group " + id + " is the metadata group, which every region needs");
        }
        Set<String> names = new TreeSet<>(Set.of(group(id).getHome()));
        for (RegionId region : regions) {
            if (before.nodesOf(region).isEmpty()) {
                throw new RefusedException(UnknownName.region(region, before));
            }
            names.add(region.name());
        }
        group(id).clearRegions().addAllRegions(names);
    }

    /** Adds one voter to each group that changed its home while nodes were down, if a suitable node is ready. */
    public void restoreVoters(BiPredicate<NodeId, Group> isReady) throws RefusedException {
        for (Group group : now().groups()) {
            Optional<NodeId> ready = new VoteBalancer(now())
                    .missingIn(group).stream()
                            .filter(node -> isReady.test(node, group))
                            .findFirst();
            if (ready.isPresent()) {
                vote(group.id(), ready.get(), true);
            }
        }
    }

    List<NodeId> choose(RegionId region, int count, Comparator<NodeId> bestFirst, Predicate<NodeId> isReachable)
            throws RefusedException {
        List<NodeId> all = new VoteBalancer(now())
                .fewestFirst(region).stream().sorted(bestFirst).toList();
        if (all.isEmpty()) {
            throw new RefusedException(UnknownName.region(region, before));
        }
        List<NodeId> chosen = all.stream().filter(isReachable).limit(count).toList();
        if (chosen.size() <= Math.min(count, all.size()) / 2) {
            throw new RefusedException("only " + chosen.size() + " of the " + all.size() + " nodes of " + region
                    + " can become voters: start the others first, or check them with 'admin doctor'");
        }
        return chosen;
    }

    /** Stores a database's layout, unless a later one is stored. A restored cluster starts without any layouts. */
    public void recordLayout(Database database, Layout layout) {
        if (layout.generation() > before.layoutOf(database).generation()) {
            List<LayoutRecord> others = next.getLayoutsList().stream()
                    .filter(kept -> kept.getDatabase() != database.id())
                    .toList();
            next.clearLayouts().addAllLayouts(others).addLayouts(Topology.recordOf(database.id(), layout));
        }
    }

    /** Starts a move, or replaces the record of the move in progress, for example to cancel it. */
    public void move(MoveRecord move) {
        next.setMove(move.getSince() == 0 ? move.toBuilder().setSince(version).build() : move);
    }

    /**
     * Makes a group continue from one replica's log, without its current voters. This method sets the epoch's number.
     */
    public void startEpoch(GroupId id, Epoch epoch) throws RefusedException {
        startEpoch(id, epoch, List.of());
    }

    /** The same, with the batches at the end of that log that are not known to be committed. */
    public void startEpoch(GroupId id, Epoch epoch, List<LoggedBatch> uncommitted) throws RefusedException {
        Lineage.Builder lineage = group(id).getLineageBuilder();
        Epoch ended = lineage.getEpoch();
        long kept = epoch.getTermsCount() == 0 ? 0 : epoch.getTerms(0).getIndex();
        List<EpochEnd> earlier = new ArrayList<>();
        // The new source may not even have everything that the previous epoch started with.
        for (EpochEnd end : ended.getEarlierList()) {
            earlier.add(end.toBuilder().setIndex(Math.min(end.getIndex(), kept)).build());
        }
        if (!earlier.isEmpty()) {
            // A replica that returns from that epoch needs them to find its lost writes.
            earlier.add(earlier.removeLast().toBuilder()
                    .clearTerms()
                    .addAllTerms(ended.getTermsList())
                    .build());
        }
        earlier.add(EpochEnd.newBuilder()
                .setNumber(ended.getNumber())
                .setIndex(kept)
                .addAllUncommitted(uncommitted)
                .build());
        lineage.setHasBegun(true)
                .setEpoch(epoch.toBuilder()
                        .setNumber(version)
                        .addAllEarlier(earlier.subList(Math.max(0, earlier.size() - EPOCHS_KEPT), earlier.size())));
    }

    /** Replaces an epoch that has never begun with one that keeps more of the same log. */
    public void correctEpoch(GroupId id, Epoch epoch, List<LoggedBatch> uncommitted) throws RefusedException {
        Lineage.Builder lineage = group(id).getLineageBuilder();
        Epoch.Builder corrected = epoch.toBuilder()
                .setNumber(version)
                .addAllEarlier(lineage.getEpoch().getEarlierList());
        corrected
                .getEarlierBuilderList()
                .getLast()
                .setIndex(epoch.getTerms(0).getIndex())
                .clearUncommitted()
                .addAllUncommitted(uncommitted);
        lineage.setEpoch(corrected);
    }

    /** The next version, with its change in progress, assuming that all nodes are reachable. */
    public Topology build(String description, String run, Predicate<GroupId> hasLeader) {
        return build(description, run, hasLeader, _ -> true);
    }

    /**
     * The next version, with its change in progress.
     *
     * @param hasLeader whether a group currently has a leader
     * @param isReachable whether a node is reachable; in regions with a replica limit, only reachable nodes get
     *     replicas
     */
    public Topology build(String description, String run, Predicate<GroupId> hasLeader, Predicate<NodeId> isReachable) {
        // A node that is being added does not respond yet, but the change waits for it.
        LearnerPlacement learners =
                new LearnerPlacement(before, next, isReachable.or(node -> awaited.contains(node.name())));
        learners.write();
        awaited.addAll(learners.writeOutgoing());
        for (GroupRecord.Builder group : next.getGroupsBuilderList()) {
            // A group that was added on demand is marked only once all of its voters have bootstrapped.
            if (group.getLineage().getSince() != version
                    && !group.getTenancy().getIsOnDemand()
                    && hasLeader.test(GroupId.parse(group.getId()))) {
                group.getLineageBuilder().setHasBegun(true);
            }
        }
        LeaderBalancer.balance(next);
        if (next.hasChange()) {
            next.addEarlier(next.getChange());
        }
        if (next.getEarlierCount() > EARLIER_MAX) {
            next.removeEarlier(0);
        }
        next.setVersion(version)
                .setChange(Change.newBuilder()
                        .setDescription(description)
                        .setRun(run)
                        .setSince(version)
                        .setIsUnderWay(true)
                        .addAllAwaited(awaited));
        return now();
    }

    private NodeRecord.Builder node(NodeId id) throws RefusedException {
        return next.getNodesBuilderList().stream()
                .filter(node -> node.getName().equals(id.name()))
                .findFirst()
                .orElseThrow(() -> new RefusedException(UnknownName.node(id.name(), before)));
    }

    private GroupRecord.Builder group(GroupId id) throws RefusedException {
        return next.getGroupsBuilderList().stream()
                .filter(group -> group.getId().equals(id.toString()))
                .findFirst()
                .orElseThrow(() -> new RefusedException(UnknownName.group(id, before)));
    }
}
