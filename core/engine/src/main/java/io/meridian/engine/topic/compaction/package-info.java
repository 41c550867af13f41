// SPDX-License-Identifier: Apache-2.0
/**
 * The replicated state of log compaction: which partitions are due, how far each is clean, and the staged segment. The
 * leader reads the records and decides which ones survive.
 *
 * <p>Start reading at {@link io.meridian.engine.topic.compaction.CompactionOperations}.
 */
@NullMarked
package io.meridian.engine.topic.compaction;

import org.jspecify.annotations.NullMarked;
