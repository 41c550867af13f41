// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.controller;

import io.meridian.control.operation.Outcome;
import io.meridian.engine.Bytes;
import io.meridian.engine.placement.Layout;
import io.meridian.metadata.Database;
import io.meridian.metadata.Group;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.GroupSpec;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.Topology;
import io.meridian.metadata.TopologyEdit.RefusedException;
import io.meridian.metadata.VoterSpread;
import io.meridian.metadata.pin.Pins;
import io.meridian.proto.Change;
import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.MoveRecord;
import io.meridian.router.Router;
import io.meridian.router.route.Layouts;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Starts the topology changes for databases' placements and for the rebalancer, with the same checks as an operator's.
 * Thread-safe; its methods block for a few seconds at most.
 */
public final class AutomaticChanges {
    private static final String OVERTAKEN = "another change came first";

    private final MetadataLoader loader;
    private final Router router;
    private final Layouts layouts;

    public AutomaticChanges(MetadataLoader loader, Router router) {
        this.loader = loader;
        this.router = router;
        this.layouts = router.layouts();
    }

    /**
     * Starts moving some of a database's keys.
     *
     * @param prefix empty for the keys without a placed prefix
     * @param source where the caller found it; the move is refused if the database or that group has moved since
     */
    public void move(Database database, Bytes prefix, Group source, GroupId target) throws RefusedException {
        move(database, prefix, source, target, _ -> true);
    }

    /** The same, unless the newest topology fails a condition. */
    public void move(Database database, Bytes prefix, Group source, GroupId target, Predicate<Topology> isWanted)
            throws RefusedException {
        String uuid = database.record().map(DatabaseRecord::getUuid).orElse("");
        ChangeKey key = prefix.isEmpty()
                ? ChangeKind.MOVE_DATABASE.of(database.name(), target)
                : ChangeKind.MOVE_PREFIX.of(prefix, database.name(), target);
        start(key, AffectedKeys.finder(database, prefix, router), (edit, reports) -> {
            Topology now = reports.topology();
            Layout from = layouts.newestRouted(database, now);
            requireUnchanged(source, from.groupOf(prefix), reports);
            if (!isWanted.test(now)) {
                throw new RefusedException(OVERTAKEN);
            }
            Set<String> down = reports.regionsWithout(0);
            if (!down.isEmpty()) {
                throw new RefusedException("these regions do not respond: " + down + ". Start or remove their nodes");
            }
            Group group = now.findGroup(target)
                    .filter(found -> found.admits(uuid) && !found.isStarting())
                    .orElseThrow(() -> new RefusedException("group " + target + " is being removed"));
            if (reports.leaderOf(group).isEmpty()) {
                throw new RefusedException("group " + target + " has no leader");
            }
            edit.move(MoveOperations.recordOf(database, from, from.moved(prefix, target.toString()), prefix, key)
                    .setPauseMillis(MoveOperations.PAUSE_MILLIS_DEFAULT)
                    .setIsAutomatic(true)
                    .setIsPushed(reports.shouldPush(source, group, loader.memoryBytesMax()))
                    .build());
        });
    }

    /** Starts changing the home, the regions and the voters of a database's dedicated group. No key is moved. */
    public void place(Database database, Group group, GroupSpec spec) throws RefusedException {
        ChangeKey key = ChangeKind.PLACE_GROUP.of(database.name(), spec.home(), spec.regions());
        start(key, AffectedKeys.finder(database, Bytes.EMPTY, router), (edit, reports) -> {
            requireUnchanged(
                    group, layouts.newestRouted(database, reports.topology()).main(), reports);
            edit.place(group.id(), spec);
        });
    }

    /** Starts giving a group that is to survive a region better voters, from the nodes that have caught up. */
    public void spread(GroupId id) throws RefusedException {
        start(ChangeKind.SPREAD_VOTERS.of(id), TopologyChanges.NO_KEYS, (edit, reports) -> {
            Topology now = reports.topology();
            Group group = now.findGroup(id).orElseThrow(() -> new RefusedException("group " + id + " was removed"));
            edit.setVoters(
                    id,
                    new VoterSpread(
                                    node -> reports.mayVote(node) && reports.hasCaughtUp(node, group),
                                    loader.roundTrips())
                            .improve(group, now)
                            .orElseThrow(() -> new RefusedException("too few nodes of its regions are up to date")));
            edit.awaitNoNodes();
        });
    }

    /** Starts {@link TopologyEdit#fitReplicas}, unless the topology has changed since it was planned. */
    public void fitReplicas(Topology planned, Set<NodeId> favoured) throws RefusedException {
        start(ChangeKind.FIT_REPLICAS.of(), planned, (edit, reports) -> edit.fitReplicas(reports::mayVote, favoured));
    }

    /** The same for {@link TopologyEdit#moveReplica}. */
    public void moveReplica(Topology planned, GroupId group, NodeId from, NodeId to) throws RefusedException {
        start(ChangeKind.MOVE_REPLICA.of(group, from, to), planned, (edit, _) -> edit.moveReplica(group, from, to));
    }

    /**
     * Whether the change in progress is one of those two. It may wait for a lost node, so the next one supersedes it.
     */
    public static boolean isMovingReplicas(Topology topology) {
        String kind = topology.record().getChange().getKey().getKind();
        return topology.isChanging()
                && (kind.equals(ChangeKind.MOVE_REPLICA.name()) || kind.equals(ChangeKind.FIT_REPLICAS.name()));
    }

    /** Proposes edited pins, even during a change. The topology shows whether they were committed. */
    public void propose(Pins pins) throws RefusedException {
        Topology edited = pins.topology();
        String metadata = edited.metadataGroup().id().toString();
        String leader = router.leaderOf(metadata)
                .orElseThrow(() -> new RefusedException(
                        "the metadata group " + metadata + " has no leader; restore that group first"));
        loader.send(
                new NodeId(leader),
                new Topology(edited.record().toBuilder()
                        .setVersion(edited.version() + 1)
                        .build()));
    }

    private static void requireUnchanged(Group expected, String actual, ReplicaReports reports)
            throws RefusedException {
        boolean isUnchanged = actual.equals(expected.id().toString())
                && reports.topology()
                        .findGroup(expected.id())
                        .filter(expected::equals)
                        .isPresent();
        if (!isUnchanged || reports.leaderOf(expected).isEmpty()) {
            throw new RefusedException("group " + expected.id() + " has just changed, or has no leader");
        }
    }

    private void start(ChangeKey key, Topology planned, TopologyChanges.Edit what) throws RefusedException {
        start(key, TopologyChanges.NO_KEYS, isMovingReplicas(planned), (edit, reports) -> {
            if (reports.topology().version() != planned.version()) {
                throw new RefusedException(OVERTAKEN);
            }
            what.make(edit, reports);
        });
    }

    private void start(ChangeKey key, Function<Topology, AffectedKeys> keys, TopologyChanges.Edit edit)
            throws RefusedException {
        start(key, keys, false, edit);
    }

    private void start(
            ChangeKey key, Function<Topology, AffectedKeys> keys, boolean supersedes, TopologyChanges.Edit edit)
            throws RefusedException {
        String run = TopologyChanges.AUTOMATIC_RUN + loader.topology().version();
        TopologyChanges.ChangeRequest request = new TopologyChanges.ChangeRequest(key, run, false, supersedes);
        Outcome outcome = new TopologyChanges(loader).make(request, keys, edit);
        if (!request.isLastOf(loader.topology())) {
            throw new RefusedException(outcome.state() == Outcome.State.REFUSED ? outcome.message() : OVERTAKEN);
        }
    }

    /** Whether the change in progress is one that {@link #place} started for this database. Does not block. */
    public static boolean isPlacing(String database, Topology topology) {
        Change change = topology.record().getChange();
        List<String> arguments = change.getKey().getArgumentsList();
        return change.getIsUnderWay()
                && change.getKey().getKind().equals(ChangeKind.PLACE_GROUP.name())
                && arguments.getFirst().equals(database);
    }

    /** Why the last change, which has ended, left a database where it was; empty if it did not say so. */
    public static Optional<String> failureOfLast(Topology topology) {
        Change change = topology.record().getChange();
        return change.getKey().getKind().equals(ChangeKind.CANCEL_MOVE.name())
                ? Optional.of("an operator cancelled the move")
                : Optional.of(change.getFailure()).filter(failure -> !failure.isEmpty());
    }

    /** Stores a database's layout in the topology if only its groups know of its last move. */
    public void recordLayout(Database database) {
        Topology now = loader.topology();
        Layout known = layouts.newestRouted(database, now);
        if (!known.equals(now.layoutOf(database))) {
            var _ = loader.moves().replaceLayout(database, now.layoutOf(database), known);
        }
    }

    /** Whether {@link #endStuckMove} may have anything to do. Does not block. */
    public boolean mayHaveStuckMove() {
        Topology now = loader.topology();
        return now.move()
                .filter(move -> router.catalog().isDeleted(move.getDatabase())
                        || ((move.getIsCancelled() || move.getIsAutomatic())
                                && groupsOf(move, now).anyMatch(this::seemsStranded)))
                .isPresent();
    }

    /** Whether the source has been failed over, or may be soon. Only the move's record then keeps it from serving. */
    private static boolean guardsSource(MoveRecord move, ReplicaReports reports) {
        Topology now = reports.topology();
        return now.holdsSource(move.getDatabase(), move.getSource())
                || now.findGroup(GroupId.parse(move.getSource()))
                        .filter(source -> !reports.isLed(source.id()) && !reports.isStranded(source))
                        .isPresent();
    }

    private boolean seemsStranded(Group group) {
        return group.isRestricted() && group.nodes().stream().noneMatch(loader::isReachable);
    }

    private static Stream<Group> groupsOf(MoveRecord move, Topology topology) {
        return Stream.of(move.getSource(), move.getTarget())
                .flatMap(group -> topology.findGroup(GroupId.parse(group)).stream());
    }

    /**
     * Ends a move that its mover cannot: its database was deleted, or all regions of one of its groups are down, so
     * that not even a failover helps. It would block all other changes. The groups settle a switch that was under way
     * once both have a leader again.
     */
    public void endStuckMove() {
        ReplicaReports reports = loader.collectReports(false);
        MoveRecord move = reports.topology().move().orElse(null);
        if (move == null) {
            return;
        }
        Layout from = Topology.layoutOf(move.getFrom());
        if (router.catalog().isDeleted(move.getDatabase())) {
            loader.moves().finish(move, from, "the database was deleted");
        } else if ((move.getIsCancelled() || (move.getIsAutomatic() && !guardsSource(move, reports)))
                && groupsOf(move, reports.topology()).anyMatch(reports::isStranded)) {
            loader.moves().finish(move, from, move.getIsCancelled() ? "" : "one of its groups does not respond");
        }
    }
}
