// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.topics;

import java.nio.file.Path;
import java.time.Duration;

/**
 * What all trials of a run share.
 *
 * @param launcher the distribution's {@code bin/meridian}
 * @param folder has a subfolder for each cluster
 * @param records the size of most trials
 * @param batchBytes the producers' {@code batch.size}
 * @param smallHeapMebibytes the nodes' heap in the trials of heap use
 * @param warmUp the longest warm-up of one cluster
 */
record Setup(
        Path launcher,
        Path kafkaLibs,
        Path folder,
        String javaOpts,
        int records,
        int batchBytes,
        int smallHeapMebibytes,
        int rounds,
        Duration warmUp) {}
