// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.move;

import io.meridian.control.common.ControlException;
import io.meridian.control.controller.MoveCoordinator;
import io.meridian.engine.Bytes;
import io.meridian.engine.family.dump.MoveCommands.Step;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import io.meridian.metadata.Database;
import io.meridian.router.Router;
import io.meridian.router.route.InternalProposer;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Keeps a move that a failover has forgotten from undoing the writes since that failover (ADR 0052). Not thread-safe.
 *
 * <p>The move's target has a later layout, and would take the keys back when it is adopted. So the groups that still
 * serve them first get an even later one. The target then gets a {@link LateFence}, which saves its writes as lost.
 */
public final class ForgottenMoves {
    /** Outranks also those forgotten moves that only other nodes know of. */
    private static final long GENERATION_GAP = 1_000;

    private final Router router;
    private final InternalProposer proposer;
    private final MoveCoordinator moves;

    public ForgottenMoves(Router router, MoveCoordinator moves) {
        this.router = router;
        this.proposer = router.newProposer();
        this.moves = moves;
    }

    /**
     * Returns once a forgotten layout cannot take keys from a group that serves them; throws {@link ControlException}.
     */
    public void outrank(Database database, Layout forgotten) throws InterruptedException {
        try {
            Layout current = router.layouts().newestRouted(database, moves.topology());
            Map<String, GroupSteps> groups = queryGroups(database, current);
            List<GroupSteps> behind = groups.values().stream()
                    .filter(group -> hasMissed(group.ownership(), forgotten))
                    .toList();
            if (!behind.isEmpty()) {
                Layout next = merged(current, forgotten, groups, group -> !moves.exists(group));
                impose(database, current, next, behind);
            }
        } catch (MoveException failed) {
            throw ControlException.Kind.UNAVAILABLE.error("database " + database.name() + ": " + failed.reason());
        }
    }

    /** Queries the leaders of a layout's groups. Throws {@link MoveException}. */
    Map<String, GroupSteps> queryGroups(Database database, Layout layout) throws InterruptedException {
        Map<String, GroupSteps> groups = new LinkedHashMap<>();
        for (String group : layout.groups().stream().filter(moves::exists).toList()) {
            GroupSteps steps = new GroupSteps(proposer, group, database.id());
            var _ = steps.query(database.firstLayout());
            groups.put(group, steps);
        }
        return groups;
    }

    /** Replaces the layout in the topology, and then in these groups. Throws {@link MoveException}. */
    void impose(Database database, Layout current, Layout next, List<GroupSteps> groups) throws InterruptedException {
        if (!moves.replaceLayout(database, current, next)) {
            throw MoveException.retryable(
                    "the metadata group did not accept the new layout of database " + database.name());
        }
        for (GroupSteps group : groups) {
            // Adopting would delete old keys, which only OldKeys may do.
            if (!group.ownership().hasOldKeys(next)) {
                group.propose(Step.ADOPT, next);
                group.sweep();
            }
        }
    }

    private static boolean hasMissed(KeyOwnership ownership, Layout forgotten) {
        Layout served = ownership.next();
        return ownership.servesAny()
                && ownership.layout().generation() <= forgotten.generation()
                && !(served.generation() == forgotten.generation() && served.hasSamePlacement(forgotten));
    }

    /**
     * The current layout, except that keys which their group has released follow the forgotten move.
     *
     * @param mayFollow whether keys may follow it to a group
     */
    Layout merged(Layout current, Layout forgotten, Map<String, GroupSteps> groups, Predicate<String> mayFollow) {
        Layout next = current;
        for (Bytes prefix : prefixesOf(current, forgotten)) {
            String owner = current.groupOf(prefix);
            boolean isReleased = groups.containsKey(owner)
                    && !Objects.requireNonNull(groups.get(owner)).ownership().serves(prefix);
            String group = isReleased && mayFollow.test(forgotten.groupOf(prefix)) ? forgotten.groupOf(prefix) : owner;
            if (!next.groupOf(prefix).equals(group)) {
                next = next.moved(prefix, group);
            }
        }
        Layout merged = new Layout(
                Math.max(current.generation(), forgotten.generation()) + GENERATION_GAP,
                next.main(),
                next.prefixes(),
                List.of());
        // Index 1: the survivors have no entry of a forgotten group, so its late fence saves all its writes as lost.
        for (Layout.Fence fence : forgotten.fences()) {
            if (!moves.exists(fence.group())) {
                merged = merged.with(new Layout.Fence(fence.group(), fence.incarnation(), 1, fence.epoch()));
            }
        }
        for (Layout.Fence fence : current.fences()) {
            merged = merged.with(fence);
        }
        return merged;
    }

    /** Shortest first, because moving a prefix changes the owner of longer ones that are not placed yet. */
    private static List<Bytes> prefixesOf(Layout one, Layout other) {
        Stream<Bytes> placed = Stream.concat(one.prefixes().stream(), other.prefixes().stream())
                .map(Layout.Prefix::start);
        return Stream.concat(Stream.of(Bytes.EMPTY), placed)
                .distinct()
                .sorted(Comparator.comparingInt(Bytes::length))
                .toList();
    }
}
