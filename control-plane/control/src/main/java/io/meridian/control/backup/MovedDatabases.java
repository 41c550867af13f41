// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup;

import io.meridian.engine.DatabaseIds;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import io.meridian.metadata.Database;
import io.meridian.store.backup.Recovery;
import io.meridian.store.backup.UnusableException;
import java.io.IOException;
import java.time.Instant;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Cross-checks the backups of a moved database's groups. Not thread-safe.
 *
 * <p>Each group's backup ends at a different point, so the source may show keys as moved away that the target has not
 * received.
 */
final class MovedDatabases {
    private final Set<String> saved;
    private final GroupLoader recovering;
    private final Map<String, Summary> seen = new HashMap<>();

    /** Recovers a group to the requested point in time. */
    @FunctionalInterface
    interface GroupLoader {
        Summary recover(String group) throws IOException;
    }

    /**
     * The parts of a recovered group that the check needs.
     *
     * @param millis the latest time that its backup is known to cover
     * @param isGoalInGap whether the requested time lies in a gap of the group's archive
     * @param incarnation the one that was backed up
     * @param dropped the ids of the databases that it has deleted
     * @param managed the ids of the managed databases that it has
     */
    record Summary(
            Map<Integer, KeyOwnership> ownerships,
            long millis,
            boolean isGoalInGap,
            long incarnation,
            BitSet dropped,
            Set<Integer> managed) {
        static Summary of(Recovery.Recovered recovered) {
            ManagedContents managed = ManagedContents.of(recovered.state());
            return new Summary(
                    recovered.state().ownerships(),
                    Math.max(recovered.millis(), recovered.backup().millis()),
                    recovered.isGoalInGap(),
                    recovered.backup().incarnation(),
                    managed.dropped(),
                    Set.copyOf(managed.records().keySet()));
        }
    }

    /**
     * A database to check.
     *
     * @param first its layout before any move
     */
    record Subject(int id, String name, Layout first) {
        static Subject of(Database database) {
            return new Subject(database.id(), database.name(), database.firstLayout());
        }

        /** A created database that has left the group at hand, which keeps only its layout. */
        static Subject departed(int id, KeyOwnership ownership) {
            Layout known = ownership.layout();
            return new Subject(id, "#" + id, known.generation() == 0 ? known : Layout.first(""));
        }
    }

    /** @param saved the groups that have backups */
    MovedDatabases(Set<String> saved, GroupLoader recovering) {
        this.saved = saved;
        this.recovering = recovering;
    }

    /** Records a group that has been recovered for another purpose. */
    void remember(String group, Summary summary) {
        seen.put(group, summary);
    }

    /** Whether a group has, or has deleted, a managed database with this id, which may be an adopted one. */
    boolean isManagedIn(String group, int id) {
        Summary summary = seen.get(group);
        return summary != null
                && (summary.managed().contains(id) || summary.dropped().get(id));
    }

    private Summary of(String group) throws IOException {
        if (!seen.containsKey(group)) {
            seen.put(group, recovering.recover(group));
        }
        return Objects.requireNonNull(seen.get(group));
    }

    /**
     * The layout in effect once all groups are restored, found by following the fences from this group. Throws
     * {@link UnusableException} if it assigns keys to a group whose backup lacks them.
     */
    Layout requireComplete(Subject database, String group) throws IOException {
        requireNoSwitchIntoGap(database, group);
        Layout effective = newest(database, layoutIn(group, database));
        if (effective.generation() == 0) {
            return effective;
        }
        for (String home : effective.groups()) {
            String moved = "keys of database '" + database.name() + "' have moved to group " + home;
            if (!saved.contains(home) && DatabaseIds.isCreated(database.id())) {
                // It may have been deleted since. Only the catalog knows, and that is checked too.
                continue;
            }
            if (!saved.contains(home)) {
                throw new UnusableException(moved + ", which has no backup: restore a --time before the move");
            }
            if (effective.assignsMoreTo(home, layoutIn(home, database)) && !hasLeft(database, home, effective)) {
                throw new UnusableException(moved + ", whose backup ends before they arrived: restore all regions with"
                        + " --time " + Instant.ofEpochMilli(of(home).millis()));
            }
        }
        return effective;
    }

    /**
     * Whether a group lacks a database's keys because it has deleted them, or because it was removed once they had
     * moved on, and another group has taken its name. {@link SavedCatalog#requireBackups} rules out an earlier group.
     */
    private boolean hasLeft(Subject database, String group, Layout layout) throws IOException {
        Summary summary = of(group);
        return summary.dropped().get(database.id())
                || (DatabaseIds.isCreated(database.id())
                        && !summary.ownerships().containsKey(database.id())
                        && layout.fences().stream()
                                .anyMatch(fence ->
                                        fence.group().equals(group) && fence.incarnation() != summary.incarnation()));
    }

    /** Refuses to roll back a move whose target may have opened and accepted writes that its archive lacks. */
    private void requireNoSwitchIntoGap(Subject database, String group) throws IOException {
        KeyOwnership ownership = of(group).ownerships().get(database.id());
        if (ownership == null || ownership.isContested()) {
            return;
        }
        String receiver = ownership.next().receiverSince(ownership.layout()).orElse(null);
        if (receiver == null) {
            return;
        }
        String switched = "keys of database '" + database.name() + "' were being switched to group " + receiver;
        if (!saved.contains(receiver) && ownership.stage() == KeyOwnership.Stage.LEFT) {
            throw new UnusableException(
                    switched + ", which has no backup at that time: restore a --time before the move");
        }
        if (saved.contains(receiver) && of(receiver).isGoalInGap()) {
            throw new UnusableException(
                    switched + ", whose archive has a gap at that time: restore all regions with --time "
                            + Instant.ofEpochMilli(of(receiver).millis()));
        }
    }

    private Layout newest(Subject database, Layout known) throws IOException {
        // The fences name every group that took part in a move; a group that was removed since may have no backup.
        for (Layout.Fence fence : known.fences()) {
            Layout other = saved.contains(fence.group()) ? layoutIn(fence.group(), database) : known;
            if (other.generation() > known.generation()) {
                return newest(database, other);
            }
        }
        return known;
    }

    /** The layout that a restored group uses: a move that it has not completed is rolled back. */
    private Layout layoutIn(String group, Subject database) throws IOException {
        KeyOwnership ownership = of(group).ownerships().get(database.id());
        return ownership == null ? database.first() : ownership.layout();
    }
}
