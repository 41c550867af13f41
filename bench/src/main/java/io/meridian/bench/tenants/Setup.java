// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.tenants;

import io.meridian.bench.table.Workspace;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * What all trials of a run share.
 *
 * @param sizes the numbers of databases, ascending, and all above {@link #BASELINE}
 * @param time the duration of one timed load
 * @param rounds how often a start or a warm wake is measured
 */
record Setup(Workspace workspace, List<Integer> sizes, Duration time, int rounds) {
    /** The number of databases that the larger numbers are compared with. */
    static final int BASELINE = 10;

    static final String BASELINE_NAME = BASELINE + " databases";

    static final long MIB = 1 << 20;

    List<Integer> baselineAndSizes() {
        return Stream.concat(Stream.of(BASELINE), sizes.stream()).toList();
    }
}
