// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.bridge;

import io.meridian.engine.ordered.Key;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.topic.PartitionLog;
import io.meridian.engine.topic.TopicExtension;
import io.meridian.engine.topic.TopicState;
import io.meridian.engine.topic.model.ChangeFeed;
import io.meridian.engine.topic.model.Topic;
import java.util.List;

/**
 * Ends a change feed with its topic, and keeps feeds within the disk quota. A feed never refuses a write, so its
 * oldest segments are deleted instead.
 */
public final class FeedRetention implements TopicExtension {
    /** How often a busy feed's quota is checked, and how long its records stay at least. Part of the feature level. */
    private static final long PERIOD_MILLIS = 10_000;

    /** Has a partition reviewed at the end of this period, in one log entry with all others. */
    static void reviewSoon(TopicState state, PartitionLog log) {
        log.reviewBy((state.nowMillis() / PERIOD_MILLIS + 1) * PERIOD_MILLIS);
    }

    @Override
    public void onDeleted(TopicState state, Topic topic) {
        state.tables().remove(ChangeFeed.TABLE, Key.of(topic.name()));
    }

    @Override
    public void onReviewed(TopicState state, PartitionLog log) {
        if (excessBytes(state) <= 0
                || state.tables().sizeOf(ChangeFeed.TABLE, Key.of(log.topic().name())) == 0) {
            return;
        }
        long oldMillis = state.nowMillis() - PERIOD_MILLIS;
        log.trimTo(offsetThatFrees(log, excessBytes(state), oldMillis));
        log.lastSegment().filter(_ -> excessBytes(state) > 0).ifPresent(last -> {
            // The active segment of a busy feed would never become old.
            if (last.createdMillis() <= oldMillis) {
                log.seal();
            }
            reviewSoon(state, log);
        });
    }

    private static long excessBytes(TopicState state) {
        long quota = state.limits().diskBytes();
        return quota == 0 ? 0 : state.usedDiskBytes() - quota;
    }

    /** The end of the oldest segments that have this many bytes, but of none that was written after a time. */
    private static long offsetThatFrees(PartitionLog log, long bytes, long oldMillis) {
        List<Segment> oldest =
                log.segmentsFrom(0).limit(PartitionLog.DELETIONS_MAX).toList();
        long offset = 0;
        long freed = 0;
        for (int i = 0; i < oldest.size() && freed < bytes; i++) {
            long writtenMillis = i + 1 < oldest.size()
                    ? oldest.get(i + 1).createdMillis()
                    : log.partition().appendMillis();
            if (writtenMillis > oldMillis) {
                break;
            }
            offset = oldest.get(i).endOffset();
            freed += oldest.get(i).length();
        }
        return offset;
    }
}
