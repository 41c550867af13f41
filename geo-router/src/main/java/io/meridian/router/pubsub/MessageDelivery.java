// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.pubsub;

import io.meridian.engine.Bytes;
import io.meridian.engine.DatabaseIds;
import io.meridian.engine.Glob;
import io.meridian.engine.Reply;
import io.meridian.engine.Threshold;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.budget.Use;
import io.meridian.engine.command.Session.PubSub.Kind;
import io.meridian.engine.notify.Effects;
import io.meridian.engine.notify.Effects.Message;
import io.meridian.router.budget.SharedBudget;
import io.meridian.router.common.Loop;
import io.meridian.router.pubsub.PubSubRegistry.Channel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Matches messages against one event loop's channels and patterns, and pushes them. Confined to that loop.
 *
 * <p>A database's patterns are matched in slices, with the loop's other work in between. Its later messages wait behind
 * an unfinished one, so they stay in order, and other databases' messages do not wait.
 */
final class MessageDelivery {
    /** The work units of one slice: well under a millisecond. A pattern costs one, and more for a long channel. */
    private static final Threshold SLICE_WORK = new Threshold("pattern work per slice", 4_096, 2);

    /** The pause between two slices of a created database. */
    private static final long CREATED_PAUSE_MILLIS = 1;

    /**
     * Limit (pubsub): Messages waiting to be matched against patterns | {BACKLOG_BYTES_MAX} per event loop,
     * {BACKLOG_BYTES_MAX / SharedBudget.SHARES} of it per created database | The database's subscribers are
     * disconnected
     */
    private static final long BACKLOG_BYTES_MAX = 64L << 20;

    private final Loop loop;
    private final PubSubRegistry registry;
    private final IntConsumer overflowed;
    private final Map<Channel, Set<Subscriptions>> channels = new TreeMap<>();
    // Only databases that have patterns or a backlog.
    private final Map<Integer, Patterns> databases = new HashMap<>();
    private final SharedBudget backlogBytes;
    private long entry;

    private record Pattern(Glob glob, Set<Subscriptions> sessions) {}

    /** @param bytes what it holds of the backlog's budget */
    private record Waiting(Message message, boolean toAllPatterns, long bytes) {}

    /** One database's patterns, and the messages that wait to be matched against them. */
    private static final class Patterns {
        final NavigableMap<Channel, Pattern> all = new TreeMap<>();
        final ArrayDeque<Waiting> backlog = new ArrayDeque<>(0);
        // The next pattern for the message that is being sent; null if that has reached nobody yet.
        @Nullable
        Channel next;

        // The work of the current slice, and the entry in which it began.
        long work;
        long entry;
    }

    /** @param overflowed called for a database whose waiting messages were dropped */
    MessageDelivery(Loop loop, PubSubRegistry registry, IntConsumer overflowed, NodeBudget budget) {
        this.backlogBytes = new SharedBudget(budget, Use.MESSAGES, BACKLOG_BYTES_MAX);
        this.loop = loop;
        this.registry = registry;
        this.overflowed = overflowed;
    }

    void add(Channel channel, Subscriptions session) {
        if (channel.kind() == Kind.PATTERN) {
            databases
                    .computeIfAbsent(channel.database(), _ -> new Patterns())
                    .all
                    .computeIfAbsent(channel, _ -> new Pattern(registry.glob(channel), new LinkedHashSet<>()))
                    .sessions()
                    .add(session);
        } else {
            channels.computeIfAbsent(channel, _ -> new LinkedHashSet<>()).add(session);
        }
    }

    /** Returns whether the session had the subscription. */
    boolean remove(Channel channel, Subscriptions session) {
        Patterns patterns = channel.kind() == Kind.PATTERN ? databases.get(channel.database()) : null;
        Pattern pattern = patterns == null ? null : patterns.all.get(channel);
        Set<Subscriptions> sessions = pattern == null ? channels.get(channel) : pattern.sessions();
        if (sessions == null || !sessions.remove(session)) {
            return false;
        }
        if (sessions.isEmpty() && patterns == null) {
            channels.remove(channel);
        } else if (sessions.isEmpty() && patterns != null) {
            patterns.all.remove(channel);
            dropIfUnused(channel.database(), patterns);
        }
        return true;
    }

    private void dropIfUnused(int database, Patterns patterns) {
        if (patterns.all.isEmpty() && patterns.backlog.isEmpty()) {
            databases.remove(database, patterns);
        }
    }

    /** All sessions that have a subscription. */
    Collection<Subscriptions> sessions() {
        Set<Subscriptions> all = new LinkedHashSet<>();
        channels.values().forEach(all::addAll);
        databases.values().forEach(patterns -> patterns.all.values().forEach(one -> all.addAll(one.sessions())));
        return all;
    }

    /** Starts a new slice for the messages of another log entry. */
    void beginEntry() {
        entry++;
    }

    /** @param toAllPatterns false if only patterns that name keyspace notifications may match */
    void send(Message message, boolean toAllPatterns) {
        Patterns patterns = databases.get(message.database());
        if (patterns == null) {
            sendToChannel(message);
        } else if (!patterns.backlog.isEmpty()) {
            enqueue(patterns, message, toAllPatterns);
        } else {
            if (patterns.entry != entry) {
                patterns.entry = entry;
                patterns.work = 0;
            }
            if (!proceed(patterns, message, toAllPatterns)) {
                patterns.backlog.add(new Waiting(message, toAllPatterns, 0));
                resumeLater(message.database(), patterns);
            }
        }
    }

    private void enqueue(Patterns patterns, Message message, boolean toAllPatterns) {
        int database = message.database();
        long bytes = Subscribers.bytesOf(message);
        if (backlogBytes.tryAcquire(database, bytes)) {
            patterns.backlog.add(new Waiting(message, toAllPatterns, bytes));
            return;
        }
        // The first message stays, because its next slice is already scheduled.
        while (patterns.backlog.size() > 1) {
            backlogBytes.release(database, patterns.backlog.removeLast().bytes());
        }
        overflowed.accept(database);
    }

    private void resumeLater(int database, Patterns patterns) {
        // A timer, even of no time, runs only after the loop has served its sockets.
        loop.schedule(() -> resume(database, patterns), DatabaseIds.isCreated(database) ? CREATED_PAUSE_MILLIS : 0);
    }

    private void resume(int database, Patterns patterns) {
        patterns.work = 0;
        for (Waiting first = patterns.backlog.peek(); first != null; first = patterns.backlog.peek()) {
            if (patterns.work >= SLICE_WORK.get() || !proceed(patterns, first.message(), first.toAllPatterns())) {
                resumeLater(database, patterns);
                return;
            }
            patterns.work++;
            backlogBytes.release(database, patterns.backlog.remove().bytes());
        }
        dropIfUnused(database, patterns);
    }

    /** Sends a message on from where it stopped; returns false if the slice ends first. */
    private boolean proceed(Patterns patterns, Message message, boolean toAllPatterns) {
        Channel from = patterns.next;
        patterns.next = null;
        if (from == null) {
            sendToChannel(message);
        }
        if (message.kind() == Effects.Kind.SHARD) {
            return true;
        }
        // Pushed afterwards: a push may disconnect a slow client, which removes its patterns.
        List<Runnable> pushes = new ArrayList<>();
        for (Map.Entry<Channel, Pattern> one : (from == null ? patterns.all : patterns.all.tailMap(from)).entrySet()) {
            if (patterns.work >= SLICE_WORK.get()) {
                patterns.next = one.getKey();
                break;
            }
            Channel name = one.getKey();
            Pattern pattern = one.getValue();
            patterns.work += 1 + pattern.glob().workUnits(message.channel());
            if ((toAllPatterns || PubSubRegistry.isForNotifications(name.name()))
                    && pattern.glob().matches(message.channel())) {
                pushes.add(() ->
                        push(pattern.sessions(), message, Reply.Bulk.of("pmessage"), new Reply.Bulk(name.name())));
            }
        }
        pushes.forEach(Runnable::run);
        return patterns.next == null;
    }

    private void sendToChannel(Message message) {
        Kind kind = message.kind() == Effects.Kind.SHARD ? Kind.SHARD : Kind.CHANNEL;
        Set<Subscriptions> direct = channels.get(new Channel(message.database(), kind, message.channel()));
        if (direct != null) {
            push(direct, message, Reply.Bulk.of(kind == Kind.SHARD ? "smessage" : "message"));
        }
    }

    private static void push(Set<Subscriptions> to, Message message, Reply... prefix) {
        List<Reply> items = new ArrayList<>(List.of(prefix));
        items.add(new Reply.Bulk(message.channel()));
        items.add(new Reply.Bulk(message.content()));
        Reply.Push push = new Reply.Push(items);
        boolean isByPattern = prefix.length > 1;
        // Iterate over a copy: a push may disconnect a slow client, which removes it from the set.
        for (Subscriptions session : List.copyOf(to)) {
            if (!session.hidesKeyNames() || !revealsKey(message.channel(), isByPattern)) {
                session.push(push);
            }
        }
    }

    /** Whether a message is a keyspace notification about a key that the subscriber has not named. */
    private static boolean revealsKey(Bytes channel, boolean isByPattern) {
        String name = channel.toString();
        return name.startsWith("__keyevent@") || (isByPattern && name.startsWith("__keyspace@"));
    }
}
