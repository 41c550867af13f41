// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.edge;

import io.meridian.bench.table.Workspace;
import java.time.Duration;

/**
 * What all trials of a run share.
 *
 * @param keys the number of keys in the trials of hits and of the hit rate
 * @param turn how long one load of hits runs on one system
 * @param warmUp the longest warm-up of one system
 * @param writes the number of timed invalidations
 * @param zipf how long the hit rate is measured, after half as long for filling the caches
 */
record Setup(
        Workspace workspace,
        int keys,
        int cacheMebibytes,
        int rounds,
        Duration turn,
        Duration warmUp,
        int writes,
        Duration zipf) {}
