// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.queue;

import io.meridian.bench.docs.Relation;
import org.jspecify.annotations.Nullable;

/** A row of the table. */
enum Figure {
    ACCEPTED("accepted, singly", "/s"),
    ACCEPTED_IN_BATCHES("accepted, in batches of 100", "/s"),
    DELIVERED("delivered, end to end", "/s", Goal.AS_FAST),
    DRAINED("delivered, from a backlog", "/s", Goal.AS_FAST),
    DELIVERED_CPU("CPU per message, end to end", "µs"),
    DRAINED_CPU("CPU per message, from a backlog", "µs"),
    LATENCY_P50("publish to arrival, p50", "ms", Goal.below(10)),
    LATENCY_P99("publish to arrival, p99", "ms"),
    LATENESS_P50("lateness of timers, spread, p50", "ms"),
    LATENESS_P99("lateness of timers, spread, p99", "ms", Goal.below(50)),
    BURST_P50("lateness of timers, all at once, p50", "ms"),
    BURST_P99("lateness of timers, all at once, p99", "ms"),
    STEPS("workflow steps", "/s"),
    CANCELED("canceled by one request", "/s"),
    WAITING_BYTES("memory per delayed message, beyond its body", "bytes", Goal.below(500)),
    WAITING_CPU("CPU while they wait, above idle", "ms/s", Goal.below(10)),
    WAITING_ENTRIES("log entries while they wait", "", new Goal(Column.ONE_NODE, Relation.AT_MOST, 0, false)),
    TRANSFER_LOST("leadership transferred: lost", "", Goal.inClusterAtMost(0)),
    TRANSFER_DUPLICATES("leadership transferred: duplicates", "", Goal.inClusterAtMost(0)),
    TRANSFER_PAUSE("leadership transferred: longest pause", "ms"),
    KILL_LOST("leader killed: lost", "", Goal.inClusterAtMost(0)),
    KILL_DUPLICATES("leader killed: duplicates", "", Goal.inClusterAtMost(Load.CONCURRENCY)),
    KILL_PAUSE("leader killed: longest pause", "ms");

    final String title;
    final String unit;

    @SuppressWarnings("ImmutableEnumChecker") // A goal has only immutable components.
    final @Nullable Goal goal;

    /** @param isRatio whether the limit is a multiple of BullMQ's figure with {@code appendfsync always} */
    record Goal(Column column, Relation relation, double limit, boolean isRatio) {
        static final Goal AS_FAST = new Goal(Column.ONE_NODE, Relation.AT_LEAST, 1, true);

        static Goal below(double limit) {
            return new Goal(Column.ONE_NODE, Relation.BELOW, limit, false);
        }

        static Goal inClusterAtMost(double limit) {
            return new Goal(Column.THREE_NODES, Relation.AT_MOST, limit, false);
        }
    }

    Figure(String title, String unit) {
        this(title, unit, null);
    }

    Figure(String title, String unit, @Nullable Goal goal) {
        this.title = title;
        this.unit = unit;
        this.goal = goal;
    }
}
