// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.check;

import io.meridian.engine.apply.GroupState;
import io.meridian.engine.database.RestoreLock;
import io.meridian.engine.database.RestoreLock.Stage;
import io.meridian.engine.part.RestoreLocks;
import io.meridian.simulation.cluster.Invariant;
import io.meridian.simulation.plan.Clients;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Checks that a group takes no write to a database during its restore, and keeps no staged keys after it. */
final class RestoreWatch {
    // By group: the databases that were being restored after its last entry.
    private final Map<String, List<Integer>> current = new HashMap<>();
    private final Map<DurabilityWatch.Entry, List<Integer>> throughout = new HashMap<>();

    // By database and restore, and then by group.
    private final Map<String, Map<String, Stage>> stages = new HashMap<>();
    private final History history;

    RestoreWatch(History history) {
        this.history = history;
    }

    /** Records an entry that no replica has applied before. */
    void committed(DurabilityWatch.Entry entry, GroupState state) {
        RestoreLocks locks = state.parts().get(RestoreLocks.class);
        List<Integer> before = current.getOrDefault(entry.group(), List.of());
        List<Integer> after = new ArrayList<>();
        state.databases().forEach(database -> {
            requireAllPrepared(entry.group(), database, locks.of(database));
            switch (locks.of(database).stage()) {
                case LOCKED, PREPARED, LOADING -> after.add(database);
                case RESTORED, CANCELLED -> {}
            }
        });
        current.put(entry.group(), after);
        long[] visible = {0};
        state.databases().forEach(database -> visible[0] += state.size(database));
        if (locks.held().isEmpty() && visible[0] != state.size()) {
            throw Invariant.RESTORES.violated(
                    entry.group() + " keeps " + (state.size() - visible[0]) + " staged keys without a restore");
        }
        if (!before.isEmpty()) {
            throughout.put(entry, after.stream().filter(before::contains).toList());
        }
    }

    /** No group swaps its share of a backup in while another still loads its own, or after another has given up. */
    private void requireAllPrepared(String group, int database, RestoreLock lock) {
        Map<String, Stage> all = stages.computeIfAbsent(database + " " + lock.id(), _ -> new TreeMap<>());
        if (lock.id() != 0
                && all.put(group, lock.stage()) != lock.stage()
                && all.containsValue(Stage.RESTORED)
                && (all.containsValue(Stage.LOCKED) || all.containsValue(Stage.CANCELLED))
                && history.isUnbroken()) {
            throw Invariant.RESTORES.violated(
                    "the groups of database " + database + " disagree on its restore: " + all);
        }
    }

    /** Checks an acknowledged write, given its database's id and the entries that have it. */
    void acknowledged(Write write, int database, List<DurabilityWatch.Entry> entries) {
        if (write.kind() == Clients.KEYS
                && entries.stream()
                        .allMatch(entry ->
                                throughout.getOrDefault(entry, List.of()).contains(database))) {
            throw Invariant.RESTORES.violated("a group takes " + write + " during the restore of its database");
        }
    }
}
