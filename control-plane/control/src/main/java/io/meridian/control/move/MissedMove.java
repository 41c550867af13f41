// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.move;

import io.meridian.control.controller.MoveCoordinator;
import io.meridian.control.move.CleanupQueue.Partition;
import io.meridian.engine.family.dump.MoveCommands.Step;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import io.meridian.metadata.Database;
import io.meridian.metadata.Topology;
import io.meridian.router.route.InternalProposer;
import io.meridian.router.route.Layouts;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Settles a {@linkplain Topology#isMissedMove missed move}, once its target is reachable (ADR 0065).
 *
 * <p>The move stands if its source has accepted no write to the keys since the failover. Otherwise the survivors'
 * layout outranks it, and the target gets a {@link LateFence}. Only the topology stores the decision, so a later leader
 * can start over. Not thread-safe; its methods throw {@link MoveException}.
 */
record MissedMove(
        Layouts layouts, InternalProposer proposer, MoveCoordinator moves, MissedSwitch log, ForgottenMoves forgotten) {
    private static final Logger LOG = LoggerFactory.getLogger(MissedMove.class);

    /** @param own a group of the database that this node leads */
    void settle(Database database, String own, Layout missed) throws InterruptedException {
        for (GroupSteps target : forgotten.queryGroups(database, missed).values()) {
            // Only a group that still serves the keys is fenced late, and saves its writes.
            if (target.ownership().next().generation() > missed.generation()) {
                throw MoveException.retryable(
                        "a missed move of database " + database.name() + " is followed by another one");
            }
        }
        Layout current = layouts.newestRouted(database, moves.topology());
        Map<String, GroupSteps> groups = forgotten.queryGroups(database, current);
        List<GroupSteps> sources = groups.values().stream()
                .filter(group -> isFencedFor(missed, group.ownership())
                        || group.ownership()
                                .next()
                                .assignsMoreTo(group.ownership().group(), missed))
                .toList();
        boolean isForOtherLeader = !sources.isEmpty()
                && sources.stream()
                        .noneMatch(source -> source.ownership().group().equals(own));
        if (isForOtherLeader || !moves.isMissedMove(database.id(), missed)) {
            return;
        }
        if (missed.generation() > current.generation()
                && (sources.isEmpty()
                        || (sources.size() == 1 && fenceIfUnwritten(database, sources.getFirst(), current, missed)))) {
            forgotten.impose(database, current, missed, List.of());
            return;
        }
        for (GroupSteps source : sources) {
            if (isFencedFor(missed, source.ownership())) {
                resume(source, current);
            }
        }
        Layout next = withTargetFences(forgotten.merged(current, missed, groups, _ -> true), current, missed);
        forgotten.impose(database, current, next, sources);
        LOG.warn(
                "database {} stays in {}, where a failover left it. Its writes in {} since the move that the failover "
                        + "missed are saved as lost writes",
                database.name(),
                next.groups(),
                missed.groups());
    }

    private static boolean isFencedFor(Layout missed, KeyOwnership ownership) {
        return LateFence.of(ownership).isPresent()
                && ownership.next().generation() == missed.generation()
                && ownership.next().hasSamePlacement(missed);
    }

    /** Returns whether the source is now fenced, without any write to the keys since its failover. */
    private boolean fenceIfUnwritten(Database database, GroupSteps source, Layout current, Layout missed)
            throws InterruptedException {
        String group = source.ownership().group();
        OptionalLong kept = missed.fences().stream()
                .filter(fence -> fence.group().equals(group) && !moves.isOfCurrentEpoch(fence))
                .findFirst()
                .map(moves.topology()::lastKeptUpTo)
                .orElse(OptionalLong.empty());
        // The keys may have been written elsewhere, and have moved back.
        boolean hasMovedSince = current.fences().stream()
                .anyMatch(fence -> fence.group().equals(group) && moves.isOfCurrentEpoch(fence));
        if (kept.isEmpty() || hasMovedSince) {
            return false;
        }
        Partition partition = new Partition(database.id(), group);
        KeyOwnership released = source.ownership().at(KeyOwnership.Stage.LEFT, current, missed);
        // The first check precedes the fence, so that the clients of a busy database are not interrupted.
        long checked = source.entry().index();
        source.awaitAppliedLocally();
        if (log.mayHaveWritten(partition, released, kept.getAsLong(), checked)) {
            return false;
        }
        LateFence.set(source, missed, moves);
        source.awaitAppliedLocally();
        return !log.mayHaveWritten(
                partition, released, checked - 1, source.entry().index());
    }

    /** Removes the fence of {@link #fenceIfUnwritten}, but not that of an earlier move. */
    private static void resume(GroupSteps source, Layout current) throws InterruptedException {
        if (source.ownership().hasOldKeys(current)) {
            source.leaveAgain(current.withoutFenceOf(source.ownership().group()));
        } else {
            source.propose(Step.STAY, current);
        }
    }

    /**
     * Tells the target from which entry on its writes are lost. After several missed moves its log lacks some of them,
     * and without a fence it exports the keys instead.
     */
    private static Layout withTargetFences(Layout outranking, Layout current, Layout missed) {
        Layout next = outranking;
        for (Layout.Fence fence : missed.fences()) {
            if (missed.assignsMoreTo(fence.group(), outranking)) {
                next = isOneMoveAfter(current, missed) ? next.with(fence) : next.withoutFenceOf(fence.group());
            }
        }
        return next;
    }

    private static boolean isOneMoveAfter(Layout current, Layout missed) {
        // A move replaces only the fences of its source and its target.
        return missed.generation() == current.generation() + 1
                && missed.fences().reversed().stream().skip(2).allMatch(current.fences()::contains);
    }
}
