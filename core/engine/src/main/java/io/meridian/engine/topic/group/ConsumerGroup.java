// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.group;

/**
 * What decides when a consumer group expires.
 *
 * @param activeMillis when its members or offsets last changed, or its expiry was postponed
 * @param isPostponed whether it has outlived its expiry because its records name members
 */
record ConsumerGroup(int members, int offsets, long activeMillis, boolean isPostponed) {
    /** Expiries are rounded up to this, because each one makes the coordinator reload. */
    private static final long HOUR_MILLIS = 3_600_000;

    /** Like Kafka's {@code offsets.retention.minutes}. Changing either constant needs a feature level. */
    private static final long RETENTION_MILLIS = 7 * 24 * HOUR_MILLIS;

    long expiryMillis() {
        long keptMillis = members == 0 && offsets == 0 ? HOUR_MILLIS : RETENTION_MILLIS;
        return Math.ceilDiv(activeMillis + keptMillis, HOUR_MILLIS) * HOUR_MILLIS;
    }

    ConsumerGroup activeAt(long millis) {
        return new ConsumerGroup(members, offsets, millis, false);
    }

    ConsumerGroup postponedAt(long millis) {
        return new ConsumerGroup(members, offsets, millis, true);
    }

    ConsumerGroup plus(int moreMembers, int moreOffsets) {
        return new ConsumerGroup(members + moreMembers, offsets + moreOffsets, activeMillis, isPostponed);
    }
}
