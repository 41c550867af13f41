// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic;

import io.meridian.engine.topic.model.Topic;

/** A feature that builds on topics and keeps its own rows. Implementations are listed in {@code TopicOperations}. */
public interface TopicExtension {
    /** Removes what the feature knows of a topic. */
    default void onDeleted(TopicState state, Topic topic) {}

    /** Does a bounded amount of the work that is due, and calls {@link TopicState#maintainBy} for the rest. */
    default void maintain(TopicState state) {}
}
