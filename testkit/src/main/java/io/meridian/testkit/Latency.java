// SPDX-License-Identifier: Apache-2.0
package io.meridian.testkit;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The latency of a route. As in TCP, bytes stay in order, so a late one delays those after it.
 *
 * @param jitter the maximum random addition to the delay
 */
public record Latency(Duration delay, Duration jitter) {
    public static final Latency NONE = new Latency(Duration.ZERO, Duration.ZERO);

    long drawNanos() {
        return delay.toNanos() + ThreadLocalRandom.current().nextLong(jitter.toNanos() + 1);
    }
}
