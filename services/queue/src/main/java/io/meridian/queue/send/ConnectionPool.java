// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.send;

import io.meridian.queue.destination.Destination;
import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The idle connections of one event loop. Databases never share a connection. */
final class ConnectionPool {
    /**
     * Limit (dispatcher): Idle connections | {PER_DATABASE_MAX} per database, {TOTAL_MAX} per event loop;
     * {SenderSettings.IDLE_MILLIS}, or less if {@code Keep-Alive} says so; none is reused after
     * {Connection.LIFETIME_NANOS} | Closed
     */
    static final int PER_DATABASE_MAX = 256;

    static final int TOTAL_MAX = 1_024;

    private static final long SWEEP_MILLIS = 1_000;

    /** The requests that may use the same connections. */
    record Key(String database, boolean isTls, String host, int port) {
        static Key of(String database, Destination destination) {
            return new Key(
                    database, destination.url().isTls(), destination.url().host(), destination.port());
        }
    }

    private final EventLoop thread;
    private final Map<Key, Deque<Connection>> byKey = new HashMap<>();
    private final SequencedSet<Connection> byAge = new LinkedHashSet<>();
    private final Map<String, Integer> countByDatabase = new HashMap<>();
    private boolean isSweepScheduled;

    ConnectionPool(EventLoop thread) {
        this.thread = thread;
    }

    /** Takes the most recently used connection, which is the least likely to be stale, and lets the others expire. */
    @Nullable
    Connection take(Key key) {
        for (Deque<Connection> idle = byKey.get(key); idle != null && !idle.isEmpty(); ) {
            Connection connection = idle.getLast();
            remove(connection);
            if (connection.isUsable()) {
                return connection;
            }
            connection.close();
        }
        return null;
    }

    void put(Connection connection) {
        Key key = connection.key();
        if (!connection.isUsable() || countByDatabase.getOrDefault(key.database, 0) >= PER_DATABASE_MAX) {
            connection.close();
            return;
        }
        if (byAge.size() >= TOTAL_MAX) {
            byAge.getFirst().close();
        }
        byKey.computeIfAbsent(key, _ -> new ArrayDeque<>()).addLast(connection);
        byAge.add(connection);
        countByDatabase.merge(key.database, 1, Integer::sum);
        scheduleSweep();
    }

    /** Does nothing if the connection is not idle. */
    void remove(Connection connection) {
        if (byAge.remove(connection)) {
            byKey.computeIfPresent(connection.key(), (_, idle) -> {
                idle.removeLastOccurrence(connection);
                return idle.isEmpty() ? null : idle;
            });
            countByDatabase.computeIfPresent(connection.key().database, (_, count) -> count == 1 ? null : count - 1);
        }
    }

    private void scheduleSweep() {
        if (!isSweepScheduled && !byAge.isEmpty()) {
            isSweepScheduled = true;
            var _ = thread.schedule(this::sweep, SWEEP_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void sweep() {
        isSweepScheduled = false;
        List<Connection> expired =
                byAge.stream().filter(connection -> !connection.isUsable()).toList();
        expired.forEach(Connection::close);
        scheduleSweep();
    }
}
