// SPDX-License-Identifier: Apache-2.0
package io.meridian.router;

import io.meridian.engine.command.Clients;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The clients that use the same database as one of them.
 *
 * @param open all clients of this node, by their ids
 * @param pauses those of all databases
 */
record ClientsBeside(RouterSession one, Map<Long, RouterSession> open, Pauses pauses) implements Clients {
    @Override
    public List<RouterSession> all() {
        return open.values().stream()
                .filter(other -> one.row().isBeside(other.row()))
                .toList();
    }

    @Override
    public Optional<RouterSession> find(long id) {
        return Optional.ofNullable(open.get(id)).filter(other -> one.row().isBeside(other.row()));
    }

    @Override
    public boolean kill(long id) {
        Optional<RouterSession> session = find(id);
        session.ifPresent(RouterSession::kill);
        return session.isPresent();
    }

    @Override
    public boolean unblock(long id, boolean withError) {
        return find(id).filter(session -> session.unblock(withError)).isPresent();
    }

    @Override
    public void pause(long millis, boolean onlyWrites) {
        pauses.begin(one.databaseId(), millis, onlyWrites, one.lane());
    }

    @Override
    public void unpause() {
        pauses.end(one.databaseId());
    }
}
