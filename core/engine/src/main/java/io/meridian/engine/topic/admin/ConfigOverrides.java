// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.admin;

import io.meridian.engine.FeatureLevels;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Table;
import io.meridian.engine.topic.TopicExtension;
import io.meridian.engine.topic.TopicState;
import io.meridian.engine.topic.model.Topic;
import io.meridian.engine.topic.model.TopicDefaults;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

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
        ConfigOverrides stored =
                state.tables().find(TABLE, Key.of(topic.number())).orElse(NONE);
        return state.featureLevel() < FeatureLevels.LEVEL_4
                ? stored
                : stored.orElse(of(TopicDefaults.of(topic.config())));
    }

    /** The operator's defaults as settings. A topic keeps those that it was created with as its own. */
    public static ConfigOverrides of(TopicDefaults defaults) {
        List<Entry> entries = new ArrayList<>();
        if (defaults.batchBytesMax() != TopicDefaults.KAFKA.batchBytesMax()) {
            entries.add(new Entry("max.message.bytes", Integer.toString(defaults.batchBytesMax())));
        }
        if (defaults.retentionMillis() != TopicDefaults.KAFKA.retentionMillis()) {
            entries.add(new Entry("retention.ms", Long.toString(defaults.retentionMillis())));
        }
        return new ConfigOverrides(entries);
    }

    public boolean has(String name) {
        return entries.stream().anyMatch(entry -> entry.name.equals(name));
    }

    /** These settings, and those of the fallbacks that they lack. */
    public ConfigOverrides orElse(ConfigOverrides fallbacks) {
        List<Entry> missing =
                fallbacks.entries.stream().filter(entry -> !has(entry.name)).toList();
        return missing.isEmpty()
                ? this
                : new ConfigOverrides(Stream.concat(entries.stream(), missing.stream())
                        .sorted(Comparator.comparing(Entry::name))
                        .toList());
    }

    void save(TopicState state, Topic topic) {
        if (entries.isEmpty()) {
            state.tables().remove(TABLE, Key.of(topic.number()));
        } else {
            state.tables().put(TABLE, Key.of(topic.number()), this);
        }
    }
}
