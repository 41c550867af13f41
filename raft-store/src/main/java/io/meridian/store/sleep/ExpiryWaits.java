// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.sleep;

import io.meridian.store.common.Callbacks;
import io.meridian.store.common.StoreContext;
import io.meridian.store.state.AppliedState;
import io.meridian.store.time.GroupClock;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Lets a command that counts keys wait until those that expired during sleep are removed. Thread-safe.
 *
 * <p>It only watches: the leader removes the expired keys of any database that a replica has in memory.
 */
public record ExpiryWaits(StoreContext context, AppliedState state, GroupClock clock, ReplicaSleep sleep) {
    /** After this long the count includes expired keys, as that of any database does whose group has no leader. */
    private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final long POLL_MILLIS = 25;

    boolean isNeeded(int database) {
        long firstExpiry = sleep.firstExpiryInSleep(database);
        return firstExpiry != Long.MAX_VALUE && clock.isSet() && firstExpiry <= clock.millis();
    }

    /** Runs the action once the keys that have expired by now are removed. Call it when the database is awake. */
    void await(int database, Runnable then) {
        poll(database, clock.millis(), context.clock().nanos() + WAIT_NANOS, then);
    }

    private void poll(int database, long millis, long deadlineNanos, Runnable then) {
        state.readSoon(group -> group.activeExpiry().isDue(database, millis), isDue -> {
            if (!isDue || context.clock().nanos() - deadlineNanos > 0) {
                Callbacks.run(then);
                return;
            }
            try {
                var _ = context.timers()
                        .schedule(
                                () -> poll(database, millis, deadlineNanos, then), POLL_MILLIS, TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException _) {
                Callbacks.run(then); // the store is closing
            }
        });
    }
}
