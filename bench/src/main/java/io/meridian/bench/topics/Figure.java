// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.topics;

import io.meridian.bench.docs.Relation;
import io.meridian.bench.table.Goal;
import io.meridian.bench.table.Ratio;
import io.meridian.bench.table.TableRow;
import java.util.List;

/** A row of the table. */
enum Figure implements TableRow {
    PRODUCED("produce", "/s", times(1, Column.TO_SYNCED), times(0.6, Column.TO_DEFAULT)),
    PRODUCED_CPU("CPU per produced record", "µs"),
    CONSUMED("consume", "/s", times(0.8, Column.TO_DEFAULT)),
    CONSUMED_CPU("CPU per consumed record", "µs"),
    LATENCY_P50("produce to consume, p50", "ms"),
    LATENCY_P99("produce to consume, p99", "ms", below(20)),
    EVENTUAL_GET_P99("GET while producing, `eventual`, p99", "ms", below(10)),
    LINEARIZABLE_GET_P99("GET while producing, `linearizable`, p99", "ms", below(10)),
    LARGE_HEAP("live heap with a topic of 20 × the heap", "MiB"),
    LARGE_GROWTH("its growth since 2 × the heap", "% of the heap", below(10)),
    PARTITIONS_PRODUCED("produce to 1,000 partitions", "/s"),
    PARTITIONS_HEAP("live heap with 1,000 partitions", "MiB"),
    PARTITIONS_GROWTH("its growth since 6 partitions", "% of the heap", below(10));

    @SuppressWarnings("ImmutableEnumChecker") // The record and its goals are immutable.
    private final Definition definition;

    Figure(String title, String unit, Goal... goals) {
        this.definition = new Definition(title, unit, List.of(goals));
    }

    private static Goal times(double factor, Ratio ratio) {
        return new Goal(ratio, Relation.AT_LEAST, factor);
    }

    private static Goal below(double limit) {
        return new Goal(Column.MERIDIAN, Relation.BELOW, limit);
    }

    @Override
    public Definition definition() {
        return definition;
    }
}
