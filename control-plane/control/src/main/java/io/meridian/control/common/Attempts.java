// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.common;

import io.meridian.rpc.Backoff;
import io.meridian.time.NodeClock;
import java.time.Duration;

/**
 * The attempts at one piece of background work: how often it has failed, why, and when it is due again. Thread-safe.
 *
 * <p>An owner of many jobs keeps one for each, and drops it when the job is done. None is stored, so a new leader
 * starts counting again.
 */
public final class Attempts {
    private final RetryPolicy policy;
    private final NodeClock clock;
    private long dueNanos;
    private int failures;
    private String error = "";

    /** The first attempt is due now. */
    public Attempts(RetryPolicy policy, NodeClock clock) {
        this(policy, clock, 0);
    }

    /** The first attempt is due after a delay. */
    public Attempts(RetryPolicy policy, NodeClock clock, long delayNanos) {
        this.policy = policy;
        this.clock = clock;
        this.dueNanos = clock.nanos() + delayNanos;
    }

    public synchronized boolean isDue() {
        return clock.nanos() - dueNanos >= 0;
    }

    /** Brings the next attempt forward, unless it is due by then anyway. */
    public synchronized void expedite(long delayNanos) {
        long now = clock.nanos();
        if (dueNanos - now > delayNanos) {
            dueNanos = now + delayNanos;
        }
    }

    /** Counts a failure, and postpones the next attempt. */
    public void fail(String reason) {
        fail(reason, policy.backoff());
    }

    /** Like {@link #fail(String)}, for a kind of failure that has delays of its own. */
    public synchronized void fail(String reason, Backoff backoff) {
        dueNanos = clock.nanos() + backoff.delayNanos(failures, 0);
        failures++;
        error = reason;
    }

    /** Sleeps for the delay after the last failure, or for the shortest delay if there was none. */
    public void pause() throws InterruptedException {
        clock.sleep(Duration.ofNanos(policy.backoff().delayNanos(Math.max(0, failures() - 1), 0)));
    }

    public synchronized int failures() {
        return failures;
    }

    /** Why the last attempt failed; empty if none has. */
    public synchronized String error() {
        return error;
    }

    /** Whether the doctor should report the work. */
    public boolean keepsFailing() {
        return failures() >= policy.reportedFailures();
    }

    /** Whether the work should be given up. */
    public boolean isExhausted() {
        return failures() >= policy.attemptsMax();
    }
}
