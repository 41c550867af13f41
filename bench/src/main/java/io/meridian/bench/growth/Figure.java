// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.growth;

import io.meridian.bench.docs.Relation;
import io.meridian.bench.table.Goal;
import io.meridian.bench.table.TableRow;
import java.util.List;

/** A row of the table. */
enum Figure implements TableRow {
    FULLEST("memory of the fullest node, once nothing moves", "%", new Goal(Column.NINE, Relation.AT_MOST, 45)),
    RELIEF(
            "from the launch of the new nodes until none is above 45 %",
            "s", new Goal(Column.NINE, Relation.AT_MOST, 600)),
    WRITES("writes meanwhile; an error, a lost or a repeated one fails the run", ""),
    PAUSE("the slowest of them", "ms", new Goal(Column.NINE, Relation.AT_MOST, 1_000)),
    HELD(
            "values held when a database is refused a write, and nothing moves",
            "MiB",
            new Goal(Column.RATIO, Relation.AT_LEAST, 2.5));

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
