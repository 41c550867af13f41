// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.move;

import io.meridian.control.controller.KeyCopies;
import io.meridian.control.controller.MoveCoordinator;
import io.meridian.engine.Bytes;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import io.meridian.metadata.Database;
import io.meridian.router.route.InternalProposer;
import io.meridian.store.lost.CopiedKeys;
import io.meridian.store.lost.LostMoves;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds which lost writes of a group survive in other groups because a move had copied them (ADR 0072).
 *
 * <p>The proof is the source's fence in the layout of the group that serves the keys now: if it belongs to the lost
 * epoch, the keys were copied from the lost log up to that fence. The topology's layout proves nothing, because its
 * fences may have been set after the failover. Without proof, a write counts as lost, unless a later
 * move has replaced that fence.
 */
public final class SurvivingCopies {
    private SurvivingCopies() {}

    /**
     * The writes that are proven to survive.
     *
     * @param isInDoubt whether a later move may have overwritten the proof that more of them do
     */
    public record Found(CopiedKeys copied, boolean isInDoubt) {}

    /**
     * Queries the leaders of the database's groups, unless it has never moved.
     *
     * @param known the newest layout that this node knows
     * @throws IOException if the answer cannot be determined yet
     */
    public static Found find(
            Database database, Layout known, LostMoves lost, InternalProposer proposer, MoveCoordinator moves)
            throws IOException, InterruptedException {
        // The topology may not have the switch yet, or may have lost it.
        Set<String> targets = new TreeSet<>(lost.targets());
        moves.currentMove()
                .filter(move -> move.getDatabase() == database.id())
                .ifPresent(move -> targets.add(move.getTarget()));
        if (known.generation() == 0 && targets.isEmpty()) {
            return new Found(lost.copied(), false);
        }
        String undecided =
                "it is not known yet which lost writes of database " + database.name() + " a move has copied: ";
        Map<String, KeyOwnership> ownerships;
        try {
            ownerships =
                    Fallback.plan(database, known, targets, proposer, moves).ownerships();
        } catch (MoveException unanswered) {
            throw new IOException(undecided + unanswered.reason(), unanswered);
        }
        KeyCopies copies = new KeyCopies(known, ownerships);
        if (!copies.gaps().isEmpty()) {
            throw new IOException(
                    undecided + "no group serves " + copies.gaps().getFirst().keys());
        }
        return decide(lost, copies.layout(), ownerships, moves.topology()::mayHaveLost);
    }

    /**
     * @param layout the newest layout, all of whose groups serve their keys
     * @param isLost whether a failover has lost a fence
     */
    static Found decide(
            LostMoves lost, Layout layout, Map<String, KeyOwnership> ownerships, Predicate<Layout.Fence> isLost) {
        Set<Bytes> prefixes = new TreeSet<>(lost.copied().indexByPrefix().keySet());
        prefixes.add(Bytes.EMPTY);
        Stream.concat(Stream.of(layout), ownerships.values().stream().map(KeyOwnership::layout))
                .forEach(one -> one.prefixes().forEach(prefix -> prefixes.add(prefix.start())));
        Map<Bytes, Long> indexes = new TreeMap<>();
        boolean lacksProof = false;
        for (Bytes prefix : prefixes) {
            String owner = layout.groupOf(prefix);
            // Later moves replace the fences, so an earlier result stands unless the copy has been lost since.
            long before = lost.copied().indexOf(prefix);
            if (owner.equals(lost.group())) {
                boolean hasMovedBack = layout.fences().stream().noneMatch(isLost)
                        && fenceOf(owner, layout.fences()).isPresent();
                indexes.put(prefix, hasMovedBack ? before : 0);
                lacksProof |= before == 0
                        && hasMovedBack
                        && isReplaced(lost, layout.fences())
                        && layout.fencesBefore(owner).stream()
                                .anyMatch(fence -> lost.targets().contains(fence.group()));
            } else {
                List<Layout.Fence> fences =
                        Objects.requireNonNull(ownerships.get(owner)).layout().fences();
                boolean isIncomplete = fenceOf(owner, fences).filter(isLost).isPresent();
                indexes.put(prefix, isIncomplete ? 0 : Math.max(before, provenIndex(lost, owner, fences)));
                lacksProof |= before == 0 && !isIncomplete && isReplaced(lost, fences);
            }
        }
        return new Found(new CopiedKeys(indexes), lacksProof && !lost.targets().isEmpty());
    }

    /** Whether the lost group's fence is from after the failover. */
    private static boolean isReplaced(LostMoves lost, List<Layout.Fence> fences) {
        return fenceOf(lost.group(), fences)
                .filter(fence -> fence.epoch() > lost.epoch())
                .isPresent();
    }

    private static long provenIndex(LostMoves lost, String owner, List<Layout.Fence> fences) {
        // Keys that the surviving replica never had may have fallen back to an earlier group; then only a direct move
        // counts.
        List<String> groups = fences.stream().map(Layout.Fence::group).toList();
        if (lost.hasReceived()
                && !groups.subList(Math.max(0, groups.size() - 2), groups.size())
                        .equals(List.of(lost.group(), owner))) {
            return 0;
        }
        return fenceOf(lost.group(), fences)
                .filter(fence -> fence.epoch() == lost.epoch())
                .map(Layout.Fence::index)
                .orElse(0L);
    }

    private static Optional<Layout.Fence> fenceOf(String group, List<Layout.Fence> fences) {
        return fences.stream().filter(fence -> fence.group().equals(group)).findFirst();
    }
}
