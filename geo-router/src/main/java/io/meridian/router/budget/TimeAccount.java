// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.budget;

import io.meridian.engine.entry.Replica;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One database's debts on this node: against its share of the group, and against its credits. Guarded by its own
 * monitor, except for the volatile fields and the set.
 */
final class TimeAccount {
    static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Another database counts as idle if it has not written for this long although the lock was free. */
    static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The share of this much time may be used in one burst. */
    private static final long BURST_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final RateLimiter SHARE = new RateLimiter(BURST_NANOS, MINUTE_NANOS);
    private static final RateLimiter CREDITS = new RateLimiter(MINUTE_NANOS, 2 * MINUTE_NANOS);

    /** How much work fills the window. */
    private static final long IN_FLIGHT_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    final int database;
    final long sinceNanos;
    /** The ids of the commands that were slow when applied. */
    final Set<Integer> slowCommands = ConcurrentHashMap.newKeySet();

    volatile boolean hasCredits;
    /** False if the database certainly need not wait, which spares most commands the monitor and the clock. */
    volatile boolean mayHaveToWait;
    /** Whether it has used much of a budget's burst. */
    volatile boolean isBusy;
    /** The {@linkplain TimeBudgets#weight weight} of one command, judging by its recent ones. */
    volatile int weight = 1;
    /** Whether a script or transaction from this node has been answered, so that the weight reflects them. */
    volatile boolean hasRunScripts;

    /** The time that its commands have taken since another database last wrote. */
    volatile long stalledNanos;

    /** Whether it has been dropped, so that a further charge needs a new account. */
    boolean isClosed;

    /** The replica on which it was last charged; null if only another node has charged it. */
    @Nullable
    Replica replica;
    /** The time that this node has charged to it. */
    long usedNanos;

    // When each budget is fully restored.
    private long shareRepaidNanos;
    private long creditRepaidNanos;
    private long chargedNanos;
    private long commandNanos;
    // When it last had to wait, if it ever had to.
    private long throttledNanos;
    private boolean wasThrottled;

    TimeAccount(int database, long sinceNanos) {
        this.database = database;
        this.sinceNanos = sinceNanos;
        this.shareRepaidNanos = sinceNanos;
        this.creditRepaidNanos = sinceNanos;
    }

    /** Charges work that ended just now. Its own run time counts towards the repayment. */
    void charge(long nanos, long shareCost, long creditCost, long now) {
        usedNanos += nanos;
        if (shareCost > 0) {
            shareRepaidNanos = SHARE.capped(SHARE.charge(shareRepaidNanos, now - nanos, shareCost), now);
        }
        if (creditCost > 0) {
            creditRepaidNanos = CREDITS.capped(CREDITS.charge(creditRepaidNanos, now - nanos, creditCost), now);
        }
        chargedNanos = now;
    }

    /** Raises the debts to those that the leader has reported. */
    void raiseTo(long shareNanos, long creditNanos, long now) {
        shareRepaidNanos = SHARE.capped(now + Math.max(shareNanos(now), shareNanos), now);
        creditRepaidNanos = CREDITS.capped(now + Math.max(creditNanos(now), creditNanos), now);
        chargedNanos = now;
    }

    /** Records the mean time of some writes. The estimate rises at once, and halves with each faster batch. */
    void observe(long meanNanos) {
        commandNanos = Math.max(meanNanos, commandNanos / 2);
    }

    long shareNanos(long now) {
        return Math.max(0, shareRepaidNanos - now);
    }

    long creditNanos(long now) {
        return Math.max(0, creditRepaidNanos - now);
    }

    /** Brings the volatile fields up to date, and returns how long the database must wait at most. */
    long update(long now) {
        if (now - chargedNanos > IDLE_NANOS && replica != null && replica.nanosSinceOtherWrite(database) > IDLE_NANOS) {
            shareRepaidNanos = now;
        }
        if (!hasCredits) {
            creditRepaidNanos = now;
        }
        long waitNanos = Math.max(SHARE.waitNanos(shareRepaidNanos, now), CREDITS.waitNanos(creditRepaidNanos, now));
        if (waitNanos > 0) {
            wasThrottled = true;
            throttledNanos = now;
        }
        mayHaveToWait = waitNanos > 0;
        isBusy = Math.max(shareNanos(now), creditNanos(now)) > BURST_NANOS / 2;
        weight = Math.clamp(commandNanos / (IN_FLIGHT_NANOS / TimeBudgets.WINDOW), 1, TimeBudgets.WINDOW);
        return waitNanos;
    }

    /** Whether it uses all of its share of the group, or nearly. */
    boolean fillsShare(long now) {
        return shareNanos(now) > BURST_NANOS / 2;
    }

    boolean wasThrottledRecently(long now) {
        return wasThrottled && now - throttledNanos < MINUTE_NANOS;
    }

    /** Whether nothing would be lost by dropping this account. */
    boolean isSettled(long now) {
        return shareNanos(now) == 0
                && creditNanos(now) == 0
                && now - chargedNanos > (hasRunScripts ? MINUTE_NANOS : IDLE_NANOS)
                && !wasThrottledRecently(now);
    }
}
