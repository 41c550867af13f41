// SPDX-License-Identifier: Apache-2.0
package io.meridian.cluster;

import io.meridian.testkit.Suite;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * Limits the rate of a background load in the short suite, where it would take a whole core from the other tests.
 *
 * <p>The long suite does not limit it, so a test with such a load needs the tag {@code scaled} or {@code long}.
 */
public final class Pace {
    private static final Duration PAUSE = Duration.ofMillis(Suite.scaled(10, 0));

    private Pace() {}

    /** Pauses between two requests. */
    public static void pause() {
        LockSupport.parkNanos(PAUSE.toNanos());
    }
}
