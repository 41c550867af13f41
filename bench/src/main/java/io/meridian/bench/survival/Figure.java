// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.survival;

import io.meridian.bench.docs.Relation;
import io.meridian.bench.table.Goal;
import io.meridian.bench.table.TableRow;
import java.util.List;

/** A row of the table. */
enum Figure implements TableRow {
    KILL_LOST("home killed: acknowledged writes missing elsewhere", "", Targets.NO_LOSS),
    KILL_RESUMED("home killed: until a write succeeds", "s", Targets.RESUMED),
    CUT_LOST("home cut off: acknowledged writes missing elsewhere", "", Targets.NO_LOSS),
    CUT_RESUMED("home cut off: until a write succeeds", "s", Targets.RESUMED),
    WRITE_P50("SET at home, one client, p50", "ms", Targets.WRITE),
    WRITE_P99("SET at home, one client, p99", "ms"),
    WRITERS_P50("SET at home, 8 unsynchronized clients, p50", "ms", Targets.WRITE),
    WRITERS_P99("SET at home, 8 unsynchronized clients, p99", "ms"),
    DEEP_PIPELINE("SET, 50 connections, pipeline 1,000", "/s", new Goal(Column.RATIO, Relation.AT_LEAST, 0.7)),
    USUAL_PIPELINE("SET, 50 connections, pipeline 16", "/s"),
    EVENTUAL_HOME("`eventual` GET at home, p50", "µs", Targets.READ),
    SESSION_HOME("`session` GET at home, p50", "µs", Targets.READ),
    EVENTUAL_REMOTE("`eventual` GET in the second region, p50", "µs", Targets.READ),
    SESSION_REMOTE("`session` GET in the second region, p50", "µs", Targets.READ);

    /** Constants for the enum's constructor calls, which cannot use the enum's own static fields. */
    private static final class Targets {
        private static final Goal NO_LOSS = new Goal(Column.REGION, Relation.AT_MOST, 0);
        private static final Goal RESUMED = new Goal(Column.REGION, Relation.AT_MOST, 5);
        private static final Goal WRITE = new Goal(Column.REGION, Relation.AT_MOST, SpeedTrials.ROUND_TRIP_MILLIS + 5);

        /** Unchanged, with the allowance for noise that {@code bench geo} has. */
        private static final Goal READ = new Goal(Column.RATIO, Relation.AT_MOST, 1.2);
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
