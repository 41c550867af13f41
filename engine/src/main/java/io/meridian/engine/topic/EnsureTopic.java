// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic;

import io.meridian.engine.command.Replay;
import io.meridian.engine.topic.model.Topic;
import io.meridian.engine.topic.model.TopicConfig;

/** Returns a topic, after creating it with the default settings if it does not exist. */
@Replay.As(Replay.REPLAYED)
public record EnsureTopic(String name, int partitions) implements TopicOperation.Write<Topic> {
    @Override
    public Topic run(TopicState state) {
        return state.topics().find(name).orElseGet(() -> state.topics().create(name, partitions, TopicConfig.DEFAULT));
    }
}
