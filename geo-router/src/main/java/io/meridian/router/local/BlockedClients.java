// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.local;

import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Blocking;
import io.meridian.engine.command.Command;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.notify.Effects.Name;
import io.meridian.router.budget.SharedBudget;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The queues of blocked clients for the groups that this node leads, in arrival order, and their wake-ups.
 *
 * <p>One new element wakes one client, however many are blocked. That client's node then sends the command as an
 * ordinary write if the client is still connected, so nothing is popped for a client that is gone. Safe for any thread.
 *
 * <p>Limit (waiting): Blocked clients of all nodes, registered at a leader | 1/{BlockingBudget.HEAP_DIVISOR} of
 * the heap | They register again, at least every {BlockedWrite.PAUSE_MILLIS_MAX}
 */
public final class BlockedClients {
    /**
     * How long a wake-up stays reserved. A client that has not used it by then loses it, because its node is hanging.
     */
    private static final long WAKEUP_NANOS = 2_000_000_000;

    private static final Logger LOG = LoggerFactory.getLogger(BlockedClients.class);

    private final LongSupplier nanoClock;
    private final BlockingBudget budget;
    private final Map<String, Group> groups = new ConcurrentHashMap<>();

    /** Why a client is woken. This decides whether an error from its attempt is returned to it. */
    public enum Cause {
        /** A key already has data, or the command will fail. The client receives whatever the command returns. */
        AT_ONCE,
        /** A write that may add an element has been proposed, and may still be rejected. */
        EXPECTED,
        /**
         * A key has just received an element. When the command runs, the element may be gone and the key may have
         * another type.
         */
        ARRIVED
    }

    /**
     * Receives the outcome of a wait. Either {@code woken} or {@code failed} is called once, on any thread, possibly
     * before {@link #block} returns.
     */
    public interface Completion {
        /** Wakes the client, which should attempt its command now. */
        void woken(Cause cause);

        /**
         * Whether the client may be woken as soon as a write to its key is proposed ({@link Cause#EXPECTED}). Only
         * clients of this node gain from that: their command arrives in time for the next log entry.
         */
        default boolean mayBeEarly() {
            return false;
        }

        /** Called before {@code failed} if another node was asked and knows a leader. */
        default void leaderHint(String node) {}

        /**
         * The asked node is not the leader, is unreachable, or has too many blocked clients. The caller should ask the
         * leader again.
         */
        void failed(String reason);
    }

    /**
     * A blocked client.
     *
     * @param sinceNanos when it first blocked, on the clock of {@link #nanos}, including time at earlier leaders;
     *     this orders the queue
     * @param isFirst whether its command has not been attempted yet
     */
    public record Request(int database, int number, Blocking blocking, long sinceNanos, boolean isFirst) {}

    /**
     * @param nanoClock a monotonic clock
     * @param heap the budget for the commands that are queued here by all nodes
     */
    public BlockedClients(LongSupplier nanoClock, SharedBudget heap) {
        this.nanoClock = nanoClock;
        this.budget = new BlockingBudget(heap);
    }

    /**
     * Queues a client. Returns an action that cancels the wait or releases the wake-up, which the caller must
     * eventually run.
     */
    public Runnable block(Replica replica, Request request, Completion completion) {
        // A removed group may have been created again under the same name.
        return groups.compute(
                        replica.group(),
                        (_, known) -> known != null && known.replica.equals(replica) ? known : new Group(replica))
                .block(request, completion);
    }

    /** This node's monotonic clock. */
    public long nanos() {
        return nanoClock.getAsLong();
    }

    /** Whether any client is queued here. While none is, writes check nothing else. */
    public boolean isAny() {
        return budget.isAny();
    }

    /** Whether a client is queued for this key of the group. */
    public boolean hasWaiters(String groupName, Name name) {
        Group group = groups.get(groupName);
        return group != null && group.names.contains(name);
    }

    /**
     * Wakes the first queued client as soon as a write that may add an element to the key is proposed. Its command then
     * goes into the next entry, so both take little longer than one. A client that finds nothing keeps its position.
     */
    public void wakeEarly(String groupName, Name name) {
        Group group = groups.get(groupName);
        if (group != null) {
            group.wakeEarly(name);
        }
    }

    /** Drops the queues of removed replicas, which would otherwise keep those replicas' data in memory. */
    public void retainOnly(Collection<Replica> running) {
        groups.values().removeIf(group -> !running.contains(group.replica));
    }

    /** Passes unused wake-ups on to the next clients; call periodically. */
    public void tick() {
        for (Group group : groups.values()) {
            try {
                group.tick();
            } catch (RuntimeException failed) {
                // The next tick retries, and the other groups must still be processed.
                LOG.warn("group {}: failed to wake blocked clients", group.replica.group(), failed);
            }
        }
    }

    private static final class Waiter {
        static final Comparator<Waiter> ORDER = Comparator.<Waiter>comparingLong(waiter -> waiter.request.sinceNanos())
                .thenComparingLong(waiter -> waiter.number);

        final Request request;
        final Completion completion;
        final Set<Name> names = new LinkedHashSet<>();
        final long number;
        // The queues in which this client's wake-up counts, once it has one.
        final List<WaitQueue> wokenIn = new ArrayList<>(1);

        long wokenNanos;
        // Whether the command holds part of the heap budget.
        boolean isCounted;
        // Whether the client was added to the queues of its keys.
        boolean isQueued;
        boolean isDone;

        Waiter(Request request, Completion completion, long number) {
            this.request = request;
            this.completion = completion;
            this.number = number;
            request.blocking()
                    .keys()
                    .forEach(key -> names.add(new Name(request.database(), request.number(), key.copy())));
        }

        String kind() {
            return request.blocking().availability().kind();
        }
    }

    /** The clients that wait for the same kind of element from one key. */
    private static final class WaitQueue {
        final TreeSet<Waiter> waiters = new TreeSet<>(Waiter.ORDER);
        // The number of this queue's clients that hold a wake-up.
        int wakeups;
    }

    /** A key that clients are blocked on. */
    private static final class Key {
        final Map<String, WaitQueue> queues = new LinkedHashMap<>();
        Runnable unwatch = () -> {};
    }

    /**
     * The blocked clients of one group, guarded by this object's monitor. Keys are read within
     * {@link Replica#readSoon}, so no thread waits for the group's lock, and that lock is always taken before the
     * monitor.
     */
    private final class Group {
        private final Replica replica;
        private final Map<Name, Key> keys = new HashMap<>();
        // The keys with blocked clients, for lookups without the monitor.
        private final Set<Name> names = ConcurrentHashMap.newKeySet();
        private final Set<Waiter> woken = new LinkedHashSet<>();
        private final AtomicLong count = new AtomicLong();
        // Whether a read of the replica has failed, so that a key may have an element that no event will announce.
        private boolean hasMissed;

        Group(Replica replica) {
            this.replica = replica;
            replica.onLeaderChange(this::leaderChanged);
        }

        Runnable block(Request request, Completion completion) {
            Waiter waiter = new Waiter(request, completion, count.incrementAndGet());
            replica.sleepers().whenAwake(request.database(), failure -> {
                if (failure == null) {
                    replica.readSoon(() -> enqueue(waiter));
                } else {
                    // The command gets the error by itself.
                    completion.woken(Cause.AT_ONCE);
                }
            });
            return () -> end(waiter);
        }

        private synchronized void enqueue(Waiter waiter) {
            if (waiter.isDone) {
                return;
            }
            Request request = waiter.request;
            Completion completion = waiter.completion;
            if (!replica.isLeader() || !replica.isServing()) {
                completion.failed("not the leader, or only just elected");
                return;
            }
            if (request.isFirst()
                    && waiter.names.stream()
                            .anyMatch(name -> available(name, waiter, true) == Blocking.Availability.ALL_CLIENTS)) {
                // The command takes nothing from the queued clients: as in Redis, it fails immediately on a key of
                // another type.
                completion.woken(Cause.AT_ONCE);
                return;
            }
            if (!budget.add(request.database(), request.blocking())) {
                // A client that cannot be queued keeps polling, and may pop whatever is there at that moment.
                if (waiter.names.stream().anyMatch(name -> available(name, waiter, false) > 0)) {
                    completion.woken(Cause.AT_ONCE);
                } else {
                    completion.failed("too many blocked commands");
                }
                return;
            }
            waiter.isCounted = true;
            waiter.isQueued = true;
            // Watch the keys before reading them, so that no change falls in between.
            waiter.names.forEach(name -> queueOf(name, waiter).waiters.add(waiter));
            waiter.names.forEach(name -> wakeWaiters(name, next -> next == waiter ? Cause.AT_ONCE : causeOfNext(next)));
            // The leader may have changed before this client was queued, and no later event would report that.
            leaderChanged();
        }

        private WaitQueue queueOf(Name name, Waiter waiter) {
            Key key = keys.get(name);
            if (key == null) {
                key = new Key();
                keys.put(name, key);
                names.add(name);
                key.unwatch = replica.whenChanged(name.database(), name.number(), name.key(), () -> changed(name));
            }
            return key.queues.computeIfAbsent(waiter.kind(), _ -> new WaitQueue());
        }

        private void changed(Name name) {
            wakeWaitersSoon(List.of(name), _ -> Cause.ARRIVED);
        }

        private void wakeWaitersSoon(Collection<Name> changedKeys, Function<Waiter, Cause> causes) {
            replica.readSoon(() -> {
                synchronized (this) {
                    changedKeys.forEach(name -> wakeWaiters(name, causes));
                }
            });
        }

        /** Wakes as many clients as the key has elements for. */
        private void wakeWaiters(Name name, Function<Waiter, Cause> causes) {
            Key key = keys.get(name);
            if (key == null) {
                return;
            }
            for (WaitQueue queue : List.copyOf(key.queues.values())) {
                while (!queue.waiters.isEmpty() && available(name, queue.waiters.first(), false) > queue.wakeups) {
                    Waiter next = queue.waiters.first();
                    wake(next, queue, causes.apply(next));
                }
            }
        }

        /** The cause for a client that is woken because another client's wake-up has ended. */
        private Cause causeOfNext(Waiter next) {
            // A client that queues again may just have failed for a reason that persists.
            return next.request.isFirst() ? Cause.ARRIVED : Cause.AT_ONCE;
        }

        synchronized void wakeEarly(Name name) {
            Key key = keys.get(name);
            if (key == null) {
                return;
            }
            for (WaitQueue queue : List.copyOf(key.queues.values())) {
                if (queue.wakeups == 0
                        && !queue.waiters.isEmpty()
                        && queue.waiters.first().completion.mayBeEarly()) {
                    wake(queue.waiters.first(), queue, Cause.EXPECTED);
                }
            }
        }

        private long available(Name name, Waiter waiter, boolean isFirst) {
            long[] available = {0};
            Command.Query count = view -> {
                view.suppressKeyMiss();
                available[0] = waiter.request.blocking().availability().count().of(view, name.key(), isFirst);
                return Reply.OK;
            };
            Reply reply = replica.read(name.database(), name.number(), count.answering());
            hasMissed |= reply instanceof Reply.Failure;
            if (Errors.isAsleep(reply)) {
                replica.sleepers().whenAwake(name.database(), _ -> {});
            }
            return available[0];
        }

        private void wake(Waiter waiter, WaitQueue queue, Cause cause) {
            leaveQueues(waiter);
            // The client may queue again before it releases this wake-up, and must find budget then.
            releaseBudget(waiter);
            if (cause == Cause.EXPECTED) {
                // The client may find data at any of its keys, and later clients must not overtake it there.
                waiter.names.forEach(name -> waiter.wokenIn.add(queueOf(name, waiter)));
            } else {
                waiter.wokenIn.add(queue);
            }
            waiter.wokenIn.forEach(counting -> counting.wakeups++);
            waiter.wokenNanos = nanoClock.getAsLong();
            woken.add(waiter);
            waiter.completion.woken(cause);
        }

        private void leaveQueues(Waiter waiter) {
            for (Name name : waiter.names) {
                Key key = keys.get(name);
                WaitQueue queue = key == null ? null : key.queues.get(waiter.kind());
                if (queue != null) {
                    queue.waiters.remove(waiter);
                }
            }
        }

        private synchronized void end(Waiter waiter) {
            if (waiter.isDone) {
                return;
            }
            markDone(waiter);
            if (!waiter.isQueued) {
                return;
            }
            leaveQueues(waiter);
            waiter.wokenIn.forEach(counting -> counting.wakeups--);
            woken.remove(waiter);
            waiter.names.forEach(this::removeIfEmpty);
            if (waiter.names.stream().anyMatch(keys::containsKey)) {
                wakeWaitersSoon(waiter.names, this::causeOfNext);
            }
        }

        private void markDone(Waiter waiter) {
            waiter.isDone = true;
            releaseBudget(waiter);
        }

        private void releaseBudget(Waiter waiter) {
            if (waiter.isCounted) {
                waiter.isCounted = false;
                budget.remove(waiter.request.database(), waiter.request.blocking());
            }
        }

        private void removeIfEmpty(Name name) {
            Key key = keys.get(name);
            if (key != null) {
                key.queues.values().removeIf(queue -> queue.waiters.isEmpty() && queue.wakeups == 0);
                if (key.queues.isEmpty()) {
                    keys.remove(name);
                    names.remove(name);
                    key.unwatch.run();
                }
            }
        }

        synchronized void tick() {
            long oldest = nanoClock.getAsLong() - WAKEUP_NANOS;
            for (Waiter waiter : List.copyOf(woken)) {
                if (waiter.wokenNanos - oldest < 0) {
                    end(waiter);
                }
            }
            if (hasMissed) {
                hasMissed = false;
                wakeWaitersSoon(List.copyOf(keys.keySet()), this::causeOfNext);
            }
        }

        /**
         * Fails all waits when this node loses the leadership. The clients' nodes then ask the next leader, and pass on
         * how long they have waited.
         */
        private void leaderChanged() {
            Set<Waiter> left = new LinkedHashSet<>();
            synchronized (this) {
                if (replica.isLeader()) {
                    return;
                }
                for (Key key : keys.values()) {
                    key.queues.values().forEach(queue -> left.addAll(queue.waiters));
                    key.unwatch.run();
                }
                keys.clear();
                names.clear();
                woken.clear();
                left.forEach(this::markDone);
            }
            for (Waiter waiter : left) {
                waiter.completion.failed("no longer the leader");
            }
        }
    }
}
