// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.group.shard;

import io.meridian.time.NodeClock;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorTimer;

/** A shard's timeouts: of sessions and of rebalances. Its loop runs them. */
final class ShardTimers implements CoordinatorTimer<CoordinatorRecord> {
    private final NodeClock clock;
    private final long originNanos;
    private final Map<String, Timer> byKey = new HashMap<>();
    private final TreeSet<Timer> byDeadline =
            new TreeSet<>(Comparator.comparingLong(Timer::dueNanos).thenComparing(Timer::key));

    ShardTimers(NodeClock clock) {
        this.clock = clock;
        this.originNanos = clock.nanos();
    }

    /** @param dueNanos since the origin */
    private record Timer(String key, long dueNanos, TimeoutOperation<CoordinatorRecord> operation) {}

    /** There are no retries: a failed write closes the shard, and its replacement restarts the timers. */
    @Override
    public void schedule(
            String key, long delay, TimeUnit unit, boolean retry, TimeoutOperation<CoordinatorRecord> operation) {
        cancel(key);
        Timer timer = new Timer(key, nowNanos() + unit.toNanos(Math.max(0, delay)), operation);
        byKey.put(key, timer);
        byDeadline.add(timer);
    }

    @Override
    public void schedule(
            String key,
            long delay,
            TimeUnit unit,
            boolean retry,
            long backoff,
            TimeoutOperation<CoordinatorRecord> operation) {
        schedule(key, delay, unit, retry, operation);
    }

    @Override
    public void scheduleIfAbsent(
            String key, long delay, TimeUnit unit, boolean retry, TimeoutOperation<CoordinatorRecord> operation) {
        if (!isScheduled(key)) {
            schedule(key, delay, unit, retry, operation);
        }
    }

    @Override
    public void cancel(String key) {
        Timer timer = byKey.remove(key);
        if (timer != null) {
            byDeadline.remove(timer);
        }
    }

    @Override
    public boolean isScheduled(String key) {
        return byKey.containsKey(key);
    }

    int size() {
        return byKey.size();
    }

    long nanosUntilDue() {
        return byDeadline.isEmpty() ? Long.MAX_VALUE : Math.max(0, byDeadline.first().dueNanos - nowNanos());
    }

    /** Removes the first timer that was due at a time of {@link System#nanoTime}. */
    Optional<TimeoutOperation<CoordinatorRecord>> takeDue(long nanos) {
        if (byDeadline.isEmpty() || byDeadline.first().dueNanos > nanos - originNanos) {
            return Optional.empty();
        }
        Timer first = byDeadline.first();
        cancel(first.key);
        return Optional.of(first.operation);
    }

    private long nowNanos() {
        return clock.nanos() - originNanos;
    }
}
