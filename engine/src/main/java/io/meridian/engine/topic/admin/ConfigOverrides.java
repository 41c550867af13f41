// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.admin;

import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Table;
import io.meridian.engine.topic.TopicExtension;
import io.meridian.engine.topic.TopicState;
import io.meridian.engine.topic.model.Topic;
import java.util.List;

/**
 * The settings that a topic's administrator has given, by name and as text. The frontend validates them and derives the
 * topic's config; the engine only keeps them. They have their own row, so that appends do not decode them.
 */
public record ConfigOverrides(List<Entry> entries) {
    public static final ConfigOverrides NONE = new ConfigOverrides(List.of());

    /** By topic number. */
    private static final Table<ConfigOverrides> TABLE = Table.of(143, ConfigOverrides.class);

    public static final TopicExtension EXTENSION = new TopicExtension() {
        @Override
        public void onDeleted(TopicState state, Topic topic) {
            NONE.save(state, topic);
        }
    };

    /** One setting, such as {@code retention.ms}. */
    public record Entry(String name, String value) {}

    static ConfigOverrides of(TopicState state, Topic topic) {
        return state.tables().find(TABLE, Key.of(topic.number())).orElse(NONE);
    }

    void save(TopicState state, Topic topic) {
        if (entries.isEmpty()) {
            state.tables().remove(TABLE, Key.of(topic.number()));
        } else {
            state.tables().put(TABLE, Key.of(topic.number()), this);
        }
    }
}
