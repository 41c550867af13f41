// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.pubsub;

import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.budget.Use;
import io.meridian.engine.notify.Effects.Change;
import io.meridian.engine.notify.Effects.Effect;
import io.meridian.engine.notify.Effects.Message;
import io.meridian.engine.notify.Effects.Scope;
import io.meridian.engine.notify.KeyEvent;
import io.meridian.router.budget.SharedBudget;
import io.meridian.router.common.DatabaseCounts;
import io.meridian.router.common.Loop;
import io.meridian.router.pubsub.PubSubRegistry.Channel;
import io.meridian.router.route.GroupRoute;
import io.meridian.router.tracking.TrackingTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers messages and keyspace notifications to the subscribers of one event loop. Confined to that loop, except for
 * {@link #enqueue}.
 */
public final class Subscribers {
    private static final Logger LOG = LoggerFactory.getLogger(Subscribers.class);
    /**
     * Limit (pubsub): Messages and changes waiting for an event loop | {WAITING_BYTES_MAX} | In the databases that
     * filled it, tracking clients get a full invalidation, and all subscribers are disconnected
     *
     * <p>With more, subscribers would fall permanently behind.
     */
    private static final long WAITING_BYTES_MAX = 64L << 20;

    private static final int OVERHEAD_BYTES = 128;

    private final Loop loop;
    private final TrackingTable trackingTable;
    private final NotificationFilter notificationFilter;
    private final MessageDelivery delivery;
    private final SharedBudget waitingBytes;
    // The databases that have subscribers on this loop. Most messages have none.
    private final DatabaseCounts databases = new DatabaseCounts();
    private final DatabaseCounts notificationDatabases = new DatabaseCounts();

    private void count(Channel channel, int delta) {
        databases.add(channel.database(), delta);
        if (PubSubRegistry.isForNotifications(channel.name())) {
            notificationDatabases.add(channel.database(), delta);
        }
    }

    /** @param notificationFilter selects the keyspace notifications to deliver */
    public Subscribers(
            Loop loop,
            PubSubRegistry registry,
            TrackingTable trackingTable,
            NotificationFilter notificationFilter,
            NodeBudget budget) {
        this.loop = loop;
        this.waitingBytes = new SharedBudget(budget, Use.MESSAGES, WAITING_BYTES_MAX);
        this.trackingTable = trackingTable;
        this.delivery = new MessageDelivery(loop, registry, this::overflowed, budget);
        this.notificationFilter = notificationFilter;
    }

    void add(Channel channel, Subscriptions session) {
        delivery.add(channel, session);
        count(channel, 1);
    }

    void remove(Channel channel, Subscriptions session) {
        if (delivery.remove(channel, session)) {
            count(channel, -1);
        }
    }

    /** Queues the effects of one entry for delivery. Called in log order, on the group's applier thread. */
    public void enqueue(List<Effect> all) {
        if (databases.isEmpty() && trackingTable.isEmpty()) {
            return;
        }
        List<Effect> wanted = new ArrayList<>(all.size());
        Map<Integer, Long> bytes = new TreeMap<>();
        for (Effect effect : all) {
            if (isWanted(effect)) {
                wanted.add(effect);
                bytes.merge(effect.database(), bytesOf(effect), Long::sum);
            }
        }
        if (wanted.isEmpty()) {
            return;
        }
        Set<Integer> overLimit = new TreeSet<>();
        bytes.forEach((database, size) -> {
            if (!waitingBytes.acquire(database, size)) {
                overLimit.add(database);
            }
        });
        loop.run(() -> {
            bytes.forEach(waitingBytes::release);
            if (!overLimit.isEmpty()) {
                missed(wanted.stream()
                        .filter(effect -> overLimit.contains(effect.database()))
                        .toList());
                wanted.removeIf(effect -> overLimit.contains(effect.database()));
            }
            // Invalidate first: a client that learns of a change from a message must not find the old value in its
            // cache.
            trackingTable.invalidate(wanted);
            delivery.beginEntry();
            wanted.forEach(this::send);
        });
    }

    private boolean isWanted(Effect effect) {
        return switch (effect) {
            case Message message -> databases.has(message.database());
            case Change change ->
                hasNotificationSubscribers(change.database()) || trackingTable.hasSessionsIn(change.database());
        };
    }

    private boolean hasNotificationSubscribers(int database) {
        return notificationDatabases.has(database)
                || (notificationFilter.isExplicit(database) && databases.has(database));
    }

    /** Whether a dropped keyspace notification may have been addressed to this session. */
    private boolean receivesNotifications(Subscriptions session) {
        return session.receivesNotifications(notificationFilter.isExplicit(session.database()));
    }

    static long bytesOf(Effect effect) {
        return switch (effect) {
            case Message message ->
                (long) OVERHEAD_BYTES
                        + message.channel().length()
                        + message.content().length();
            case Change change -> (long) OVERHEAD_BYTES + change.key().length();
        };
    }

    private void missed(List<Effect> effects) {
        LOG.warn("disconnecting subscribers: messages are published faster than this node can deliver them");
        disconnect(session -> effects.stream()
                .anyMatch(effect -> effect.database() == session.database()
                        && (effect instanceof Message || receivesNotifications(session))));
        trackingTable.missed(session -> effects.stream()
                .anyMatch(effect -> effect instanceof Change && effect.database() == session.database()));
    }

    /** Handles a gap in a group's effects: invalidates tracked keys, and disconnects the affected subscribers. */
    public void missed(GroupRoute route) {
        long appliedBefore = route.appliedBeforeGap();
        // Run on the loop, so that it follows a subscription that is being made right now.
        loop.run(() -> {
            trackingTable.missed(session -> session.isOf(route));
            disconnect(session -> session.mayHaveMissed(route, appliedBefore));
        });
    }

    /** Disconnects the subscribers of a database whose messages were dropped; may be called from any thread. */
    public void missedMessages(int database) {
        loop.run(() -> disconnect(session -> session.database() == database));
    }

    private void send(Effect effect) {
        switch (effect) {
            case Message message -> delivery.send(message, true);
            case Change change when hasNotificationSubscribers(change.database()) -> sendNotification(change);
            case Change _ -> {}
        }
    }

    /** Sends a keyspace notification on its keyspace and keyevent channels. */
    private void sendNotification(Change change) {
        if (change.scope() == Scope.UNTOLD) {
            disconnect(session -> session.database() == change.database() && receivesNotifications(session));
        } else if (change.event() != KeyEvent.NONE) {
            boolean toAllPatterns = notificationFilter.isExplicit(change.database());
            notificationFilter.messagesOf(change).forEach(message -> delivery.send(message, toAllPatterns));
        }
    }

    private void overflowed(int database) {
        LOG.warn("disconnecting subscribers of database {}: its patterns take too long to match", database);
        disconnect(session -> session.database() == database);
    }

    /** Disconnects clients that have missed messages. As in Redis, that is how they learn of the loss. */
    private void disconnect(Predicate<Subscriptions> filter) {
        delivery.sessions().stream().filter(filter).forEach(Subscriptions::kill);
    }
}
