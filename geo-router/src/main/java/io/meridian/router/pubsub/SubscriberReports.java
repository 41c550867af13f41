// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.pubsub;

import io.meridian.engine.Args;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.budget.Use;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.CommandCodec;
import io.meridian.engine.family.pubsub.SubscriberCommands;
import io.meridian.engine.pubsub.Topic;
import io.meridian.metadata.Catalog;
import io.meridian.router.budget.SharedBudget;
import io.meridian.router.common.Loop;
import io.meridian.router.common.NodeContext;
import io.meridian.router.pubsub.PubSubRegistry.Channel;
import io.meridian.router.route.GroupRoute;
import io.meridian.router.route.InternalBatch;
import io.meridian.router.route.Layouts;
import io.meridian.router.route.Peers;
import io.meridian.router.route.RouteTable;
import io.meridian.router.route.RoutedLayout;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports this node's subscriber counts to the subscriber table in each group of their database. Changes are batched,
 * and nothing waits for them. After any failure, the group is sent all counts again. Safe for any thread.
 */
public final class SubscriberReports {
    private static final Logger LOG = LoggerFactory.getLogger(SubscriberReports.class);

    /** How long changes are batched, unless a command that may count subscribers is sent first. */
    static final long DELAY_MILLIS = 20;

    /** The approximate size limit of one report. */
    private static final int REPORT_BYTES = 128 << 10;

    /**
     * If more of a database's reports to a group are unanswered, changes are dropped, and all counts are sent later.
     */
    private static final long IN_FLIGHT_BYTES_MAX = 8L << 20;

    /** The estimated overhead of one count, and the heap overhead of one batch. */
    private static final int COUNT_BYTES = 32;

    private static final int BATCH_BYTES = 1024;

    private final NodeContext context;
    private final Catalog catalog;
    private final RouteTable routeTable;
    private final Layouts layouts;
    private final Peers peers;
    private final PubSubRegistry registry;
    private final long process;
    // Incremented on each failure, because a leader accepts nothing more from a failed attempt.
    private final AtomicInteger attempt = new AtomicInteger(1);
    // These are guarded by the monitor, which also keeps the batches in sequence order.
    private final Map<Integer, DatabaseReports> databases = new HashMap<>();
    private final Set<DatabaseReports> changed = new LinkedHashSet<>();
    // The databases whose groups have applied this node's report that it has no subscribers left. They need no more
    // work, unless a group loses that report.
    private final Set<Integer> settled = new HashSet<>();
    private Map<GroupRoute, List<Long>> histories = Map.of();
    private long sequence;
    private volatile boolean hasChanges;

    /** @param process unique across nodes and restarts; also the origin of the batches */
    public SubscriberReports(
            NodeContext context,
            Catalog catalog,
            RouteTable routeTable,
            Layouts layouts,
            Peers peers,
            PubSubRegistry registry,
            long process) {
        this.context = context;
        this.catalog = catalog;
        this.routeTable = routeTable;
        this.layouts = layouts;
        this.peers = peers;
        this.registry = registry;
        this.process = process;
    }

    /** Records that a channel's count in the {@link PubSubRegistry} has changed. */
    synchronized void changed(Channel channel, Loop loop) {
        DatabaseReports database = databases.computeIfAbsent(channel.database(), DatabaseReports::new);
        changed.add(database);
        database.add(channel);
        if (!hasChanges) {
            hasChanges = true;
            loop.schedule(this::flush, DELAY_MILLIS);
        }
    }

    /**
     * Sends the batched changes now. A later write from this node takes the same path to the leader, and so sees them.
     */
    public void flush() {
        if (hasChanges) {
            synchronized (this) {
                changed.forEach(DatabaseReports::send);
                changed.clear();
                hasChanges = false;
            }
        }
    }

    /** Sends all counts to the groups that may be missing some; call about once a second. */
    public synchronized void repair() {
        if (hasNewHistory()) {
            settled.forEach(id -> databases.computeIfAbsent(id, DatabaseReports::new));
            settled.clear();
        }
        for (DatabaseReports database : List.copyOf(databases.values())) {
            database.byGroup.values().forEach(GroupReports::retry);
            database.send();
            if (catalog.find(database.id).isEmpty()) {
                forget(database.id);
            } else if (database.isSettled()) {
                databases.remove(database.id);
                settled.add(database.id);
            }
        }
    }

    /** Whether a group has had a failover or a reset of its history since the last call. */
    private boolean hasNewHistory() {
        Map<GroupRoute, List<Long>> before = histories;
        histories = routeTable.all().stream()
                .collect(Collectors.toMap(
                        route -> route,
                        route -> List.of(route.epoch(), route.view().incarnation())));
        return histories.entrySet().stream()
                .anyMatch(now ->
                        !before.getOrDefault(now.getKey(), now.getValue()).equals(now.getValue()));
    }

    /** Forgets a database that was removed. Its groups drop its subscribers with its keys. */
    public synchronized void forget(int database) {
        databases.remove(database);
        settled.remove(database);
    }

    /** Sends another write to the subscriber table, once. The caller must check whether it was applied. */
    synchronized void submit(GroupRoute route, int database, Args line) {
        new GroupReports(route, database).submit(line);
    }

    /** A group, with the values that change when it may have lost reports: by a failover, a reset history or a move. */
    private record Target(GroupRoute route, long epoch, long incarnation, long generation) {}

    private final class DatabaseReports {
        private final int id;
        private final Map<Target, GroupReports> byGroup = new HashMap<>();
        private final Set<Channel> channels = new TreeSet<>();
        private long bytes;

        DatabaseReports(int id) {
            this.id = id;
        }

        void add(Channel channel) {
            bytes += channels.add(channel) ? bytesOf(channel) : 0;
            if (bytes >= REPORT_BYTES) {
                send();
            }
        }

        boolean isSettled() {
            return !byGroup.isEmpty()
                    && !registry.hasSubscribers(id)
                    && byGroup.values().stream().allMatch(GroupReports::isSettled);
        }

        void send() {
            RoutedLayout layout = catalog.find(id)
                    .map(layouts::activate)
                    .flatMap(_ -> layouts.find(id))
                    .orElse(null);
            if (layout == null) {
                channels.clear();
                bytes = 0;
                return;
            }
            List<Target> targets = layout.routes().stream()
                    .filter(route -> route.view().featureLevel() >= FeatureLevels.LEVEL_2)
                    .map(route -> new Target(
                            route,
                            route.epoch(),
                            route.view().incarnation(),
                            layout.layout().generation()))
                    .toList();
            byGroup.keySet().retainAll(targets);
            for (Target target : targets) {
                byGroup.computeIfAbsent(target, _ -> new GroupReports(target.route(), id))
                        .send(channels);
            }
            channels.clear();
            bytes = 0;
        }
    }

    private static int bytesOf(Channel channel) {
        return COUNT_BYTES + channel.name().length();
    }

    /** Which of this node's counts a group will have once the reports in flight are applied. */
    private enum Reported {
        UNKNOWN,
        NOTHING,
        ALL
    }

    /** The reports of one database to one group. */
    private final class GroupReports {
        private final GroupRoute route;
        private final int database;
        private final SharedBudget inFlightBytes =
                new SharedBudget(context.budget(), Use.COMMANDS, IN_FLIGHT_BYTES_MAX);
        // Set without the monitor, because answers arrive on the applier's thread.
        private volatile boolean hasFailed;
        private Reported reported = Reported.UNKNOWN;

        GroupReports(GroupRoute route, int database) {
            this.route = route;
            this.database = database;
        }

        boolean isSettled() {
            // In this order, because a failure is recorded before its bytes are released.
            return reported == Reported.NOTHING && inFlightBytes.used() == 0 && !hasFailed;
        }

        void retry() {
            if (hasFailed && inFlightBytes.used() == 0) {
                hasFailed = false;
                reported = Reported.UNKNOWN;
            }
        }

        void send(Collection<Channel> changes) {
            if (hasFailed || (changes.isEmpty() && reported != Reported.UNKNOWN)) {
                return;
            }
            if (inFlightBytes.used() > inFlightBytes.bytesMax()
                    || (inFlightBytes.used() > 0 && !inFlightBytes.nodeAdmits(database, 0))) {
                hasFailed = true;
            } else if (reported == Reported.ALL && registry.hasSubscribers(database)) {
                report(changes, false);
            } else {
                List<Channel> all = registry.channels(database);
                if (!all.isEmpty() || reported != Reported.NOTHING) {
                    report(all, true);
                }
                reported = all.isEmpty() ? Reported.NOTHING : Reported.ALL;
            }
        }

        private void report(Collection<Channel> channels, boolean isFull) {
            List<Topic.Count> counts = new ArrayList<>();
            boolean replaces = isFull;
            long bytes = 0;
            for (Channel channel : channels) {
                if (bytes >= REPORT_BYTES) {
                    submit(SubscriberCommands.reportLine(context.self(), process, replaces, counts));
                    if (hasFailed) {
                        return;
                    }
                    counts.clear();
                    replaces = false;
                    bytes = 0;
                }
                Topic topic = new Topic(channel.kind().toTopicKind(), channel.name());
                counts.add(new Topic.Count(topic, registry.subscriberCount(channel)));
                bytes += bytesOf(channel);
            }
            submit(SubscriberCommands.reportLine(context.self(), process, replaces, counts));
        }

        void submit(Args line) {
            CommandBatch batch = new CommandBatch(process, ++sequence);
            batch.write(database, 0, context.commands().require(line).spec(), line);
            long bytes = (long) BATCH_BYTES + CommandCodec.sizeOf(line);
            var _ = inFlightBytes.acquire(database, bytes);
            new InternalBatch(route) {
                @Override
                public void applied(Reply[] replies, long incarnation, long index, boolean isDuplicate) {
                    if (!replies[0].equals(Reply.OK)) {
                        notApplied(replies[0].toString());
                    }
                    inFlightBytes.release(database, bytes);
                }

                @Override
                public void onFailure(String reason) {
                    attempt.incrementAndGet();
                    notApplied(reason);
                    inFlightBytes.release(database, bytes);
                }
            }.send(peers, batch, attempt.get());
        }

        private void notApplied(String reason) {
            LOG.debug("group {} did not accept subscriber counts: {}", route.name(), reason);
            hasFailed = true;
        }
    }
}
