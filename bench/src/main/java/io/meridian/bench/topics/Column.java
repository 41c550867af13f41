// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.topics;

import io.meridian.bench.table.Ratio;
import io.meridian.bench.table.TableColumn;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** A measured system. */
enum Column implements TableColumn {
    MERIDIAN("Meridian"),
    KAFKA_SYNCED("Kafka, `flush.messages=1`"),
    KAFKA_DEFAULT("Kafka, default");

    static final Ratio TO_SYNCED = new Ratio("÷ synced", "× synced", MERIDIAN, KAFKA_SYNCED);
    static final Ratio TO_DEFAULT = new Ratio("÷ default", "× default", MERIDIAN, KAFKA_DEFAULT);
    static final List<TableColumn> TABLE = List.of(MERIDIAN, KAFKA_SYNCED, KAFKA_DEFAULT, TO_SYNCED, TO_DEFAULT);

    private final String title;

    Column(String title) {
        this.title = title;
    }

    @Override
    public String title() {
        return title;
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
