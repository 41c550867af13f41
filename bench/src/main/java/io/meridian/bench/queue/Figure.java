// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.queue;

import io.meridian.bench.docs.Relation;
import io.meridian.bench.table.Goal;
import io.meridian.bench.table.TableRow;
import java.util.List;

/** A row of the table. */
enum Figure implements TableRow {
    ACCEPTED("accepted, singly", "/s", new Goal(Column.TO_ALWAYS, Relation.AT_LEAST, 0.8)),
    ACCEPTED_IN_BATCHES("accepted, in batches of 100", "/s"),
    DELIVERED("delivered, end to end", "/s", asFast()),
    DRAINED("delivered, from a backlog", "/s", asFast()),
    DELIVERED_CPU("CPU per message, end to end", "µs"),
    DRAINED_CPU("CPU per message, from a backlog", "µs"),
    LATENCY_P50("publish to arrival, p50", "ms", below(10)),
    LATENCY_P99("publish to arrival, p99", "ms"),
    LATENESS_P50("lateness of timers, spread, p50", "ms"),
    LATENESS_P99("lateness of timers, spread, p99", "ms", below(50)),
    BURST_P50("lateness of timers, all at once, p50", "ms"),
    BURST_P99("lateness of timers, all at once, p99", "ms"),
    STEPS("workflow steps", "/s"),
    CANCELED("canceled by one request", "/s"),
    WAITING_BYTES("memory per delayed message, beyond its body", "bytes", below(500)),
    WAITING_CPU("CPU while they wait, above idle", "ms/s", below(10)),
    WAITING_ENTRIES("log entries while they wait", "", new Goal(Column.ONE_NODE, Relation.AT_MOST, 0)),
    TRANSFER_LOST("leadership transferred: lost", "", inClusterAtMost(0)),
    TRANSFER_DUPLICATES("leadership transferred: duplicates", "", inClusterAtMost(0)),
    TRANSFER_PAUSE("leadership transferred: longest pause", "ms"),
    KILL_LOST("leader killed: lost", "", inClusterAtMost(0)),
    KILL_DUPLICATES("leader killed: duplicates", "", inClusterAtMost(Load.CONCURRENCY)),
    KILL_PAUSE("leader killed: longest pause", "ms");

    @SuppressWarnings("ImmutableEnumChecker") // The record and its goals are immutable.
    private final Definition definition;

    Figure(String title, String unit, Goal... goals) {
        this.definition = new Definition(title, unit, List.of(goals));
    }

    private static Goal asFast() {
        return new Goal(Column.TO_ALWAYS, Relation.AT_LEAST, 1);
    }

    private static Goal below(double limit) {
        return new Goal(Column.ONE_NODE, Relation.BELOW, limit);
    }

    private static Goal inClusterAtMost(double limit) {
        return new Goal(Column.THREE_NODES, Relation.AT_MOST, limit);
    }

    @Override
    public Definition definition() {
        return definition;
    }
}
