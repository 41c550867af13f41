// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.topics;

import java.util.Locale;
import java.util.Map;

/** A measured system, in the order of the table. */
enum Column {
    MERIDIAN("Meridian"),
    KAFKA_SYNCED("Kafka, `flush.messages=1`"),
    KAFKA_DEFAULT("Kafka, default");

    final String title;

    Column(String title) {
        this.title = title;
    }

    /** Meridian always syncs on a majority, so it needs no settings. */
    Map<String, String> topicSettings() {
        return switch (this) {
            case MERIDIAN -> Map.of();
            case KAFKA_SYNCED -> Map.of("min.insync.replicas", "2", "flush.messages", "1");
            case KAFKA_DEFAULT -> Map.of("min.insync.replicas", "2");
        };
    }

    /** The name for {@code --systems}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
