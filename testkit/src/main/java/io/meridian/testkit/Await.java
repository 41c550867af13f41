// SPDX-License-Identifier: Apache-2.0
package io.meridian.testkit;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Polls for a condition instead of sleeping for a fixed time.
 *
 * <p>The methods differ in how they report a timeout. Tests use {@code until}, which fails the test. The chaos harness
 * uses {@link #holdsWithin} and draws its own conclusion. The benchmarks use {@link #retry}, whose exception fails only
 * one trial. An interrupt ends every wait.
 */
public final class Await {
    /** Long enough for an election or a snapshot install on an overloaded machine. */
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private static final Duration SLOW_TIMEOUT = Duration.ofMinutes(2);
    private static final long FIRST_PAUSE_MILLIS = 1;
    private static final long PAUSE_MILLIS = 5;
    private static final Duration CLUSTER_PAUSE = Duration.ofMillis(50);
    private static final long SLOW_PAUSE_MILLIS = 200;

    private Await() {}

    /** A condition whose check may throw. */
    public interface Condition {
        boolean holds() throws Exception;
    }

    /** Returns once the condition holds. Fails with the description after 90 seconds. */
    public static void until(String description, BooleanSupplier condition) {
        until(() -> description, TIMEOUT, condition);
    }

    /** Like {@link #until(String, BooleanSupplier)}, but builds the description only on failure. */
    public static void until(Supplier<String> description, BooleanSupplier condition) {
        until(description, TIMEOUT, condition);
    }

    /** Like {@link #until(String, BooleanSupplier)}, for a test in which the time limit matters. */
    public static void until(String description, Duration timeout, BooleanSupplier condition) {
        until(() -> description, timeout, condition);
    }

    static void until(Supplier<String> description, Duration timeout, BooleanSupplier condition) {
        if (!poll(timeout, FIRST_PAUSE_MILLIS, PAUSE_MILLIS, condition::getAsBoolean)) {
            throw new AssertionError(failure(timeout, description.get()));
        }
    }

    /** Checks five times a second for two minutes, for conditions that are costly for another process to answer. */
    public static void slowlyUntil(Callable<String> description, Condition condition) throws Exception {
        if (!poll(SLOW_TIMEOUT, SLOW_PAUSE_MILLIS, SLOW_PAUSE_MILLIS, condition::holds)) {
            throw new AssertionError(failure(SLOW_TIMEOUT, description.call()));
        }
    }

    /** Checks every 50 ms. Returns true once the condition holds, or false after the timeout. */
    public static boolean holdsWithin(Duration timeout, BooleanSupplier condition) {
        return holdsWithin(timeout, CLUSTER_PAUSE, condition);
    }

    public static boolean holdsWithin(Duration timeout, Duration pause, BooleanSupplier condition) {
        return poll(timeout, pause.toMillis(), pause.toMillis(), condition::getAsBoolean);
    }

    /**
     * Checks every 5 ms, and counts an exception as "not yet", since a server that is starting refuses connections.
     *
     * @throws ServerExitedException as soon as the condition throws it
     * @throws IllegalStateException after the timeout, with the condition's last exception as its cause
     */
    public static void retry(String description, Duration timeout, Condition condition) throws InterruptedException {
        AtomicReference<Exception> last = new AtomicReference<>();
        boolean holds = poll(timeout, PAUSE_MILLIS, PAUSE_MILLIS, () -> {
            try {
                return condition.holds();
            } catch (InterruptedException | ServerExitedException fatal) {
                throw fatal;
            } catch (Exception notYet) {
                last.set(notYet);
                return false;
            }
        });
        if (holds) {
            return;
        }
        if (Thread.interrupted()) {
            throw new InterruptedException("waiting for: " + description);
        }
        throw new IllegalStateException(failure(timeout, description), last.get());
    }

    private interface Check<E extends Exception> {
        boolean holds() throws E;
    }

    /** The pause grows between its bounds with the time waited, so that short waits end promptly. */
    private static <E extends Exception> boolean poll(
            Duration timeout, long pauseMinMillis, long pauseMaxMillis, Check<E> check) throws E {
        long start = System.nanoTime();
        while (!check.holds()) {
            long waited = System.nanoTime() - start;
            if (waited > timeout.toNanos() || Thread.currentThread().isInterrupted()) {
                return false;
            }
            LockSupport.parkNanos(Math.clamp(waited / 50, pauseMinMillis * 1_000_000, pauseMaxMillis * 1_000_000));
        }
        return true;
    }

    private static String failure(Duration timeout, String description) {
        String reason = Thread.currentThread().isInterrupted()
                ? "interrupted"
                : "timed out after " + timeout.toSeconds() + " s";
        return reason + " waiting for: " + description;
    }
}
