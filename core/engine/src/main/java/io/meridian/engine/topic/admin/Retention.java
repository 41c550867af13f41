// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.admin;

import io.meridian.engine.segment.Segment;
import io.meridian.engine.topic.PartitionLog;
import io.meridian.engine.topic.model.Partition;
import io.meridian.engine.topic.model.TopicConfig;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;

/**
 * Deletes a partition's oldest segments by Kafka's rules: whole segments, in order, including the active one, and
 * regardless of open transactions.
 *
 * @param graceEndMillis no segment expires before this time
 */
record Retention(long nowMillis, long graceEndMillis) {
    /**
     * How long records with old timestamps can be read after they were written, unless the retention is shorter.
     * Clients rely on it, because Kafka checks only this often ({@code log.retention.check.interval.ms}).
     */
    private static final long FRESH_MILLIS = TimeUnit.MINUTES.toMillis(5);

    private static final long NEVER = Long.MAX_VALUE;

    /** Deletes what is due, and schedules the check at which the next segment will be. */
    void apply(PartitionLog log) {
        TopicConfig config = log.topic().config();
        Partition partition = log.partition();
        long startOffset = partition.startOffset();
        long remainingBytes = partition.bytes();
        Iterator<Segment> segments = log.segmentsFrom(0).iterator();
        Segment next = segments.hasNext() ? segments.next() : null;
        for (int deleted = 0; next != null && deleted < PartitionLog.DELETIONS_MAX; deleted++) {
            Segment oldest = next;
            next = segments.hasNext() ? segments.next() : null;
            remainingBytes -= oldest.length();
            long expiry = expiryOf(config, oldest, next == null ? partition.appendMillis() : next.createdMillis());
            if (oldest.endOffset() > startOffset && !config.isEnoughToRetain(remainingBytes) && expiry >= nowMillis) {
                log.checkBy(expiry);
                break;
            }
            startOffset = Math.max(startOffset, oldest.endOffset());
        }
        log.trimTo(startOffset);
    }

    /** @param writtenMillis the segment has had no append after this time */
    private long expiryOf(TopicConfig config, Segment segment, long writtenMillis) {
        long retentionMillis = config.retentionMillis();
        if (!config.deletes() || retentionMillis == TopicConfig.UNLIMITED) {
            return NEVER;
        }
        long newestMillis = segment.maxTimestamp() >= 0 ? segment.maxTimestamp() : writtenMillis;
        long expiry = retentionMillis > NEVER - newestMillis ? NEVER : newestMillis + retentionMillis;
        // A write in the future comes from a clock that has been corrected since.
        long freshUntil = writtenMillis <= nowMillis ? writtenMillis + Math.min(retentionMillis, FRESH_MILLIS) : 0;
        return Math.max(expiry, Math.max(freshUntil, graceEndMillis));
    }
}
