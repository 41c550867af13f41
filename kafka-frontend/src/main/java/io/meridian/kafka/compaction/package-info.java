// SPDX-License-Identifier: Apache-2.0
/**
 * Log compaction on the leader. It reads a partition's sealed segments and sends the surviving batches through the log,
 * so that all replicas keep identical files.
 *
 * <p>Start reading at {@link io.meridian.kafka.compaction.Cleaner}.
 */
@NullMarked
package io.meridian.kafka.compaction;

import org.jspecify.annotations.NullMarked;
