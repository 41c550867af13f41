// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.topics;

import java.util.Locale;

/** A selectable part of the benchmark. */
enum Part {
    THROUGHPUT,
    LATENCY,
    REDIS,
    LARGE,
    PARTITIONS;

    /** The name for {@code --only}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
