// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.doctor;

import io.meridian.control.doctor.Finding.Severity;
import io.meridian.metadata.Catalog;
import io.meridian.metadata.Database;
import io.meridian.router.budget.TimeBudgets;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Names the databases that take so much of a group's time that their commands have to wait. */
public final class TimeCheck {
    private TimeCheck() {}

    /** The findings of this node, the busiest database first. */
    public static List<Finding> findings(TimeBudgets budgets, Catalog catalog) {
        return budgets.throttled().stream()
                .sorted(Comparator.comparingLong(TimeBudgets.Throttled::usedNanos)
                        .reversed())
                .flatMap(busy -> catalog.find(busy.database()).map(database -> finding(database, busy)).stream())
                .toList();
    }

    private static Finding finding(Database database, TimeBudgets.Throttled busy) {
        String problem = "commands of database %s took %d ms of the last %d s here, and are being throttled"
                .formatted(
                        database.name(),
                        TimeUnit.NANOSECONDS.toMillis(busy.usedNanos()),
                        Math.max(1, TimeUnit.NANOSECONDS.toSeconds(busy.periodNanos())));
        String how = database.isManaged()
                ? "update the database with the placement 'dedicated'"
                : "'meridian admin add-group', then 'meridian admin move-database NAME --to GROUP'";
        String remedy = "Its users find the commands with SLOWLOG GET. Each of them still delays the writes of the "
                + "group's other databases. To end that, give it a dedicated group: " + how + ".";
        return new Finding(Severity.NOTE, "busy-database", problem, remedy).inGroup(busy.group());
    }
}
