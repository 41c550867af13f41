// SPDX-License-Identifier: Apache-2.0
package io.meridian.k8s;

import java.time.Duration;
import java.util.concurrent.Callable;

/** Waits for a condition, with a deadline that is long enough for a busy machine. */
final class Await {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final long PAUSE_MILLIS = 200;

    private Await() {}

    /** @param what asked only when the time is over, so that it may tell what was last seen */
    static void until(Callable<String> what, Callable<Boolean> condition) throws Exception {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (!condition.call()) {
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError("waited in vain until " + what.call());
            }
            Thread.sleep(PAUSE_MILLIS); // the conditions are about other processes, which can only be asked
        }
    }
}
