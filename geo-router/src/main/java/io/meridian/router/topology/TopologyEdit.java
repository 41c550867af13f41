// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.topology;

import io.meridian.engine.keyspace.Layout;
import io.meridian.proto.Change;
import io.meridian.proto.Epoch;
import io.meridian.proto.GroupRecord;
import io.meridian.proto.MoveRecord;
import io.meridian.proto.NodeRecord;
import io.meridian.proto.TopologyRecord;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Makes the next version of a topology. It knows what makes sense, not what the nodes are doing.
 *
 * <p>Each method says what is to be so, and changes nothing where it is so already. For one thread.
 */
public final class TopologyEdit {
    /** More voters make each write wait for more disks, and survive nothing that is likely. */
    private static final int VOTERS_MAX = 7;
    /** How many voters a group gets in a region that has enough nodes, unless it has more. */
    private static final int VOTERS_USUAL = 3;

    /** So many changes are remembered: an operator who still asks for one must not begin it again. */
    private static final int EARLIER_MAX = 8;

    private final Topology before;
    private final TopologyRecord.Builder next;
    private final Set<String> awaited = new TreeSet<>();
    private long version;

    /** An edit that must not be made; the message tells an operator why, and what to do. */
    public static final class RefusedException extends Exception {
        public RefusedException(String message) {
            super(message);
        }
    }

    public TopologyEdit(Topology before) {
        this.before = before;
        this.next = before.record().toBuilder();
        this.version = before.version() + 1;
    }

    /** Gives the next version a higher number than is its turn, before anything else is edited. */
    public void skipToVersion(long number) {
        version = Math.max(version, number);
    }

    /** Has the change be complete whether or not the nodes that it has named so far catch up. */
    public void awaitNobody() {
        awaited.clear();
    }

    /** The topology with the edits so far. */
    public Topology now() {
        return new Topology(next.build());
    }

    /** Whether there is any edit. */
    public boolean isAny() {
        return !next.build().equals(before.record());
    }

    /** Adds a node as a learner of all groups, or gives one that is there another address. */
    public void addNode(NodeAddress node) throws RefusedException {
        Topology now = now();
        for (NodeAddress other : now.nodes()) {
            if (other.id().equals(node.id()) && !other.region().equals(node.region())) {
                throw new RefusedException(
                        "node " + node.id() + " is of region " + other.region() + ": remove it first");
            }
            if (!other.id().equals(node.id()) && other.peer().equals(node.peer())) {
                throw new RefusedException(node.peer() + " is the address of node " + other.id());
            }
        }
        if (now.findNode(node.id()).isEmpty()) {
            next.addNodes(Topology.recordOf(node).toBuilder().setIsAdded(true));
            awaited.add(node.id().name());
        } else if (!now.node(node.id()).equals(node)) {
            node(node.id()).setPeer(node.peer().toString()).setIsAdded(true);
        }
        node(node.id()).setIsLeaving(false);
    }

    /** Gives a region whose nodes are there a group of its own, unless one of that name is there. */
    public void addGroupOf(RegionId region) throws RefusedException {
        if (now().findGroup(new GroupId(region, 0)).isEmpty()) {
            next.addGroups(Topology.founded(region, chosenOf(region, VOTERS_USUAL, _ -> true), version));
        }
    }

    /** Takes a node's votes, and has it go once the groups do without it. */
    public void removeNode(NodeId node) throws RefusedException {
        if (now().findNode(node).isPresent()) {
            for (Group group : now().groups()) {
                vote(group.id(), node, false);
            }
            node(node).setIsLeaving(true);
        }
    }

    /**
     * Removes the nodes of a region, and the group that has begun there if it is still there.
     *
     * @param isNeeded whether a group has databases or keys
     */
    public void removeRegion(RegionId region, Predicate<Group> isNeeded) throws RefusedException {
        for (Group group : now().groups()) {
            if (!group.home().equals(region)) {
                continue;
            }
            if (isNeeded.test(group) || group.id().equals(before.catalogGroup().id())) {
                throw new RefusedException(
                        "group " + group.id() + " is at home in " + region
                                + ", and has databases, keys or the catalog: move it first, by 'admin switch-over' or 'admin fail-over'");
            }
            next.removeGroups(now().groups().indexOf(group));
        }
        for (NodeAddress node : now().nodesOf(region)) {
            removeNode(node.id());
        }
    }

    /** Makes a node a voter of a group, or a learner. */
    public void vote(GroupId group, NodeId node, boolean whether) throws RefusedException {
        var _ = node(node);
        List<NodeId> voters = new ArrayList<>(
                group(group).getVotersList().stream().map(NodeId::new).toList());
        if (voters.contains(node) != whether) {
            var _ = whether ? voters.add(node) : voters.remove(node);
            setVoters(group, voters);
        }
    }

    /** Gives a group these voters, of any regions; one of them must be in its home region. */
    public void setVoters(GroupId id, List<NodeId> voters) throws RefusedException {
        GroupRecord.Builder group = group(id);
        Set<String> names = new LinkedHashSet<>();
        boolean isAnyAtHome = false;
        for (NodeId voter : voters) {
            if (node(voter).getIsLeaving()) {
                throw new RefusedException("node " + voter + " is being removed");
            }
            isAnyAtHome |= node(voter).getRegion().equals(group.getHome());
            names.add(voter.name());
        }
        if (!isAnyAtHome) {
            throw new RefusedException("group " + id + " would have no voter in its home region " + group.getHome()
                    + ": promote another node first, or move it by 'admin switch-over'");
        }
        if (names.size() > Math.max(VOTERS_MAX, group.getVotersCount())) {
            throw new RefusedException("a group has " + VOTERS_MAX + " voters at most");
        }
        if (!names.equals(Set.copyOf(group.getVotersList()))) {
            names.stream().filter(name -> !group.getVotersList().contains(name)).forEach(awaited::add);
            group.clearVoters().addAllVoters(names);
        }
    }

    /**
     * Makes a region the home of a group, with voters there alone.
     *
     * @param isThere whether a node answers: only these are chosen
     */
    public void moveHome(GroupId id, RegionId to, Predicate<NodeId> isThere) throws RefusedException {
        GroupRecord.Builder group = group(id);
        group.setHome(to.name());
        setVoters(id, chosenOf(to, Math.max(VOTERS_USUAL, group.getVotersCount()), isThere));
    }

    private List<NodeId> chosenOf(RegionId region, int count, Predicate<NodeId> isThere) throws RefusedException {
        Topology now = now();
        List<NodeId> all = now.nodesOf(region).stream()
                .map(NodeAddress::id)
                .filter(node -> !now.isLeaving(node))
                .toList();
        if (all.isEmpty()) {
            throw new RefusedException("the cluster has no region " + region);
        }
        List<NodeId> chosen = all.stream().filter(isThere).limit(count).toList();
        if (chosen.size() <= Math.min(count, all.size()) / 2) {
            throw new RefusedException("only " + chosen.size() + " of the " + all.size() + " nodes of " + region
                    + " answer: start the others first");
        }
        return chosen;
    }

    /** Begins a move, or says something else of the one that is under way. */
    public void move(MoveRecord move) {
        next.setMove(move.getSince() == 0 ? move.toBuilder().setSince(version).build() : move);
    }

    /**
     * The version that follows one whose move has ended.
     *
     * @param layout the one that holds now
     * @param failure why that is not what the last order has asked for; empty where it is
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

    /** Has a group go on from one replica's log, without the voters that it has; the epoch's number is set here. */
    public void beginEpoch(GroupId id, Epoch epoch) throws RefusedException {
        group(id)
                .getLineageBuilder()
                .setHasBegun(true)
                .setEpoch(epoch.toBuilder().setNumber(version));
    }

    /**
     * The next version, whose change is under way.
     *
     * @param isLed whether a group has a leader now
     */
    public Topology ordered(String description, String run, Predicate<GroupId> isLed) {
        for (GroupRecord.Builder group : next.getGroupsBuilderList()) {
            if (group.getLineage().getSince() != version && isLed.test(GroupId.parse(group.getId()))) {
                group.getLineageBuilder().setHasBegun(true);
            }
        }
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
                        .setIsUnderWay(true)
                        .addAllAwaited(awaited));
        return now();
    }

    /** The version that follows one whose groups have the members that it names: the nodes that leave are gone. */
    public static Topology completed(Topology settled) {
        TopologyRecord.Builder next =
                settled.record().toBuilder().setVersion(settled.version() + 1).clearNodes();
        settled.record().getNodesList().stream()
                .filter(node -> !node.getIsLeaving())
                .forEach(next::addNodes);
        next.getGroupsBuilderList()
                .forEach(group -> group.getLineageBuilder()
                        .setHasBegun(true)
                        .getEpochBuilder()
                        .clearSource());
        next.getChangeBuilder().setIsUnderWay(false).clearAwaited();
        return new Topology(next.build());
    }

    private NodeRecord.Builder node(NodeId id) throws RefusedException {
        return next.getNodesBuilderList().stream()
                .filter(node -> node.getName().equals(id.name()))
                .findFirst()
                .orElseThrow(() -> new RefusedException("the cluster has no node " + id));
    }

    private GroupRecord.Builder group(GroupId id) throws RefusedException {
        return next.getGroupsBuilderList().stream()
                .filter(group -> group.getId().equals(id.toString()))
                .findFirst()
                .orElseThrow(() -> new RefusedException("the cluster has no group " + id));
    }
}
