// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.fault;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** A cure that takes its time, and goes on by itself while other faults strike. */
record Repair(CompletableFuture<Void> done) {
    private static final long POLL_NANOS = Duration.ofMillis(200).toNanos();

    /** Begins the work, which has to end by itself. */
    static Repair begin(String name, Runnable work) {
        return new Repair(CompletableFuture.runAsync(
                work, task -> Thread.ofVirtual().name(name).start(task)));
    }

    boolean isDone() {
        return done.isDone();
    }

    /** Waits for the end of the work, and throws what that threw. */
    void await() {
        try {
            done.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException failed ? failed : e;
        }
    }

    /** Waits until the condition holds; throws {@link NotHealed} with what was awaited if it does not in time. */
    static void until(Duration patience, BooleanSupplier condition, Supplier<String> what) {
        if (!isSoon(patience, condition)) {
            throw new NotHealed("not within " + patience + ": " + what.get());
        }
    }

    /**
     * The same for work that each new leader begins anew: only one leader's time counts. Leaders stop changing when the
     * faults end.
     *
     * @param leader empty while none is known
     */
    static void untilUnderOneLeader(
            Duration patience, Supplier<Optional<String>> leader, BooleanSupplier condition, Supplier<String> what) {
        Optional<String> last = Optional.empty();
        long end = System.nanoTime() + patience.toNanos();
        while (!condition.getAsBoolean()) {
            Optional<String> now = leader.get();
            if (now.isPresent() && !now.equals(last)) {
                last = now;
                end = System.nanoTime() + patience.toNanos();
            } else if (System.nanoTime() - end > 0) {
                throw new NotHealed("not within " + patience + " under one leader: " + what.get());
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    /** Waits until the condition holds, and tells whether it did in time. */
    static boolean isSoon(Duration patience, BooleanSupplier condition) {
        long end = System.nanoTime() + patience.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - end > 0) {
                return false;
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        return true;
    }
}
