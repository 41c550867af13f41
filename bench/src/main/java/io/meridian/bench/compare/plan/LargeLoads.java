// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare.plan;

import java.time.Duration;

/**
 * The settings of the loads that need millions of keys or elements.
 *
 * @param keys the size of the rows that are named for ten million; those for one million get a tenth
 * @param rounds the number of rounds in which they are measured
 * @param window the minimum duration of a tail latency measurement
 */
public record LargeLoads(long keys, int rounds, Duration window) {
    /** The size that the titles of the rows state. */
    public static final long FULL_KEYS = 10_000_000;

    public static final long KEYS_MIN = 10_000;

    public boolean isFullSize() {
        return keys == FULL_KEYS;
    }
}
