// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.fault;

import io.meridian.testkit.Await;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** A task, such as a recovery, that runs in the background while other faults are injected. */
record BackgroundTask(CompletableFuture<Void> done) {
    private static final Duration PAUSE = Duration.ofMillis(200);

    /** Starts the task, which must terminate on its own. */
    static BackgroundTask start(String name, Runnable work) {
        return new BackgroundTask(CompletableFuture.runAsync(
                work, task -> Thread.ofVirtual().name(name).start(task)));
    }

    boolean isDone() {
        return done.isDone();
    }

    /** Waits for the task, and rethrows its exception. */
    void await() {
        try {
            done.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException failed ? failed : e;
        }
    }

    /** Waits until the condition holds; on a timeout, throws {@link RecoveryException} with the description. */
    static void until(Duration timeout, BooleanSupplier condition, Supplier<String> what) {
        if (!holdsWithin(timeout, condition)) {
            throw new RecoveryException("timed out after " + timeout + ": " + what.get());
        }
    }

    /**
     * Waits for work that each new leader restarts, so a leader change resets the timeout. Leaders stop changing once
     * the faults stop.
     *
     * @param leader returns empty while no leader is known
     */
    static void untilUnderOneLeader(
            Duration timeout, Supplier<Optional<String>> leader, BooleanSupplier condition, Supplier<String> what) {
        Optional<String> last = Optional.empty();
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!condition.getAsBoolean()) {
            Optional<String> now = leader.get();
            if (now.isPresent() && !now.equals(last)) {
                last = now;
                deadline = System.nanoTime() + timeout.toNanos();
            } else if (System.nanoTime() - deadline > 0) {
                throw new RecoveryException("timed out after " + timeout + " under one leader: " + what.get());
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }

    /** Waits until the condition holds, and returns whether it did in time. */
    static boolean holdsWithin(Duration timeout, BooleanSupplier condition) {
        return Await.holdsWithin(timeout, PAUSE, condition);
    }
}
