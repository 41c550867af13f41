// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.model;

import java.util.Optional;

/** The operator's {@code retention.ms} and {@code max.message.bytes} for a new topic whose creator names none. */
public record TopicDefaults(long retentionMillis, int batchBytesMax) {
    public static final TopicDefaults KAFKA = of(TopicConfig.DEFAULT);

    public static TopicDefaults of(TopicConfig config) {
        return new TopicDefaults(config.retentionMillis(), config.batchBytesMax());
    }

    /** The form for the log, which may have other defaults than Kafka's only from feature level 4. */
    public Optional<TopicDefaults> unlessKafkas() {
        return equals(KAFKA) ? Optional.empty() : Optional.of(this);
    }

    public TopicConfig config() {
        TopicConfig others = TopicConfig.DEFAULT;
        return new TopicConfig(
                others.deletes(),
                others.compaction(),
                retentionMillis,
                others.retentionBytes(),
                others.segmentBytes(),
                others.segmentMillis(),
                batchBytesMax,
                others.timestamps());
    }
}
