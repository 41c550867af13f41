// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.stats;

import io.meridian.engine.command.Blocking;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Family;
import io.meridian.engine.notify.Effects.Name;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/** The keys on which this node's clients are blocked. Safe for any thread. */
public final class BlockedKeys {
    private final KeyCounts all = new KeyCounts();
    private final KeyCounts untilDeleted = new KeyCounts();
    // By database.
    private final ConcurrentMap<Integer, Integer> withTimeout = new ConcurrentHashMap<>();

    /** Counts a blocked command until the returned action is run. */
    public Runnable add(int database, int number, Command command, Blocking blocking) {
        // Copy the keys: the map keeps the first client's instance for as long as any client waits.
        List<Name> keys = blocking.keys().stream()
                .map(key -> new Name(database, number, key.copy()))
                .toList();
        // XREADGROUP fails when its stream is deleted, while other commands keep waiting.
        boolean needsKey = command instanceof Command.Write && command.spec().family() == Family.STREAM;
        List<Name> needed = needsKey ? keys : List.of();
        int timeouts = blocking.timeoutMillis() > 0 ? 1 : 0;
        keys.forEach(all::add);
        needed.forEach(untilDeleted::add);
        countTimeouts(database, timeouts);
        return () -> {
            keys.forEach(all::remove);
            needed.forEach(untilDeleted::remove);
            countTimeouts(database, -timeouts);
        };
    }

    private void countTimeouts(int database, int delta) {
        if (delta != 0) {
            withTimeout.merge(database, delta, (count, _) -> count + delta == 0 ? null : count + delta);
        }
    }

    public long keys(int database) {
        return all.distinct(database);
    }

    /** The number of {@link #keys} whose deletion unblocks a client. */
    public long keysUntilDeleted(int database) {
        return untilDeleted.distinct(database);
    }

    /** The number of a database's clients that are blocked with a timeout. */
    public int clientsWithTimeout(int database) {
        return withTimeout.getOrDefault(database, 0);
    }
}
