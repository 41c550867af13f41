// SPDX-License-Identifier: Apache-2.0
package io.meridian.testkit;

import java.time.Duration;

/**
 * The speed of a route.
 *
 * @param delay the minimum delay of each byte
 * @param bytesPerSecond the bandwidth, shared by all connections
 */
public record LinkSpeed(Duration delay, long bytesPerSecond) {
    /** No limit. */
    public static final LinkSpeed UNLIMITED = new LinkSpeed(Duration.ZERO, Long.MAX_VALUE);

    public LinkSpeed {
        if (delay.isNegative() || bytesPerSecond <= 0) {
            throw new IllegalArgumentException(
                    "invalid link speed: " + delay + ", " + bytesPerSecond + " bytes per second");
        }
    }

    long nanosFor(int bytes) {
        return (long) (bytes * 1e9 / bytesPerSecond);
    }
}
