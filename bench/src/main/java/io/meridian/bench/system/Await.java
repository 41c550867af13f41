// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.system;

import java.time.Duration;

/** Polls servers until a condition holds. */
public final class Await {
    private static final long POLL_MILLIS = 5;

    private Await() {}

    /** A condition that may throw while a server is starting; an exception counts as "not yet". */
    public interface Condition {
        boolean holds() throws Exception;
    }

    /**
     * Returns once the condition holds. Throws IllegalStateException with the last failure on timeout, and immediately
     * rethrows the exception for a server that has exited.
     */
    public static void until(String what, Duration timeout, Condition condition) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        Exception last = null;
        while (System.nanoTime() < deadline) {
            try {
                if (condition.holds()) {
                    return;
                }
            } catch (InterruptedException | ServerExitedException e) {
                throw e;
            } catch (Exception notYet) {
                last = notYet;
            }
            Thread.sleep(POLL_MILLIS); // polling interval; the other process sends no notification
        }
        throw new IllegalStateException("timed out after " + timeout.toSeconds() + " s waiting for " + what, last);
    }
}
