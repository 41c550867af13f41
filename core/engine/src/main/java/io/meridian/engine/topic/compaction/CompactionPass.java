// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.compaction;

import java.util.List;

/**
 * A walk over a partition's segments that removes what the records before an offset supersede. It may take many runs.
 *
 * @param untilOffset records from this offset on are neither removed nor remove others. A later run may lower it
 * @param nextOffset the segments before this offset are done
 * @param hasTombstones whether they have new tombstones or markers, which need another pass once they have expired
 * @param openProducers the producers that have surviving records before {@code nextOffset}, and their marker after it
 */
public record CompactionPass(long untilOffset, long nextOffset, boolean hasTombstones, List<Long> openProducers) {}
