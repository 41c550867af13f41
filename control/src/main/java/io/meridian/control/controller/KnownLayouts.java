// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.controller;

import io.meridian.engine.placement.Layout;
import io.meridian.metadata.Database;
import io.meridian.metadata.Topology;
import io.meridian.router.Router;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Where databases are, according to a topology and to the groups. The groups know of moves that the topology does not:
 * those from before a restore, and one that is just ending. Thread-safe.
 */
public record KnownLayouts(Router router) {
    /** The newer of a database's layouts in the topology and in the router. */
    public Layout of(Database database, Topology topology) {
        Layout stored = topology.layoutOf(database);
        Layout followed = router.layouts().now(database);
        return followed.generation() > stored.generation() ? followed : stored;
    }

    /** The ids of the databases that have taken part in a move. Costs time in proportion to their number. */
    public SortedSet<Integer> movedDatabases(Topology topology) {
        SortedSet<Integer> ids = new TreeSet<>(topology.movedDatabases());
        router.views().forEach(view -> ids.addAll(view.ownerships().keySet()));
        return ids;
    }
}
