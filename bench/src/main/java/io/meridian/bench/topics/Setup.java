// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.topics;

import io.meridian.bench.table.Workspace;
import java.nio.file.Path;
import java.time.Duration;

/**
 * What all trials of a run share.
 *
 * @param records the size of most trials
 * @param batchBytes the producers' {@code batch.size}
 * @param smallHeapMebibytes the nodes' heap in the trials of heap use
 * @param warmUp the longest warm-up of one cluster
 */
record Setup(
        Workspace workspace,
        Path kafkaLibs,
        int records,
        int batchBytes,
        int smallHeapMebibytes,
        int rounds,
        Duration warmUp) {}
