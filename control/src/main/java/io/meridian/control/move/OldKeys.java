// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.move;

import io.meridian.control.controller.MoveCoordinator;
import io.meridian.control.move.CleanupQueue.Partition;
import io.meridian.engine.family.dump.MoveCommands.Step;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import io.meridian.router.route.InternalProposer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Deletes moved keys from their old group, but only once every region has the new copy on disk (ADR 0065).
 *
 * <p>A region applies the two groups' logs independently, and could otherwise delete the old copy before it has the new
 * one. Not thread-safe; its methods throw {@link MoveException}.
 */
final class OldKeys {
    private final InternalProposer proposer;
    private final MoveCoordinator moves;
    // Kept between checks: a lagging region would never reach the newest entries.
    private final Map<Partition, Awaited> awaited = new HashMap<>();

    /** For each group, an entry at which it held its part of a layout generation. */
    private record Awaited(long generation, List<Layout.Fence> entries) {}

    OldKeys(InternalProposer proposer, MoveCoordinator moves) {
        this.proposer = proposer;
        this.moves = moves;
    }

    /**
     * Starts the deletion if every region has the new copy.
     *
     * @return the regions that it is waiting for; empty once the deletion has started
     */
    Set<String> release(Partition partition, Layout effective) throws InterruptedException {
        Awaited known = awaited.get(partition);
        if (known == null
                || known.generation() != effective.generation()
                || !known.entries().stream().allMatch(moves::isOfCurrentEpoch)) {
            known = new Awaited(effective.generation(), verify(partition, effective));
            awaited.put(partition, known);
        }
        Set<String> behind = regionsWithout(known.entries());
        if (behind.isEmpty()) {
            discard(partition, effective);
        }
        return behind;
    }

    /** Forgets the partitions that no longer have old keys, such as those of a deleted database. */
    void retainOnly(Predicate<Partition> hasWork) {
        awaited.keySet().removeIf(hasWork.negate());
    }

    /** Starts the deletion regardless of the regions, provided that the leaders of the new groups have the keys. */
    void discard(Partition partition, Layout effective) throws InterruptedException {
        awaited.remove(partition);
        var _ = verify(partition, effective);
        new GroupSteps(proposer, partition.group(), partition.database()).propose(Step.ADOPT, effective);
    }

    /**
     * Checks that the group has stopped serving its old keys and that the new owners have them; returns the entries
     * that prove it. The group's own entry counts too: a replica from before it would pass for an up-to-date copy if
     * the keys moved back.
     */
    private List<Layout.Fence> verify(Partition partition, Layout effective) throws InterruptedException {
        Set<String> groups = new TreeSet<>(effective.groups());
        groups.add(partition.group());
        List<Layout.Fence> entries = new ArrayList<>();
        for (String group : groups) {
            GroupSteps steps = new GroupSteps(proposer, group, partition.database());
            KeyOwnership ownership = steps.query(moves);
            if (ownership.layout().generation() > effective.generation()) {
                throw MoveException.retryable("the keys have moved again");
            }
            if (effective.assignsMoreTo(group, ownership.layout())) {
                throw MoveException.fatal("group " + group + " is assigned keys that never arrived there");
            }
            if (group.equals(partition.group())
                    && (ownership.next().assignsMoreTo(group, effective)
                            || LateFence.of(ownership).isPresent())) {
                throw MoveException.retryable(
                        "group " + group + " may have writes that are not yet saved as lost writes");
            }
            entries.add(steps.entry());
        }
        return entries;
    }

    private Set<String> regionsWithout(List<Layout.Fence> entries) throws InterruptedException {
        Set<String> nodes = new TreeSet<>(moves.respondingNodes());
        nodes.add(moves.self());
        Set<String> behind = new TreeSet<>();
        // A first pass without waiting, to detect a region that is down.
        entries.forEach(entry -> behind.addAll(moves.regionsNotCoveredBy(nodes, entry.group())));
        for (int i = 0; i < entries.size() && behind.isEmpty(); i++) {
            Layout.Fence entry = entries.get(i);
            Set<String> having = proposer.awaitOnDisk(moves.withReplicas(nodes, entry.group()), entry);
            behind.addAll(moves.regionsNotCoveredBy(having, entry.group()));
        }
        return behind;
    }
}
