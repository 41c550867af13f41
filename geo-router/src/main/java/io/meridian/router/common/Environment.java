// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.common;

import io.meridian.time.NodeClock;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * The router's source of time, randomness and background execution. A simulation replaces it, together with the event
 * loops and {@code Peers}. Safe for any thread.
 */
public interface Environment {
    /** The given clock, with the JVM's random generators and threads. */
    static Environment of(NodeClock clock) {
        return new SystemEnvironment(clock);
    }

    /** The clock for deadlines, timeouts, ages and waits. */
    NodeClock clock();

    /** The monotonic clock that measures how long code ran, for statistics, time budgets and traces. */
    long stopwatchNanos();

    /** A fast generator for sampling, to be used on the calling thread only. */
    RandomGenerator random();

    /** A number that no other node and no restart draws again: 64 random bits. */
    long uniqueId();

    /** Fails the future with a TimeoutException unless it completes in time, and returns the same future. */
    <T> CompletableFuture<T> orTimeout(CompletableFuture<T> future, long millis);

    /** Runs a task on another thread. */
    void runInBackground(Runnable task);
}
