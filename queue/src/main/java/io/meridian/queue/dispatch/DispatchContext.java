// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.dispatch;

import io.meridian.engine.entry.Replica;
import io.meridian.metadata.Database;
import io.meridian.queue.common.QueuePolicy;
import io.meridian.queue.send.Sender;
import io.meridian.router.Router;
import io.meridian.router.common.Environment;
import io.meridian.router.route.GroupRoute;
import io.meridian.router.route.InternalReader;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** What the databases of one node's dispatcher share. */
final class DispatchContext {
    final Router router;
    final Sender sender;
    final Function<Database, QueuePolicy> policies;
    final Capacity capacity;
    final DispatchLoop loop = new DispatchLoop();
    final WakeQueue wakes = new WakeQueue(loop);
    final DispatchStats stats = new DispatchStats();

    /** Identifies this dispatcher in its leases. */
    final long holder = Environment.SYSTEM.uniqueId();

    /** The databases that are known to have signing keys. */
    final Set<Integer> databasesWithKeys = new HashSet<>();

    /** One for each local replica. Any thread may use it. */
    final Map<Replica, AlarmWatch> watches = new ConcurrentHashMap<>();

    /** False once the node is stopping. Any thread may change it. */
    volatile boolean mayClaim = true;

    /** False once a stopping node has aborted its requests. */
    boolean maySend = true;

    private final InternalReader routes;
    private final Map<GroupRoute, GroupOutbox> outboxes = new HashMap<>();

    /** The actions of the databases that hold no request and wait for one, oldest first. */
    private final SequencedSet<Runnable> starved = new LinkedHashSet<>();

    private long sequence;

    DispatchContext(Router router, Sender sender, Function<Database, QueuePolicy> policies, Capacity capacity) {
        this.router = router;
        this.sender = sender;
        this.policies = policies;
        this.capacity = capacity;
        this.routes = router.newProposer().newReader();
    }

    long nextSequence() {
        return ++sequence;
    }

    /** The cluster's agreed wall clock. */
    long nowMillis() {
        return TimeUnit.MICROSECONDS.toMillis(router.host().epochMicros());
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

    /** Times out unanswered batches, and forgets the groups that have been removed. */
    void checkOutboxes() {
        List.copyOf(outboxes.values()).forEach(GroupOutbox::timeOutOverdue);
        outboxes.values()
                .removeIf(outbox ->
                        outbox.isIdle() && !routes.route(outbox.route().name()).equals(Optional.of(outbox.route())));
    }

    /** The watch on a group's alarms, if this node leads it. */
    Optional<AlarmWatch> watchOf(GroupOutbox outbox) {
        return outbox.localLeader().map(watches::get);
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
