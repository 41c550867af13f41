// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.common;

import java.time.Duration;
import java.util.List;

/**
 * The settings of an edge node, apart from its ports and certificates.
 *
 * @param name identifies the edge to operators
 * @param origins in order of preference
 * @param cacheBytes the memory limit of the cache
 * @param maxStale the upper limit on a request's {@code max-age} while no origin answers
 * @param connectionsMax the client connections of each port
 * @param requestBytesMax the size of one command
 * @param originTimeout how long an origin may be silent before it is given up
 */
public record EdgeSettings(
        String name,
        String version,
        List<OriginAddress> origins,
        long cacheBytes,
        Duration maxStale,
        int connectionsMax,
        int requestBytesMax,
        Duration originTimeout) {
    /** The {@code max-age} of a request that specifies none. */
    public static final Duration DEFAULT_MAX_AGE = Duration.ofSeconds(30);

    public EdgeSettings {
        origins = List.copyOf(origins);
    }
}
