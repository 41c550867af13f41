// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.topics;

import io.meridian.bench.docs.Relation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A row of the table. */
enum Figure {
    PRODUCED("produce", "/s", Goal.times(1, Column.KAFKA_SYNCED), Goal.times(0.6, Column.KAFKA_DEFAULT)),
    PRODUCED_CPU("CPU per produced record", "µs"),
    CONSUMED("consume", "/s", Goal.times(0.8, Column.KAFKA_DEFAULT)),
    CONSUMED_CPU("CPU per consumed record", "µs"),
    LATENCY_P50("produce to consume, p50", "ms"),
    LATENCY_P99("produce to consume, p99", "ms", Goal.below(20)),
    EVENTUAL_GET_P99("GET while producing, `eventual`, p99", "ms", Goal.below(10)),
    LINEARIZABLE_GET_P99("GET while producing, `linearizable`, p99", "ms", Goal.below(10)),
    LARGE_HEAP("live heap with a topic of 20 × the heap", "MiB"),
    LARGE_GROWTH("its growth since 2 × the heap", "% of the heap", Goal.below(10)),
    PARTITIONS_PRODUCED("produce to 1,000 partitions", "/s"),
    PARTITIONS_HEAP("live heap with 1,000 partitions", "MiB"),
    PARTITIONS_GROWTH("its growth since 6 partitions", "% of the heap", Goal.below(10));

    final String title;
    final String unit;

    @SuppressWarnings("ImmutableEnumChecker") // The list and its goals are immutable.
    final List<Goal> goals;

    /**
     * A target for Meridian's figure.
     *
     * @param peer the system of whose figure the limit is a multiple; null if the limit is absolute
     */
    record Goal(Relation relation, double limit, @Nullable Column peer) {
        static Goal times(double factor, Column peer) {
            return new Goal(Relation.AT_LEAST, factor, peer);
        }

        static Goal below(double limit) {
            return new Goal(Relation.BELOW, limit, null);
        }
    }

    Figure(String title, String unit, Goal... goals) {
        this.title = title;
        this.unit = unit;
        this.goals = List.of(goals);
    }
}
