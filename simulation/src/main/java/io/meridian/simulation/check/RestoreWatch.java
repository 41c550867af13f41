// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.check;

import io.meridian.engine.apply.GroupState;
import io.meridian.engine.part.RestoreLocks;
import io.meridian.simulation.cluster.Invariant;
import io.meridian.simulation.plan.Clients;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Checks that a group takes no write to a database from the first step of its restore to the last. */
final class RestoreWatch {
    // By group: the databases that were being restored after its last entry.
    private final Map<String, List<Integer>> current = new HashMap<>();
    private final Map<DurabilityWatch.Entry, List<Integer>> throughout = new HashMap<>();

    /** Records an entry that no replica has applied before. */
    void committed(DurabilityWatch.Entry entry, GroupState state) {
        RestoreLocks locks = state.parts().get(RestoreLocks.class);
        List<Integer> before = current.getOrDefault(entry.group(), List.of());
        List<Integer> after = new ArrayList<>();
        state.databases().forEach(database -> {
            switch (locks.of(database).stage()) {
                case LOCKED, PREPARED, LOADING -> after.add(database);
                case RESTORED, CANCELLED -> {}
            }
        });
        current.put(entry.group(), after);
        if (!before.isEmpty()) {
            throughout.put(entry, after.stream().filter(before::contains).toList());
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
