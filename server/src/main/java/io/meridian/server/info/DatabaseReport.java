// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.info;

import io.meridian.engine.command.DatabaseCounts;
import io.meridian.engine.command.Session;
import java.util.List;

/**
 * The sizes of a client's database.
 *
 * @param id the database's id; -1 for an unauthenticated client
 */
record DatabaseReport(int id, DatabaseCounts counts) {
    /** The database id of an unauthenticated client. */
    private static final int UNKNOWN = -1;

    /** Stands in a section of INFO for the fields that show the sizes, while those are unknown. */
    static final String UNAVAILABLE = "sizes_unavailable:1";

    static DatabaseReport of(Session client, DatabaseCounts counts) {
        return new DatabaseReport(idOf(client), counts);
    }

    /** The id of a client's database; -1 if the client is unauthenticated. */
    static int idOf(Session client) {
        return client.login().isAuthenticated() ? client.client().databaseId() : UNKNOWN;
    }

    DatabaseCounts.Scripts scripts() {
        return counts.scripts();
    }

    long size() {
        return counts.numbered().stream()
                .mapToLong(DatabaseCounts.Numbered::size)
                .sum();
    }

    long memoryBytes() {
        return counts.numbered().stream()
                        .mapToLong(DatabaseCounts.Numbered::memoryBytes)
                        .sum()
                + counts.auxiliaryBytes();
    }

    /** INFO's Keyspace section: one line per non-empty numbered database. */
    List<String> lines() {
        return counts.numbered().stream()
                .filter(keys -> keys.size() > 0)
                .map(keys -> "db" + keys.number() + ":keys=" + keys.size() + ",expires=" + keys.expiringSize()
                        + ",avg_ttl=" + keys.meanTtlMillis() + ",subexpiry=" + keys.partlyExpiringSize())
                .toList();
    }
}
