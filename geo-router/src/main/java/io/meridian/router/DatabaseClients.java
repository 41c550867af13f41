// SPDX-License-Identifier: Apache-2.0
package io.meridian.router;

import io.meridian.engine.command.NodeClients;
import io.meridian.router.common.ClientState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The clients of one database on this node.
 *
 * @param open the clients by id; some may just be switching to or from the database
 */
record DatabaseClients(int database, Map<Long, RouterSession> open, KilledClients killed) implements NodeClients {
    @Override
    public List<RouterSession> all() {
        return open.values().stream().filter(this::includes).toList();
    }

    @Override
    public Optional<RouterSession> find(long id) {
        return Optional.ofNullable(open.get(id)).filter(this::includes);
    }

    private boolean includes(RouterSession session) {
        return database != ClientState.NO_DATABASE && session.clientState().databaseId() == database;
    }

    @Override
    public boolean kill(long id) {
        Optional<RouterSession> session = find(id);
        session.ifPresent(victim -> killed.kill(victim, database));
        return session.isPresent();
    }

    @Override
    public CompletableFuture<Void> whenKilledAreDrained() {
        return killed.whenDrained(database);
    }

    @Override
    public boolean unblock(long id, boolean withError) {
        return find(id).filter(session -> session.unblock(withError)).isPresent();
    }
}
