// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.catalog;

import io.meridian.engine.database.DayTable;
import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.DayRange;
import java.util.ArrayList;
import java.util.List;

/** Remembers on which days a database asked to survive a region, so that a change does not change past bills. */
public final class RegionSurvivalDays {
    private static final long OPEN = Long.MAX_VALUE;

    private RegionSurvivalDays() {}

    /** Completes a record without a history: its present setting counts for all days. */
    static DatabaseRecord initial(DatabaseRecord record) {
        return with(record, record.getPlacement().getSurvivesRegion() ? List.of(range(0, OPEN)) : List.of());
    }

    /** Completes an updated record. The day of a change counts, in either direction. */
    static DatabaseRecord recorded(DatabaseRecord before, DatabaseRecord after, long today) {
        List<DayRange> all = new ArrayList<>(before.getRegionSurvivalDaysList());
        boolean isAsked = after.getPlacement().getSurvivesRegion();
        if (isAsked != before.getPlacement().getSurvivesRegion()) {
            all.removeIf(range -> range.getLast() <= today - DayTable.DAYS_MAX);
            boolean continuesLast = !all.isEmpty() && all.getLast().getLast() >= today - 1;
            long first = continuesLast ? all.removeLast().getFirst() : today;
            // The node that made the previous change may have reached midnight before this one.
            all.add(range(first, isAsked ? OPEN : Math.max(first, today)));
        }
        return with(after, all);
    }

    /** Whether the database asked to survive a region at any time of a day. */
    public static boolean includes(DatabaseRecord record, long day) {
        return record.getRegionSurvivalDaysList().stream()
                .anyMatch(range -> range.getFirst() <= day && day <= range.getLast());
    }

    private static DayRange range(long first, long last) {
        return DayRange.newBuilder().setFirst(first).setLast(last).build();
    }

    private static DatabaseRecord with(DatabaseRecord record, List<DayRange> days) {
        return record.toBuilder()
                .clearRegionSurvivalDays()
                .addAllRegionSurvivalDays(days)
                .build();
    }
}
