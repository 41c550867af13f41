// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.edge;

import io.meridian.bench.docs.Relation;
import io.meridian.bench.geo.SimulatedWan;
import io.meridian.bench.system.MeridianRegion;
import io.meridian.bench.table.Goal;
import io.meridian.bench.table.TableRow;
import java.util.List;

/** A row of the table. */
enum Figure implements TableRow {
    GET_P50("GET, one client, p50", "µs", new Goal(Column.TO_REPLICA, Relation.AT_MOST, Targets.HIT_COST)),
    GET_P99("GET, one client, p99", "µs"),
    GET_RATE("GET, 50 connections", "/s", Targets.RATE),
    GET_PIPELINED_RATE("GET, 50 connections, pipeline 16", "/s", Targets.RATE),
    REST_RATE("REST GET, 50 connections", "/s", Targets.RATE),
    INVALIDATION_P50("write until the old value is gone, p50", "ms"),
    INVALIDATION_P99("write until the old value is gone, p99", "ms", Targets.INVALIDATION),
    ZIPF_RATE("Zipf, 5 % writes: commands", "/s"),
    ZIPF_HITS("its hit rate", "%"),
    ZIPF_STALE("its stale reads", "%"),
    ZIPF_STALE_P50("their staleness, p50", "ms"),
    ZIPF_STALE_MAX("their staleness, maximum", "ms"),
    RESIDENT("resident memory with a full cache", "MiB"),
    RESIDENT_BEYOND_CACHE("the same without the cache", "MiB", new Goal(Column.EDGE, Relation.BELOW, 150));

    /** Constants for the enum's constructor calls, which cannot use the enum's own static fields. */
    private static final class Targets {
        /** How many times as long as a replica's GET a hit may take. */
        private static final double HIT_COST = 1.2;

        private static final Goal RATE = new Goal(Column.TO_REPLICA, Relation.AT_LEAST, 1 / HIT_COST);
        private static final double ONE_WAY_MILLIS =
                SimulatedWan.roundTripMillis(MeridianRegion.HOME, SimulatedWan.SECOND) / 2.0;
        private static final Goal INVALIDATION = new Goal(Column.EDGE, Relation.AT_MOST, ONE_WAY_MILLIS + 20);
    }

    @SuppressWarnings("ImmutableEnumChecker") // The record and its goals are immutable.
    private final Definition definition;

    Figure(String title, String unit, Goal... goals) {
        this.definition = new Definition(title, unit, List.of(goals));
    }

    @Override
    public Definition definition() {
        return definition;
    }
}
