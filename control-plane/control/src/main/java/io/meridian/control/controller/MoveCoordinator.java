// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.controller;

import io.meridian.engine.Quorums;
import io.meridian.engine.placement.Layout;
import io.meridian.failpoint.Failpoint;
import io.meridian.failpoint.Failpoints;
import io.meridian.metadata.Catalog;
import io.meridian.metadata.ChangeCompletion;
import io.meridian.metadata.Database;
import io.meridian.metadata.Group;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.RegionId;
import io.meridian.metadata.Topology;
import io.meridian.metadata.TopologyEdit;
import io.meridian.proto.MoveProgress;
import io.meridian.proto.MoveRecord;
import io.meridian.proto.MoveTargetStatus;
import io.meridian.proto.SwitchAnswer;
import io.meridian.proto.SwitchRequest;
import io.meridian.router.route.Layouts;
import io.meridian.rpc.Broadcast;
import io.meridian.time.NodeClock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The mover's access to the topology and to the other nodes' routers. Thread-safe. */
public final class MoveCoordinator {
    /**
     * Limit (moves): Time that commands are held at the switch | {@code --pause-ms} plus {HOLD_GRACE_MILLIS};
     * {Layouts.MISSED_MOVE_HOLD_MILLIS} at a node that had followed a [missed
     * move](../operations/moves.md#moves-and-failovers) | They proceed, and may get {@code TRYAGAIN}
     *
     * <p>How long beyond the requested pause a node holds commands before it assumes that the mover has died.
     */
    public static final int HOLD_GRACE_MILLIS = 2_000;

    private final NodeClock clock;
    private final Failpoints failpoints;
    private final NodeId self;
    private final MetadataLoader loader;
    private final MetadataClient calls;
    // Null until the node has a router, and therefore clients.
    private volatile @Nullable Layouts layouts;
    private volatile @Nullable Catalog catalog;
    private volatile MoveProgress progress = MoveProgress.getDefaultInstance();

    MoveCoordinator(NodeId self, MetadataLoader loader, MetadataClient calls, Failpoints failpoints) {
        this.failpoints = failpoints;
        this.clock = loader.clock();
        this.self = self;
        this.loader = loader;
        this.calls = calls;
    }

    /** The node's clock. */
    public NodeClock clock() {
        return clock;
    }

    /** Routes layout switches from movers to this node's router from now on. */
    public void attach(Layouts own, Catalog databases) {
        catalog = databases;
        attach(own);
    }

    /** The same, keeping the catalog that was given earlier. */
    public void attach(Layouts own) {
        layouts = own;
    }

    /** The move in progress, as far as this node knows. */
    public Optional<MoveRecord> currentMove() {
        return loader.topology().move();
    }

    /** Whether this node knows of a failover that may have lost the switch to a layout. */
    public boolean mayHaveLostSwitchTo(Layout layout) {
        return loader.topology().mayHaveLostSwitchTo(layout);
    }

    /** This node's name. */
    public String self() {
        return self.name();
    }

    public boolean exists(String group) {
        return find(group).isPresent();
    }

    /**
     * Whether the cluster lacks a group, and no node has restored it and waits to add it. Blocks for a few seconds at
     * most.
     */
    public boolean staysAbsent(String group) {
        if (exists(group)) {
            return false;
        }
        GroupId id = GroupId.parse(group);
        ReplicaReports reports = loader.collectReports(false);
        return !exists(group)
                && !reports.reservedNames().contains(id)
                && reports.topology().nodesOf(id.home()).stream().allMatch(node -> reports.responds(node.id()));
    }

    private Optional<Group> find(String group) {
        return loader.topology().findGroup(GroupId.parse(group));
    }

    /** A database's initial layout; empty if it was deleted, or this node does not know it. */
    public Optional<Layout> firstLayoutOf(int database) {
        return Optional.ofNullable(catalog)
                .flatMap(known -> known.find(database))
                .map(Database::firstLayout);
    }

    /** The newest topology that this node knows. */
    public Topology topology() {
        return loader.topology();
    }

    /** Whether the entry's group has not been failed over since the entry, as far as this node knows. */
    public boolean isOfCurrentEpoch(Layout.Fence entry) {
        return find(entry.group())
                .filter(group -> group.lineage().getEpoch().getNumber() == entry.epoch())
                .isPresent();
    }

    /** Whether a layout comes from a {@linkplain Topology#isMissedMove missed move} to groups that exist. */
    public boolean isMissedMove(int database, Layout layout) {
        return loader.topology().isMissedMove(database, layout)
                && layout.groups().stream().allMatch(this::exists);
    }

    /**
     * The regions in which these nodes hold fewer than half of a group's replicas. In every other region, any majority
     * that can take over the group includes one of these nodes.
     */
    public Set<String> regionsNotCoveredBy(Set<String> nodes, String group) {
        Topology now = loader.topology();
        Map<String, List<NodeId>> replicas = now.findGroup(GroupId.parse(group)).stream()
                .flatMap(known -> known.nodes().stream())
                .collect(Collectors.groupingBy(
                        node -> now.node(node).region().name(), TreeMap::new, Collectors.toList()));
        replicas.values()
                .removeIf(all ->
                        all.stream().filter(node -> nodes.contains(node.name())).count() >= Quorums.half(all.size()));
        return replicas.keySet();
    }

    /** Whether a group would still be in the topology after the loss of any one region, as far as this node knows. */
    public boolean outlivesLostRegion(String group) {
        Topology now = loader.topology();
        int regions = now.regions().size();
        return find(group)
                .filter(known -> regions
                                - loader.regionsWithout(known.lineage().getSince())
                                        .size()
                        >= Math.min(2, regions))
                .isPresent();
    }

    /**
     * Stores a layout in the topology without a move. Blocks for a few seconds at most.
     *
     * @param known the layout that it was derived from
     * @return false if the topology has a later layout or a move of the database, or the metadata group has no
     *     leader
     */
    public boolean replaceLayout(Database database, Layout known, Layout next) {
        ReplicaReports replicaReports = loader.collectReports(false);
        Topology now = replicaReports.topology();
        if (now.move().filter(move -> move.getDatabase() == database.id()).isEmpty()
                && now.layoutOf(database).generation() <= known.generation()) {
            TopologyEdit edit = new TopologyEdit(now);
            edit.recordLayout(database, next);
            Topology updated = new Topology(edit.now().record().toBuilder()
                    .setVersion(now.version() + 1)
                    .build());
            var _ = loader.proposeToLeader(updated, replicaReports);
        }
        return loader.topology().layoutOf(database).equals(next);
    }

    /** Whether the move in progress belongs to this database. */
    public boolean isMoving(int database) {
        return currentMove().filter(move -> move.getDatabase() == database).isPresent();
    }

    /**
     * Refreshes the topology from all nodes, and returns the other nodes that respond. Blocks for a few seconds at
     * most.
     */
    public Set<String> respondingNodes() {
        return loader.collectReports(false).reports().keySet().stream()
                .filter(node -> !node.equals(self))
                .map(NodeId::name)
                .collect(Collectors.toSet());
    }

    /** Returns those of the nodes that have a replica of the group. */
    public Set<String> withReplicas(Set<String> nodes, String group) {
        return loader.topology().findGroup(GroupId.parse(group)).stream()
                .flatMap(known -> known.nodes().stream())
                .map(NodeId::name)
                .filter(nodes::contains)
                .collect(Collectors.toSet());
    }

    /** The regions of these nodes, except this node's own. */
    public Set<String> otherRegionsOf(Set<String> nodes) {
        Topology now = loader.topology();
        return nodes.stream()
                .flatMap(node -> now.regionOf(node).stream())
                .filter(region -> !now.regionOf(self.name()).equals(Optional.of(region)))
                .map(RegionId::name)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * Makes all nodes hold the database's commands until they learn the next layout. Waits, for at most half the move's
     * pause, until the awaited nodes have drained their in-flight commands.
     */
    public void hold(MoveRecord move, Layout now, Set<String> awaited) throws InterruptedException {
        broadcastSwitch(
                SwitchRequest.newBuilder()
                        .setLayout(Topology.recordOf(move.getDatabase(), now))
                        .setHoldMillis(move.getPauseMillis() + HOLD_GRACE_MILLIS)
                        .build(),
                awaited,
                move.getPauseMillis() / 2);
        var _ = failpoints.reach(Failpoint.MOVE_HOLDS_COMMANDS);
    }

    /** Makes all nodes resume with a layout; does not wait for them. */
    public void release(MoveRecord move, Layout now) throws InterruptedException {
        broadcastSwitch(
                SwitchRequest.newBuilder()
                        .setLayout(Topology.recordOf(move.getDatabase(), now))
                        .build(),
                Set.of(),
                0);
    }

    private void broadcastSwitch(SwitchRequest request, Set<String> awaited, long millis) throws InterruptedException {
        long endNanos = clock.nanos() + TimeUnit.MILLISECONDS.toNanos(millis);
        List<String> others = loader.topology().nodes().stream()
                .map(node -> node.id().name())
                .filter(node -> !node.equals(self()))
                .toList();
        Broadcast<SwitchAnswer> sent = Broadcast.send(others, node -> calls.switchLayout(node, request));
        switchLocally(request, millis);
        // A late node is harmless: the old group rejects its commands.
        var _ = sent.only(awaited).await(Duration.ofNanos(endNanos - clock.nanos()));
    }

    /** Handles a switch request from another node's mover. */
    void switchLocally(SwitchRequest request) {
        try {
            switchLocally(request, request.getHoldMillis());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void switchLocally(SwitchRequest request, long quietMillis) throws InterruptedException {
        Layouts own = layouts;
        if (own != null) {
            int database = request.getLayout().getDatabase();
            own.switchTo(database, Topology.layoutOf(request.getLayout().getLayout()), request.getHoldMillis());
            if (quietMillis > 0) {
                own.awaitDrained(database, quietMillis);
            }
        }
    }

    /**
     * Proposes the end of a move; {@link #currentMove} shows whether it was committed. Blocks for a few seconds at
     * most.
     *
     * @param failure why the layout is not the requested one; empty if it is
     */
    public void finish(MoveRecord move, Layout effective, String failure) {
        ReplicaReports replicaReports = loader.collectReports(false);
        Topology now = replicaReports.topology();
        if (now.move().filter(move::equals).isPresent() && now.mayEndMoveWith(effective)) {
            var _ = loader.proposeToLeader(ChangeCompletion.moved(now, effective, failure), replicaReports);
        }
    }

    /**
     * Starts a move again, so that its {@linkplain Topology#holdsSource held source} serves the keys. Blocks for a few
     * seconds at most.
     *
     * @param stay the entry at which the source was known to have kept them
     */
    public void restart(MoveRecord move, Layout.Fence stay) {
        ReplicaReports replicaReports = loader.collectReports(false);
        Topology now = replicaReports.topology();
        if (now.move().filter(move::equals).isPresent() && now.surviving(stay).equals(stay)) {
            var _ = loader.proposeToLeader(ChangeCompletion.restarted(now), replicaReports);
        }
    }

    /** The regions that may lack a move's record on disk. Blocks for a few seconds at most. */
    public Set<String> regionsWithout(MoveRecord move) {
        return loader.collectReports(false).regionsWithout(move.getSince());
    }

    /** Records the local mover's progress; an empty text means that it has finished. */
    public void progress(String text, long done, long total) {
        progress = MoveProgress.newBuilder()
                .setText(text)
                .setDone(done)
                .setTotal(total)
                .build();
    }

    MoveProgress localProgress() {
        return progress;
    }

    /** A node's replica as the target of a move; empty if it has none, or does not respond. May block for seconds. */
    public Optional<MoveTargetStatus> statusOf(String target, String node) {
        return loader.moveTarget(target, new NodeId(node));
    }

    /** Asks the voters of the mover's group for a move's progress; blocks for a few seconds at most. */
    Optional<MoveProgress> progressOf(MoveRecord move) {
        List<String> voters = find(Topology.moverOf(move)).stream()
                .flatMap(group -> group.voters().stream())
                .map(NodeId::name)
                .toList();
        return Broadcast.send(
                        voters,
                        node -> node.equals(self())
                                ? CompletableFuture.completedFuture(progress)
                                : calls.moveProgress(node))
                .first(reply -> !reply.getText().isEmpty());
    }
}
