// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.usage;

import com.google.protobuf.InvalidProtocolBufferException;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.keyspace.GroupKeys;
import io.meridian.metadata.Database;
import io.meridian.proto.ActivityInterval;
import io.meridian.proto.NodeRequest;
import io.meridian.proto.NodeUsage;
import io.meridian.proto.UsageRequest;
import io.meridian.router.Router;
import io.meridian.router.route.FeedWire;
import io.meridian.router.stats.ActivityCounts;
import io.meridian.rpc.Broadcast;
import io.meridian.store.Replica;
import io.meridian.store.Store;
import io.meridian.store.common.KeyLookups;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Samples the activity of this node's active databases every ten seconds, keeps the samples in memory, and exchanges
 * them with other nodes. Thread-safe.
 */
public final class ActivityRecorder {
    private static final Logger LOG = LoggerFactory.getLogger(ActivityRecorder.class);

    /** The three resolutions. Nodes name them to each other, so they must never change. */
    static final int FINE_SECONDS = 10;

    static final int MEDIUM_SECONDS = 300;
    static final int COARSE_SECONDS = 3_600;

    /** A node that has not answered by then is reported as missing. */
    private static final long ANSWER_MILLIS = 1_500;

    private final Router router;
    private final Store store;
    private final LongSupplier clock;
    private final Executor background;
    private final AtomicBoolean isSampling = new AtomicBoolean();
    private volatile long sampledInterval;
    // Guarded by the monitor.
    private final List<ActivityRing> rings;

    /**
     * The answers of a cluster's nodes.
     *
     * @param missing the nodes that are down or slow, or that run an older version
     */
    record Answers(Map<String, NodeUsage> replies, List<String> missing) {}

    /**
     * @param clock the cluster's agreed wall clock, in milliseconds
     * @param bytesMax the memory for the intervals of all resolutions
     */
    public ActivityRecorder(Router router, Store store, LongSupplier clock, long bytesMax, Executor background) {
        this.router = router;
        this.store = store;
        this.clock = clock;
        this.background = background;
        long now = nowSecond();
        this.sampledInterval = now / FINE_SECONDS;
        this.rings = List.of(
                new ActivityRing(FINE_SECONDS, Duration.ofHours(1), bytesMax / 3, now),
                new ActivityRing(MEDIUM_SECONDS, Duration.ofDays(1), bytesMax / 3, now),
                new ActivityRing(COARSE_SECONDS, Duration.ofDays(7), bytesMax / 3, now));
    }

    private long nowSecond() {
        return TimeUnit.MILLISECONDS.toSeconds(clock.getAsLong());
    }

    /** Call about once a second. Does not block. */
    public void tick() {
        if (nowSecond() / FINE_SECONDS != sampledInterval && isSampling.compareAndSet(false, true)) {
            background.execute(() -> {
                try {
                    closeInterval();
                } finally {
                    isSampling.set(false);
                }
            });
        }
    }

    /** Samples all active databases, unless that was done since the current interval began. */
    private synchronized void closeInterval() {
        long now = nowSecond();
        if (now / FINE_SECONDS == sampledInterval) {
            return;
        }
        sampledInterval = now / FINE_SECONDS;
        // A replica also runs the reads of other nodes' clients.
        Map<Integer, ActivityCounts> lookups = new HashMap<>();
        store.replicas().forEach(replica -> replica.counters().lookups().drainAll(into(lookups)));
        Set<Integer> databases = new HashSet<>(router.layouts().active());
        databases.addAll(router.nodeTraffic().releasedUndrained());
        databases.addAll(lookups.keySet());
        databases.forEach(database -> sample(database, lookups));
        rings.forEach(ring -> ring.advance(now));
    }

    private static KeyLookups.Receiver into(Map<Integer, ActivityCounts> lookups) {
        return (database, hits, misses) -> lookups.merge(
                database,
                new ActivityCounts.Builder()
                        .add(ActivityCounts.HITS, hits)
                        .add(ActivityCounts.MISSES, misses)
                        .build(),
                ActivityCounts::plus);
    }

    private void sample(int database, Map<Integer, ActivityCounts> lookups) {
        ActivityCounts counts =
                router.nodeTraffic().drain(database).plus(lookups.getOrDefault(database, ActivityCounts.NONE));
        int connections = router.quotas().connections(database);
        if (!counts.isEmpty() || connections > 0) {
            Size size = router.catalog().find(database).map(this::sizeOf).orElse(Size.UNKNOWN);
            ActivitySample sample = new ActivitySample(counts, connections, size.keys(), size.bytes());
            rings.forEach(ring -> ring.add(database, sample));
        }
    }

    private record Size(long keys, long bytes) {
        static final Size UNKNOWN = new Size(ActivitySample.UNKNOWN, ActivitySample.UNKNOWN);

        Size plus(Size other) {
            return new Size(keys + other.keys, bytes + other.bytes);
        }
    }

    private Size sizeOf(Database database) {
        List<String> groups = router.layouts().now(database).groups();
        List<Size> parts = new ArrayList<>();
        Command.Query query = view -> {
            parts.add(IntStream.range(0, GroupKeys.NUMBERS)
                    .mapToObj(view::numbered)
                    .map(keys -> new Size(keys.size(), keys.memoryBytes()))
                    .reduce(new Size(0, view.hiddenBytes()), Size::plus));
            return Reply.OK;
        };
        for (String group : groups) {
            store.replica(group)
                    .filter(Replica::isLive)
                    .ifPresent(replica -> replica.readCounters(database.id(), query));
        }
        return parts.size() == groups.size() ? parts.stream().reduce(new Size(0, 0), Size::plus) : Size.UNKNOWN;
    }

    /** Answers another node. */
    public Reply answer(UsageRequest request) {
        return new Reply.Bulk(Bytes.of(answer(request.getDatabase(), request.getStepSeconds(), request.getFromSecond())
                .toByteArray()));
    }

    /** @param stepSeconds the resolution of the intervals; 0 for none */
    NodeUsage answer(int database, int stepSeconds, long fromSecond) {
        NodeUsage.Builder answer = NodeUsage.newBuilder()
                .setProcessId(router.metering().processId())
                .setTotal(FeedWire.record(router.metering().total(database)))
                .setConnections(router.quotas().connections(database));
        if (stepSeconds > 0) {
            addIntervals(answer, database, stepSeconds, fromSecond);
        }
        List<Command> commands = router.commands().commands();
        for (ActivityInterval interval : answer.getIntervalsList()) {
            ActivitySample.decoded(FeedWire.bytes(interval.getSample()))
                    .counts()
                    .forEach((slot, _) -> {
                        if (slot >= ActivityCounts.COMMANDS) {
                            answer.putCommands(
                                    slot,
                                    commands.get(slot - ActivityCounts.COMMANDS)
                                            .spec()
                                            .name());
                        }
                    });
        }
        return answer.build();
    }

    private synchronized void addIntervals(NodeUsage.Builder answer, int database, int stepSeconds, long fromSecond) {
        closeInterval();
        Map<Integer, ActivityCounts> lookups = new HashMap<>();
        store.replicas().forEach(replica -> replica.counters().lookups().drain(database, into(lookups)));
        sample(database, lookups);
        for (ActivityRing ring : rings) {
            if (ring.stepSeconds() == stepSeconds) {
                answer.addAllIntervals(ring.intervalsOf(database, fromSecond)).setSinceSecond(ring.sinceSecond());
            }
        }
    }

    /** Asks all nodes, this one included, and waits for a bounded time. */
    Answers askAll(int database, int stepSeconds, long fromSecond) {
        UsageRequest.Builder request = UsageRequest.newBuilder()
                .setDatabase(database)
                .setStepSeconds(stepSeconds)
                .setFromSecond(fromSecond);
        Broadcast<Reply> calls = router.nodeRequests()
                .askOthers(NodeRequest.newBuilder().setUsage(request).build(), ANSWER_MILLIS);
        Map<String, NodeUsage> replies =
                new TreeMap<>(Map.of(router.self(), answer(database, stepSeconds, fromSecond)));
        Broadcast.Results<Reply> results = calls.await();
        Set<String> missing = new TreeSet<>(results.failures().keySet());
        results.replies()
                .forEach((node, reply) ->
                        parse(node, reply).ifPresentOrElse(usage -> replies.put(node, usage), () -> missing.add(node)));
        return new Answers(replies, List.copyOf(missing));
    }

    private static Optional<NodeUsage> parse(String node, Reply reply) {
        try {
            return reply instanceof Reply.Bulk(Bytes encoded)
                    ? Optional.of(NodeUsage.parseFrom(encoded.toArray()))
                    : Optional.empty();
        } catch (InvalidProtocolBufferException damaged) {
            LOG.warn("{} sent unreadable statistics: {}", node, damaged.getMessage());
            return Optional.empty();
        }
    }
}
