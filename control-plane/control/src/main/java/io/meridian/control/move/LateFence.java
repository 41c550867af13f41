// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.move;

import io.meridian.control.controller.MoveCoordinator;
import io.meridian.engine.family.dump.MoveCommands.Step;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Fences a group that still serves moved keys because a failover or a restore lost its half of the switch (ADR 0065).
 * The group keeps its old keys.
 *
 * <p>Writes that it acknowledged for them in the meantime must be saved as lost writes, by any node. Until then its
 * replicated state carries a mark: its next layout ends with the group's own fence, where a normal switch has the
 * target's. The mark's index is the last entry that the new owner also has.
 */
final class LateFence {
    /** The mark's index if that entry is unknown. */
    static final long UNKNOWN = 0;

    private LateFence() {}

    /** The mark of a group whose lost writes have yet to be saved. */
    static Optional<Layout.Fence> of(KeyOwnership ownership) {
        List<Layout.Fence> fences = ownership.next().fences();
        return ownership.stage() != KeyOwnership.Stage.LEFT || fences.isEmpty()
                ? Optional.empty()
                : Optional.of(fences.getLast()).filter(last -> last.group().equals(ownership.group()));
    }

    /**
     * Makes a group that was just queried serve exactly what the layout assigns to it. Throws {@link MoveException}.
     */
    static void set(GroupSteps group, Layout effective, MoveCoordinator moves) throws InterruptedException {
        KeyOwnership before = group.ownership();
        if (before.isInitial() || before.stage() == KeyOwnership.Stage.ARRIVING) {
            group.propose(Step.ADOPT, before.layout());
            if (group.ownership().revision() != before.revision() + 1) {
                throw MoveException.retryable("another mover has advanced the move in group " + before.group());
            }
        }
        group.sweep();
        Optional<Layout.Fence> mark = of(before)
                .or(() -> before.next().assignsMoreTo(before.group(), effective)
                        ? Optional.of(markFor(group.entry(), effective, moves))
                        : Optional.empty());
        group.leaveAgain(mark.map(effective::with).orElseGet(() -> effective.withoutFenceOf(before.group())));
    }

    /** Removes the mark of a group that was just queried. Throws {@link MoveException}. */
    static void clearMark(GroupSteps group) throws InterruptedException {
        group.leaveAgain(
                group.ownership().next().withoutFenceOf(group.ownership().group()));
    }

    /** After a restore the log cannot be compared with the original fence. */
    private static Layout.Fence markFor(Layout.Fence now, Layout effective, MoveCoordinator moves) {
        long index = effective.fences().stream()
                .filter(fence -> fence.group().equals(now.group()) && fence.incarnation() == now.incarnation())
                .findFirst()
                .map(moves.topology()::lastKeptUpTo)
                .orElse(OptionalLong.empty())
                .orElse(UNKNOWN);
        return new Layout.Fence(now.group(), now.incarnation(), index, now.epoch());
    }
}
