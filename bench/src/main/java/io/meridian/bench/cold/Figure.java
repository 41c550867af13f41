// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.cold;

import io.meridian.bench.docs.Relation;
import io.meridian.bench.table.Goal;
import io.meridian.bench.table.TableRow;
import java.util.List;

/** A row of the table. */
enum Figure implements TableRow {
    RESIDENT("peak resident memory", "MiB", new Goal(Column.MERIDIAN, Relation.AT_MOST, 1_536)),
    ZIPF_RATE("GET, Zipf, 50 connections", "/s"),
    ZIPF_P99("its p99", "ms"),
    HOT_RATE("GET of 10,000 hot keys, 50 connections", "/s"),
    HOT_P99("hot GET, 2,000 a second, p99", "ms"),
    HOT_P99_BESIDE_COLD("the same beside as many uniform GETs", "ms"),
    UNIFORM_P50("uniform GET, one connection, p50", "ms"),
    DISK_P50("a direct read of the disk, p50", "ms"),
    SNAPSHOT(
            "a snapshot without its linked files, against the data",
            "%",
            new Goal(Column.MERIDIAN, Relation.BELOW, 10)),
    RESTART(
            "restart after kill -9, with 1 % of the values changed",
            "s", new Goal(Column.MERIDIAN, Relation.BELOW, 15)),
    APPEND_RATE(
            "three voters, a quarter of the keys and half the heap: uniform APPEND",
            "/s",
            new Goal(Column.MERIDIAN, Relation.AT_LEAST, 5_000)),
    APPEND_LAG("until the followers have caught up", "s", new Goal(Column.MERIDIAN, Relation.BELOW, 1));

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
