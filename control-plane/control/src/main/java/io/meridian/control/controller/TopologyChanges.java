// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.controller;

import io.meridian.control.operation.Outcome;
import io.meridian.engine.FeatureLevels;
import io.meridian.metadata.Group;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.NodeAddress;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.Topology;
import io.meridian.metadata.TopologyEdit;
import io.meridian.metadata.TopologyEdit.RefusedException;
import io.meridian.metadata.VoterSpread;
import io.meridian.proto.Change;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Carries out topology changes, one at a time. Rejects any that another operation {@linkplain #exclusionsOf excludes},
 * or that would cost a group its majority.
 */
record TopologyChanges(MetadataLoader loader) {
    /** A change may put a node over its memory limit by a quarter; evictions or removals bring it back. */
    private static final int OVERCOMMIT_DIVISOR = 4;

    /** Starts the run id of each change that the cluster begins for a database's placement, or to rebalance. */
    static final String AUTOMATIC_RUN = "placement-";

    /** For a change that relocates no keys. */
    static final Function<Topology, AffectedKeys> NO_KEYS = _ -> {
        throw new IllegalStateException("a change that relocates keys must name them");
    };

    /** An operation that can outlast its topology change, or that has none. */
    private enum Obstacle {
        /** A move of any database. */
        MOVE,
        /** The restore of a group that has the database, until the cluster has added that group. */
        RESTORED_GROUP,
        /** The restore of the keys' group, until it knows that no other group has a later copy. */
        CONTEST
    }

    /**
     * What excludes each kind of change, besides another change in progress. It applies even to a request that
     * supersedes or seems to need no change: after a restore, the keys may not be where they seem to be.
     */
    private static List<Obstacle> exclusionsOf(ChangeKind kind) {
        return switch (kind) {
            case MOVE_DATABASE, MOVE_PREFIX -> List.of(Obstacle.MOVE, Obstacle.RESTORED_GROUP, Obstacle.CONTEST);
            case PLACE_GROUP -> List.of(Obstacle.RESTORED_GROUP);
            case ADD_NODE,
                    JOIN,
                    REMOVE_NODE,
                    PROMOTE,
                    PROMOTE_IN_GROUP,
                    DEMOTE,
                    DEMOTE_IN_GROUP,
                    SET_VOTERS,
                    RESTORE_VOTERS,
                    SPREAD_VOTERS,
                    SPREAD_METADATA,
                    UNSPREAD_METADATA,
                    ADD_REGION,
                    REMOVE_REGION,
                    ADD_GROUP,
                    REMOVE_GROUP,
                    BALANCE,
                    BALANCE_REGION,
                    LIMIT_REPLICAS,
                    UNLIMIT_REPLICAS,
                    FIT_REPLICAS,
                    MOVE_REPLICA,
                    SWITCHOVER_GROUP,
                    SWITCHOVER_REGION,
                    FAILOVER_GROUP,
                    FAILOVER_REGION,
                    CANCEL_MOVE -> List.of();
        };
    }

    /**
     * A request for a change, which the caller repeats until it is done.
     *
     * @param run distinguishes it from other requests with the same key; may be empty
     * @param supersedes whether it may replace a change in progress
     */
    record ChangeRequest(ChangeKey key, String run, boolean isDryRun, boolean supersedes) {
        String description() {
            return key.description();
        }

        /** The next topology version, in which the edit is this change and is in progress. */
        Topology start(TopologyEdit edit, ReplicaReports replicaReports) {
            Topology next =
                    key.storedIn(edit.build(description(), run, replicaReports::isLed, replicaReports::mayVote));
            return run.startsWith(AUTOMATIC_RUN) || !next.record().hasRebalancing()
                    ? next
                    : key.pinChoices(replicaReports.topology(), next);
        }

        /** The outcome of this change if later changes have followed it. */
        Optional<Outcome> earlierIn(Topology topology) {
            return topology.record().getEarlierList().stream()
                    .filter(earlier ->
                            !isDryRun && !run.isEmpty() && earlier.getRun().equals(run) && key.matches(earlier))
                    .findFirst()
                    .map(earlier -> earlier.getIsUnderWay()
                            ? Outcome.refused("another change has superseded this one: see 'admin topology'")
                            : finalOutcome(earlier));
        }

        /** Whether this change may be in the metadata group's log, so that the next leader may still commit it. */
        boolean isInDoubt(Topology proposed, ReplicaReports replicaReports) {
            return isLastOf(proposed)
                    && proposed.version() > replicaReports.topology().version()
                    && replicaReports
                            .leaderOf(replicaReports.topology().metadataGroup())
                            .isEmpty();
        }

        /** Whether the same change is in progress, as when an interrupted operator runs the command again. */
        boolean repeats(Topology topology) {
            Change last = topology.record().getChange();
            return last.getIsUnderWay() && key.matches(last);
        }

        /** Whether it repeats the move in progress. */
        private boolean repeatsMove(Topology topology) {
            return !isDryRun
                    && repeats(topology)
                    && topology.move()
                            .filter(move -> move.getDescription().equals(description()))
                            .isPresent();
        }

        /** An operator's command waits for an automatic change, or a long queue of them would lock operators out. */
        boolean queuesBehind(Change last) {
            return last.getIsUnderWay()
                    && last.getRun().startsWith(AUTOMATIC_RUN)
                    && !run.isEmpty()
                    && !supersedes
                    && !isDryRun;
        }

        /** Whether the topology's last change is this one. */
        boolean isLastOf(Topology topology) {
            Change last = topology.record().getChange();
            return !isDryRun
                    && key.matches(last)
                    && last.getRun().equals(run)
                    && (!run.isEmpty() || last.getIsUnderWay());
        }
    }

    /** Edits the topology to the desired state. */
    interface Edit {
        void make(TopologyEdit edit, ReplicaReports replicaReports) throws RefusedException;
    }

    /** Starts a change unless it has already started, and reports its progress. Blocks for a few seconds at most. */
    Outcome make(ChangeRequest changeRequest, Edit what) {
        return make(changeRequest, NO_KEYS, what);
    }

    /** The same for a change that relocates keys. */
    Outcome make(ChangeRequest changeRequest, Function<Topology, AffectedKeys> keys, Edit what) {
        ReplicaReports replicaReports = loader.collectReports(false);
        // Without a run id, only the edit distinguishes the stuck request from the one that corrects it.
        boolean mayCorrect = changeRequest.supersedes() && changeRequest.run().isEmpty();
        return progressIfStarted(changeRequest, replicaReports)
                .filter(_ -> !mayCorrect)
                .orElseGet(() -> start(changeRequest, keys, what, replicaReports));
    }

    /** Like {@link #make}, but starts one change after another until the edit has nothing left to do. */
    Outcome makeInRounds(ChangeRequest changeRequest, Edit round) {
        ReplicaReports replicaReports = loader.collectReports(false);
        Optional<Outcome> last = progressIfStarted(changeRequest, replicaReports);
        if (last.isPresent() && last.get().state() != Outcome.State.DONE) {
            return last.get();
        }
        Outcome next = start(changeRequest, NO_KEYS, round, replicaReports);
        return next.state() == Outcome.State.DONE ? last.orElse(next) : next;
    }

    /** The progress of a change that the topology already records. */
    static Optional<Outcome> progressIfStarted(ChangeRequest changeRequest, ReplicaReports replicaReports) {
        return changeRequest.isLastOf(replicaReports.topology())
                ? Optional.of(progress(replicaReports))
                : changeRequest.earlierIn(replicaReports.topology());
    }

    private Outcome start(
            ChangeRequest changeRequest,
            Function<Topology, AffectedKeys> keys,
            Edit what,
            ReplicaReports replicaReports) {
        Topology now = replicaReports.topology();
        if (changeRequest.isInDoubt(loader.proposed(), replicaReports)) {
            return inDoubt(now);
        }
        if (changeRequest.queuesBehind(now.record().getChange())) {
            return Outcome.inProgress("waiting for an automatic change of placement: "
                    + now.record().getChange().getDescription());
        }
        if (changeRequest.repeatsMove(now)) {
            return progress(replicaReports);
        }
        try {
            requireAdmitted(changeRequest.key().kind(), keys, replicaReports);
            TopologyEdit edit = new TopologyEdit(now, new VoterSpread(replicaReports::mayVote, loader.roundTrips()));
            what.make(edit, replicaReports);
            Change last = now.record().getChange();
            if (!edit.hasChanges()) {
                return changeRequest.repeats(now) && !changeRequest.isDryRun()
                        ? progress(replicaReports)
                        : nothingToDo(changeRequest, replicaReports);
            }
            if (last.getIsUnderWay() && !changeRequest.supersedes()) {
                throw new RefusedException("another change is in progress: " + last.getDescription() + " ("
                        + progress(replicaReports).message().replace("\n", "; ")
                        + "). Wait for it, or add --supersede if it cannot finish");
            }
            Topology next = changeRequest.start(edit, replicaReports);
            requireAllReport(replicaReports);
            Optional<String> shortage = memoryShortage(next, replicaReports, loader.memoryBytesMax());
            if (shortage.isPresent()) {
                throw new RefusedException(shortage.get());
            }
            for (Group group : next.groups()) {
                requireMajority(group, replicaReports, changeRequest);
                requireBootstrapPossible(group, next, replicaReports);
                requireRestoredVoters(group, replicaReports);
            }
            Optional<String> risk = riskOfSingleSteps(next, replicaReports);
            if (risk.isPresent() && changeRequest.run().startsWith(AUTOMATIC_RUN)) {
                throw new RefusedException(
                        risk.get() + ". Complete the upgrade, or accept the risk with 'admin set-voters'");
            }
            return changeRequest.isDryRun()
                    ? Outcome.done("this would " + changeRequest.description() + warnings(now, next)
                                    + risk.map("\n"::concat).orElse(""))
                            .with(replicaReports.table(next))
                    : propose(next, replicaReports);
        } catch (RefusedException refused) {
            return Outcome.refused(String.valueOf(refused.getMessage()));
        }
    }

    static void requireAdmitted(ChangeKind kind, Function<Topology, AffectedKeys> keys, ReplicaReports replicaReports)
            throws RefusedException {
        Topology now = replicaReports.topology();
        for (Obstacle obstacle : exclusionsOf(kind)) {
            Optional<String> refusal = switch (obstacle) {
                case MOVE ->
                    now.move()
                            .map(move -> "another operation is in progress: " + move.getDescription()
                                    + ". Wait for it, or see 'admin cancel-move'");
                case RESTORED_GROUP -> awaitedGroup(keys.apply(now), replicaReports);
                case CONTEST ->
                    Optional.of(keys.apply(now))
                            .filter(AffectedKeys::isContested)
                            .map(contested -> "group " + contested.group()
                                    + " was restored, and another group may have a later copy: see 'admin doctor'");
            };
            if (refusal.isPresent()) {
                throw new RefusedException(refusal.get());
            }
        }
    }

    /** A second move from the database's old group would create a rival layout. */
    private static Optional<String> awaitedGroup(AffectedKeys keys, ReplicaReports replicaReports) {
        if (replicaReports.topology().findGroup(GroupId.parse(keys.group())).isEmpty()) {
            return Optional.of("the database's keys are in group " + keys.group()
                    + ", which the cluster lacks: after a restore, see the nodes' /readyz");
        }
        return replicaReports
                .waitingGroupWith(keys.database())
                .map(group -> "the database has moved to the restored group " + group + ", which has yet to start");
    }

    /** The outcome while a change {@linkplain ChangeRequest#isInDoubt is in doubt}. */
    static Outcome inDoubt(Topology now) {
        return Outcome.inProgress("waiting for a leader of the metadata group "
                + now.metadataGroup().id() + ", which may have accepted the change");
    }

    /** Only a node that reaches the metadata group's leader can confirm a no-op; any other may have missed a change. */
    static Outcome nothingToDo(ChangeRequest changeRequest, ReplicaReports replicaReports) {
        Group metadataGroup = replicaReports.topology().metadataGroup();
        boolean hasNoMoveToCancel = changeRequest.key().kind() == ChangeKind.CANCEL_MOVE
                && replicaReports.topology().move().isEmpty();
        String reason =
                hasNoMoveToCancel ? "no move is in progress" : "no change is needed to " + changeRequest.description();
        if (replicaReports.topology().isRebalancing() && changeRequest.key().choosesPlace()) {
            reason += ". This pins nothing: use 'admin rebalance --pin' to keep it so";
        }
        return replicaReports.leaderOf(metadataGroup).isPresent()
                ? Outcome.done(reason)
                : Outcome.refused(reason + " as far as this node knows, but its topology may be stale: group "
                        + metadataGroup.id() + " (the metadata group) has no reachable leader");
    }

    /**
     * Refuses while a connected node sends no reports: a release without the metadata service would halt at the entry.
     */
    private void requireAllReport(ReplicaReports replicaReports) throws RefusedException {
        for (NodeAddress node : replicaReports.topology().nodes()) {
            if (!replicaReports.responds(node.id()) && loader.isConnected(node.id())) {
                throw new RefusedException(
                        "node " + node.id() + " is connected but does not report on its replicas: if it runs an "
                                + "earlier version, upgrade it first; otherwise try again");
            }
        }
    }

    /**
     * Describes a node that lacks some groups, and would get more of them than fit into its memory.
     *
     * <p>A move must stay within the limit. Other changes may exceed it slightly, because the nodes of a cache are
     * always full; much more would crash the process.
     *
     * @param bytesMax this node's limit, assumed to be the same on all nodes
     */
    static Optional<String> memoryShortage(Topology next, ReplicaReports replicaReports, long bytesMax) {
        Topology now = replicaReports.topology();
        boolean beginsMove = next.move().isPresent() && now.move().isEmpty();
        for (NodeAddress node : next.nodes()) {
            Set<GroupId> had = now.groupsOn(node.id()).stream().map(Group::id).collect(Collectors.toSet());
            List<Group> groups = next.groupsOn(node.id()).stream()
                    .flatMap(group -> now.findGroup(group.id()).stream())
                    .toList();
            long bytes =
                    groups.stream().mapToLong(replicaReports::unspillableBytes).sum();
            boolean gains = groups.stream().anyMatch(group -> !had.contains(group.id()));
            if (gains
                    && (now.replicasMax(node.region()).isPresent()
                            || now.findNode(node.id()).isPresent())
                    && bytes - bytesMax > (beginsMove ? 0 : bytesMax / OVERCOMMIT_DIVISOR)) {
                return Optional.of("node " + node.id() + " would hold " + bytes + " bytes in the groups "
                        + groups.stream().map(Group::id).toList() + ", but its limit is " + bytesMax
                        + ": first add a node, raise limits.maxmemory, or remove keys");
            }
        }
        return Optional.empty();
    }

    /**
     * Describes a group that survives a region before and after a change, but might not during it: a leader of a
     * version before 0.5.0 changes one voter at a time. That is safe only if it replaces one voter that is down.
     */
    static Optional<String> riskOfSingleSteps(Topology next, ReplicaReports reports) {
        Topology now = reports.topology();
        for (Group after : next.groups()) {
            Group before = now.findGroup(after.id()).orElse(null);
            if (before == null
                    || !VoterSpread.isSpread(before, now)
                    || !VoterSpread.isSpread(after, next)
                    || reports.of(before).anyMatch(report -> report.getFeatureLevel() >= FeatureLevels.LEVEL_5)) {
                continue;
            }
            long added = after.voters().stream()
                    .filter(voter -> !before.isVoter(voter))
                    .count();
            List<NodeId> leaving = before.voters().stream()
                    .filter(voter -> !after.isVoter(voter))
                    .toList();
            boolean replacesLostVoter = added == 1 && leaving.size() == 1 && !reports.responds(leaving.getFirst());
            if (added + leaving.size() > 1 && !replacesLostVoter) {
                return Optional.of("group " + after.id() + " is below feature level 5, so the loss of a region may "
                        + "stop it while its voters change");
            }
        }
        return Optional.empty();
    }

    /** A starting group has no learners, so a voter that loses its vote would drop what may be the only copy. */
    static void requireRestoredVoters(Group next, ReplicaReports reports) throws RefusedException {
        if (reports.topology().findGroup(next.id()).filter(now -> now.isStarting() && now.isRestored()).stream()
                .flatMap(now -> now.voters().stream())
                .anyMatch(voter -> !next.isVoter(voter) && reports.responds(voter))) {
            throw new RefusedException("the restored group " + next.id()
                    + " needs its voters until it has started: wait for that, or see the nodes' /readyz");
        }
    }

    /** A new sole voter waits for all its learners, and their removal would wait for it to lead. */
    private static void requireBootstrapPossible(Group group, Topology next, ReplicaReports reports)
            throws RefusedException {
        Topology now = reports.topology();
        Optional<NodeId> awaited = now
                .findGroup(group.id())
                .filter(before ->
                        before.voters().size() == 1 && reports.awaitsBootstrap(before) && !reports.isDormant(before))
                .stream()
                .filter(before ->
                        before.nodes().stream().anyMatch(node -> next.isLeaving(node) && !now.isLeaving(node)))
                .flatMap(before -> before.nodes().stream())
                .filter(node -> !reports.responds(node))
                .findFirst();
        if (awaited.isPresent()) {
            throw new RefusedException("group " + group.id() + " cannot bootstrap without node " + awaited.get()
                    + ": start it, or first run 'admin remove-group " + group.id() + " --supersede'");
        }
    }

    private static void requireMajority(Group next, ReplicaReports replicaReports, ChangeRequest changeRequest)
            throws RefusedException {
        Group before = replicaReports.topology().findGroup(next.id()).orElse(null);
        // A stuck change, such as one with a wrong address, may have left the group without a leader.
        if (before == null
                || ((changeRequest.supersedes() || replicaReports.isDormant(before))
                        && before.voters().equals(next.voters()))) {
            return;
        }
        if (replicaReports.awaitsBootstrap(before)) {
            throw new RefusedException("group " + next.id()
                    + " has yet to bootstrap, which takes all of its voters: start them, or first run 'admin remove-group "
                    + next.id() + " --supersede'");
        }
        if (replicaReports.leaderOf(before).isEmpty()) {
            throw new RefusedException(
                    "group " + next.id() + " has no leader, and a change needs one in every group: if its voters "
                            + "are running, try again in a moment; otherwise start them, or see 'admin " + "failover'");
        }
        List<NodeId> unavailable = new ArrayList<>();
        for (NodeId voter : next.voters()) {
            boolean isNew = replicaReports.topology().findNode(voter).isEmpty();
            if (!before.isVoter(voter) && !isNew && !replicaReports.responds(voter)) {
                throw new RefusedException("node " + voter + " does not respond: start it first");
            }
            if (before.isVoter(voter) && !replicaReports.votes(voter, before)) {
                unavailable.add(voter);
            }
        }
        if (2 * unavailable.size() >= next.voters().size() && !next.voters().equals(before.voters())) {
            throw new RefusedException("group " + next.id() + " would lose its majority: of its voters " + next.voters()
                    + " these are unavailable: " + unavailable + ". Start or remove them first");
        }
    }

    private static String warnings(Topology now, Topology next) {
        return next.groups().stream()
                        .filter(group -> group.voters().size() < 3
                                && now.findGroup(group.id())
                                        .filter(before -> before.voters().equals(group.voters()))
                                        .isEmpty())
                        .map(group ->
                                "\ngroup " + group.id() + " would accept no writes while any one of its voters is down")
                        .collect(Collectors.joining())
                + next.groups().stream()
                        .filter(group -> !VoterSpread.isSpread(group, next)
                                && now.findGroup(group.id())
                                        .filter(before -> VoterSpread.isSpread(before, now))
                                        .isPresent())
                        .map(group -> "\ngroup " + group.id() + " would no longer survive the loss of a region"
                                + (VoterSpread.ofAnyNodes().improve(group, next).isPresent()
                                        ? ", until the cluster spreads its voters again: see docs/guides/survival.md"
                                        : ""))
                        .collect(Collectors.joining());
    }

    /** Proposes the next version; the next poll shows whether it was committed. */
    Outcome propose(Topology next, ReplicaReports replicaReports) throws RefusedException {
        if (!loader.proposeToLeader(next, replicaReports)) {
            throw new RefusedException("the metadata group "
                    + replicaReports.topology().metadataGroup().id() + " has no leader; restore that group first");
        }
        return Outcome.inProgress("starting to " + next.record().getChange().getDescription());
    }

    private static Outcome finalOutcome(Change change) {
        return change.getFailure().isEmpty()
                ? Outcome.done("done: " + change.getDescription())
                : Outcome.refused("could not " + change.getDescription() + ": " + change.getFailure());
    }

    /** The progress of the topology's last change. */
    static Outcome progress(ReplicaReports replicaReports) {
        Change change = replicaReports.topology().record().getChange();
        if (!change.getIsUnderWay()) {
            return finalOutcome(change).with(replicaReports.table(replicaReports.topology()));
        }
        List<String> awaited = replicaReports.awaited();
        return Outcome.inProgress(awaited.isEmpty() ? "recording the change as complete" : String.join("\n", awaited))
                .withProgress(replicaReports.steps() - awaited.size(), replicaReports.steps() + 1L);
    }
}
