// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.node;

import static io.meridian.server.metrics.MetricFamily.Type.COUNTER;
import static io.meridian.server.metrics.MetricFamily.Type.GAUGE;

import io.meridian.metadata.Catalog;
import io.meridian.metadata.Database;
import io.meridian.router.Router;
import io.meridian.router.stats.Traffic;
import io.meridian.server.metrics.MetricFamily;
import io.meridian.time.NodeClock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * The per-database metrics: series for the configured databases and for the busiest of the others, and one sum for the
 * rest. A scrape visits only these and the active databases. Thread-safe.
 */
final class DatabaseMeters {
    /** How many configured databases, from the start of the file, always have series. */
    static final int CONFIGURED_MAX = 200;

    static final int BUSIEST_MAX = 100;

    /** The label value of the sum. No database name contains an underscore. */
    static final String OTHERS = "_other";

    /** After this time, a command counts half towards being among the busiest. */
    private static final long HALF_LIFE_NANOS = TimeUnit.MINUTES.toNanos(5);

    private final NodeClock clock;
    private final Serving serving;
    private final Router router;
    private final Catalog catalog;
    private final Set<Integer> configured;
    // The rest is guarded by the monitor. Each database's counts when a scrape last visited it.
    private final Map<Integer, Counts> visited = new HashMap<>();
    // The recent commands of the databases that were active or among the busiest at the last scrape.
    private Map<Integer, Double> scores = Map.of();
    private long scrapedNanos;
    // What databases have added while they had no series. Subtracting the others from the node's totals would make it
    // jump whenever the busiest ones change, and Prometheus would take that for traffic or for a restart.
    private Counts ofOthers = Counts.NONE;

    private record Counts(long refusals, long received, long sent, long reads, long writes, long others) {
        static final Counts NONE = new Counts(0, 0, 0, 0, 0, 0);

        /** These counts, plus the increase from one reading to a later one. */
        Counts plusIncrease(Counts from, Counts to) {
            return new Counts(
                    refusals + Math.max(0, to.refusals - from.refusals),
                    received + Math.max(0, to.received - from.received),
                    sent + Math.max(0, to.sent - from.sent),
                    reads + Math.max(0, to.reads - from.reads),
                    writes + Math.max(0, to.writes - from.writes),
                    others + Math.max(0, to.others - from.others));
        }

        long commands() {
            return refusals + reads + writes + others;
        }
    }

    private record Row(String database, long memoryBytes, boolean isMoving, long connections, Counts counts) {}

    DatabaseMeters(Serving serving) {
        this.clock = serving.clock();
        this.scrapedNanos = clock.nanos();
        this.serving = serving;
        this.router = serving.router();
        this.catalog = router.catalog();
        this.configured = catalog.configured().stream()
                .limit(CONFIGURED_MAX)
                .map(Database::id)
                .collect(Collectors.toUnmodifiableSet());
    }

    synchronized List<MetricFamily> collect() {
        Set<Integer> active = Set.copyOf(router.layouts().active());
        Map<Integer, Counts> increases = visit(active);
        Set<Integer> shown = choose(active, increases);
        increases.forEach((database, increase) -> {
            if (!shown.contains(database)) {
                ofOthers = ofOthers.plusIncrease(Counts.NONE, increase);
            }
        });
        List<Row> rows = new ArrayList<>();
        shown.forEach(id -> catalog.find(id).map(this::rowOf).ifPresent(rows::add));
        if (rows.size() < catalog.size()) {
            long memoryBytes = serving.store().memoryBytes()
                    - rows.stream().mapToLong(Row::memoryBytes).sum();
            long connections = active.stream()
                    .filter(database -> !shown.contains(database))
                    .mapToLong(router.quotas()::connections)
                    .sum();
            rows.add(new Row(OTHERS, Math.max(0, memoryBytes), false, connections, ofOthers));
        }
        return families(rows);
    }

    /** Reads the counts of the databases that may have changed, and returns their increases. */
    private Map<Integer, Counts> visit(Set<Integer> active) {
        Set<Integer> databases = new HashSet<>(active);
        databases.addAll(scores.keySet());
        Map<Integer, Counts> increases = new HashMap<>();
        for (int database : databases) {
            Counts now = countsOf(database);
            increases.put(database, Counts.NONE.plusIncrease(visited.getOrDefault(database, Counts.NONE), now));
            visited.put(database, now);
        }
        if (visited.size() > 2 * catalog.size()) {
            visited.keySet().removeIf(database -> catalog.find(database).isEmpty());
        }
        return increases;
    }

    /** Updates the scores, and returns the databases that get series of their own. */
    private Set<Integer> choose(Set<Integer> active, Map<Integer, Counts> increases) {
        long now = clock.nanos();
        double decay = Math.pow(0.5, (double) (now - scrapedNanos) / HALF_LIFE_NANOS);
        scrapedNanos = now;
        Map<Integer, Double> next = new HashMap<>();
        increases.forEach((database, increase) -> {
            if (!configured.contains(database) && catalog.find(database).isPresent()) {
                next.put(database, scores.getOrDefault(database, 0.0) * decay + increase.commands());
            }
        });
        Set<Integer> shown = new HashSet<>(configured);
        next.entrySet().stream()
                .sorted(Map.Entry.<Integer, Double>comparingByValue(Comparator.reverseOrder())
                        .thenComparing(Map.Entry.comparingByKey()))
                .limit(BUSIEST_MAX)
                .forEach(busy -> shown.add(busy.getKey()));
        next.keySet().removeIf(database -> !shown.contains(database) && !active.contains(database));
        scores = next;
        if (catalog.size() <= configured.size() + BUSIEST_MAX) {
            catalog.databases().forEach(database -> shown.add(database.id()));
        }
        serving.topology().move().ifPresent(move -> shown.add(move.getDatabase()));
        return shown;
    }

    private Counts countsOf(int database) {
        Traffic.Sum sum = router.traffic(database);
        return new Counts(
                router.quotas().refusals(database),
                sum.readBytes(),
                sum.writtenBytes(),
                sum.readCommands(),
                sum.writeCommands(),
                sum.otherCommands());
    }

    private Row rowOf(Database database) {
        int id = database.id();
        return new Row(
                database.name(),
                serving.store().memoryBytes(id),
                serving.metadata().moves().isMoving(id),
                router.quotas().connections(id),
                countsOf(id));
    }

    private static List<MetricFamily> families(List<Row> rows) {
        Map<Map<String, String>, Long> commands = new HashMap<>();
        for (Row row : rows) {
            commands.put(Map.of("database", row.database, "kind", "read"), row.counts.reads);
            commands.put(Map.of("database", row.database, "kind", "write"), row.counts.writes);
            commands.put(Map.of("database", row.database, "kind", "other"), row.counts.others);
        }
        return List.of(
                new MetricFamily(
                        "meridian.database.memory.bytes",
                        "Memory used by a database's keys and values on this node.",
                        GAUGE,
                        values(rows, Row::memoryBytes)),
                new MetricFamily(
                        "meridian.database.moving",
                        "1 while keys of a database are moving to another group.",
                        GAUGE,
                        values(rows, row -> row.isMoving ? 1 : 0)),
                new MetricFamily(
                        "meridian.database.connections",
                        "Clients of a database connected to this node.",
                        GAUGE,
                        values(rows, Row::connections)),
                new MetricFamily(
                        "meridian.database.refused.commands",
                        "Commands refused by a database's quota of commands, connections or time.",
                        COUNTER,
                        values(rows, row -> row.counts.refusals)),
                new MetricFamily(
                        "meridian.database.received.bytes",
                        "Bytes that a database's clients have sent to this node.",
                        COUNTER,
                        values(rows, row -> row.counts.received)),
                new MetricFamily(
                        "meridian.database.sent.bytes",
                        "Bytes that this node has sent to a database's clients.",
                        COUNTER,
                        values(rows, row -> row.counts.sent)),
                new MetricFamily(
                        "meridian.database.commands",
                        "Commands that a database's clients ran on this node.",
                        COUNTER,
                        commands));
    }

    private static Map<Map<String, String>, Long> values(List<Row> rows, ToLongFunction<Row> value) {
        return rows.stream()
                .collect(Collectors.toMap(row -> Map.of("database", row.database), value::applyAsLong, Long::sum));
    }
}
