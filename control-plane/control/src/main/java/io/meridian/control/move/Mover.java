// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.move;

import com.google.protobuf.ByteString;
import io.meridian.control.common.Attempts;
import io.meridian.control.common.LeaderTasks;
import io.meridian.control.common.RetryPolicy;
import io.meridian.control.controller.MoveCoordinator;
import io.meridian.control.doctor.Finding;
import io.meridian.control.move.CleanupQueue.Partition;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.family.dump.MoveCommands.Step;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import io.meridian.metadata.Catalog;
import io.meridian.metadata.Database;
import io.meridian.metadata.Topology;
import io.meridian.proto.MoveRecord;
import io.meridian.router.Router;
import io.meridian.router.route.InternalProposer;
import io.meridian.router.route.Layouts;
import io.meridian.store.Replica;
import io.meridian.store.Store;
import io.meridian.time.NodeClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes the current move if this node leads {@linkplain Topology#moverOf its group}, and cleans up after moves in
 * the groups that it leads. Has a thread only while it works. Thread-safe.
 */
public final class Mover implements AutoCloseable {
    /**
     * Limit (moves): Catch-up rounds; attempts by one leader | {MoveAttempt.ROUNDS_MAX}; {ATTEMPTS_MAX} | The move is
     * aborted
     */
    private static final int ATTEMPTS_MAX = 5;

    private static final Logger LOG = LoggerFactory.getLogger(Mover.class);

    private static final RetryPolicy RETRIES =
            RetryPolicy.every(Duration.ofMillis(500)).givenUpAfter(ATTEMPTS_MAX);

    /** How many scans follow a change: the router adopts a layout up to a tick after the groups show it. */
    private static final int SCANS_PER_CHANGE = 3;
    /** One name for all groups, so that a node runs one move or cleanup at a time. */
    private static final String TASK = "move";

    /** The pause after old keys had to be retained: each check queries all nodes and may take seconds. */
    private static final long RETAINED_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final NodeClock clock;
    private final Catalog catalog;
    private final Store store;
    private final Router router;
    private final Layouts layouts;
    private final InternalProposer proposer;
    private final MoveCoordinator moves;
    private final OldKeys oldKeys;
    private final MissedSwitch missedSwitch;
    private final MissedMove missedMove;
    private volatile long retainedNanos;
    private final LeaderTasks tasks;

    /** Guarded by the monitor. */
    private final CleanupQueue cleanupQueue = new CleanupQueue();
    // These two are guarded by the monitor.
    private @Nullable ScanInput lastScanned;
    private int scansLeft;
    private final AtomicLong catalogChanges = new AtomicLong();
    // The last error logged for each partition that still has work.
    private final Map<Partition, Finding> errors = new ConcurrentHashMap<>();

    /** What a scan for cleanup work depends on. Comparing is cheap, because unchanged maps are the same objects. */
    private record ScanInput(long topologyVersion, long catalogChanges, List<CleanupQueue.GroupStatus> groups) {}

    public Mover(Store store, Router router, MoveCoordinator moves) {
        this.clock = router.clock();
        this.tasks = new LeaderTasks(clock);
        this.retainedNanos = clock.nanos() - RETAINED_PAUSE_NANOS;
        this.catalog = router.catalog();
        this.store = store;
        this.router = router;
        this.layouts = router.layouts();
        this.proposer = router.newProposer();
        this.moves = moves;
        this.oldKeys = new OldKeys(store, proposer, moves);
        this.missedSwitch = new MissedSwitch(store, router.commands(), layouts, proposer, moves);
        this.missedMove = new MissedMove(layouts, proposer, moves, missedSwitch, new ForgottenMoves(router, moves));
        moves.attach(layouts, catalog);
        catalog.onChange(_ -> catalogChanges.incrementAndGet());
    }

    /** Starts pending work, if any. Call about once a second and on each topology change. Does not block. */
    public synchronized void tick() {
        if (tasks.isRunning(TASK)) {
            return;
        }
        Optional<MoveRecord> move = ownMove();
        if (move.isPresent()) {
            start(partitionOf(move.get()), tenure -> execute(move.get().getSince(), tenure));
            return;
        }
        ScanInput input = new ScanInput(moves.topology().version(), catalogChanges.get(), groupStatuses());
        if (!input.equals(lastScanned) || !cleanupQueue.isEmpty()) {
            lastScanned = input;
            scansLeft = SCANS_PER_CHANGE;
        }
        if (scansLeft == 0) {
            return;
        }
        scansLeft--;
        Optional<CleanupQueue.Assignment> assignment = cleanupQueue.next(
                settledDatabases(input.groups()), input.groups(), clock.nanos() - retainedNanos < RETAINED_PAUSE_NANOS);
        errors.keySet().removeIf(partition -> !cleanupQueue.hasWork(partition));
        oldKeys.retainOnly(cleanupQueue::hasWork);
        assignment.ifPresent(now -> start(now.partition(), _ -> cleanUp(now.partition(), now.cleanup())));
    }

    private List<CleanupQueue.SettledDatabase> settledDatabases(List<CleanupQueue.GroupStatus> groups) {
        List<CleanupQueue.SettledDatabase> settledDatabases = new ArrayList<>();
        for (int id : layouts.movedDatabases(moves.topology())) {
            Database database = catalog.find(id).orElse(null);
            if (database != null && !moves.isMoving(id)) {
                List<Layout> missed = groups.stream()
                        .flatMap(group -> Stream.ofNullable(group.ownerships().get(id)))
                        .map(KeyOwnership::layout)
                        .filter(layout -> moves.isMissedMove(id, layout))
                        .toList();
                settledDatabases.add(new CleanupQueue.SettledDatabase(
                        id, database.placement().group().toString(), layouts.now(database), missed));
            }
        }
        return settledDatabases;
    }

    private List<CleanupQueue.GroupStatus> groupStatuses() {
        // For a group without a local replica, the view comes from the upstream node.
        return router.views().stream()
                .map(view -> new CleanupQueue.GroupStatus(
                        view.group(),
                        view instanceof io.meridian.engine.entry.Replica own && own.isLeader(),
                        view.hasState(),
                        view.ownerships()))
                .toList();
    }

    /** The errors that block unfinished work, for the doctor. */
    public List<Finding> findings() {
        return errors.values().stream()
                .filter(error -> !error.check().equals(LayoutCheck.UNSERVED)) // reported from the state itself
                .distinct()
                .sorted(Comparator.comparing(Finding::problem))
                .toList();
    }

    private static Partition partitionOf(MoveRecord move) {
        return new Partition(move.getDatabase(), Topology.moverOf(move));
    }

    private Optional<MoveRecord> ownMove() {
        return moves.currentMove()
                .filter(move -> store.replica(Topology.moverOf(move))
                        .filter(Replica::isLeader)
                        .isPresent());
    }

    private void start(Partition partition, LeaderTasks.Task work) {
        store.replica(partition.group())
                .ifPresent(replica -> tasks.runWhileLeader(TASK, replica, tenure -> {
                    try {
                        work.run(tenure);
                    } catch (MoveException moveFailure) {
                        log(partition, moveFailure);
                    } finally {
                        moves.progress("", 0, 0);
                    }
                }));
    }

    private void log(Partition partition, MoveException moveFailure) {
        if (!catalog.isDeleted(partition.database())) {
            log(partition, Finding.ofStuckMove(moveFailure.reason()));
        }
    }

    private void log(Partition partition, Finding error) {
        if (!error.equals(errors.put(partition, error))) {
            LOG.warn("{}", error.problem());
        }
    }

    /** Retries the move that started at this topology version until it ends or this node loses the leadership. */
    private void execute(long since, LeaderTasks.Tenure tenure) throws InterruptedException {
        String failure = "";
        Attempts attempts = new Attempts(RETRIES, clock);
        Optional<Layout> effective = Optional.empty();
        for (MoveRecord move = moves.currentMove().orElse(null);
                tenure.isHeld() && move != null && move.getSince() == since;
                move = moves.currentMove().orElse(null)) {
            try {
                // Each attempt sets later fences, which a lagging region would never reach.
                if (effective.isEmpty() || !isDurableSwitch(move, effective.get())) {
                    effective = attempt(move, failure);
                }
                if (effective.isPresent()) {
                    finish(move, effective.get(), failure);
                }
            } catch (MoveException moveFailure) {
                log(partitionOf(move), moveFailure);
                moves.progress("retrying: " + moveFailure.reason(), 0, 0);
                attempts.fail(moveFailure.reason());
                if (failure.isEmpty() && (moveFailure.isFatal() || attempts.isExhausted())) {
                    failure = moveFailure.reason();
                }
            }
            // Also if the end of the move was not committed. Nothing signals that a leader is back or a replica has
            // caught up.
            attempts.pause();
        }
    }

    private boolean isDurableSwitch(MoveRecord move, Layout effective) {
        return hasMoved(move, effective) && !moves.mayHaveLostSwitchTo(effective);
    }

    private static boolean hasMoved(MoveRecord move, Layout effective) {
        return effective.generation() > Topology.layoutOf(move.getFrom()).generation();
    }

    /**
     * Returns the move's final layout; empty if the move cannot finish yet, or has already been ended.
     *
     * @param failure why the move must be aborted; empty if it need not be
     */
    private Optional<Layout> attempt(MoveRecord move, String failure) throws InterruptedException {
        Layout from = Topology.layoutOf(move.getFrom());
        MoveAttempt attempt = attemptAt(move);
        Layout effective;
        try {
            effective = attempt.settle();
        } catch (MoveException refused) {
            if (!refused.isFatal()) {
                throw refused;
            }
            // This move can never succeed, and must not block later ones.
            moves.finish(move, from, refused.reason());
            return Optional.empty();
        }
        if (effective.generation() == from.generation() && failure.isEmpty() && !move.getIsCancelled()) {
            if (attempt.isSourceHeld()) {
                attempt.restart();
                return Optional.empty();
            }
            if (!attempt.withOldKeys().isEmpty()) {
                return releaseForMove(move, attempt.withOldKeys()) ? attempt(move, failure) : Optional.empty();
            }
            // With limited replicas, this node may have been assigned a source replica just for the move and still be
            // loading it.
            if (!router.hasReplica(move.getSource())) {
                moves.progress(
                        "waiting until the leader of " + move.getTarget() + " has a replica of " + move.getSource(),
                        0,
                        0);
                return Optional.empty();
            }
            if (move.getIsPushed() && router.leaderOf(move.getTarget()).isEmpty()) {
                moves.progress("waiting until this node knows the leader of " + move.getTarget(), 0, 0);
                return Optional.empty();
            }
            try {
                effective = attempt.execute(
                        replica(move.getSource()),
                        targetOf(move),
                        replica(Topology.moverOf(move))::isLeader,
                        store.repair());
            } catch (RuntimeException failed) {
                // Immediately, because clients may be waiting.
                var _ = attemptAt(move).settle();
                if (failed instanceof MoveException) {
                    throw failed;
                }
                LOG.error("a move failed", failed);
                throw MoveException.retryable(failed.toString());
            }
        }
        return Optional.of(effective);
    }

    /** Starts deleting the old keys that the move's groups retain from earlier moves; false while that must wait. */
    private boolean releaseForMove(MoveRecord move, List<KeyOwnership> keepers) throws InterruptedException {
        for (KeyOwnership keeper : keepers) {
            Partition partition = new Partition(move.getDatabase(), keeper.group());
            if (LateFence.of(keeper).isPresent()) {
                missedSwitch.save(partition);
            }
            if (!release(partition, Topology.layoutOf(move.getFrom()))) {
                moves.progress(
                        "waiting, because "
                                + Objects.requireNonNull(errors.get(partition)).problem()
                                + ". See 'admin discard-old-keys'",
                        0,
                        0);
                return false;
            }
        }
        return true;
    }

    /** Starts deleting a group's old keys, or records for the doctor why they are retained. */
    private boolean release(Partition partition, Layout effective) throws InterruptedException {
        resumeExpiry(partition, effective);
        Optional<String> awaited = oldKeys.release(partition, effective);
        if (awaited.isEmpty()) {
            errors.remove(partition);
            return true;
        }
        String name = database(partition).name();
        log(
                partition,
                new Finding(
                                Finding.Severity.WARNING,
                                "old-keys-kept",
                                "group " + partition.group() + " keeps the old keys of database " + name + " until "
                                        + awaited.get(),
                                "They use memory and disk space until those nodes have caught up or are removed. "
                                        + "To delete them now: 'meridian admin discard-old-keys " + name + "'.")
                        .inGroup(partition.group()));
        return false;
    }

    /** A group that keeps the old keys of a prefix must not delay the expiry of those that it still serves. */
    private void resumeExpiry(Partition partition, Layout effective) throws InterruptedException {
        Predicate<KeyOwnership> isDue = ownership -> ownership.stage() == KeyOwnership.Stage.LEFT
                && ownership.isSwitching()
                && ownership.servesAny()
                && ownership.next().generation() <= effective.generation();
        boolean seemsDue = store.replica(partition.group())
                .filter(replica -> replica.featureLevel() >= FeatureLevels.LEVEL_4)
                .map(replica -> replica.ownerships().get(partition.database()))
                .filter(isDue)
                .isPresent();
        GroupSteps steps = new GroupSteps(proposer, partition.group(), partition.database());
        if (seemsDue && isDue.test(steps.query(moves))) {
            steps.propose(Step.KEEP, effective);
        }
    }

    private Database database(Partition partition) {
        return catalog.find(partition.database())
                .orElseThrow(() -> MoveException.unknownDatabase(partition.database()));
    }

    private void finish(MoveRecord move, Layout effective, String failure) throws InterruptedException {
        boolean hasMoved = hasMoved(move, effective);
        if (move.getIsCancelled()) {
            moves.finish(move, effective, hasMoved ? "the keys have already moved" : "");
            return;
        }
        if (hasMoved) {
            attemptAt(move).requireEverywhere(effective);
        }
        moves.finish(move, effective, hasMoved ? "" : failure);
    }

    private MoveTarget targetOf(MoveRecord move) {
        String group = move.getTarget();
        return new MoveTarget(
                group,
                () -> (move.getIsPushed() ? router.leaderOf(group) : Optional.of(moves.self()))
                        .flatMap(leader -> moves.statusOf(group, leader)),
                clock);
    }

    private MoveAttempt attemptAt(MoveRecord move) {
        return new MoveAttempt(move, proposer, moves);
    }

    private Replica replica(String group) {
        return store.replica(group)
                .orElseThrow(() -> MoveException.retryable("this node has no replica of group " + group));
    }

    private void cleanUp(Partition partition, CleanupQueue.Cleanup cleanup) throws InterruptedException {
        switch (cleanup) {
            case CleanupQueue.Abandoned(KeyOwnership left) when left.isContested() -> settleContest(partition);
            case CleanupQueue.Abandoned(KeyOwnership left) -> rollBack(partition.database(), left);
            case CleanupQueue.Outdated(Layout effective) -> adoptAndSweep(partition, effective);
            case CleanupQueue.Retained(Layout effective) -> {
                if (release(partition, effective)) {
                    adoptAndSweep(partition, effective);
                } else {
                    retainedNanos = clock.nanos();
                }
            }
            case CleanupQueue.Unfenced(Layout effective) -> fence(partition, effective);
            case CleanupQueue.Missed(Layout layout) ->
                missedMove.settle(database(partition), partition.group(), layout);
            case CleanupQueue.Unsaved() -> missedSwitch.save(partition);
            case CleanupQueue.Lacking(KeyOwnership ownership) -> fallBack(partition, ownership);
        }
    }

    private void fence(Partition partition, Layout effective) throws InterruptedException {
        GroupSteps steps = new GroupSteps(proposer, partition.group(), partition.database());
        KeyOwnership ownership = steps.query(database(partition).firstLayout());
        if (ownership.next().generation() < effective.generation() && ownership.hasOldKeys(effective)) {
            LateFence.set(steps, effective, moves);
        }
    }

    private void fallBack(Partition partition, KeyOwnership ownership) throws InterruptedException {
        Database database = database(partition);
        if (ownership.isInitial() && replica(partition.group()).moveSource().size(partition.database()) == 0) {
            // A group that has never heard of the database accepts any write to it. After this step it accepts none.
            GroupSteps steps = new GroupSteps(proposer, partition.group(), partition.database());
            if (steps.query(database.firstLayout()).isInitial()) {
                steps.propose(Step.ADOPT, database.firstLayout());
            }
        }
        Fallback.plan(database, layouts.now(database), proposer, moves).execute(false);
    }

    private void settleContest(Partition partition) throws InterruptedException {
        Database database = database(partition);
        Contest contest = Contest.query(database, partition.group(), proposer, moves);
        if (!contest.silent().isEmpty()) {
            log(partition, Contest.finding(database, contest.own().ownership()));
        } else if (contest.isOpen()) {
            contest.resume();
            LOG.info("group {} serves database {}: no group has a later copy", partition.group(), database.name());
        }
    }

    /** Resolves a move that the topology ended while another mover was switching. */
    private void rollBack(int database, KeyOwnership left) throws InterruptedException {
        var _ = attemptAt(MoveRecord.newBuilder()
                        .setDatabase(database)
                        .setSource(left.group())
                        .setTarget(left.next().receiverSince(left.layout()).orElseThrow())
                        .setFrom(ByteString.copyFrom(left.layout().encoded()))
                        .setTo(ByteString.copyFrom(left.next().encoded()))
                        .build())
                .settle();
    }

    private void adoptAndSweep(Partition partition, Layout effective) throws InterruptedException {
        GroupSteps steps = new GroupSteps(proposer, partition.group(), partition.database());
        // Checked again against the leader's latest state: this node may have just been elected.
        if (!steps.query(database(partition).firstLayout()).hasOldKeys(effective)) {
            steps.propose(Step.ADOPT, effective);
            steps.sweep();
        }
    }

    @Override
    public void close() {
        tasks.close();
    }
}
