// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.move;

import io.meridian.control.controller.MoveCoordinator;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Reply;
import io.meridian.engine.family.dump.MoveCommands.Step;
import io.meridian.engine.index.IndexCatalog;
import io.meridian.engine.keyspace.OutboundKeys;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import io.meridian.engine.topic.GroupTopics;
import io.meridian.metadata.Topology;
import io.meridian.proto.MoveRecord;
import io.meridian.router.route.InternalProposer;
import io.meridian.store.NodeAgreedClock;
import io.meridian.store.Replica;
import io.meridian.store.segment.repair.NodeRepair;
import io.meridian.store.state.MoveSourceReplica;
import io.meridian.time.NodeClock;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One attempt at a move, run by the leader of its target or its source (ADR 0059). Not thread-safe; its methods throw
 * {@link MoveException}.
 *
 * <p>Invariant: at most one of the two groups serves the keys, whatever an earlier attempt left and wherever this one
 * stops. Only a failover of the source can break that, until the next {@link #settle}.
 */
final class MoveAttempt {
    private static final Logger LOG = LoggerFactory.getLogger(MoveAttempt.class);

    /** After this many slow catch-up rounds, the write rate is assumed not to drop. */
    private static final int ROUNDS_MAX = 20;

    /** Up to this many rounds, a round must fit into a tenth of the pause; after that, into half. */
    private static final int ROUNDS_STRICT = 4;

    /** Keys expire by wall-clock time in the new group, so the two groups' clocks may differ by at most this much. */
    private static final long CLOCK_OFFSET_MILLIS_MAX = NodeAgreedClock.MOVE_OFFSET_MILLIS_MAX;

    /**
     * How long the target gets to fetch segments before more rows are copied. Each round makes a busy topic's segments
     * incomplete again; without rounds, the target would wait for segments that the source has deleted.
     */
    private static final long SEGMENT_ROUND_MILLIS = 10_000;

    private static final long SEGMENT_POLL_MILLIS = 200;
    private static final long BEHIND_MILLIS = 500;
    private static final String REMEDY = "Allow more with --pause-ms, or choose a quieter time";
    private static final String FAILED_OVER = "a group of the move has been failed over";

    /** Each replica of the target holds a round beside the keys that it replaces. */
    private static final long ROUND_BYTES_MAX = Runtime.getRuntime().maxMemory() / 16;

    private final NodeClock clock;
    private final MoveRecord move;
    private final Layout from;
    private final Layout to;
    private final GroupSteps sourceSteps;
    private final GroupSteps targetSteps;
    private final InternalProposer proposer;
    private final MoveCoordinator moves;
    // When the final round started, during which clients wait.
    private OptionalLong lastRoundNanos = OptionalLong.empty();
    private BooleanSupplier isLeader = () -> false;

    MoveAttempt(MoveRecord move, InternalProposer proposer, MoveCoordinator moves) {
        this.clock = proposer.clock();
        this.move = move;
        this.from = Topology.layoutOf(move.getFrom());
        this.to = Topology.layoutOf(move.getTo());
        this.sourceSteps = new GroupSteps(proposer, move.getSource(), move.getDatabase());
        this.targetSteps = new GroupSteps(proposer, move.getTarget(), move.getDatabase());
        this.proposer = proposer;
        this.moves = moves;
    }

    /**
     * Resolves all earlier attempts and lets clients resume.
     *
     * @return the layout in effect: the new one if an attempt completed the switch, otherwise the old one
     */
    Layout settle() throws InterruptedException {
        queryBoth();
        if (hasOpened()) {
            // Query again: another mover may have switched between the two queries.
            queryBoth();
        }
        if (hasOpened()) {
            Layout opened = targetSteps.ownership().layout();
            if (moves.isMissedMove(move.getDatabase(), opened) && !(isSourceHeld() && isLastMove())) {
                // The source may have served since. Ending the move lets MissedMove decide.
                throw MoveException.fatal("a failover has lost the switch to group " + move.getTarget());
            }
            ensureLeft(opened);
            // These entries follow both steps of the switch, and belong to the groups' current epochs.
            return released(opened.with(sourceSteps.entry()).with(targetSteps.entry()));
        }
        KeyOwnership left = sourceSteps.ownership();
        requireUncontested(left);
        requireUncontested(targetSteps.ownership());
        if (left.layout().generation() > from.generation()
                || (left.next().generation() > from.generation() && !left.next().hasSamePlacement(to))) {
            throw MoveException.fatal("group " + move.getSource() + " has released the keys, but " + move.getTarget()
                    + " does not have them");
        }
        requireSameTarget(left);
        if (!left.hasOldKeys(from)) {
            sourceSteps.propose(Step.STAY, from.with(targetSteps.entry()));
        } else if (!left.next().hasSamePlacement(from)) {
            LateFence.set(sourceSteps, from, moves);
        }
        KeyOwnership waiting = targetSteps.ownership();
        if (waiting.hasOldKeys(from) && !waiting.next().hasSamePlacement(from)) {
            LateFence.set(targetSteps, from, moves);
        }
        return released(from);
    }

    /** Whether the source has served no client since its failover. */
    boolean isSourceHeld() {
        return moves.currentMove().equals(Optional.of(move))
                && moves.topology().holdsSource(move.getDatabase(), move.getSource());
    }

    private boolean isLastMove() {
        return targetSteps.ownership().next().generation() == to.generation();
    }

    /** Lets a held source serve again. Call it only if {@link #settle} has returned the old layout. */
    void restart() {
        moves.restart(move, sourceSteps.entry());
    }

    private void requireUncontested(KeyOwnership ownership) {
        if (ownership.isContested() && from.has(ownership.group())) {
            throw MoveException.fatal("the restored group " + ownership.group() + " has yet to hear from "
                    + ownership.contenders() + ", which may have a later copy of the keys: see 'admin doctor'");
        }
    }

    /**
     * The groups in which {@link #settle} found old keys of earlier moves. These must be deleted before copying starts.
     */
    List<KeyOwnership> withOldKeys() {
        return Stream.of(sourceSteps.ownership(), targetSteps.ownership())
                .filter(ownership -> ownership.hasOldKeys(from))
                .toList();
    }

    /**
     * Aborts if the source has released the keys to a later epoch of the target. This mover is then talking to voters
     * that were partitioned and failed over, whose state says nothing about the group that continues.
     */
    private void requireSameTarget(KeyOwnership source) {
        Layout.Fence asked = targetSteps.entry();
        boolean isOutdated = source.stage() == KeyOwnership.Stage.LEFT
                && fenceIn(source.next(), asked)
                        .filter(fence -> fence.epoch() > asked.epoch()
                                && !moves.topology().isOfAbandonedEpoch(fence))
                        .isPresent();
        if (isOutdated) {
            throw MoveException.retryable(FAILED_OVER);
        }
    }

    /** A layout's fence for the group that wrote an entry; ignores fences from before a restore. */
    private static Optional<Layout.Fence> fenceIn(Layout layout, Layout.Fence entry) {
        return layout.fences().stream()
                .filter(fence -> fence.group().equals(entry.group()) && fence.incarnation() == entry.incarnation())
                .findFirst();
    }

    /**
     * The order matters: the source may serve again only once the target can no longer open, and the source's revision
     * shows whether another attempt has started since.
     */
    private void queryBoth() throws InterruptedException {
        adopt(sourceSteps);
        if (sourceSteps.ownership().layout().generation() > from.generation()) {
            // The source has deleted its keys. Adopting would delete what a failover has left of them in the target.
            var _ = targetSteps.query(moves);
        } else {
            adopt(targetSteps);
        }
    }

    /**
     * Adopting would delete old keys of an earlier move, so such a group is only queried; {@link OldKeys} deletes them.
     */
    private void adopt(GroupSteps group) throws InterruptedException {
        if (from.generation() > 0) {
            KeyOwnership ownership = group.query(moves);
            if (ownership.layout().generation() < from.generation()
                    && from.assignsMoreTo(ownership.group(), ownership.layout())) {
                throw MoveException.fatal("group " + ownership.group() + " is assigned keys that never arrived there");
            }
            if (ownership.hasOldKeys(from)) {
                return;
            }
        }
        group.propose(Step.ADOPT, from);
    }

    private boolean hasOpened() {
        return targetSteps.ownership().layout().generation() > from.generation();
    }

    /**
     * Fences the source again if a failover lost that step after the target opened; otherwise both would serve the
     * keys.
     */
    private void ensureLeft(Layout opened) throws InterruptedException {
        KeyOwnership source = sourceSteps.ownership();
        if (source.layout().generation() > from.generation()
                || opened.generation() > to.generation()
                || source.next().generation() > opened.generation()
                || source.next().hasSamePlacement(opened)) {
            return;
        }
        // A source that is still in the same epoch has lost nothing, so it is the target's switch that is void.
        if (source.stage() == KeyOwnership.Stage.LEFT
                && fenceIn(opened, sourceSteps.entry())
                        .filter(fence -> fence.epoch() == sourceSteps.entry().epoch())
                        .isPresent()) {
            throw MoveException.retryable(FAILED_OVER);
        }
        // Voters that were partitioned and failed over keep responding; their mover must not undo later changes.
        var _ = moves.respondingNodes();
        if (moves.mayHaveLostSwitchTo(opened.with(sourceSteps.entry()).with(targetSteps.entry()))) {
            throw MoveException.retryable(FAILED_OVER);
        }
        try {
            LateFence.set(sourceSteps, opened.with(targetSteps.entry()), moves);
        } catch (MoveException refused) {
            // The keys have moved, so the move can no longer be aborted.
            throw MoveException.retryable(refused.reason());
        }
    }

    private Layout released(Layout effective) throws InterruptedException {
        moves.release(move, effective);
        return effective;
    }

    /** Copies the keys, switches to the target, and returns the new layout. Call {@link #settle} first. */
    Layout execute(Replica source, MoveTarget target, BooleanSupplier leads, NodeRepair repair)
            throws InterruptedException {
        isLeader = leads;
        requireLevel(source, target);
        moves.progress("removing leftovers of earlier moves", 0, 0);
        sourceSteps.sweep();
        targetSteps.sweep();
        sourceSteps.awaitAppliedLocally();
        MoveSourceReplica keys = source.moveSource();
        long total = keys.memoryBytes(move.getDatabase());
        // Awake, the original takes memory that would otherwise seem free for the copy.
        wake(keys);
        target.refresh();
        // The size of a prefix is known only as it is copied.
        target.reserveMemory(to.has(move.getSource()) ? 0 : keys.pinnedBytes(move.getDatabase()));
        long apartMillis = requireClocksAgree(source, target);
        targetSteps.propose(Step.EXPECT, from);
        try (KeyCopier copy = new KeyCopier(
                keys,
                beginCopy(keys),
                targetSteps,
                target.featureLevel(),
                ROUND_BYTES_MAX,
                bytes -> check(target, bytes))) {
            // From here on, the copy itself notices hidden keys that need a higher level.
            requireLevel(source, target);
            requireNoChangeFeed(source);
            requireWholeIndexes(source);
            // Users and functions go first: a failover may have to continue with only some of the keys.
            copy.copyChanges();
            while (copy.copyNextBatch()) {
                moves.progress("copying keys: " + copy.keys() + " so far", Math.min(copy.bytes(), total), total);
            }
            copy.completeCopy();
            if (!from.main().equals(to.main())) {
                awaitSegments(keys, target, copy, repair);
            }
            Set<String> nodes = awaitCopy(copy, total);
            requireAnnounced();
            moves.progress("copying keys that changed in the meantime", total, total + 1);
            catchUp(copy);
            if (Math.abs(requireClocksAgree(source, target) - apartMillis) > CLOCK_OFFSET_MILLIS_MAX) {
                throw MoveException.retryable("a clock has jumped");
            }
            return switchOver(source, target, copy, nodes);
        }
    }

    /**
     * Requires that every region has an automatic move's record on disk, so that the survivor of any failover knows to
     * hold the source. An operator may move keys during an outage.
     */
    private void requireAnnounced() {
        Set<String> unaware = move.getIsAutomatic() ? moves.regionsWithout(move) : Set.of();
        if (!unaware.isEmpty()) {
            throw MoveException.retryable("these regions have yet to record the move: " + unaware);
        }
    }

    private void wake(MoveSourceReplica keys) {
        try {
            keys.wake(move.getDatabase());
        } catch (CommandException asleep) {
            throw MoveException.fatal(asleep.reply().line());
        }
    }

    private OutboundKeys beginCopy(MoveSourceReplica keys) {
        try {
            return keys.begin(move.getDatabase(), from, to, move.getTarget());
        } catch (CommandException asleep) {
            throw MoveException.fatal(asleep.reply().line());
        }
    }

    /**
     * Waits until a majority of the target's voters has the segments of topics whose rows have been copied. They fetch
     * the later ones after the switch, while {@link OldKeys} retains the source's files.
     */
    private void awaitSegments(MoveSourceReplica keys, MoveTarget target, KeyCopier copy, NodeRepair repair)
            throws InterruptedException {
        long roundNanos = clock.nanos();
        while (true) {
            long total = keys.topics(move.getDatabase()).diskBytes();
            if (total == 0) {
                return;
            }
            MovedSegments segments =
                    MovedSegments.ask(repair, moves.topology(), move.getDatabase(), targetSteps.entry(), Set.of());
            if (segments.isOnMajority()) {
                return;
            }
            if (!segments.votersWithoutSpace().isEmpty()) {
                throw MoveException.fatal("the voters of group " + move.getTarget() + " need disk space for a copy of "
                        + total + " bytes of topics, which " + segments.votersWithoutSpace() + " lack");
            }
            moves.progress(
                    "copying the records of topics: " + segments.shortfall(),
                    total - segments.missingBytes(total),
                    total + 1);
            clock.sleep(SEGMENT_POLL_MILLIS); // other nodes do not signal the end of a repair
            check(target, 0);
            if (millisSince(roundNanos) > SEGMENT_ROUND_MILLIS || copy.isFallingBehind()) {
                copy.copyChanges();
                roundNanos = clock.nanos();
            }
        }
    }

    /**
     * Waits until every responding region has the copy, so that it can serve reads right after the switch. Returns the
     * responding nodes.
     */
    private Set<String> awaitCopy(KeyCopier copy, long total) throws InterruptedException {
        while (true) {
            Set<String> nodes = moves.respondingNodes();
            Set<String> behind = regionsBehind(nodes, targetSteps.entry());
            if (behind.isEmpty()) {
                return nodes;
            }
            moves.progress("waiting until these regions have the copy: " + behind, total, total + 1);
            copy.copyChanges();
            clock.sleep(BEHIND_MILLIS); // avoids spinning if a node refuses immediately
        }
    }

    /** Throws unless the copy may continue with a batch of this many heap bytes. */
    private void check(MoveTarget target, long bytes) {
        if (lastRoundNanos.isPresent()) {
            // Clients are waiting now. Unless a large key has just changed, finishing is faster than rolling back.
            if (millisSince(lastRoundNanos.getAsLong()) > move.getPauseMillis()) {
                throw MoveException.fatal("the keys that changed last took longer to copy than the pause of "
                        + move.getPauseMillis() + " ms. " + REMEDY);
            }
        } else if (!isLeader.getAsBoolean() || !moves.currentMove().equals(Optional.of(move))) {
            throw MoveException.retryable("the move has another leader, or was cancelled");
        } else {
            target.refreshIfOld();
        }
        target.reserveMemory(bytes);
    }

    private long millisSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanos() - nanos);
    }

    /**
     * Refuses to split a database that has a change feed, which would miss the keys of the other group. The copy keeps
     * the database awake, and the source accepts no new feed once it has released the keys.
     */
    private void requireNoChangeFeed(Replica source) {
        int database = move.getDatabase();
        if (to.isSplit()
                && !from.isSplit()
                && source.read(
                                database,
                                0,
                                keys -> keys.part(GroupTopics.class).hasChangeFeeds(database) ? Reply.ONE : Reply.ZERO)
                        .equals(Reply.ONE)) {
            throw MoveException.fatal(
                    "a change feed needs all keys in one group: see TOPIC.FEED LIST and TOPIC.FEED DEL");
        }
    }

    /** Refuses to separate the documents of an index from its definition, which is in the main group. */
    private void requireWholeIndexes(Replica source) {
        int database = move.getDatabase();
        Reply split = source.read(
                database,
                0,
                keys -> keys.part(IndexCatalog.class).resident(database).stream()
                        .filter(index -> IndexCatalog.hasAll(from, from.main(), index)
                                && !IndexCatalog.hasAll(to, to.main(), index))
                        .filter(index -> IndexCatalog.exists(keys, index))
                        .<Reply>map(index -> new Reply.Bulk(index.name().copy()))
                        .findFirst()
                        .orElse(Reply.NIL));
        if (split instanceof Reply.Bulk(Bytes name)) {
            throw MoveException.fatal(
                    "the search index '" + name + "' needs all its keys in the main group: drop it first");
        }
    }

    private static void requireLevel(Replica source, MoveTarget target) {
        target.requireLevel(source.group(), source.featureLevel());
    }

    /**
     * Refuses if the groups' agreed wall clocks differ. Returns how far the target's group time is ahead of its wall
     * clock, minus the same for the source.
     */
    private static long requireClocksAgree(Replica source, MoveTarget target) {
        target.refresh();
        long millis = Math.abs(source.agreedClockMicros() - target.clockMicros()) / 1_000;
        if (millis > CLOCK_OFFSET_MILLIS_MAX) {
            throw MoveException.retryable("the clocks of the two groups differ by " + millis
                    + " ms, which would shift key expiry: see 'admin doctor'");
        }
        return target.aheadMillis() - source.moveSource().aheadMillis();
    }

    /** Copies changed keys in rounds, until a round takes a small enough part of the pause. */
    private void catchUp(KeyCopier copy) {
        for (int round = 1; ; round++) {
            long startNanos = clock.nanos();
            copy.copyChanges();
            long millis = millisSince(startNanos);
            if (millis <= move.getPauseMillis() / (round > ROUNDS_STRICT ? 2 : 10)) {
                return;
            }
            if (round == ROUNDS_MAX) {
                throw MoveException.fatal("the keys that keep changing take " + millis
                        + " ms to copy, too long for a pause of " + move.getPauseMillis() + " ms"
                        + copy.largest().map(key -> "; the largest is " + key).orElse("") + ". " + REMEDY);
            }
        }
    }

    private Layout switchOver(Replica source, MoveTarget target, KeyCopier copy, Set<String> nodes)
            throws InterruptedException {
        if (!source.isLive() || source.stalenessMillis() > move.getPauseMillis() + CLOCK_OFFSET_MILLIS_MAX) {
            throw MoveException.retryable(
                    "the leader of " + Topology.moverOf(move) + " is lagging in group " + move.getSource());
        }

        long startNanos = clock.nanos();
        moves.hold(move, from, nodes);
        KeyOwnership before = sourceSteps.ownership();
        // Includes the target's epoch, for requireSameTarget.
        Layout leaving = to.with(targetSteps.entry());
        try {
            leaveAndCopyRest(leaving, source, target, copy);
        } catch (RuntimeException failed) {
            takeBack(before, leaving);
            throw failed;
        }
        // From here on only the target knows whether it has opened, so a failure is left to settle.
        Layout next = to.with(sourceSteps.entry());
        targetSteps.propose(Step.OPEN, next.with(targetSteps.entry()));
        Layout opened = released(next.with(targetSteps.entry()));
        LOG.info(
                "{}: {} keys were copied, and the switch took {} ms",
                move.getDescription(),
                copy.keys(),
                millisSince(startNanos));
        return opened;
    }

    /** Runs the part of the switch during which neither group serves the keys; throws if it takes too long. */
    private void leaveAndCopyRest(Layout leaving, Replica source, MoveTarget target, KeyCopier copy)
            throws InterruptedException {
        long limitMillis = (long) move.getPauseMillis() + MoveCoordinator.HOLD_GRACE_MILLIS;
        deadline(OptionalLong.of(clock.nanos() + TimeUnit.MILLISECONDS.toNanos(limitMillis)));
        try {
            sourceSteps.propose(Step.LEAVE, leaving);
            long leftMicros = source.agreedClockMicros();
            sourceSteps.awaitAppliedLocally();
            if (!source.isLive()) { // Another replica applied the step in that case, but the copy reads from this one.
                throw MoveException.retryable("this node has dropped its replica of group " + move.getSource());
            }
            // Checked again now that the source accepts no writes to these keys: its feature level may have risen.
            requireLevel(source, target);
            requireNoChangeFeed(source);
            requireWholeIndexes(source);
            lastRoundNanos = OptionalLong.of(clock.nanos());
            Layout.Fence beforeRound = targetSteps.entry();
            copy.copyChanges();
            if (targetSteps.entry().equals(beforeRound)) {
                // Nothing was sent, and a target that is down must be noticed while the fence can still be undone.
                targetSteps.confirm();
            }
            // A key that was seen as expired must not reappear in a group whose clock is slightly behind.
            clock.sleep(Duration.of(
                    Math.min(leftMicros - target.earliestClockMicros(), CLOCK_OFFSET_MILLIS_MAX * 1_000),
                    ChronoUnit.MICROS));
        } finally {
            deadline(OptionalLong.empty());
        }
    }

    private void deadline(OptionalLong nanos) {
        sourceSteps.deadline(nanos);
        targetSteps.deadline(nanos);
    }

    /**
     * Makes the source serve the keys again without asking the target, which may be down. That is safe because only the
     * attempt that fenced the source opens the target, and this one has not tried to.
     *
     * <p>Retries until the source answers or the move ends, even if this node no longer leads: no other
     * node knows that the target is still closed.
     */
    private void takeBack(KeyOwnership before, Layout leaving) throws InterruptedException {
        while (true) {
            try {
                sourceSteps.undoLeave(before, leaving);
                moves.release(move, from);
                return;
            } catch (MoveException unanswered) {
                if (moves.currentMove()
                        .filter(now -> now.getSince() == move.getSince())
                        .isEmpty()) {
                    return;
                }
                moves.progress("returning the keys to their old group: " + unanswered.reason(), 0, 0);
                clock.sleep(BEHIND_MILLIS); // avoids spinning if this node has no route to the source
            }
        }
    }

    /**
     * Throws until every responding region has applied the move in both groups, so that a move reported as done
     * survives a failover to any of them.
     */
    void requireEverywhere(Layout opened) throws InterruptedException {
        Set<String> nodes = moves.respondingNodes();
        for (Layout.Fence fence : opened.fences()) {
            boolean isOfThis =
                    fence.group().equals(move.getSource()) || fence.group().equals(move.getTarget());
            Set<String> behind = isOfThis ? regionsBehind(nodes, fence) : Set.of();
            if (!behind.isEmpty()) {
                throw MoveException.retryable(
                        "the keys have moved, but these regions have yet to apply that: " + behind);
            }
        }
    }

    /** The regions in which none of these nodes applies an entry in time. */
    private Set<String> regionsBehind(Set<String> nodes, Layout.Fence entry) throws InterruptedException {
        Set<String> holders = moves.withReplicas(nodes, entry.group());
        Set<String> behind = new TreeSet<>(moves.otherRegionsOf(holders));
        behind.removeAll(moves.otherRegionsOf(proposer.awaitApplied(holders, entry)));
        return behind;
    }
}
