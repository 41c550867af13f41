// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.cache;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** The databases that have links, by id. Safe for any thread. */
final class Databases {
    /** A tenant can make up any number of credentials, such as {@code user+bounded.1} and {@code user+bounded.2}. */
    static final int LINKS_MAX = 128;

    private final Map<Integer, DatabaseShare> shares = new ConcurrentHashMap<>();

    /** Creates the state of a database's new link; empty if the database has too many. */
    synchronized Optional<LinkState> join(int databaseId, Function<DatabaseShare, LinkState> create) {
        DatabaseShare share = shares.computeIfAbsent(databaseId, _ -> new DatabaseShare());
        if (share.links().size() >= LINKS_MAX) {
            return Optional.empty();
        }
        LinkState link = create.apply(share);
        share.links().add(link);
        return Optional.of(link);
    }

    synchronized void leave(int databaseId, LinkState link) {
        shares.computeIfPresent(databaseId, (_, share) -> {
            share.links().remove(link);
            return share.links().isEmpty() ? null : share;
        });
    }

    /** Invalidates a write's keys for all credentials of a database. */
    void wrote(int databaseId, WrittenKeys keys) {
        DatabaseShare share = shares.get(databaseId);
        if (share != null) {
            share.links().forEach(keys::invalidateIn);
        }
    }

    boolean areSeveral() {
        return shares.size() > 1;
    }
}
