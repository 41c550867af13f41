// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.session;

import io.meridian.engine.entry.GroupView;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.notify.Effects;
import io.meridian.kafka.api.TopicSession;
import io.meridian.router.route.GroupRoute;
import io.meridian.time.NodeClock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Waits for changes of topics in the group that has them now. For one thread, except for {@link #end}. */
final class TopicWatch implements TopicSession.Watch {
    /** How often a wait checks that the database has not moved, and that its replica still applies entries. */
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Without a replica, any entry of the group counts as a change. This limits the queries that follow. */
    private static final long REMOTE_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

    private static final long REMOTE_WAIT_MILLIS = 60_000;

    private final NodeClock clock;
    private final Supplier<GroupRoute> mainRoute;
    private final List<Effects.Name> topics;
    private final Consumer<TopicWatch> onClose;
    private final Semaphore changes = new Semaphore(0);
    private final List<Runnable> cancellations = new ArrayList<>();
    private GroupView view;
    private boolean isRemote;
    private volatile boolean isEnded;

    TopicWatch(
            Supplier<GroupRoute> mainRoute, List<Effects.Name> topics, Consumer<TopicWatch> onClose, NodeClock clock) {
        this.clock = clock;
        this.mainRoute = mainRoute;
        this.topics = topics;
        this.onClose = onClose;
        this.view = mainRoute.get().view();
        register();
    }

    private void register() {
        cancel();
        isRemote = !(view instanceof Replica);
        if (isRemote && !topics.isEmpty()) {
            // A replica feed reports changes of keys, but not of topics.
            cancellations.add(view.whenApplied(view.appliedIndex() + 1, REMOTE_WAIT_MILLIS, _ -> changes.release()));
        } else {
            for (Effects.Name topic : topics) {
                cancellations.add(view.whenChanged(topic.database(), topic.number(), topic.key(), changes::release));
            }
        }
    }

    @Override
    public boolean await(long timeoutMillis) {
        long startNanos = clock.nanos();
        long timeoutNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        long leftNanos = timeoutNanos;
        do {
            boolean isSignalled = awaitSignal(Math.min(leftNanos, CHECK_NANOS));
            if (isEnded) {
                return false;
            }
            GroupView now = mainRoute.get().view();
            if (!now.equals(view) || (isSignalled && isRemote)) {
                clock.park(Math.min(leftNanos, REMOTE_PAUSE_NANOS));
                view = now;
                register();
                return true;
            }
            leftNanos = timeoutNanos - (clock.nanos() - startNanos);
            if (isSignalled || (leftNanos > 0 && !view.isLive())) {
                return true;
            }
        } while (leftNanos > 0);
        return false;
    }

    private boolean awaitSignal(long nanos) {
        try {
            boolean isSignalled = !isEnded && changes.tryAcquire(nanos, TimeUnit.NANOSECONDS);
            return changes.drainPermits() > 0 || isSignalled;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            isEnded = true;
            return false;
        }
    }

    /** Makes this and all later waits return false. */
    void end() {
        isEnded = true;
        changes.release();
    }

    private void cancel() {
        cancellations.forEach(Runnable::run);
        cancellations.clear();
    }

    @Override
    public void close() {
        cancel();
        onClose.accept(this);
    }
}
