// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.fetch;

import io.meridian.engine.topic.model.Topic;

/**
 * Where a consumer wants to read a partition.
 *
 * @param bytesMax the limit for this partition
 * @param leaderEpoch the one that the consumer takes to be current, or {@link #NO_EPOCH}
 */
public record FetchPosition(Topic.Ref topic, int partition, long offset, int bytesMax, int leaderEpoch) {
    public static final int NO_EPOCH = -1;

    /** A position without a limit of its own, and without a check of the leader epoch. */
    public static FetchPosition of(String topic, int partition, long offset) {
        return new FetchPosition(Topic.Ref.of(topic), partition, offset, Integer.MAX_VALUE, NO_EPOCH);
    }
}
