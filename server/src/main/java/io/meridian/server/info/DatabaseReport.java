// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.info;

import io.meridian.engine.CommandException;
import io.meridian.engine.command.Session;
import io.meridian.engine.keyspace.GroupKeys;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.query.LongQueryException;
import io.meridian.engine.script.FunctionLibraries;
import io.meridian.engine.script.ScriptCache;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Statistics on the numbered databases of a client's database, from the local replicas.
 *
 * @param id the database's id; -1 for an unauthenticated client
 * @param auxiliaryBytes the memory that the database is charged for besides its keys
 */
record DatabaseReport(int id, List<Numbered> numbered, Scripts scripts, long auxiliaryBytes) {
    private static final Logger LOG = LoggerFactory.getLogger(DatabaseReport.class);

    /** Gives a standard error below 1 % of a group's keys, without delaying the event loop as a full count would. */
    private static final int SAMPLE_KEYS = 4_096;

    /** The database id of an unauthenticated client. */
    private static final int UNKNOWN = -1;

    /** The cached scripts and the functions. */
    record Scripts(int cached, long cachedBytes, int functions, int libraries, long libraryBytes) {
        private static final Scripts NONE = new Scripts(0, 0, 0, 0, 0);

        private static Scripts of(ScriptCache texts) {
            FunctionLibraries loaded = texts.libraries();
            return new Scripts(
                    texts.size(),
                    texts.memoryBytes(),
                    loaded.functions(),
                    loaded.all().size(),
                    loaded.memoryBytes());
        }
    }

    /** @param ttlMillis the sum of the TTLs of all keys that have one */
    record Numbered(
            int number, long size, long expiringSize, double ttlMillis, long partlyExpiringSize, long memoryBytes) {
        private static Numbered of(KeyspaceView keys) {
            KeyOwnership partial = keys.partialOwnership();
            if (partial != null && partial.stage() != KeyOwnership.Stage.SETTLED && keys.size() > 0) {
                try {
                    return sampled(keys);
                } catch (LongQueryException | CommandException unreadable) {
                    LOG.debug("the keys of a moving prefix are counted in both groups: {}", unreadable.toString());
                }
            }
            return of(keys, keys.size(), keys.expiringSize(), keys.fieldExpiringSize());
        }

        private static Numbered of(KeyspaceView keys, long size, long expiring, long partlyExpiring) {
            return new Numbered(
                    keys.number(),
                    size,
                    expiring,
                    (double) expiring * keys.meanTtlMillis(),
                    partlyExpiring,
                    keys.memoryBytes());
        }

        /** Counts only the served keys. Keys are in hash order, so the first ones are a random sample. */
        private static Numbered sampled(KeyspaceView keys) {
            keys.expectUnboundedWork();
            long[] counts = new long[3];
            long cursor = keys.scan(0, SAMPLE_KEYS, (key, _) -> {
                counts[0]++;
                long expiry = keys.expiryOf(key).orElse(KeyspaceView.NEVER);
                counts[1] += expiry == KeyspaceView.NEVER ? 0 : 1;
                counts[2] += keys.nextExpiryOf(key) < expiry ? 1 : 0;
                return true;
            });
            double scale = cursor == 0 ? 1 : (double) keys.size() / SAMPLE_KEYS;
            return of(
                    keys, Math.round(counts[0] * scale), Math.round(counts[1] * scale), Math.round(counts[2] * scale));
        }

        private Numbered plus(Numbered other) {
            return new Numbered(
                    number,
                    size + other.size,
                    expiringSize + other.expiringSize,
                    ttlMillis + other.ttlMillis,
                    partlyExpiringSize + other.partlyExpiringSize,
                    memoryBytes + other.memoryBytes);
        }

        private String line() {
            return "db" + number + ":keys=" + size + ",expires=" + expiringSize + ",avg_ttl="
                    + (long) (ttlMillis / Math.max(1, expiringSize)) + ",subexpiry=" + partlyExpiringSize;
        }
    }

    static DatabaseReport of(Session client) {
        Map<Integer, Numbered> all = new TreeMap<>();
        Scripts[] scripts = {Scripts.NONE};
        long[] auxiliaryBytes = {0};

        client.readCounters(view -> {
            scripts[0] = Scripts.of(view.scripts());
            auxiliaryBytes[0] += view.auxiliaryBytes() + view.hiddenBytes();
            for (int number = 0; number < GroupKeys.NUMBERS; number++) {
                all.merge(number, Numbered.of(view.numbered(number)), Numbered::plus);
            }
        });
        return new DatabaseReport(idOf(client), List.copyOf(all.values()), scripts[0], auxiliaryBytes[0]);
    }

    /** The id of a client's database; -1 if the client is unauthenticated. */
    static int idOf(Session client) {
        return client.login().isAuthenticated() ? client.client().databaseId() : UNKNOWN;
    }

    long size() {
        return numbered.stream().mapToLong(Numbered::size).sum();
    }

    long memoryBytes() {
        return numbered.stream().mapToLong(Numbered::memoryBytes).sum() + auxiliaryBytes;
    }

    /** INFO's Keyspace section: one line per non-empty numbered database. */
    List<String> lines() {
        return numbered.stream()
                .filter(keys -> keys.size() > 0)
                .map(Numbered::line)
                .toList();
    }
}
