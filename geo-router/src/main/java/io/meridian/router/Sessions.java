// SPDX-License-Identifier: Apache-2.0
package io.meridian.router;

import io.meridian.engine.Reply;
import io.meridian.engine.command.Session;
import io.meridian.engine.notify.Effects;
import io.meridian.router.acl.Credentials;
import io.meridian.router.common.ClientState;
import io.meridian.router.common.Environment;
import io.meridian.router.peer.ClientIds;
import io.meridian.router.peer.RemoteClients;
import io.meridian.router.pubsub.NotificationFilter;
import io.meridian.router.stats.TrafficSample;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** The clients that are connected to this node. Safe for any thread. */
public final class Sessions {
    /** The polling interval while waiting for commands to be answered. */
    private static final long POLL_MILLIS = 5;

    private final Collection<LoopContext> loopContexts;
    private final Credentials credentials;
    private final Environment environment;
    private final ClientIds ids;
    private final ConcurrentMap<Long, RouterSession> open = new ConcurrentHashMap<>();
    // The authenticated sessions, by database and id. No inner map is empty.
    private final ConcurrentMap<Integer, Map<Long, RouterSession>> byDatabase = new ConcurrentHashMap<>();
    private final KilledClients killed;
    private final DatabaseRules rules;

    /** @param loopContexts a live view of all event loop contexts */
    public Sessions(Collection<LoopContext> loopContexts, Credentials credentials, Environment environment) {
        this.loopContexts = loopContexts;
        this.credentials = credentials;
        this.environment = environment;
        credentials.attach(environment);
        this.ids = new ClientIds(environment.clock()::wallMillis);
        this.killed = new KilledClients(environment);
        this.rules = new DatabaseRules(
                new ClientPauses(environment, this::resume), new IdleTimeouts(), new NotificationFilter());
    }

    long nextId() {
        return ids.next();
    }

    ClientIds ids() {
        return ids;
    }

    void opened(RouterSession session) {
        open.put(session.client().id(), session);
    }

    void closed(RouterSession session) {
        open.remove(session.client().id());
    }

    /** Records that a session has left one database for another; either may be {@link ClientState#NO_DATABASE}. */
    void switched(RouterSession session, int from, int to) {
        long id = session.client().id();
        byDatabase.computeIfPresent(from, (_, all) -> {
            all.remove(id);
            return all.isEmpty() ? null : all;
        });
        if (to != ClientState.NO_DATABASE) {
            byDatabase.compute(to, (_, others) -> {
                Map<Long, RouterSession> all = others == null ? new ConcurrentHashMap<>() : others;
                all.put(id, session);
                return all;
            });
        }
    }

    /** Whether a database has a client on this node. */
    boolean hasAny(int database) {
        return byDatabase.containsKey(database);
    }

    private Map<Long, RouterSession> in(int database) {
        return byDatabase.getOrDefault(database, Map.of());
    }

    public int count() {
        return open.size();
    }

    /** The clients that the given client may see. */
    VisibleClients visibleTo(RouterSession caller, RemoteClients remote) {
        return new VisibleClients(caller, of(caller.clientState().databaseId()), remote, rules.pauses());
    }

    DatabaseClients of(int database) {
        return new DatabaseClients(database, in(database), killed);
    }

    /** The settings that apply to all clients of a database. */
    DatabaseRules rules() {
        return rules;
    }

    /** Sets the idle timeout of a database's clients; 0 disables it. */
    public void idleSecondsMax(int database, int seconds) {
        rules.idle().set(database, seconds);
    }

    /** Sets which keyspace notifications a database's clients receive, in Redis' letters. */
    public void setNotificationFilter(int database, String kinds) {
        rules.events().set(database, kinds);
    }

    /** Sends a keymiss event to the subscribers of all event loops. */
    void keyMissed(Effects.Change miss) {
        loopContexts.forEach(loopContext -> loopContext.listeners().enqueue(List.of(miss)));
    }

    /** The current totals over one database's clients. */
    public ClientStats stats(int database) {
        return ClientStats.of(in(database).values());
    }

    /** The current totals over all clients. */
    public ClientStats stats() {
        return ClientStats.of(open.values());
    }

    /** The client for which this node buffers the most bytes of commands and replies. */
    public Optional<TrafficSample.Heavy<TrafficSample.Client>> largestClient() {
        return TrafficSample.largestClient(
                open.values().stream().map(RouterSession::clientState).toList());
    }

    /** See {@code TrackingContext.LocalClients.invalidate}. */
    boolean invalidate(int database, long client, Reply keys) {
        Optional<RouterSession> target = of(database).find(client);
        target.ifPresent(session -> session.receiveRedirected(keys));
        return target.isPresent();
    }

    /** Resumes a database's clients after a pause. */
    private void resume(int database) {
        in(database).values().forEach(RouterSession::resume);
    }

    /** Closes the connections of all clients of a database. */
    void disconnect(int database) {
        in(database).values().forEach(RouterSession::kill);
    }

    /** Closes the connections of all clients, so that they choose a node again. */
    void disconnectAll() {
        open.values().forEach(RouterSession::disconnectSoon);
    }

    /** Runs an action for each direct client with pub/sub subscriptions, on its event loop. */
    public void forEachSubscriber(Consumer<Session> action) {
        for (RouterSession session : open.values()) {
            if (session.client().isSubscribed() && !session.clientState().isBehindEdge()) {
                session.loopContext().run(() -> {
                    if (session.client().isSubscribed()) {
                        action.accept(session);
                    }
                });
            }
        }
    }

    /** Checks a database's clients again after its users changed. Some may be disconnected. */
    void usersChanged(int database) {
        forEachSession(database, RouterSession::usersChanged);
    }

    /** Resumes a database's clients after a switch to another group has completed or was cancelled. */
    void moved(int database) {
        forEachSession(database, RouterSession::moved);
    }

    private void forEachSession(int database, Consumer<RouterSession> action) {
        // A session that enters the database later sees the change by itself.
        in(database).values().stream()
                .map(RouterSession::loopContext)
                .distinct()
                .forEach(loopContext ->
                        loopContext.run(() -> of(database, loopContext).forEach(action)));
    }

    /** Must be called on the loop's thread. */
    private Stream<RouterSession> of(int database, LoopContext loopContext) {
        return in(database).values().stream().filter(session -> session.loopContext() == loopContext);
    }

    /**
     * The sessions' part of {@link Router#tick}: closes idle connections, and checks the clients that authenticated
     * before this node had loaded the users.
     */
    void tick() {
        rules.idle().apply(open.values());
        credentials.users().takeNewlyKnown().forEach(this::usersChanged);
    }

    /**
     * Waits until every accepted command is answered, or until the timeout. The node must have stopped accepting
     * commands. Commands with a client-chosen timeout (BLPOP, WAIT, MERIDIAN SYNC) are answered immediately.
     *
     * @return whether all commands were answered
     */
    public boolean awaitAnswers(long millis) throws InterruptedException {
        return awaitNone(
                millis,
                loopContext -> open.values().stream()
                        .mapToLong(session -> session.abortWaits(loopContext))
                        .sum());
    }

    /** Waits until no command of a database is in flight, or until the timeout. Returns whether none is. */
    boolean awaitDrained(int database, long millis) throws InterruptedException {
        return awaitNone(
                millis,
                loopContext -> of(database, loopContext)
                        .filter(RouterSession::isAnyInFlight)
                        .count());
    }

    /** @param count evaluated repeatedly, on each loop's thread */
    private boolean awaitNone(long millis, ToLongFunction<LoopContext> count) throws InterruptedException {
        long deadline = environment.clock().nanos() + millis * 1_000_000;
        while (true) {
            AtomicLong inFlight = new AtomicLong();
            CountDownLatch counted = new CountDownLatch(loopContexts.size());
            for (LoopContext loopContext : loopContexts) {
                loopContext.run(() -> {
                    inFlight.addAndGet(count.applyAsLong(loopContext));
                    counted.countDown();
                });
            }
            boolean allCounted = counted.await(deadline - environment.clock().nanos(), TimeUnit.NANOSECONDS);
            if (allCounted && inFlight.get() == 0) {
                return true;
            }
            if (environment.clock().nanos() - deadline >= 0) {
                return false;
            }
            environment.clock().sleep(POLL_MILLIS);
        }
    }
}
