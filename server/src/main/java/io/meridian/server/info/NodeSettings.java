// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.info;

import static io.meridian.server.info.ValueSyntax.bytes;
import static io.meridian.server.info.ValueSyntax.number;
import static io.meridian.server.info.ValueSyntax.oneOf;
import static io.meridian.server.info.ValueSyntax.yesOrNo;

import io.meridian.engine.Reply;
import io.meridian.engine.command.Session;
import io.meridian.engine.eviction.EvictionPolicy;
import io.meridian.engine.keyspace.GroupKeys;
import io.meridian.engine.value.StringValue;
import io.meridian.router.Sessions;
import io.meridian.router.stats.SlowLog;
import io.meridian.server.config.NodeConfig;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The settings of CONFIG GET and CONFIG SET, by their Redis names. Thread-safe.
 *
 * <p>A node serves many tenants. A client's change therefore applies only to its own database, on this node, until the
 * node stops. A setting with wider effect can be changed only if the file has a single database, never by the client of
 * a managed one, and beside managed ones only as far as it leaves them alone.
 */
final class NodeSettings {
    private static final long MAX = Long.MAX_VALUE;
    private static final int INT_MAX = Integer.MAX_VALUE;
    private static final int CONNECTIONS_MAX = 1_000_000;
    private static final String[] POLICIES = Arrays.stream(EvictionPolicy.values())
            .map(EvictionPolicy::configName)
            .toArray(String[]::new);
    private static final String OUTPUT_LIMITS = "normal 0 0 0 slave 268435456 67108864 60 pubsub 33554432 8388608 60";

    private final LiveLimits limits;
    private final Map<String, Row> rows = new TreeMap<>();
    // Redis' alternative names for settings.
    private final Map<String, String> aliases = new TreeMap<>();
    private final Map<Integer, Map<String, String>> overridesByDatabase = new ConcurrentHashMap<>();

    /** How one setting is read and changed at run time. */
    private interface Row {
        String value(Session session);

        /**
         * Validates a new value, and returns the action that applies it.
         *
         * @throws IllegalArgumentException with the reason why it cannot be set
         */
        Runnable change(Session session, String to);
    }

    /** An immutable setting; setting it to its current value is allowed. */
    private record Fixed(String value) implements Row {
        @Override
        public String value(Session session) {
            return value;
        }

        @Override
        public Runnable change(Session session, String to) {
            if (!to.equals(value)) {
                throw new IllegalArgumentException("can't set immutable config");
            }
            return () -> {};
        }
    }

    /** A setting that is always empty, because another mechanism replaces it. */
    private record Replaced(String where) implements Row {
        @Override
        public String value(Session session) {
            return "";
        }

        @Override
        public Runnable change(Session session, String to) {
            if (!to.isEmpty()) {
                throw new IllegalArgumentException(where);
            }
            return () -> {};
        }
    }

    /** A setting that accepts any valid value but ignores it: clients can only ask for less than they get anyway. */
    private record Ignored(String value, ValueSyntax syntax) implements Row {
        @Override
        public String value(Session session) {
            return value;
        }

        @Override
        public Runnable change(Session session, String to) {
            var _ = syntax.read(to, value);
            return () -> {};
        }
    }

    /** A per-database setting; most have no effect here and are only stored. */
    private final class PerDatabase implements Row {
        private final String name;
        private final String initial;
        private final ValueSyntax syntax;
        private final BiConsumer<Integer, String> effect;

        PerDatabase(String name, String initial, ValueSyntax syntax, BiConsumer<Integer, String> effect) {
            this.name = name;
            this.initial = initial;
            this.syntax = syntax;
            this.effect = effect;
        }

        @Override
        public String value(Session session) {
            return overridesByDatabase
                    .getOrDefault(session.client().databaseId(), Map.of())
                    .getOrDefault(name, initial);
        }

        @Override
        public Runnable change(Session session, String to) {
            if (to.length() > ValueSyntax.LENGTH_MAX) {
                throw new IllegalArgumentException("argument is too long");
            }
            String value = syntax.read(to, value(session));
            return () -> {
                overrides(session).put(name, value);
                effect.accept(session.client().databaseId(), value);
            };
        }
    }

    /** A setting that applies to all clients of the node. */
    private record NodeWide(
            BiPredicate<Integer, String> mayChange,
            Function<Session, Object> now,
            ValueSyntax syntax,
            Consumer<String> change)
            implements Row {
        @Override
        public String value(Session session) {
            return now.apply(session).toString();
        }

        @Override
        public Runnable change(Session session, String to) {
            String value = syntax.read(to, value(session));
            if (value.equals(value(session))) {
                return () -> {};
            }
            if (!mayChange.test(session.client().databaseId(), value)) {
                throw new IllegalArgumentException(
                        "it applies to all databases of this node, so the operator must set it in "
                                + "the configuration");
            }
            return () -> change.accept(value);
        }
    }

    /** A setting that a managed database has in its record. */
    private record InRecord(LiveLimits limits, Row row) implements Row {
        @Override
        public String value(Session session) {
            return row.value(session);
        }

        @Override
        public Runnable change(Session session, String to) {
            if (limits.isManaged(session.client().databaseId()) && !to.equalsIgnoreCase(value(session))) {
                throw new IllegalArgumentException("this database's limits are changed through the management API");
            }
            return row.change(session, to);
        }
    }

    /** @param sessions the node's sessions, which exist by the time of the first request */
    NodeSettings(NodeConfig config, LiveLimits limits, SlowLog slow, Supplier<Sessions> sessions) {
        this.limits = limits;
        IntPredicate isOnlyConfigured = database -> config.databases().all().size() == 1 && !limits.isManaged(database);
        rows.put(
                "maxmemory",
                new InRecord(
                        limits,
                        new NodeWide(
                                (database, bytes) -> isOnlyConfigured.test(database) && !raisesSharedMemory(bytes),
                                session -> limits.memoryOf(session.client().databaseId())
                                        .bytesMax(),
                                bytes(0, limits.memoryBytesMax()),
                                bytes -> limits.memoryBytes(Long.parseLong(bytes)))));
        rows.put(
                "maxmemory-policy",
                new InRecord(
                        limits,
                        new NodeWide(
                                (database, _) -> isOnlyConfigured.test(database),
                                session -> limits.memoryOf(session.client().databaseId())
                                        .policy()
                                        .configName(),
                                oneOf(POLICIES),
                                word -> limits.changeMemory(now -> now.withPolicy(EvictionPolicy.of(word))))));
        rows.put(
                "maxclients",
                new NodeWide(
                        (database, _) -> isOnlyConfigured.test(database) && !limits.hasManaged(),
                        _ -> limits.connections(),
                        number(1, CONNECTIONS_MAX),
                        count -> limits.connections(Integer.parseInt(count))));
        rows.put("requirepass", new Replaced("use ACL SETUSER default resetpass >PASSWORD instead"));
        fixed("bind", config.listen().resp().host());
        fixed("cluster-enabled", "no");
        fixed("databases", GroupKeys.NUMBERS);
        fixed("port", config.listen().resp().port());
        ignored("appendfsync", "always", oneOf("everysec", "always", "no"));
        ignored("appendonly", "yes", yesOrNo());
        ignored("protected-mode", "no", yesOrNo());
        ignored(
                "proto-max-bulk-len",
                Math.min(config.limits().requestBytes(), StringValue.BYTES_MAX),
                bytes(1 << 20, MAX));
        perDatabase(
                "notify-keyspace-events",
                "AKE",
                ValueSyntax.events(),
                (database, kinds) -> sessions.get().setNotificationFilter(database, kinds));
        perDatabase(
                "timeout",
                "0",
                number(0, INT_MAX),
                (database, seconds) -> sessions.get().idleSecondsMax(database, Integer.parseInt(seconds)));
        nodeWide("latency-monitor-threshold", slow::eventMillis, 0, number(0, MAX), slow::eventMillis);
        nodeWide(
                "slowlog-log-slower-than",
                slow::slowerThanMicros,
                SlowLog.DEFAULT_MICROS,
                number(-1, MAX),
                slow::slowerThanMicros);
        nodeWide("slowlog-max-len", slow::lengthMax, SlowLog.DEFAULT_LENGTH, number(0, MAX), slow::lengthMax);
        storedOnly();
        aliases();
    }

    private boolean raisesSharedMemory(String bytes) {
        return limits.hasManaged() && Long.parseLong(bytes) > limits.memoryBytes();
    }

    /** Adds settings that have no effect here, so that programs that set them can read them back. */
    private void storedOnly() {
        encodings();
        memory();
        disk();
        replication();
        perDatabase("acllog-max-len", "128", number(0, MAX));
        perDatabase("active-expire-effort", "1", number(1, 10));
        perDatabase("busy-reply-threshold", "5000", number(0, MAX));
        perDatabase("client-output-buffer-limit", OUTPUT_LIMITS, ValueSyntax.outputLimits());
        perDatabase("client-query-buffer-limit", "1073741824", bytes(1 << 20, MAX));
        perDatabase("crash-log-enabled", "yes", yesOrNo());
        perDatabase("crash-memcheck-enabled", "yes", yesOrNo());
        perDatabase("dynamic-hz", "yes", yesOrNo());
        perDatabase("hide-user-data-from-log", "no", yesOrNo());
        perDatabase("hz", "10", ValueSyntax.frequency());
        perDatabase("latency-tracking", "yes", yesOrNo());
        perDatabase("latency-tracking-info-percentiles", "50 99 99.9", ValueSyntax.percentiles());
        perDatabase("loglevel", "notice", oneOf("debug", "verbose", "notice", "warning", "nothing"));
        perDatabase("oom-score-adj", "no", oneOf("no", "yes", "relative", "absolute"));
        perDatabase("propagation-error-behavior", "ignore", oneOf("ignore", "panic", "panic-on-replicas"));
        perDatabase("sanitize-dump-payload", "no", oneOf("no", "yes", "clients"));
        perDatabase("shutdown-timeout", "10", number(0, INT_MAX));
        perDatabase("tcp-keepalive", "300", number(0, INT_MAX));
        perDatabase("tracking-table-max-keys", "1000000", number(0, MAX));
    }

    /** Adds Redis' encoding thresholds, which have no effect: values choose their own encoding here. */
    private void encodings() {
        perDatabase("hash-max-listpack-entries", "512", number(0, MAX));
        perDatabase("hash-max-listpack-value", "64", bytes(0, MAX));
        perDatabase("hll-sparse-max-bytes", "3000", bytes(0, MAX));
        perDatabase("list-compress-depth", "0", number(0, INT_MAX));
        perDatabase("list-max-listpack-size", "-2", number(Integer.MIN_VALUE, INT_MAX));
        perDatabase("set-max-intset-entries", "512", number(0, MAX));
        perDatabase("set-max-listpack-entries", "128", number(0, MAX));
        perDatabase("set-max-listpack-value", "64", number(0, MAX));
        perDatabase("stream-node-max-bytes", "4096", bytes(0, MAX));
        perDatabase("stream-node-max-entries", "100", number(0, MAX));
        perDatabase("zset-max-listpack-entries", "128", number(0, MAX));
        perDatabase("zset-max-listpack-value", "64", bytes(0, MAX));
    }

    private void memory() {
        perDatabase("active-defrag-cycle-max", "25", number(1, 99));
        perDatabase("active-defrag-cycle-min", "1", number(1, 99));
        perDatabase("active-defrag-ignore-bytes", "104857600", bytes(1, MAX));
        perDatabase("active-defrag-max-scan-fields", "1000", number(1, MAX));
        perDatabase("active-defrag-threshold-lower", "10", number(0, 1000));
        perDatabase("active-defrag-threshold-upper", "100", number(0, 1000));
        perDatabase("activedefrag", "no", yesOrNo());
        perDatabase("activerehashing", "yes", yesOrNo());
        perDatabase("jemalloc-bg-thread", "yes", yesOrNo());
        perDatabase("lazyfree-lazy-eviction", "no", yesOrNo());
        perDatabase("lazyfree-lazy-expire", "no", yesOrNo());
        perDatabase("lazyfree-lazy-server-del", "no", yesOrNo());
        perDatabase("lazyfree-lazy-user-del", "no", yesOrNo());
        perDatabase("lazyfree-lazy-user-flush", "no", yesOrNo());
        perDatabase("lfu-decay-time", "1", number(0, INT_MAX));
        perDatabase("lfu-log-factor", "10", number(0, INT_MAX));
        perDatabase("maxmemory-clients", "0", ValueSyntax.bytesOrPercent());
        perDatabase("maxmemory-eviction-tenacity", "10", number(0, 100));
        perDatabase("maxmemory-samples", "5", number(1, 64));
    }

    /**
     * Persistence settings have no effect: acknowledged writes are on a majority's disks, and snapshots are automatic.
     */
    private void disk() {
        perDatabase("aof-load-truncated", "yes", yesOrNo());
        perDatabase("aof-rewrite-incremental-fsync", "yes", yesOrNo());
        perDatabase("aof-timestamp-enabled", "no", yesOrNo());
        perDatabase("aof-use-rdb-preamble", "yes", yesOrNo());
        perDatabase("auto-aof-rewrite-min-size", "67108864", bytes(0, MAX));
        perDatabase("auto-aof-rewrite-percentage", "100", number(0, INT_MAX));
        perDatabase("no-appendfsync-on-rewrite", "no", yesOrNo());
        perDatabase("rdb-del-sync-files", "no", yesOrNo());
        perDatabase("rdb-save-incremental-fsync", "yes", yesOrNo());
        perDatabase("rdbcompression", "yes", yesOrNo());
        perDatabase("save", "", ValueSyntax.savePoints());
        perDatabase("stop-writes-on-bgsave-error", "yes", yesOrNo());
    }

    private void replication() {
        perDatabase("min-replicas-max-lag", "10", number(0, INT_MAX));
        perDatabase("min-replicas-to-write", "0", number(0, INT_MAX));
        perDatabase("repl-backlog-size", "1048576", bytes(1, MAX));
        perDatabase("repl-backlog-ttl", "3600", number(0, MAX));
        perDatabase("repl-disable-tcp-nodelay", "no", yesOrNo());
        perDatabase("repl-diskless-load", "disabled", oneOf("disabled", "on-empty-db", "swapdb"));
        perDatabase("repl-diskless-sync", "yes", yesOrNo());
        perDatabase("repl-diskless-sync-delay", "5", number(0, INT_MAX));
        perDatabase("repl-diskless-sync-max-replicas", "0", number(0, INT_MAX));
        perDatabase("repl-ping-replica-period", "10", number(1, INT_MAX));
        perDatabase("repl-timeout", "60", number(1, INT_MAX));
        perDatabase("replica-ignore-disk-write-errors", "no", yesOrNo());
        perDatabase("replica-ignore-maxmemory", "yes", yesOrNo());
        perDatabase("replica-lazy-flush", "no", yesOrNo());
        perDatabase("replica-priority", "100", number(0, INT_MAX));
        perDatabase("replica-read-only", "yes", yesOrNo());
        perDatabase("replica-serve-stale-data", "yes", yesOrNo());
    }

    private void aliases() {
        aliases.put("hash-max-ziplist-entries", "hash-max-listpack-entries");
        aliases.put("hash-max-ziplist-value", "hash-max-listpack-value");
        aliases.put("list-max-ziplist-size", "list-max-listpack-size");
        aliases.put("lua-time-limit", "busy-reply-threshold");
        aliases.put("min-slaves-max-lag", "min-replicas-max-lag");
        aliases.put("min-slaves-to-write", "min-replicas-to-write");
        aliases.put("repl-ping-slave-period", "repl-ping-replica-period");
        aliases.put("slave-ignore-maxmemory", "replica-ignore-maxmemory");
        aliases.put("slave-lazy-flush", "replica-lazy-flush");
        aliases.put("slave-priority", "replica-priority");
        aliases.put("slave-read-only", "replica-read-only");
        aliases.put("slave-serve-stale-data", "replica-serve-stale-data");
        aliases.put("zset-max-ziplist-entries", "zset-max-listpack-entries");
        aliases.put("zset-max-ziplist-value", "zset-max-listpack-value");
    }

    private void fixed(String name, Object value) {
        rows.put(name, new Fixed(value.toString()));
    }

    private void ignored(String name, Object value, ValueSyntax syntax) {
        rows.put(name, new Ignored(value.toString(), syntax));
    }

    /** Adds a setting of the diagnostics that all configured databases share. Managed ones have a fixed value. */
    private void nodeWide(String name, LongSupplier now, long ofManaged, ValueSyntax syntax, LongConsumer change) {
        rows.put(
                name,
                new NodeWide(
                        (database, _) -> !limits.isManaged(database),
                        session -> limits.isManaged(session.client().databaseId()) ? ofManaged : now.getAsLong(),
                        syntax,
                        value -> change.accept(Long.parseLong(value))));
    }

    private void perDatabase(String name, String initial, ValueSyntax syntax) {
        perDatabase(name, initial, syntax, (_, _) -> {});
    }

    private void perDatabase(String name, String initial, ValueSyntax syntax, BiConsumer<Integer, String> effect) {
        rows.put(name, new PerDatabase(name, initial, syntax, effect));
    }

    /** The settings that clients of the session's database have changed. */
    private Map<String, String> overrides(Session session) {
        return overridesByDatabase.computeIfAbsent(session.client().databaseId(), _ -> new ConcurrentHashMap<>());
    }

    /** Forgets the settings of a database that was removed. */
    void forget(int database) {
        overridesByDatabase.remove(database);
    }

    private Row row(String name) {
        return Objects.requireNonNull(rows.get(aliases.getOrDefault(name, name)), name);
    }

    /** All settings as a session's database sees them, sorted by name. */
    Map<String, String> values(Session session) {
        Map<String, String> values = new TreeMap<>();
        rows.forEach((name, row) -> values.put(name, row.value(session)));
        aliases.keySet().forEach(name -> values.put(name, row(name).value(session)));
        if (limits.isManaged(session.client().databaseId())) {
            // The node's internal address.
            values.remove("bind");
        }
        return values;
    }

    /** Applies all of these changes or none. The names must be known settings. */
    Reply change(Session session, Map<String, String> to) {
        List<Runnable> changes = new ArrayList<>();
        Set<String> named = new TreeSet<>();
        for (Map.Entry<String, String> one : to.entrySet()) {
            try {
                if (!named.add(aliases.getOrDefault(one.getKey(), one.getKey()))) {
                    throw new IllegalArgumentException("duplicate parameter");
                }
                changes.add(row(one.getKey()).change(session, one.getValue()));
            } catch (IllegalArgumentException refused) {
                return new Reply.Failure("ERR CONFIG SET failed (possibly related to argument '" + one.getKey()
                        + "') - " + refused.getMessage());
            }
        }
        changes.forEach(Runnable::run);
        return Reply.OK;
    }
}
