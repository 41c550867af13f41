// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.dispatch;

import io.meridian.control.alarm.AlarmWatch;
import io.meridian.engine.entry.Replica;
import io.meridian.metadata.Catalog;
import io.meridian.metadata.Database;
import io.meridian.queue.common.QueuePolicy;
import io.meridian.queue.send.Sender;
import io.meridian.router.Router;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Delivers the messages of the databases whose main groups this node leads. One per node; its methods are thread-safe.
 *
 * <p>A node stops in this order: {@link #stopClaiming}, {@link #awaitRequests}, {@link #handBack}, {@link #close}.
 */
public final class Dispatcher implements AutoCloseable {
    /** How often leases, timeouts and waits for capacity are checked, while any database is active. */
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** How often a stopping node looks whether it is done. */
    private static final long STOP_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final DispatchContext node;

    /** The databases that are due or have claims here, by id. */
    private final Map<Integer, DatabaseDispatch> active = new LinkedHashMap<>();

    private boolean isCheckScheduled;

    /**
     * What a node may have in flight.
     *
     * @param requests each takes a socket
     * @param bytes of the requests' bodies
     */
    public record Limits(int requests, long bytes) {}

    /** The dispatcher begins with the first {@link #tick}. The caller closes the sender. */
    public Dispatcher(Router router, Sender sender, Function<Database, QueuePolicy> policies, Limits limits) {
        this.node = new DispatchContext(
                router,
                sender,
                policies,
                new Capacity(limits.requests, limits.bytes, router.budget()),
                new AlarmListener());
        router.catalog().onChange(this::onCatalogChange);
    }

    public DispatchStats stats() {
        return node.stats;
    }

    /** Follows the node's replicas and the clock. Call it about once a second; it does not block. */
    public void tick() {
        node.watches.tick();
    }

    private final class AlarmListener implements AlarmWatch.Listener {
        @Override
        public void onDue(Replica leader, int id, long overdueMillis) {
            // A database that the catalog lacks has no policy. Its alarm stays due, so each tick looks again.
            Database database = node.router.catalog().find(id).orElse(null);
            GroupOutbox outbox = node.outboxOf(leader.group()).orElse(null);
            if (database != null && outbox != null && node.mayClaim && !node.isHeld(id, leader.group())) {
                active.computeIfAbsent(id, _ -> new DatabaseDispatch(node, database, outbox))
                        .onDue(outbox, overdueMillis);
                scheduleCheck();
            }
        }

        @Override
        public void onSoonDue(Replica leader, int id) {
            if (node.mayClaim && node.router.catalog().find(id).isPresent()) {
                node.wakes.wakeEarly(leader, id);
            }
        }
    }

    private void onCatalogChange(Catalog.Change change) {
        if (change.before().isEmpty()) {
            return;
        }
        node.loop.execute(() -> {
            DatabaseDispatch dispatch = active.get(change.id());
            if (change.after().isEmpty()) {
                node.databasesWithKeys.remove(change.id());
                active.remove(change.id());
            }
            if (dispatch != null) {
                change.after().ifPresentOrElse(dispatch::update, dispatch::close);
            }
        });
    }

    private void scheduleCheck() {
        if (!isCheckScheduled && !active.isEmpty()) {
            isCheckScheduled = true;
            var _ = node.loop.schedule(CHECK_NANOS, this::check);
        }
    }

    private void check() {
        isCheckScheduled = false;
        active.values().removeIf(DatabaseDispatch::isIdle);
        // Before the work, so that an exception does not end the checks.
        scheduleCheck();
        node.checkOutboxes();
        long overdueNanos = 0;
        for (DatabaseDispatch dispatch : List.copyOf(active.values())) {
            dispatch.check();
            overdueNanos = Math.max(overdueNanos, dispatch.overdueNanos());
        }
        node.stats.overdueMillis = TimeUnit.NANOSECONDS.toMillis(overdueNanos);
    }

    /** Claims no more messages. The claimed ones are still sent and reported. */
    public void stopClaiming() {
        node.mayClaim = false;
    }

    /** Waits until no request is running, and returns false if some still are after the timeout. */
    public boolean awaitRequests(Duration timeout) throws InterruptedException {
        return awaitNone(DatabaseDispatch::isDelivering, timeout);
    }

    /**
     * Aborts the running requests, and waits until the groups have all attempts and the unfinished messages back.
     * Returns false if they do not after the timeout; those messages are sent again when their leases have expired.
     */
    public boolean handBack(Duration timeout) throws InterruptedException {
        node.loop.execute(() -> {
            node.maySend = false;
            active.values().forEach(DatabaseDispatch::abortAll);
        });
        return awaitNone(DatabaseDispatch::hasObligations, timeout);
    }

    private boolean awaitNone(Predicate<DatabaseDispatch> isUnfinished, Duration timeout) throws InterruptedException {
        CountDownLatch done = new CountDownLatch(1);
        long deadlineNanos = node.clock.nanos() + timeout.toNanos();
        node.loop.execute(() -> countDownIfNone(isUnfinished, done, deadlineNanos));
        return done.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void countDownIfNone(Predicate<DatabaseDispatch> isUnfinished, CountDownLatch done, long deadlineNanos) {
        if (active.values().stream().noneMatch(isUnfinished)) {
            done.countDown();
        } else if (node.clock.nanos() - deadlineNanos < 0) {
            var _ = node.loop.schedule(STOP_CHECK_NANOS, () -> countDownIfNone(isUnfinished, done, deadlineNanos));
        }
    }

    /** Stops at once, and reports nothing more. */
    @Override
    public void close() {
        stopClaiming();
        node.loop.close();
        node.watches.close();
    }
}
