// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.compaction;

import io.meridian.engine.segment.Segment;
import io.meridian.engine.topic.OpenTransactions;
import io.meridian.engine.topic.PartitionLog;
import io.meridian.engine.topic.TopicState;
import io.meridian.engine.topic.model.Partition;
import java.util.List;

/**
 * The segments of a partition that have records after its clean offset. The first ones are cleanable: sealed, below the
 * stable offset, and older than {@code min.compaction.lag.ms}.
 *
 * @param untilOffset the end of the cleanable segments; the clean offset if there are none
 * @param cleanBytes the length of the segments before the range
 * @param createdMillis when the range's first segment was started; {@link #NEVER} if it has none
 * @param growsMillis when the next sealed segment may become cleanable, or {@link #NEVER}
 * @param isFull whether there are as many cleanable segments as one pass takes
 */
record DirtyRange(
        long untilOffset, long cleanableBytes, long cleanBytes, long createdMillis, long growsMillis, boolean isFull) {
    static final long NEVER = Long.MAX_VALUE;

    /**
     * Limit (compaction): Dirty segments in one pass | {SEGMENTS_MAX} | The next pass takes the rest
     *
     * <p>Changing any of these constants needs a feature level.
     */
    private static final int SEGMENTS_MAX = 512;

    /** How often a partition is examined while an open transaction holds back a sealed segment. */
    private static final long TRANSACTION_POLL_MILLIS = 5_000;

    static DirtyRange of(TopicState state, PartitionLog log, long cleanOffset, long lagMillisMin) {
        Partition partition = log.partition();
        long stableOffset = new OpenTransactions(state).stableOffset(log);
        long untilOffset = Math.max(cleanOffset, partition.startOffset());
        List<Segment> segments =
                log.segmentsFrom(untilOffset).limit(SEGMENTS_MAX).toList();
        long cleanableBytes = 0;
        long growsMillis = NEVER;
        int count = 0;
        for (; count < segments.size() && segments.get(count).isSealed(); count++) {
            Segment segment = segments.get(count);
            long writtenMillis =
                    count + 1 < segments.size() ? segments.get(count + 1).createdMillis() : partition.appendMillis();
            long cleanableMillis = lagMillisMin == 0 ? 0 : after(newestMillis(segment, writtenMillis), lagMillisMin);
            if (cleanableMillis > state.nowMillis() || segment.endOffset() > stableOffset) {
                growsMillis = cleanableMillis > state.nowMillis()
                        ? cleanableMillis
                        : state.nowMillis() + TRANSACTION_POLL_MILLIS;
                break;
            }
            cleanableBytes += segment.length();
            untilOffset = segment.endOffset();
        }
        return new DirtyRange(
                untilOffset,
                cleanableBytes,
                partition.bytes() - segments.stream().mapToLong(Segment::length).sum(),
                segments.isEmpty() ? NEVER : segments.getFirst().createdMillis(),
                growsMillis,
                count == SEGMENTS_MAX);
    }

    /** A timestamp in the future does not hold back the partition. */
    private static long newestMillis(Segment segment, long writtenMillis) {
        return segment.maxTimestamp() < 0 ? writtenMillis : Math.min(segment.maxTimestamp(), writtenMillis);
    }

    /** A time plus a delay, or {@link #NEVER} if that overflows. */
    static long after(long millis, long delayMillis) {
        return delayMillis > NEVER - millis ? NEVER : millis + delayMillis;
    }

    /** Whether the range has reached {@code min.cleanable.dirty.ratio}. */
    boolean reaches(int percent) {
        return isFull || 100.0 * cleanableBytes >= (double) percent * (cleanBytes + cleanableBytes);
    }
}
