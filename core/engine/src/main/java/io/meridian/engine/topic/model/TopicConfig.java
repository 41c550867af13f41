// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.model;

import java.util.Optional;

/**
 * The settings of a topic that have an effect. Each has the meaning of Kafka's setting of a similar name.
 *
 * @param deletes whether {@code cleanup.policy} has "delete", so that the retention applies
 * @param compaction present if it has "compact"
 * @param retentionMillis or {@link #UNLIMITED}
 * @param retentionBytes of each partition, or {@link #UNLIMITED}
 */
public record TopicConfig(
        boolean deletes,
        Optional<Compaction> compaction,
        long retentionMillis,
        long retentionBytes,
        int segmentBytes,
        long segmentMillis,
        int batchBytesMax,
        Timestamps timestamps) {
    public static final long UNLIMITED = -1;

    private static final long HOUR_MILLIS = 3_600_000;
    private static final long WEEK_MILLIS = 7 * 24 * HOUR_MILLIS;

    /** Kafka's defaults, but with smaller segments. Changing them needs a feature level. */
    public static final TopicConfig DEFAULT = new TopicConfig(
            true,
            Optional.empty(),
            WEEK_MILLIS,
            UNLIMITED,
            64 << 20,
            WEEK_MILLIS,
            (1 << 20) + 12,
            new Timestamps(false, Long.MAX_VALUE, HOUR_MILLIS));

    /** Whether {@code retention.bytes} lets a segment go if this much of its partition remains. */
    public boolean isEnoughToRetain(long remainingBytes) {
        return deletes && retentionBytes != UNLIMITED && remainingBytes >= retentionBytes;
    }

    /** When a topic is compacted, and for how long it then keeps tombstones ({@code delete.retention.ms}). */
    public record Compaction(long tombstoneMillis, long lagMillisMin, long lagMillisMax, int dirtyPercentMin) {}

    /** Whether records get the time of their append, or else how far their own may differ from it. */
    public record Timestamps(boolean isAppendTime, long beforeMillisMax, long afterMillisMax) {}
}
