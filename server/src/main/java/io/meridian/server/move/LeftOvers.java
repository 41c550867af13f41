// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.move;

import io.meridian.engine.keyspace.Layout;
import io.meridian.engine.keyspace.Residence;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds what moves have left in the groups that this node leads. The places take turns, so that one where the work
 * keeps failing holds up no other. For one thread at a time.
 */
final class LeftOvers {
    // Those that had work at the last look; the one whose turn comes next is the first.
    private final SequencedSet<Place> waiting = new LinkedHashSet<>();

    /** A database in a group. */
    record Place(int database, String group) {}

    /**
     * A database that is not moving.
     *
     * @param firstGroup where it began
     */
    record Resting(int id, String firstGroup, Layout holding) {}

    /** What this node's replica of a group shows. */
    record Shown(String group, boolean isLeader, boolean isServing, Map<Integer, Residence> residences) {}

    /** Work for a mover. */
    sealed interface LeftOver {}

    /** The group is to go by the layout that holds, and to remove the keys that are another's. */
    record Untidy(Layout holding) implements LeftOver {}

    /** The group has given keys away by a move that the catalog has ended without a switch. */
    record Left(Residence residence) implements LeftOver {}

    /** The layout that holds gives the group keys that never arrived there; only an operator can help. */
    record Lacking() implements LeftOver {}

    /** What is to be done now, and where. */
    record Turn(Place place, LeftOver leftOver) {}

    /** Gives the work whose turn it is; empty where there is none. */
    Optional<Turn> next(List<Resting> databases, List<Shown> groups) {
        Map<Place, LeftOver> found = new LinkedHashMap<>();
        for (Resting database : databases) {
            for (Shown group : groups) {
                if (group.isLeader()) {
                    find(database, group, groups)
                            .ifPresent(leftOver -> found.put(new Place(database.id(), group.group()), leftOver));
                }
            }
        }
        waiting.retainAll(found.keySet());
        waiting.addAll(found.keySet());
        if (waiting.isEmpty()) {
            return Optional.empty();
        }
        Place place = waiting.removeFirst();
        waiting.addLast(place);
        return Optional.ofNullable(found.get(place)).map(leftOver -> new Turn(place, leftOver));
    }

    /** Whether a place had work at the last look. */
    boolean hasWork(Place place) {
        return waiting.contains(place);
    }

    private static Optional<LeftOver> find(Resting database, Shown own, List<Shown> groups) {
        Layout holding = database.holding();
        Residence residence = own.residences().get(database.id());
        if (residence != null
                && residence.stage() == Residence.Stage.LEFT
                && residence.next().generation() > holding.generation()) {
            return Optional.of(new Left(residence));
        }
        if (!isUntidy(database, own.group(), residence) || !doOthersServe(database, own.group(), groups)) {
            return Optional.empty();
        }
        // A group refuses a layout that gives it keys which never arrived there, however often it is asked.
        boolean mayAdopt = residence == null || !holding.givesMore(own.group(), residence.next());
        return Optional.of(mayAdopt ? new Untidy(holding) : new Lacking());
    }

    /** Whether a group has not heard of the layout that holds, or still has keys that are another's. */
    private static boolean isUntidy(Resting database, String group, @Nullable Residence residence) {
        long holding = database.holding().generation();
        if (residence == null) {
            // A group that was restored, or failed over, from before the move.
            return holding > 0 && database.firstGroup().equals(group);
        }
        long own = residence.next().generation();
        return own < holding || (own == holding && residence.stage() != Residence.Stage.SETTLED);
    }

    /**
     * Whether each other group of the database shows here that it serves its keys. Nothing is swept on hearsay: it may
     * be the only copy.
     *
     * @param own the group whose old keys are to be removed
     */
    private static boolean doOthersServe(Resting database, String own, List<Shown> groups) {
        return database.holding().groups().stream()
                .filter(name -> !name.equals(own))
                .allMatch(name ->
                        groups.stream().anyMatch(group -> group.group().equals(name) && serves(group, database)));
    }

    private static boolean serves(Shown group, Resting database) {
        Residence residence = group.residences().get(database.id());
        return group.isServing() && residence != null && !database.holding().givesMore(group.group(), residence.next());
    }
}
