// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.api;

import io.meridian.engine.topic.model.CommandPolicy;
import io.meridian.engine.topic.model.TopicLimits;

/**
 * The operator's settings for one database's topics.
 *
 * @param createsTopics whether a client that asks for an unknown topic creates it
 * @param defaultPartitions of a topic whose creator names no number
 */
public record TopicPolicy(TopicLimits limits, boolean createsTopics, int defaultPartitions) {
    public static final TopicPolicy DEFAULT = new TopicPolicy(TopicLimits.DEFAULT, true, 1);

    /** These settings as the TOPIC commands carry them. */
    public CommandPolicy forCommands() {
        return new CommandPolicy(limits, createsTopics ? defaultPartitions : 0);
    }
}
