// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic;

import io.meridian.engine.command.Replay;
import io.meridian.engine.topic.model.Topic;
import io.meridian.engine.topic.model.TopicDefaults;
import java.util.Optional;

/**
 * Returns a topic, after creating it with the default settings if it does not exist.
 *
 * @param defaults see {@link TopicDefaults#unlessKafkas}
 */
@Replay.As(Replay.REPLAYED)
public record EnsureTopic(String name, int partitions, Optional<TopicDefaults> defaults)
        implements TopicOperation.Write<Topic> {
    public EnsureTopic(String name, int partitions) {
        this(name, partitions, Optional.empty());
    }

    @Override
    public Topic run(TopicState state) {
        return state.topics()
                .find(name)
                .orElseGet(() -> state.topics()
                        .create(
                                name,
                                partitions,
                                defaults.orElse(TopicDefaults.KAFKA).config()));
    }
}
