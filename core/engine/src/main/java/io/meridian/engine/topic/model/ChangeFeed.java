// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.model;

import io.meridian.engine.Bytes;
import io.meridian.engine.ordered.Table;

/**
 * The setting that sends the changes of some keys to a topic.
 *
 * @param number the numbered database of the keys
 * @param pattern a glob pattern. It is not empty, and so never matches the empty key
 * @param limits the database's quotas as of the last maintenance, because the entry of a Redis write carries none
 * @param isSuspended whether changes are left out, because the disk is full or the database is far over its quota
 * @param splitOverflowMillis when it last reported an overflow because the database has several homes; otherwise 0
 */
public record ChangeFeed(
        String topic,
        int number,
        Bytes pattern,
        boolean hasValues,
        TopicLimits limits,
        boolean isSuspended,
        long splitOverflowMillis) {
    /** By the topic's name. */
    public static final Table<ChangeFeed> TABLE = Table.of(180, ChangeFeed.class);

    /** From feature level 4, by name: the topics whose feed has ended. They still have its records. */
    public static final Table<Boolean> ENDED = Table.of(181, Boolean.class);

    public ChangeFeed with(TopicLimits limits, boolean isSuspended) {
        return new ChangeFeed(topic, number, pattern, hasValues, limits, isSuspended, splitOverflowMillis);
    }

    public ChangeFeed withSplitOverflowAt(long millis) {
        return new ChangeFeed(topic, number, pattern, hasValues, limits, isSuspended, millis);
    }
}
