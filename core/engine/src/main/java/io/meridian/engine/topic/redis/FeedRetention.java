// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.redis;

import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.topic.PartitionLog;
import io.meridian.engine.topic.TopicExtension;
import io.meridian.engine.topic.TopicState;
import io.meridian.engine.topic.model.ChangeFeed;
import io.meridian.engine.topic.model.Topic;
import java.util.List;

/**
 * Ends a change feed with its topic, and keeps feeds within the disk quota. A feed never refuses a write, so its
 * oldest segments are deleted instead. A small command can yield a large record, so a feed can outrun that. It is then
 * suspended until there is room again, and resumes with an overflow record.
 *
 * <p>A failover or a restore can leave a feed in a split database, where it misses the keys of the other groups. It
 * then repeats the overflow record, because a consumer's scan is soon outdated again.
 *
 * <p>Limit (feeds): Change feeds: disk space | The database's quota | The feeds' oldest segments are deleted. At twice
 * the quota, or on a full disk, the feeds are suspended
 */
public final class FeedRetention implements TopicExtension {
    /** How often a busy feed's quota is checked, and how long its records stay at least. Part of the feature level. */
    private static final long PERIOD_MILLIS = 10_000;

    /** Feeds may exceed a quota by as much again, but at least by this much. Part of the feature level. */
    private static final long MARGIN_BYTES_MIN = 1 << 20;

    /** No feed is trimmed below the quota divided by this. The shares of all feeds together fit into the margin. */
    private static final int SHARE_DIVISOR = 20;

    /** How often a feed in a split database reports an overflow. Part of the feature level. */
    private static final long SPLIT_OVERFLOW_MILLIS = 60_000;

    /** Whether feeds must be suspended: the disk is full, or the database is far over its quota. */
    static boolean lacksSpace(TopicState state) {
        return state.isDiskFull()
                || excessBytes(state) > Math.max(state.limits().diskBytes(), MARGIN_BYTES_MIN);
    }

    static void suspend(TopicState state, String topic) {
        // An earlier command of the entry may have deleted the feed.
        state.tables()
                .find(ChangeFeed.TABLE, Key.of(topic))
                .filter(feed -> !feed.isSuspended())
                .ifPresent(feed -> {
                    state.tables().put(ChangeFeed.TABLE, Key.of(topic), feed.with(feed.limits(), true));
                    state.maintainBy(endOfPeriod(state));
                });
    }

    /** Schedules a check of a partition for the end of this period, in one log entry with all others. */
    static void checkSoon(TopicState state, PartitionLog log) {
        log.checkBy(endOfPeriod(state));
    }

    private static long endOfPeriod(TopicState state) {
        return (state.nowMillis() / PERIOD_MILLIS + 1) * PERIOD_MILLIS;
    }

    /** Gives the feeds the current quotas, resumes those that have room again, and reports left-out changes. */
    @Override
    public void maintain(TopicState state) {
        boolean hasRoom = !lacksSpace(state);
        for (Tables.Row<ChangeFeed> row :
                state.tables().rows(ChangeFeed.TABLE, Key.ROOT).toList()) {
            boolean isOverflowDue = row.value().isSuspended() || isSplitOverflowDue(state, row.value());
            ChangeFeed feed = row.value().with(state.limits(), isOverflowDue && !hasRoom);
            if (feed.isSuspended()) {
                state.maintainBy(endOfPeriod(state));
            } else {
                if (isOverflowDue) {
                    FeedBatches.appendOverflow(feed, state);
                    feed = feed.withSplitOverflowAt(state.isSplit() ? state.nowMillis() : 0);
                }
                if (feed.splitOverflowMillis() != 0) {
                    state.maintainBy(feed.splitOverflowMillis() + SPLIT_OVERFLOW_MILLIS);
                }
            }
            if (!feed.equals(row.value())) {
                state.tables().put(ChangeFeed.TABLE, row.key(), feed);
            }
        }
    }

    /** One more is due after the split has ended, for the changes since the previous one. */
    private static boolean isSplitOverflowDue(TopicState state, ChangeFeed feed) {
        // The previous one is in the future if the clock has been set back.
        return feed.splitOverflowMillis() == 0
                ? state.isSplit()
                : Math.abs(state.nowMillis() - feed.splitOverflowMillis()) >= SPLIT_OVERFLOW_MILLIS;
    }

    @Override
    public void onDeleted(TopicState state, Topic topic) {
        state.tables().remove(ChangeFeed.TABLE, Key.of(topic.name()));
        state.tables().remove(ChangeFeed.ENDED, Key.of(topic.name()));
    }

    @Override
    public void onChecked(TopicState state, PartitionLog log) {
        if (excessBytes(state, log) <= 0
                || state.tables().sizeOf(ChangeFeed.TABLE, Key.of(log.topic().name())) == 0) {
            return;
        }
        long oldMillis = state.nowMillis() - PERIOD_MILLIS;
        log.trimTo(offsetThatFrees(log, excessBytes(state, log), oldMillis));
        log.lastSegment().filter(_ -> excessBytes(state, log) > 0).ifPresent(last -> {
            // The active segment of a busy feed would never become old.
            if (last.createdMillis() <= oldMillis) {
                log.seal();
            }
            checkSoon(state, log);
        });
    }

    /** What a partition must free. It keeps its share, so that another topic's producer cannot erase a small feed. */
    private static long excessBytes(TopicState state, PartitionLog log) {
        long share = state.limits().diskBytes() / SHARE_DIVISOR / log.topic().partitions();
        return Math.min(excessBytes(state), log.partition().bytes() - share);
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
