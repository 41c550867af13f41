// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.tenants;

import java.util.Locale;

/** A selectable part of the benchmark, in the order of the table. */
enum Part {
    CREATE,
    IDLE,
    WAKE,
    OVERCOMMIT,
    NEIGHBOUR;

    /** The name for {@code --only}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
