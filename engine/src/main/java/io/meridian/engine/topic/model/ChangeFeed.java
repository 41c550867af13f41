// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.model;

import io.meridian.engine.Bytes;
import io.meridian.engine.ordered.Table;

/**
 * The setting that sends the changes of some keys to a topic.
 *
 * @param number the numbered database of the keys
 * @param pattern a glob pattern. It is not empty, and so never matches the empty key
 * @param limits the quotas when the feed was added, which bound the number of its segments
 */
public record ChangeFeed(String topic, int number, Bytes pattern, boolean hasValues, TopicLimits limits) {
    /** By the topic's name. */
    public static final Table<ChangeFeed> TABLE = Table.of(180, ChangeFeed.class);
}
