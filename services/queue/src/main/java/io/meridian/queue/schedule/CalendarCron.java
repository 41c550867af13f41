// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.schedule;

import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.Month;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.Arrays;

/**
 * Fires at the local times that match five fields. Each field is a mask in which bit n stands for the value n.
 *
 * <p>When the clocks change, an expression that names certain hours means times of day: one that is skipped fires right
 * after the gap, and one that comes twice fires the first time. An expression for all hours fires whenever the clock
 * shows a matching time, and so keeps its rhythm.
 *
 * @param weekdays Sunday is 0
 * @param isEitherDay whether a date needs to match only one of the day and the weekday
 */
record CalendarCron(
        long minutes, long hours, long days, long months, long weekdays, boolean isEitherDay, ZoneRules zone)
        implements Cron {
    private static final long ALL_HOURS = (1L << 24) - 1;

    /** The longest wait is for February 29, across a century that is no leap year. */
    private static final int YEARS_MAX = 8;

    /** Whether any date matches. Every month has each weekday, but not each day. */
    boolean canFire() {
        return isEitherDay
                || Arrays.stream(Month.values())
                        .anyMatch(month ->
                                has(months, month.getValue()) && Long.numberOfTrailingZeros(days) <= month.maxLength());
    }

    @Override
    public long next(long previousMillis, long nowMillis) {
        Instant after = Instant.ofEpochMilli(Math.max(previousMillis, nowMillis));
        return (hours == ALL_HOURS ? nextOnClock(after) : nextTimeOfDay(after)).toEpochMilli();
    }

    /** Searches each stretch of time that has one offset, in turn. */
    private Instant nextOnClock(Instant after) {
        Instant from = after.plusMillis(1);
        while (true) {
            ZoneOffset offset = zone.getOffset(from);
            Instant match = matchAfter(LocalDateTime.ofInstant(from.minusMillis(1), offset))
                    .toInstant(offset);
            ZoneOffsetTransition change = zone.nextTransition(from);
            if (change == null || match.isBefore(change.getInstant())) {
                return match;
            }
            from = change.getInstant();
        }
    }

    private Instant nextTimeOfDay(Instant after) {
        LocalDateTime local = LocalDateTime.ofInstant(after, zone.getOffset(after));
        while (true) {
            local = matchAfter(local);
            ZoneOffsetTransition change = zone.getTransition(local);
            // For a time that comes twice, the rules give the offset of the first.
            Instant match =
                    change != null && change.isGap() ? change.getInstant() : local.toInstant(zone.getOffset(local));
            if (match.isAfter(after)) {
                return match;
            }
        }
    }

    private LocalDateTime matchAfter(LocalDateTime after) {
        LocalDateTime time = after.truncatedTo(ChronoUnit.MINUTES).plusMinutes(1);
        while (time.getYear() <= after.getYear() + YEARS_MAX) {
            LocalDate date = time.toLocalDate();
            if (!has(months, date.getMonthValue())) {
                time = date.withDayOfMonth(1).plusMonths(1).atStartOfDay();
            } else if (!matchesDay(date)) {
                time = date.plusDays(1).atStartOfDay();
            } else if (!has(hours, time.getHour()) || minutes >>> time.getMinute() == 0) {
                time = time.withMinute(0).plusHours(1);
            } else {
                return time.plusMinutes(Long.numberOfTrailingZeros(minutes >>> time.getMinute()));
            }
        }
        throw new IllegalStateException("a cron expression that can fire has no tick in " + YEARS_MAX + " years");
    }

    private boolean matchesDay(LocalDate date) {
        boolean isDay = has(days, date.getDayOfMonth());
        boolean isWeekday = has(weekdays, date.getDayOfWeek().getValue() % 7);
        return isEitherDay ? isDay || isWeekday : isDay && isWeekday;
    }

    private static boolean has(long mask, int value) {
        return (mask & (1L << value)) != 0;
    }
}
