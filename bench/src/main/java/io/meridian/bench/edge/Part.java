// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.edge;

import java.util.Locale;

/** A selectable part of the benchmark. */
enum Part {
    HITS,
    INVALIDATION,
    ZIPF,
    MEMORY;

    /** The name for {@code --only}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
