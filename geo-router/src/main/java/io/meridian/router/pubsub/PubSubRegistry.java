// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.pubsub;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.DatabaseIds;
import io.meridian.engine.Glob;
import io.meridian.engine.Reply;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.budget.Use;
import io.meridian.engine.command.Session.PubSub.Kind;
import io.meridian.engine.command.Spec;
import io.meridian.router.budget.SharedBudget;
import io.meridian.router.common.ReplySink;
import io.meridian.router.tracking.ChangeInterests;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * The node-wide registry of subscriptions, with the subscriber count of each. Messages are delivered by each event
 * loop's {@link Subscribers}. Safe for any thread.
 *
 * <p>Limit (clients): Subscriptions, per node | 1/{HEAP_DIVISOR} of the heap | Refused
 */
public final class PubSubRegistry {
    private static final int HEAP_DIVISOR = 32;

    /** The estimated heap size of a subscription, excluding its name and its compiled pattern. */
    private static final int OVERHEAD_BYTES = 256;

    /** The work units for counting one message's receivers on this node. The group's count is a lower bound anyway. */
    private static final long COUNT_WORK_MAX = 65_536;

    /** The same in a created database, where a pipeline of a thousand messages must not stall the neighbours. */
    private static final long CREATED_COUNT_WORK_MAX = 64;

    private static final Bytes NOTIFICATION_PREFIX = Bytes.of("__key");

    private final Map<Kind, NavigableMap<Channel, Subscription>> subscriptions = new EnumMap<>(Kind.class);
    private final SharedBudget heap;
    private final ChangeInterests changeInterests;

    public PubSubRegistry(NodeBudget node, ChangeInterests changeInterests) {
        this.heap = new SharedBudget(node, Use.SUBSCRIPTIONS, node.heapBytes() / HEAP_DIVISOR);
        this.changeInterests = changeInterests;
        for (Kind kind : Kind.values()) {
            subscriptions.put(kind, new ConcurrentSkipListMap<>());
        }
    }

    /** A channel name or pattern that a client of a database has subscribed to. */
    record Channel(int database, Kind kind, Bytes name) implements Comparable<Channel> {
        private static final Comparator<Channel> ORDER = Comparator.comparingInt(Channel::database)
                .thenComparing(Channel::kind)
                .thenComparing(Channel::name);

        @Override
        public int compareTo(Channel other) {
            return ORDER.compare(this, other);
        }
    }

    /**
     * A subscriber count.
     *
     * @param glob the compiled pattern; null for a channel name
     */
    private record Subscription(@Nullable Glob glob, int count) {
        boolean matches(Bytes channel) {
            return glob != null && glob.matches(channel);
        }
    }

    /** Whether a subscription explicitly targets keyspace notifications; {@code *} does not. */
    static boolean isForNotifications(Bytes name) {
        return name.length() >= NOTIFICATION_PREFIX.length()
                && name.slice(0, NOTIFICATION_PREFIX.length()).equals(NOTIFICATION_PREFIX);
    }

    /** Registers a subscription; throws if the heap budget is exhausted. */
    void add(Channel channel) {
        Glob glob = channel.kind() == Kind.PATTERN ? Glob.of(channel.name()) : null;
        if (!heap.tryAcquire(channel.database(), bytesOf(channel, glob))) {
            throw new CommandException("ERR too many subscriptions: the limit " + heap.limitOf(channel.database()));
        }
        if (isForNotifications(channel.name())) {
            changeInterests.add(channel.database());
        }
        of(channel.kind())
                .merge(
                        channel,
                        new Subscription(glob, 1),
                        (held, _) -> new Subscription(held.glob(), held.count() + 1));
    }

    void remove(Channel channel) {
        heap.release(channel.database(), bytesOf(channel, channel.kind() == Kind.PATTERN ? glob(channel) : null));
        if (isForNotifications(channel.name())) {
            changeInterests.remove(channel.database());
        }
        of(channel.kind())
                .computeIfPresent(
                        channel,
                        (_, held) -> held.count() == 1 ? null : new Subscription(held.glob(), held.count() - 1));
    }

    private static long bytesOf(Channel channel, @Nullable Glob glob) {
        return (long) channel.name().length() + OVERHEAD_BYTES + (glob == null ? 0 : glob.memoryBytes());
    }

    int subscriberCount(Channel channel) {
        Subscription held = of(channel.kind()).get(channel);
        return held == null ? 0 : held.count();
    }

    /**
     * The compiled form of a subscribed pattern. It is shared, because it is large and many clients may use the same
     * pattern.
     */
    Glob glob(Channel pattern) {
        Subscription held = Objects.requireNonNull(of(pattern.kind()).get(pattern));
        return Objects.requireNonNull(held.glob());
    }

    /** Whether any client of a database has a subscription. */
    public boolean hasSubscribers(int database) {
        return subscriptions.keySet().stream()
                .anyMatch(kind -> !of(database, kind).isEmpty());
    }

    public List<Bytes> names(int database, Kind kind) {
        return of(database, kind).keySet().stream().map(Channel::name).toList();
    }

    /** All channels and patterns that clients of a database have subscribed to. */
    List<Channel> channels(int database) {
        return subscriptions.keySet().stream()
                .flatMap(kind -> of(database, kind).keySet().stream())
                .toList();
    }

    /**
     * Makes PUBLISH report at least the subscribers on this node. The group knows no subscribers below feature level 2,
     * and may miss some for a second after a leader change.
     */
    ReplySink counting(int database, Spec publish, Args args, ReplySink sink) {
        // Only SPUBLISH declares its channel as a key.
        Kind kind = publish.keys().isEmpty() ? Kind.CHANNEL : Kind.SHARD;
        Channel channel = new Channel(database, kind, args.bytesAt(1).copy());
        return reply -> sink.reply(
                reply instanceof Reply.Int counted
                        ? Reply.Int.of(Math.max(counted.value(), receivers(channel)))
                        : reply);
    }

    /** The number of subscriptions that a message reaches, among as many patterns as the event loop has time for. */
    private int receivers(Channel channel) {
        int receivers = subscriberCount(channel);
        if (channel.kind() == Kind.CHANNEL) {
            long workLeft = DatabaseIds.isCreated(channel.database()) ? CREATED_COUNT_WORK_MAX : COUNT_WORK_MAX;
            for (Subscription pattern : of(channel.database(), Kind.PATTERN).values()) {
                workLeft -= 1 + Objects.requireNonNull(pattern.glob()).workUnits(channel.name());
                if (workLeft < 0) {
                    break;
                }
                if (pattern.matches(channel.name())) {
                    receivers += pattern.count();
                }
            }
        }
        return receivers;
    }

    private NavigableMap<Channel, Subscription> of(Kind kind) {
        return Objects.requireNonNull(subscriptions.get(kind));
    }

    private NavigableMap<Channel, Subscription> of(int database, Kind kind) {
        return of(kind).subMap(
                        new Channel(database, kind, Bytes.EMPTY),
                        true,
                        new Channel(database + 1, kind, Bytes.EMPTY),
                        false);
    }
}
