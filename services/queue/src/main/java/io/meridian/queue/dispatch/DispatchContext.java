// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.dispatch;

import io.meridian.control.alarm.AlarmWatch;
import io.meridian.control.alarm.AlarmWatches;
import io.meridian.control.alarm.TaskLoop;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.notify.Effects;
import io.meridian.engine.queue.Sync;
import io.meridian.metadata.Database;
import io.meridian.queue.common.QueuePolicy;
import io.meridian.queue.send.Sender;
import io.meridian.router.Router;
import io.meridian.router.route.GroupRoute;
import io.meridian.router.route.InternalReader;
import io.meridian.time.NodeClock;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Function;

/** What the databases of one node's dispatcher share. */
final class DispatchContext {
    /** Longer than another node takes to find a new leader and to report to it. */
    private static final long GRACE_MILLIS = 4_000;

    final Router router;
    final NodeClock clock;
    final Sender sender;
    final Function<Database, QueuePolicy> policies;
    final Capacity capacity;
    final TaskLoop loop = new TaskLoop("queue-dispatch");
    final WakeQueue wakes = new WakeQueue(loop);
    final DispatchStats stats = new DispatchStats();

    /** Identifies this dispatcher in its leases. */
    final long holder;

    /** The databases that are known to have signing keys. */
    final Set<Integer> databasesWithKeys = new HashSet<>();

    /** Any thread may use it. */
    final AlarmWatches watches;

    /** False once the node is stopping. Any thread may change it. */
    volatile boolean mayClaim = true;

    /** False once a stopping node has aborted its requests. */
    boolean maySend = true;

    private final InternalReader routes;
    private final Map<GroupRoute, GroupOutbox> outboxes = new HashMap<>();

    /** The actions of the databases that hold no request and wait for one, oldest first. */
    private final SequencedSet<Runnable> starved = new LinkedHashSet<>();

    private long sequence;

    DispatchContext(
            Router router,
            Sender sender,
            Function<Database, QueuePolicy> policies,
            Capacity capacity,
            AlarmWatch.Listener listener) {
        this.router = router;
        this.clock = router.clock();
        this.holder = router.uniqueId();
        this.sender = sender;
        this.policies = policies;
        this.capacity = capacity;
        this.watches =
                new AlarmWatches(router, new AlarmWatch.Kind(Effects.ALARMS, KeyspaceView::alarms), loop, listener);
        this.routes = router.newProposer().newReader();
    }

    long nextSequence() {
        return ++sequence;
    }

    Optional<GroupOutbox> outboxOf(String group) {
        return routes.route(group)
                .map(route -> outboxes.computeIfAbsent(route, _ -> new GroupOutbox(router, route, loop)));
    }

    /** The outbox of a database's main group, as far as this node knows of its moves. */
    Optional<GroupOutbox> outboxOf(Database database) {
        return outboxOf(
                router.layouts().newestRouted(database, routes.topology()).main());
    }

    /** Whether a group must not deliver a database's messages, because a move may have taken them elsewhere. */
    boolean isHeld(int database, String group) {
        return routes.topology().holdsSource(database, group);
    }

    /** Times out unanswered batches, and forgets the groups that have been removed. */
    void checkOutboxes() {
        List.copyOf(outboxes.values()).forEach(GroupOutbox::timeOutOverdue);
        outboxes.values()
                .removeIf(outbox ->
                        outbox.isIdle() && !routes.route(outbox.route().name()).equals(Optional.of(outbox.route())));
    }

    /** The watch on a group's alarms, if this node leads it. */
    Optional<AlarmWatch> watchOf(GroupOutbox outbox) {
        return outbox.localLeader().flatMap(watches::of);
    }

    /** See {@link Sync#graceMillis}. */
    long graceMillis(GroupOutbox outbox) {
        return watchOf(outbox)
                .map(watch -> Math.max(0, GRACE_MILLIS - watch.millisSinceLeaderChange()))
                .orElse(0L);
    }

    /** Runs an action once a request has ended and it is that action's turn. */
    void awaitRequest(Runnable action) {
        starved.add(action);
    }

    /** Offers a free request to the database that has waited longest, before the one that freed it takes it back. */
    void offerRequest() {
        if (!starved.isEmpty()) {
            starved.removeFirst().run();
        }
    }
}
