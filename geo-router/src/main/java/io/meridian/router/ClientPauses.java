// SPDX-License-Identifier: Apache-2.0
package io.meridian.router;

import io.meridian.router.common.Environment;
import io.meridian.router.common.Loop;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;

/**
 * The databases that CLIENT PAUSE has paused on this node. Safe for any thread.
 *
 * <p>A pause affects only the database of the client that requested it.
 */
final class ClientPauses {
    /** About a century. A longer pause would overflow a nanosecond clock. */
    private static final long MILLIS_MAX = TimeUnit.DAYS.toMillis(36_500);

    private final Environment environment;
    private final IntConsumer whenEnded;
    private final Map<Integer, Pause> pauses = new ConcurrentHashMap<>();
    // Checked by every command, and nearly always the only check.
    private volatile boolean isAny;

    /** @param timer the timer that ends the pause */
    private record Pause(long endNanos, boolean onlyWrites, Future<?> timer) {
        long remainingNanos(long nowNanos) {
            return endNanos - nowNanos;
        }
    }

    /** @param whenEnded resumes the clients of a database */
    ClientPauses(Environment environment, IntConsumer whenEnded) {
        this.environment = environment;
        this.whenEnded = whenEnded;
    }

    /** Whether any database is paused. */
    boolean isAny() {
        return isAny;
    }

    /** Whether a command of the database must wait. */
    boolean holds(int database, boolean isWrite) {
        Pause pause = pauses.get(database);
        return pause != null
                && (isWrite || !pause.onlyWrites)
                && pause.remainingNanos(environment.clock().nanos()) > 0;
    }

    /** @param loop runs the timer that ends the pause */
    synchronized void pause(int database, long millis, boolean onlyWrites, Loop loop) {
        long end = environment.clock().nanos() + TimeUnit.MILLISECONDS.toNanos(Math.min(millis, MILLIS_MAX));
        boolean isOnlyWrites = onlyWrites;
        Pause before = pauses.get(database);
        if (before != null && before.remainingNanos(environment.clock().nanos()) > 0) {
            end = end - before.endNanos > 0 ? end : before.endNanos;
            isOnlyWrites &= before.onlyWrites;
        }
        if (before != null) {
            before.timer.cancel(false);
        }
        long remainingMillis =
                TimeUnit.NANOSECONDS.toMillis(end - environment.clock().nanos()) + 1;
        pauses.put(
                database,
                new Pause(end, isOnlyWrites, loop.scheduleCancellable(() -> unpause(database), remainingMillis)));
        isAny = true;
    }

    synchronized void unpause(int database) {
        Pause ended = pauses.remove(database);
        if (ended != null) {
            ended.timer.cancel(false);
            isAny = !pauses.isEmpty();
            whenEnded.accept(database);
        }
    }
}
