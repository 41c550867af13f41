// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.metrics;

import static io.meridian.server.metrics.MetricFamily.Type.COUNTER;
import static io.meridian.server.metrics.MetricFamily.Type.GAUGE;

import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.database.OpenDatabases;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.family.topic.TopicCommands;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.topic.GroupTopics;
import io.meridian.engine.topic.group.ReadGroups;
import io.meridian.engine.topic.model.TopicLimits;
import io.meridian.engine.topic.model.TopicTotals;
import io.meridian.kafka.compaction.Compactor;
import io.meridian.router.Router;
import io.meridian.store.Store;
import io.meridian.store.segment.SegmentFolder;
import io.meridian.store.segment.SegmentStats;
import io.meridian.store.segment.repair.RepairStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** Registers the metrics of topics and of their segment files. A scrape wakes no database. Thread-safe. */
public final class TopicMeters {
    /** How many databases have series of their own: those that are nearly full, then the largest. */
    private static final int DATABASES_MAX = 100;

    private static final double NEARLY_FULL = 0.9;

    private final Store store;
    private final Router router;

    // Each group's topics as last read. They stand in while a long entry holds its lock. Guarded by the monitor.
    private Map<String, Applied> applied = Map.of();

    /** What a replica's state says about topics. */
    private record Applied(Map<Integer, TopicTotals> totals, long producedRecords, long producedBytes) {
        static Applied of(KeyspaceView keys) {
            return new Applied(
                    keys.part(GroupTopics.class).totals(),
                    keys.part(GroupTopics.class).producedRecords(),
                    keys.part(GroupTopics.class).producedBytes());
        }
    }

    /** @param isCurrent false if the replica is too busy to be read */
    private record GroupRow(
            Replica replica,
            boolean isCurrent,
            Applied applied,
            List<DatabaseRow> databases,
            RepairStatus repair,
            Optional<SegmentFolder> folder) {
        long sum(ToLongFunction<TopicTotals> figure) {
            return applied.totals.values().stream().mapToLong(figure).sum();
        }

        long ofFiles(ToLongFunction<SegmentStats> figure) {
            return folder.map(files -> figure.applyAsLong(files.stats())).orElse(0L);
        }
    }

    /** @param quotaBytes 0 for no limit */
    private record DatabaseRow(int id, String name, long diskBytes, long quotaBytes) {
        double fill() {
            return quotaBytes == 0 ? 0 : (double) diskBytes / quotaBytes;
        }
    }

    public TopicMeters(Store store, Router router) {
        this.store = store;
        this.router = router;
    }

    public void register(Meters meters) {
        meters.count(
                "meridian.topics.consumed.records",
                "Records that this node has sent to clients.",
                Map.of(),
                () -> router.traffic().consumedRecords());
        meters.count(
                "meridian.topics.consumed.bytes",
                "The size of the records sent to clients, which is compressed only for Kafka clients.",
                Map.of(),
                () -> router.traffic().consumedBytes());
        meters.gauge(
                "meridian.segments.stalled",
                "1 while a replica applies no entries, because it cannot write a segment.",
                Map.of(),
                () -> store.segments().stallReason().isPresent() ? 1 : 0);
        meters.families("meridian.topics", this::collect);
    }

    public static void registerCompaction(Compactor compactor, Meters meters) {
        meters.count(
                "meridian.compaction.runs",
                "Compaction runs that this node has completed.",
                Map.of(),
                () -> compactor.stats().runs());
        meters.count(
                "meridian.compaction.failures",
                "Compaction runs that have failed on this node.",
                Map.of(),
                () -> compactor.stats().failures());
        meters.count(
                "meridian.compaction.freed.bytes",
                "What the completed compaction runs have freed on each replica.",
                Map.of(),
                () -> compactor.stats().freedBytes());
        meters.gauge(
                "meridian.compaction.due.databases",
                "Databases that this node is compacting, or that wait for their turn.",
                Map.of(),
                () -> compactor.stats().dueDatabases());
    }

    private synchronized List<MetricFamily> collect() {
        List<GroupRow> groups = store.replicas().stream()
                .flatMap(replica -> rowOf(replica).stream())
                .toList();
        applied = groups.stream().collect(Collectors.toMap(row -> row.replica.group(), GroupRow::applied));
        List<MetricFamily> families = new ArrayList<>(ofGroups(groups));
        families.addAll(ofDatabases(groups));
        return families;
    }

    private Optional<GroupRow> rowOf(Replica replica) {
        String group = replica.group();
        Optional<Applied> current = tryRead(replica, OpenDatabases.SYSTEM_ID, Applied::of);
        return current.or(() -> Optional.ofNullable(applied.get(group)))
                .map(known -> new GroupRow(
                        replica,
                        current.isPresent(),
                        known,
                        databasesOf(known),
                        store.repair().status(group),
                        store.segments().folder(group)));
    }

    private List<DatabaseRow> databasesOf(Applied known) {
        List<DatabaseRow> rows = new ArrayList<>();
        known.totals.forEach((id, totals) -> router.catalog()
                .find(id)
                .ifPresent(database -> rows.add(new DatabaseRow(
                        id,
                        database.name(),
                        totals.diskBytes(),
                        router.quotas().topicPolicyOf(id).limits().diskBytes()))));
        return rows;
    }

    private static List<MetricFamily> ofGroups(List<GroupRow> rows) {
        return List.of(
                gauge("topics", "Topics of all databases.", rows, row -> row.sum(TopicTotals::topics)),
                gauge("topics.partitions", "Partitions of all topics.", rows, row -> row.sum(TopicTotals::partitions)),
                gauge(
                        "topics.disk.bytes",
                        "The size of the records of all topics.",
                        rows,
                        row -> row.sum(TopicTotals::diskBytes)),
                gauge(
                        "topics.full.databases",
                        "Databases that use 90 % of their disk quota or more.",
                        rows,
                        row -> row.databases.stream()
                                .filter(database -> database.fill() >= NEARLY_FULL)
                                .count()),
                counter(
                        "topics.produced.records",
                        "Records that this replica has stored. A restart counts the replayed log again.",
                        rows,
                        row -> row.applied.producedRecords),
                counter(
                        "topics.produced.bytes",
                        "The size of the batches that this replica has stored.",
                        rows,
                        row -> row.applied.producedBytes),
                gauge(
                        "segments.files",
                        "Segment files of this replica.",
                        rows,
                        row -> row.ofFiles(SegmentStats::files)),
                counter(
                        "segments.damaged.ranges",
                        "Times that damage was found in a segment file.",
                        rows,
                        row -> row.ofFiles(SegmentStats::damagedRanges)),
                gauge(
                        "segments.missing",
                        "Segments that this replica has yet to repair.",
                        rows,
                        row -> row.repair.missingSegments()),
                gauge(
                        "segments.missing.bytes",
                        "The bytes of segments that this replica has yet to repair.",
                        rows,
                        row -> row.repair.missingBytes()),
                gauge(
                        "segments.unavailable",
                        "Missing segments that no node has sent in several attempts.",
                        rows,
                        row -> row.repair.unavailable().size()));
    }

    private static MetricFamily gauge(String name, String doc, List<GroupRow> rows, ToLongFunction<GroupRow> value) {
        return new MetricFamily("meridian." + name, doc, GAUGE, byGroup(rows, value));
    }

    private static MetricFamily counter(String name, String doc, List<GroupRow> rows, ToLongFunction<GroupRow> value) {
        return new MetricFamily("meridian." + name, doc, COUNTER, byGroup(rows, value));
    }

    private static Map<Map<String, String>, Long> byGroup(List<GroupRow> rows, ToLongFunction<GroupRow> value) {
        return rows.stream()
                .collect(Collectors.toMap(row -> Map.of(Meters.GROUP, row.replica.group()), value::applyAsLong));
    }

    private List<MetricFamily> ofDatabases(List<GroupRow> groups) {
        Map<Map<String, String>, Long> disk = new HashMap<>();
        Map<Map<String, String>, Long> quotas = new HashMap<>();
        Map<Map<String, String>, Long> lags = new HashMap<>();
        Comparator<DatabaseRow> urgency = Comparator.<DatabaseRow, Boolean>comparing(row -> row.fill() >= NEARLY_FULL)
                .thenComparingLong(DatabaseRow::diskBytes);
        groups.stream()
                .flatMap(group -> group.databases.stream().map(database -> Map.entry(database, group)))
                .sorted(Map.Entry.comparingByKey(urgency.reversed()))
                .limit(DATABASES_MAX)
                .forEach(entry -> {
                    DatabaseRow database = entry.getKey();
                    Map<String, String> labels = Map.of("database", database.name);
                    // During a move, two groups have the database.
                    disk.putIfAbsent(labels, database.diskBytes);
                    if (database.quotaBytes > 0) {
                        quotas.put(labels, database.quotaBytes);
                    }
                    lagOf(entry.getValue(), database.id).ifPresent(lag -> lags.put(labels, lag));
                });
        return List.of(
                new MetricFamily(
                        "meridian.database.topic.disk.bytes",
                        "The size of a database's records, including compaction's copy.",
                        GAUGE,
                        disk),
                new MetricFamily(
                        "meridian.database.topic.disk.max.bytes",
                        "The disk quota of a database's topics, if it has one.",
                        GAUGE,
                        quotas),
                new MetricFamily(
                        "meridian.database.consumer.lag.records",
                        "The lag of a database's slowest consumer group. Only on the leader, and while the database "
                                + "has recent records.",
                        GAUGE,
                        lags));
    }

    /** Only the leader reads the offsets, so that the cost is not repeated on every replica. */
    private Optional<Long> lagOf(GroupRow group, int database) {
        long nowMillis = TimeUnit.MICROSECONDS.toMillis(router.host().epochMicros());
        if (!group.isCurrent || !group.replica.isLeader()) {
            return Optional.empty();
        }
        return tryRead(
                        group.replica,
                        OpenDatabases.SYSTEM_ID,
                        keys -> keys.usageOf(database, 0, 0).topics())
                .filter(usage -> usage.hasRecentRecords(nowMillis))
                .flatMap(_ -> tryRead(
                        group.replica,
                        database,
                        keys -> new ReadGroups("").run(TopicCommands.stateOf(keys, TopicLimits.DEFAULT))))
                .flatMap(page ->
                        page.groups().stream().map(ReadGroups.Summary::lag).max(Comparator.naturalOrder()));
    }

    /** Empty if an entry holds the replica's lock, or if the database is asleep or not served here. */
    private static <T> Optional<T> tryRead(Replica replica, int database, Function<KeyspaceView, T> reader) {
        List<T> result = new ArrayList<>();
        Command.Query query = keys -> {
            result.add(reader.apply(keys));
            return Reply.OK;
        };
        return Reply.OK.equals(replica.tryRead(database, 0, query.answering()))
                ? Optional.of(result.getLast())
                : Optional.empty();
    }
}
