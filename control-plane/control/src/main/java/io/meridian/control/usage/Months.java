// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.usage;

import io.meridian.control.common.ControlException;
import java.time.LocalDate;
import java.time.YearMonth;
import java.util.concurrent.TimeUnit;

/** Calendar months in UTC, and their days counted from 1970-01-01. */
public final class Months {
    /** The current month and this many before it always fit into the days that groups keep. */
    private static final int EARLIER_KEPT = 2;

    private Months() {}

    public static YearMonth ofDay(long day) {
        return YearMonth.from(LocalDate.ofEpochDay(day));
    }

    public static long firstDay(YearMonth month) {
        return month.atDay(1).toEpochDay();
    }

    public static long lastDay(YearMonth month) {
        return month.atEndOfMonth().toEpochDay();
    }

    static long seconds(YearMonth month) {
        return TimeUnit.DAYS.toSeconds(month.lengthOfMonth());
    }

    /** The earliest month whose usage is still complete. */
    static YearMonth firstKept(long today) {
        return ofDay(today).minusMonths(EARLIER_KEPT);
    }

    /** Throws ControlException unless a month has begun, and its usage is still kept. */
    static void requireKept(YearMonth month, long today) {
        if (month.isBefore(firstKept(today)) || month.isAfter(ofDay(today))) {
            throw ControlException.Kind.INVALID.error("there is no usage for " + month
                    + ": it is kept for the months from " + firstKept(today) + " to " + ofDay(today));
        }
    }
}
