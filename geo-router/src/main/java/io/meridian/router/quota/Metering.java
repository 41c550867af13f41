// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.quota;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Errors;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Spec;
import io.meridian.engine.database.UsageByDay;
import io.meridian.engine.database.UsageByDay.Amounts;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.GroupView;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.metadata.Catalog;
import io.meridian.proto.DatabaseView;
import io.meridian.router.common.NodeContext;
import io.meridian.router.route.FeedWire;
import io.meridian.router.route.GroupRoute;
import io.meridian.router.route.InternalBatch;
import io.meridian.router.route.Layouts;
import io.meridian.router.route.Peers;
import io.meridian.router.route.RemoteReplica;
import io.meridian.router.route.RoutedLayout;
import io.meridian.router.stats.NodeTraffic;
import io.meridian.router.stats.Traffic;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports this node's usage to each database's group, and reads back the cluster-wide command count for today. Safe for
 * any thread.
 */
public final class Metering {
    private static final Logger LOG = LoggerFactory.getLogger(Metering.class);

    /** How often a node reports new usage. Each report costs a log entry. */
    static final long INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** The interval for a database with a daily limit, which other nodes enforce from these reports. */
    static final long LIMITED_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** For how many removed databases the unreported usage is kept. */
    private static final int REMOVED_MAX = 4_096;

    private final NodeContext context;
    private final Layouts layouts;
    private final Peers peers;
    private final Catalog catalog;
    private final NodeTraffic traffic;
    private final Bytes self;
    // Distinguishes this process from the node's earlier ones. It is also the origin of the batches.
    private final long processId;
    private final Spec command;
    // The active databases that have had a client.
    private final Map<Integer, Meter> meters = new ConcurrentHashMap<>();
    // The totals of databases that were removed before their last report, oldest first. Guarded by its monitor.
    private final SequencedMap<Integer, Amounts> removed = new LinkedHashMap<>();
    private int sequence;

    /** @param processId unique across nodes and restarts */
    public Metering(
            NodeContext context,
            Catalog catalog,
            Layouts layouts,
            Peers peers,
            Quotas quotas,
            NodeTraffic traffic,
            long processId) {
        this.context = context;
        this.layouts = layouts;
        this.peers = peers;
        this.catalog = catalog;
        this.traffic = traffic;
        this.self = Bytes.of(context.self());
        this.processId = processId;
        this.command = context.commands().require(line(Amounts.NOTHING, 0)).spec();
        quotas.onCreate(this::start);
    }

    private void start(DatabaseQuota quota, int database) {
        Meter meter = meters.computeIfAbsent(database, _ -> new Meter(database, quota));
        if (quota.hasDailyLimit()) {
            // Do not wait for the tick: a database that has reached its limit would get a free second after each pause.
            var _ = meter.hasUnreported();
        }
    }

    /** Whether a database's group is not yet known to have all of its usage on this node. Takes no meter's lock. */
    public boolean isPending(int database) {
        Meter meter = meters.get(database);
        // A group below feature level 3 never records the extras.
        return meter != null
                && !amounts(traffic.of(database))
                        .since(meter.reported)
                        .withoutExtras()
                        .equals(Amounts.NOTHING);
    }

    /** The id under which groups record this process's reports. */
    public long processId() {
        return processId;
    }

    /** A database's usage on this node since it started. For a removed one it is known only if some is unreported. */
    public Amounts total(int database) {
        // In this order, because the traffic is forgotten after it was saved.
        Amounts current = amounts(traffic.of(database));
        synchronized (removed) {
            return removed.getOrDefault(database, current);
        }
    }

    /** Saves a removed database's total for its last statement. Call before its traffic is forgotten. */
    public void removed(int database) {
        if (isPending(database)) {
            Amounts total = amounts(traffic.of(database));
            synchronized (removed) {
                removed.putIfAbsent(database, total);
                if (removed.size() > REMOVED_MAX) {
                    removed.pollFirstEntry();
                }
            }
        }
    }

    /** Drops the meter of a database that is no longer active. */
    public void release(int database) {
        meters.remove(database);
    }

    /**
     * A database's usage as its group has recorded it.
     *
     * @param reported the total that one process has reported, over all days
     * @param today the total of all nodes on that day
     */
    public record RecordedUsage(Amounts reported, long day, Amounts today) {
        public static RecordedUsage in(KeyspaceView keys, Bytes node, long processId) {
            long day = UsageByDay.dayOf(keys.nowMillis() - keys.aheadMillis());
            return new RecordedUsage(
                    keys.usage().reportedBy(node, processId), day, keys.usage().on(day));
        }
    }

    private Args line(Amounts total, long day) {
        List<String> words = new ArrayList<>(List.of(
                "MERIDIAN",
                "USED",
                context.self(),
                Long.toString(processId),
                Long.toString(total.reads()),
                Long.toString(total.writes()),
                Long.toString(total.others()),
                Long.toString(total.receivedBytes()),
                Long.toString(total.sentBytes()),
                Long.toString(day)));
        if (total.hasExtras()) {
            words.add(Long.toString(total.scripts()));
            words.add(Long.toString(total.consumedRecords()));
        }
        return Args.of(words.toArray(String[]::new));
    }

    /** Call about once a second. */
    public synchronized void tick() {
        meters.values().forEach(Meter::tick);
    }

    /** Reports new usage immediately, ignoring the interval. */
    public synchronized void reportAll() {
        meters.values().forEach(Meter::reportNew);
    }

    private final class Meter {
        private final int database;
        private final DatabaseQuota quota;
        private long reportedNanos = context.nanos();
        // For each day that is not fully reported: the running total at the end of that day, or now for today. Earlier
        // days stay here while the group has no leader.
        private final NavigableMap<Long, Amounts> unreported = new TreeMap<>();
        // From the last read of the replica: the reported part of this node's total, and today's total of all nodes.
        private volatile Amounts reported;
        private Amounts reportedToday = Amounts.NOTHING;
        private long today;

        Meter(int database, DatabaseQuota quota) {
            this.database = database;
            this.quota = quota;
            // A database is released only once all of its usage is recorded.
            this.reported = amounts(traffic.atRelease(database));
        }

        void tick() {
            long intervalNanos = quota.hasDailyLimit() ? LIMITED_INTERVAL_NANOS : INTERVAL_NANOS;
            boolean isDue = context.nanos() - reportedNanos >= intervalNanos;
            if (isDue) {
                reportNew();
            } else if (quota.hasDailyLimit()) {
                var _ = hasUnreported();
            }
        }

        synchronized void reportNew() {
            if (hasUnreported()) {
                reportedNanos = context.nanos();
                report();
            }
        }

        /** Updates the totals, and returns whether any usage is unreported. */
        private synchronized boolean hasUnreported() {
            Optional<GroupRoute> route = route();
            if (route.isEmpty()) {
                return false;
            }
            Amounts all = amounts(traffic.of(database));
            Amounts total = route.get().view().featureLevel() >= FeatureLevels.LEVEL_3 ? all : all.withoutExtras();
            if (!readRecorded(route.get())) {
                // Other nodes still serve this node's clients, so their usage counts and the day must roll over.
                long day = UsageByDay.dayOf(context.host().epochMicros() / 1_000);
                reportedToday = day == today ? reportedToday : Amounts.NOTHING;
                today = day;
            }
            unreported.put(today, total);
            unreported.values().removeIf(some -> some.since(reported).equals(Amounts.NOTHING));
            Map.Entry<Long, Amounts> before = unreported.lowerEntry(today);
            Amounts newToday = total.since(before == null ? reported : before.getValue());
            quota.usedToday(reportedToday.plus(newToday).commands());
            return !unreported.isEmpty();
        }

        /** The route to the main group; empty if the database was removed. */
        private Optional<GroupRoute> route() {
            return catalog.find(database).flatMap(_ -> layouts.find(database)).map(RoutedLayout::main);
        }

        /** Reads the group's recorded usage; returns false if this node cannot. */
        private boolean readRecorded(GroupRoute route) {
            GroupView from = route.view();
            if (from instanceof RemoteReplica remote) {
                Optional<DatabaseView> view = remote.viewOf(database).filter(_ -> remote.isLive());
                view.ifPresent(seen -> update(new RecordedUsage(
                        FeedWire.amounts(seen.getReported()), seen.getDay(), FeedWire.amounts(seen.getToday()))));
                return view.isPresent();
            }
            Command.Query query = keys -> {
                update(RecordedUsage.in(keys, self, processId));
                return Reply.OK;
            };
            return from instanceof Replica own && Reply.OK.equals(own.tryRead(database, 0, query.answering()));
        }

        private void update(RecordedUsage seen) {
            reported = seen.reported();
            today = seen.day();
            reportedToday = seen.today();
        }

        /** Nothing waits for the answer. A lost report is covered by the next one. */
        private void report() {
            CommandBatch batch = new CommandBatch(processId, ++sequence);
            unreported.forEach((day, total) -> batch.write(database, 0, command, line(total, day)));
            route().ifPresent(route -> new Report(route).send(peers, batch, sequence));
        }
    }

    private static Amounts amounts(Traffic.Sum sum) {
        return new Amounts(
                sum.readCommands(),
                sum.writeCommands(),
                sum.otherCommands(),
                sum.readBytes(),
                sum.writtenBytes(),
                sum.scriptCommands(),
                sum.consumedRecords());
    }

    private static final class Report extends InternalBatch {
        Report(GroupRoute route) {
            super(route);
        }

        @Override
        public void applied(Reply[] replies, long incarnation, long index, boolean isDuplicate) {
            if (!Set.of(Reply.OK, Errors.KEYS_MOVING, Errors.DATABASE_DELETED).contains(replies[0])) {
                LOG.warn("{} rejected this node's usage report: {}", node(), replies[0]);
            }
        }

        @Override
        public void onFailure(String reason) {
            LOG.debug("could not send the usage report to {}: {}", node(), reason);
        }
    }
}
