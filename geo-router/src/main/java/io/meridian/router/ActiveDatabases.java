// SPDX-License-Identifier: Apache-2.0
package io.meridian.router;

import io.meridian.engine.entry.GroupView;
import io.meridian.metadata.Catalog;
import io.meridian.metadata.Database;
import io.meridian.router.acl.ActiveUsers;
import io.meridian.router.acl.UsersFromLeader;
import io.meridian.router.quota.Metering;
import io.meridian.router.route.GroupRoute;
import io.meridian.router.route.Layouts;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Keeps the router's per-database state in step with the catalog, with the layouts, and with which databases are in use
 * (ADR 0077). Safe for any thread.
 *
 * <p>The removal of a database only disconnects its clients. Its state is released later, like that of any idle
 * database, so a session never finds it missing.
 */
final class ActiveDatabases implements Layouts.Listener {
    private final NodeParts node;
    private final Catalog catalog;
    private final ActiveUsers users;
    private final Sessions sessions;
    private final Metering metering;
    private final UsersFromLeader usersFromLeader;
    private final Set<Integer> preloaded;

    ActiveDatabases(NodeParts node, Metering metering, UsersFromLeader usersFromLeader) {
        this.node = node;
        this.catalog = node.credentials().catalog();
        this.users = node.credentials().users();
        this.sessions = node.sessions();
        this.metering = metering;
        this.usersFromLeader = usersFromLeader;
        this.preloaded = catalog.preloaded().stream().map(Database::id).collect(Collectors.toUnmodifiableSet());
    }

    /** Starts to follow the catalog, and activates the preloaded databases. */
    void start() {
        node.layouts().listen(this);
        users.attach(node.layouts()::activate, sessions::usersChanged);
        node.credentials().attach(node.routeTable()::views);
        catalog.onChange(this::changed);
        catalog.preloaded().forEach(node.layouts()::activate);
    }

    private void changed(Catalog.Change change) {
        int id = change.id();
        // The quota comes first, because the sessions that are checked again resume their commands.
        node.quotas().update(id);
        users.redefine(id);
        if (change.after().isEmpty()) {
            sessions.disconnect(id);
            metering.removed(id);
            forget(id);
        }
    }

    /** Forgets what outlives a release. */
    private void forget(int database) {
        sessions.rules().forget(database);
        node.aclLog().forget(database);
        node.counters().forget(database);
        node.tracking().remoteClients().forget(database);
        node.pubSub().reports().forget(database);
        node.quotas().forget(database);
        node.traffic().forget(database);
    }

    @Override
    public boolean isInUse(int database) {
        return sessions.hasAny(database)
                || (catalog.find(database).isPresent()
                        && (preloaded.contains(database) || metering.isPending(database)));
    }

    @Override
    public void released(int database) {
        users.release(database);
        metering.release(database);
        node.quotas().release(database);
        node.traffic().release(database);
        if (catalog.find(database).isEmpty()) {
            // Its last clients may have recorded more after the removal. Not on this thread, which holds the layouts.
            node.context().environment().runInBackground(() -> forget(database));
        }
    }

    @Override
    public void mainGroupChanged(Database database, GroupRoute main, boolean hasMoved) {
        users.follow(database, main.view(), hasMoved);
        if (!preloaded.contains(database.id())) {
            usersFromLeader.fetchFirst(database.id(), main);
        }
    }

    @Override
    public void mainReplicaChanged(Database database, GroupView main, boolean hasMoved) {
        users.follow(database, main, hasMoved);
        users.invalidate(database.id());
        sessions.usersChanged(database.id());
    }

    @Override
    public void routesChanged(int database) {
        sessions.moved(database);
    }

    @Override
    public void awaitDrained(int database, long millis) throws InterruptedException {
        var _ = sessions.awaitDrained(database, millis);
    }
}
