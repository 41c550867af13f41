// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.api;

import io.meridian.engine.FeatureLevels;
import io.meridian.engine.topic.model.CommandPolicy;
import io.meridian.engine.topic.model.TopicDefaults;
import io.meridian.engine.topic.model.TopicLimits;
import java.util.function.IntSupplier;
import org.apache.kafka.common.errors.InvalidRequestException;

/**
 * The operator's settings for one database's topics.
 *
 * <p>Limit (topics): Partitions of a database | {kafka.partitions-max} | {@code POLICY_VIOLATION}
 *
 * <p>Limit (topics): Produced batch, as sent | The topic's {@code max.message.bytes}, by default
 * {kafka.default-max-message-bytes} or about 1 MiB | {@code MESSAGE_TOO_LARGE}
 *
 * @param createsTopics whether a client that asks for an unknown topic creates it
 * @param defaultPartitions of a topic whose creator names no number
 */
public record TopicPolicy(
        TopicLimits limits,
        boolean createsTopics,
        int defaultPartitions,
        TopicDefaults defaults,
        int transactionMillisMax) {
    public static final TopicPolicy DEFAULT = new TopicPolicy(TopicLimits.DEFAULT, true, 1);

    private static final int KAFKA_TRANSACTION_MILLIS_MAX = 15 * 60_000;
    /**
     * Limit (topics): Partitions in one Produce, Fetch, ListOffsets or OffsetForLeaderEpoch | {REQUEST_PARTITIONS_MAX},
     * or {@code kafka.partitions-max} if that is higher | {@code INVALID_REQUEST}
     */
    private static final int REQUEST_PARTITIONS_MAX = 10_000;

    /** With Kafka's defaults. */
    public TopicPolicy(TopicLimits limits, boolean createsTopics, int defaultPartitions) {
        this(limits, createsTopics, defaultPartitions, TopicDefaults.KAFKA, KAFKA_TRANSACTION_MILLIS_MAX);
    }

    /** Refuses a request that names far more partitions than the database may have. */
    public void checkRequestSize(int partitions) {
        int max = Math.max(REQUEST_PARTITIONS_MAX, limits.partitions());
        if (partitions > max) {
            throw new InvalidRequestException("too many partitions in the request; the limit is " + max);
        }
    }

    TopicPolicy withDiskBytes(long quota) {
        return new TopicPolicy(
                new TopicLimits(limits.partitions(), quota),
                createsTopics,
                defaultPartitions,
                defaults,
                transactionMillisMax);
    }

    /** Below level 4 the log cannot carry other defaults, so no topic is created automatically. */
    TopicPolicy atLevel(IntSupplier featureLevel) {
        return defaults.equals(TopicDefaults.KAFKA) || featureLevel.getAsInt() >= FeatureLevels.LEVEL_4
                ? this
                : new TopicPolicy(limits, false, defaultPartitions, defaults, transactionMillisMax);
    }

    /** These settings as the TOPIC commands carry them. */
    public CommandPolicy forCommands() {
        return createsTopics
                ? new CommandPolicy(limits, defaultPartitions, defaults.unlessKafkas())
                : new CommandPolicy(limits, 0);
    }
}
