// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.move;

import io.meridian.control.controller.KeyCopies;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedSet;

/**
 * Finds cleanup work that moves have left in the groups that this node leads. Not thread-safe.
 *
 * <p>The work is scheduled round-robin, so that one task that keeps failing blocks no other.
 */
final class CleanupQueue {
    // The partitions that had work at the last scan, in round-robin order.
    private final SequencedSet<Partition> waiting = new LinkedHashSet<>();

    /** The part of a database that one group holds. */
    record Partition(int database, String group) {}

    /**
     * A database that is not moving.
     *
     * @param firstGroup its initial group
     * @param missed the layouts of missed moves that groups show
     */
    record SettledDatabase(int id, String firstGroup, Layout effective, List<Layout> missed) {}

    /** This node's view of a group. */
    record GroupStatus(String group, boolean isLeader, boolean isServing, Map<Integer, KeyOwnership> ownerships) {}

    /** A cleanup task for the mover. */
    sealed interface Cleanup {}

    /** The group must adopt the current layout and finish a sweep. That deletes no complete copy of any key. */
    record Outdated(Layout effective) implements Cleanup {}

    /** The group retains the old copy of moved keys: see {@link OldKeys}. */
    record Retained(Layout effective) implements Cleanup {}

    /** The group still serves keys that have moved: see {@link LateFence}. */
    record Unfenced(Layout effective) implements Cleanup {}

    /** The group was fenced late, and its lost writes have yet to be saved. */
    record Unsaved() implements Cleanup {}

    /** The group has released keys for a move that the topology ended without a switch. */
    record Abandoned(KeyOwnership ownership) implements Cleanup {}

    /** The current layout assigns the group keys that it does not serve: see {@link Fallback}. */
    record Lacking(KeyOwnership ownership) implements Cleanup {}

    /** A failover has missed a move of the group's database: see {@link MissedMove}. */
    record Missed(Layout layout) implements Cleanup {}

    /** A task and the partition that it applies to. */
    record Assignment(Partition partition, Cleanup cleanup) {}

    /**
     * Returns the next task in round-robin order, if any.
     *
     * @param skipsRetained whether to skip {@link Retained} tasks this time
     */
    Optional<Assignment> next(List<SettledDatabase> databases, List<GroupStatus> groups, boolean skipsRetained) {
        Map<Partition, Cleanup> found = new LinkedHashMap<>();
        for (SettledDatabase database : databases) {
            for (GroupStatus group : groups) {
                if (group.isLeader()) {
                    find(database, group, groups)
                            .ifPresent(cleanup -> found.put(new Partition(database.id(), group.group()), cleanup));
                }
            }
        }
        waiting.retainAll(found.keySet());
        waiting.addAll(found.keySet());
        Optional<Assignment> assignment = waiting.stream()
                .map(partition -> new Assignment(partition, Objects.requireNonNull(found.get(partition))))
                .filter(one -> !(skipsRetained && one.cleanup() instanceof Retained))
                .findFirst();
        assignment.ifPresent(taken -> waiting.addLast(taken.partition()));
        return assignment;
    }

    /** Whether the last scan found no work. */
    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /** Whether a partition had work at the last scan. */
    boolean hasWork(Partition partition) {
        return waiting.contains(partition);
    }

    private static Optional<Cleanup> find(SettledDatabase database, GroupStatus own, List<GroupStatus> groups) {
        Layout effective = database.effective();
        KeyOwnership ownership = ownershipIn(own, database);
        if (!database.missed().isEmpty() && effective.has(own.group()) && !mustFinishFirst(ownership, effective)) {
            return database.missed().stream()
                    .max(Comparator.comparingLong(Layout::generation))
                    .map(Missed::new);
        }
        if (effective.generation() == 0 && !own.ownerships().containsKey(database.id())) {
            return Optional.empty();
        }
        if (LateFence.of(ownership).isPresent()) {
            return Optional.of(new Unsaved());
        }
        if (ownership.stage() == KeyOwnership.Stage.LEFT
                && ownership.next().generation() > effective.generation()
                && ownership.layout().generation() >= effective.generation()) {
            return Optional.of(new Abandoned(ownership));
        }
        if (ownership.layout().generation() < effective.generation() && lacksKeys(database, own, groups)) {
            return Optional.of(new Lacking(ownership));
        }
        if (!isOutdated(database, ownership) || !doOthersServe(database, own.group(), groups)) {
            return Optional.empty();
        }
        if (!ownership.hasOldKeys(effective)) {
            return Optional.of(new Outdated(effective));
        }
        return Optional.of(
                ownership.next().assignsMoreTo(own.group(), effective)
                        ? new Unfenced(effective)
                        : new Retained(effective));
    }

    /** Whether a group has yet to save the writes after an earlier switch, or has begun one after the missed move. */
    private static boolean mustFinishFirst(KeyOwnership ownership, Layout effective) {
        return LateFence.of(ownership).isPresent()
                ? ownership.next().generation() <= effective.generation()
                : ownership.stage() == KeyOwnership.Stage.LEFT
                        && ownership.layout().generation() > effective.generation();
    }

    private static KeyOwnership ownershipIn(GroupStatus group, SettledDatabase database) {
        KeyOwnership known = group.ownerships().get(database.id());
        return known == null ? KeyOwnership.initial(group.group(), Layout.first(database.firstGroup())) : known;
    }

    private static boolean lacksKeys(SettledDatabase database, GroupStatus own, List<GroupStatus> groups) {
        if (!database.effective().has(own.group())) {
            return false;
        }
        Map<String, KeyOwnership> ownerships = new LinkedHashMap<>();
        groups.forEach(group -> ownerships.put(group.group(), ownershipIn(group, database)));
        return new KeyCopies(database.effective(), ownerships)
                .gaps().stream().anyMatch(gap -> gap.owner().equals(own.group()));
    }

    /** Whether a group has not adopted the current layout, or still has another group's keys. */
    private static boolean isOutdated(SettledDatabase database, KeyOwnership ownership) {
        long effective = database.effective().generation();
        if (ownership.isInitial()) {
            // A group that was restored or failed over to a state from before the move.
            return database.firstGroup().equals(ownership.group());
        }
        long own = ownership.next().generation();
        return own < effective || (own == effective && ownership.stage() != KeyOwnership.Stage.SETTLED);
    }

    /**
     * Whether this node can see every other group of the database serving its keys. Keys are never swept on the
     * topology's word alone: they may be the only copy.
     *
     * @param own the group whose old keys would be removed
     */
    private static boolean doOthersServe(SettledDatabase database, String own, List<GroupStatus> groups) {
        return database.effective().groups().stream()
                .filter(name -> !name.equals(own))
                .allMatch(name ->
                        groups.stream().anyMatch(group -> group.group().equals(name) && serves(group, database)));
    }

    private static boolean serves(GroupStatus group, SettledDatabase database) {
        KeyOwnership ownership = group.ownerships().get(database.id());
        // The source of a first move may have been restored to before its first step.
        return group.isServing()
                && (ownership == null
                        ? database.effective().generation() == 0
                        : !database.effective().assignsMoreTo(group.group(), ownership.next()));
    }
}
