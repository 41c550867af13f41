// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.node;

import io.meridian.engine.command.Session;
import io.meridian.engine.keyspace.GroupKeys;
import io.meridian.engine.keyspace.KeyspaceView;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The numbered databases of one client's own database, as this node's replica shows them.
 *
 * @param id the database's id, -1 for a client that is not let in
 */
record DatabaseReport(int id, List<Numbered> numbered, int functions, int libraries) {
    /** Stands for no database, for a client that is not let in. */
    private static final int UNKNOWN = -1;

    record Numbered(int number, long size, long expiringSize, long partlyExpiringSize, long memoryBytes) {
        private Numbered plus(Numbered other) {
            return new Numbered(
                    number,
                    size + other.size,
                    expiringSize + other.expiringSize,
                    partlyExpiringSize + other.partlyExpiringSize,
                    memoryBytes + other.memoryBytes);
        }

        private String line() {
            return "db" + number + ":keys=" + size + ",expires=" + expiringSize + ",avg_ttl=0,subexpiry="
                    + partlyExpiringSize;
        }
    }

    static DatabaseReport of(Session client) {
        Map<Integer, Numbered> all = new TreeMap<>();
        int[] loaded = new int[2];

        client.look(view -> {
            loaded[0] = view.scripts().libraries().functions();
            loaded[1] = view.scripts().libraries().all().size();
            for (int number = 0; number < GroupKeys.NUMBERS; number++) {
                KeyspaceView keys = view.numbered(number);
                all.merge(
                        number,
                        new Numbered(
                                number,
                                keys.size(),
                                keys.expiringSize(),
                                keys.partlyExpiringSize(),
                                keys.memoryBytes()),
                        Numbered::plus);
            }
        });
        return new DatabaseReport(
                client.login().isAuthenticated() ? client.client().databaseId() : UNKNOWN,
                List.copyOf(all.values()),
                loaded[0],
                loaded[1]);
    }

    long size() {
        return numbered.stream().mapToLong(Numbered::size).sum();
    }

    long memoryBytes() {
        return numbered.stream().mapToLong(Numbered::memoryBytes).sum();
    }

    /** INFO's section Keyspace: a line for each numbered database that has keys. */
    List<String> lines() {
        return numbered.stream()
                .filter(keys -> keys.size() > 0)
                .map(Numbered::line)
                .toList();
    }
}
