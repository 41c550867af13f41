// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.node;

import io.meridian.engine.DatabaseIds;
import io.meridian.metadata.Catalog;
import io.meridian.metadata.Database;
import io.meridian.server.config.NodeConfig;
import io.meridian.store.sleep.SleepRule;
import java.time.Duration;
import java.util.Optional;
import java.util.function.IntFunction;

/** Derives from the settings when each database sleeps. Thread-safe. */
final class SleepRules implements IntFunction<SleepRule> {
    /**
     * For a created database whose record has not been loaded. A node replays its logs before that, and they may hold
     * more than fits in its memory.
     */
    private static final SleepRule UNDER_PRESSURE = SleepRule.requested(Duration.ofDays(365));

    private final Catalog catalog;
    private final SleepRule byDefault;

    SleepRules(NodeConfig config, Catalog catalog) {
        this.catalog = catalog;
        this.byDefault = SleepRule.byDefault(config.catalog().sleepAfter());
    }

    @Override
    public SleepRule apply(int id) {
        Optional<Database> known = catalog.find(id);
        Optional<Duration> own = known.flatMap(Database::sleepAfter);
        if (own.isPresent()) {
            return SleepRule.requested(own.get());
        }
        if (!DatabaseIds.isCreated(id)) {
            return SleepRule.NEVER;
        }
        return known.isPresent() ? byDefault : UNDER_PRESSURE;
    }
}
