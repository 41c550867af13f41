// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.move;

import io.meridian.control.controller.MoveCoordinator;
import io.meridian.control.doctor.Finding;
import io.meridian.control.doctor.Finding.Severity;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import io.meridian.metadata.Catalog;
import io.meridian.metadata.Database;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.Topology;
import io.meridian.router.route.Layouts;
import io.meridian.store.Replica;
import io.meridian.store.Store;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Checks the router's layouts against the keys that the local replicas serve. Thread-safe. */
public record LayoutCheck(
        Catalog catalog, Store store, Supplier<Topology> topology, Layouts layouts, MoveCoordinator moves) {
    static final String UNSERVED = "keys-unserved";

    /**
     * Describes a database whose clients would be routed to a group that no longer has their keys. After a restore only
     * the replicas know of moves, and the router takes a moment to learn of them.
     */
    public Optional<String> outdatedRoute(Replica replica) {
        return replica.ownerships().keySet().stream()
                .filter(id -> !moves.isMoving(id))
                .flatMap(id -> catalog.find(id).stream())
                .filter(database -> layoutIn(replica, database)
                        .filter(shown ->
                                shown.generation() > layouts.now(database).generation())
                        // Otherwise one database would keep the node from ever becoming ready.
                        .filter(shown -> shown.groups().stream().allMatch(this::exists))
                        .isPresent())
                .findFirst()
                .map(database -> "database " + database.name() + " has moved, and the node is about to follow it");
    }

    /**
     * Reports keys that no group serves, for the doctor. Only a group's leader judges it, because it cannot be lagging.
     */
    public List<Finding> findings() {
        List<Finding> found = new ArrayList<>();
        for (Database database : settledDatabases().toList()) {
            Layout effective = layouts.newestKnown(database, topology.get());
            for (String group : effective.groups()) {
                Replica replica = store.replica(group).orElse(null);
                if (!exists(group)) {
                    found.add(unserved(database, group, "which the cluster does not have"));
                } else if (replica != null
                        && replica.isLeader()
                        && replica.isServing()
                        && lacks(replica, database, effective)) {
                    KeyOwnership ownership = replica.ownerships().get(database.id());
                    found.add(
                            ownership != null && ownership.isContested()
                                    ? Contest.finding(database, ownership)
                                    : unserved(database, group, "which does not have them, or has released them"));
                }
            }
        }
        return found;
    }

    private boolean exists(String group) {
        return topology.get().findGroup(GroupId.parse(group)).isPresent();
    }

    /** The databases that are not moving. */
    private Stream<Database> settledDatabases() {
        return catalog.databases().stream().filter(database -> !moves.isMoving(database.id()));
    }

    private static Optional<Layout> layoutIn(Replica replica, Database database) {
        return Optional.ofNullable(replica.ownerships().get(database.id())).map(KeyOwnership::layout);
    }

    private static boolean lacks(Replica replica, Database database, Layout effective) {
        KeyOwnership ownership = replica.ownerships().get(database.id());
        return effective.assignsMoreTo(replica.group(), ownership == null ? database.firstLayout() : ownership.next());
    }

    private static Finding unserved(Database database, String group, String why) {
        return new Finding(
                        Severity.CRITICAL,
                        UNSERVED,
                        "keys of database " + database.name() + " belong to this group, " + why,
                        "After a failover they are recovered once all groups of the database have a "
                                + "leader. After a restore, restore all regions to the same --time, or see "
                                + "'meridian admin recover-keys'.")
                .inGroup(group);
    }
}
