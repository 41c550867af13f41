// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.common;

import io.meridian.rpc.Backoff;
import java.time.Duration;

/**
 * How one kind of background work is retried; see {@link Attempts}.
 *
 * @param reportedFailures the doctor reports the work after this many failures
 * @param attemptsMax the work is given up after this many failures
 */
public record RetryPolicy(Backoff backoff, int reportedFailures, int attemptsMax) {
    private static final int NEVER = Integer.MAX_VALUE;

    /** Retries for ever, with a delay that doubles after each failure. */
    public static RetryPolicy exponential(Duration min, Duration max) {
        return new RetryPolicy(Backoff.exponential(min, max), NEVER, NEVER);
    }

    /** Retries for ever, with a constant delay. */
    public static RetryPolicy every(Duration delay) {
        return exponential(delay, delay);
    }

    public RetryPolicy reportedAfter(int failures) {
        return new RetryPolicy(backoff, failures, attemptsMax);
    }

    public RetryPolicy givenUpAfter(int failures) {
        return new RetryPolicy(backoff, reportedFailures, failures);
    }
}
