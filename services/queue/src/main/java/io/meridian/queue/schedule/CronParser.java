// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.schedule;

import io.meridian.engine.Casing;
import io.meridian.engine.CommandException;
import io.meridian.engine.queue.model.Durations;
import io.meridian.engine.queue.model.QueueError;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneRules;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Parses a {@link Cron}. It follows parser.go of robfig/cron 3, and also takes 7 for Sunday, as crontab does. */
final class CronParser {
    /**
     * Limit (messages): Cron expression | {LENGTH_MAX} characters; at least {INTERVAL_MILLIS_MIN} between ticks | 400
     */
    private static final int LENGTH_MAX = 512;

    private static final long INTERVAL_MILLIS_MIN = 1_000;
    private static final long INTERVAL_MILLIS_MAX = TimeUnit.DAYS.toMillis(366);

    private static final Map<String, String> DESCRIPTORS = Map.of(
            "@yearly", "0 0 1 1 *",
            "@annually", "0 0 1 1 *",
            "@monthly", "0 0 1 * *",
            "@weekly", "0 0 * * 0",
            "@daily", "0 0 * * *",
            "@midnight", "0 0 * * *",
            "@hourly", "0 * * * *");

    private static final Field MINUTE = new Field("minute", 0, 59, 59, List.of());
    private static final Field HOUR = new Field("hour", 0, 23, 23, List.of());
    private static final Field DAY = new Field("day", 1, 31, 31, List.of());
    private static final Field MONTH =
            new Field("month", 1, 12, 12, words("jan feb mar apr may jun jul aug sep oct nov dec"));
    private static final Field WEEKDAY = new Field("weekday", 0, 6, 7, words("sun mon tue wed thu fri sat"));

    /** The bit of a mask that marks a field with a plain wildcard. */
    private static final long WILDCARD = 1L << 63;

    private CronParser() {}

    static Cron parse(String expression) {
        if (expression.length() > LENGTH_MAX) {
            throw invalid("it is longer than " + LENGTH_MAX + " characters");
        }
        List<String> words = words(expression);
        String first = words.isEmpty() ? "" : words.getFirst();
        boolean hasZone = first.startsWith("CRON_TZ=") || first.startsWith("TZ=");
        ZoneRules zone = hasZone ? zoneOf(first.substring(first.indexOf('=') + 1)) : ZoneOffset.UTC.getRules();
        List<String> rest = words.subList(hasZone ? 1 : 0, words.size());
        if (rest.isEmpty() || !rest.getFirst().startsWith("@")) {
            return calendar(rest, zone);
        }
        if (rest.size() == 2 && rest.getFirst().equals("@every")) {
            return interval(rest.getLast());
        }
        String fields = DESCRIPTORS.get(String.join(" ", rest));
        if (fields == null) {
            throw invalid("unknown descriptor '" + String.join(" ", rest) + "'; examples are @daily and @every 90s");
        }
        return calendar(words(fields), zone);
    }

    private static List<String> words(String text) {
        return Arrays.stream(text.split("\\s+", -1))
                .filter(word -> !word.isEmpty())
                .toList();
    }

    private static ZoneRules zoneOf(String name) {
        try {
            return ZoneId.of(name).getRules();
        } catch (DateTimeException _) {
            throw invalid("unknown time zone '" + name + "'");
        }
    }

    private static Cron interval(String duration) {
        long millis = Durations.millisOf("@every interval", duration);
        if (millis < INTERVAL_MILLIS_MIN || millis > INTERVAL_MILLIS_MAX) {
            throw invalid("the interval of @every must be from 1s to 366d");
        }
        return new IntervalCron(millis);
    }

    private static Cron calendar(List<String> fields, ZoneRules zone) {
        if (fields.size() != 5) {
            throw invalid("expected 5 fields (minute, hour, day, month, weekday), found " + fields.size());
        }
        long days = DAY.maskOf(fields.get(2));
        long weekdays = WEEKDAY.maskOf(fields.get(4));
        CalendarCron cron = new CalendarCron(
                MINUTE.maskOf(fields.get(0)) & ~WILDCARD,
                HOUR.maskOf(fields.get(1)) & ~WILDCARD,
                days & ~WILDCARD,
                MONTH.maskOf(fields.get(3)) & ~WILDCARD,
                (weekdays | ((weekdays >>> 7) & 1)) & ~WILDCARD,
                ((days | weekdays) & WILDCARD) == 0,
                zone);
        if (!cron.canFire()) {
            throw invalid("it never fires, because none of its months has one of its days");
        }
        return cron;
    }

    private static CommandException invalid(String reason) {
        return QueueError.INVALID.because("invalid cron expression: " + reason);
    }

    /**
     * The values of one field.
     *
     * @param last where a wildcard or an open range ends
     * @param names those of the values, from the first
     */
    private record Field(String label, int min, int last, int max, List<String> names) {
        long maskOf(String list) {
            return Arrays.stream(list.split(",", -1))
                    .mapToLong(this::maskOfRange)
                    .reduce(0, (a, b) -> a | b);
        }

        private long maskOfRange(String text) {
            int slash = text.indexOf('/');
            String range = slash < 0 ? text : text.substring(0, slash);
            int step = slash < 0 ? 1 : numberOf(text.substring(slash + 1));
            if (step < 1) {
                throw invalid("the step in the " + label + " '" + text + "' must be a positive number");
            }
            boolean isWildcard = range.equals("*") || range.equals("?");
            int dash = range.indexOf('-');
            int from = isWildcard ? min : valueOf(dash < 0 ? range : range.substring(0, dash));
            int openEnd = isWildcard || slash >= 0 ? Math.max(from, last) : from;
            int to = dash < 0 ? openEnd : valueOf(range.substring(dash + 1));
            if (from > to) {
                throw invalid("the " + label + " range '" + range + "' ends before it starts");
            }
            long mask = isWildcard && step == 1 ? WILDCARD : 0;
            for (int value = from; value <= to; value += step) {
                mask |= 1L << value;
            }
            return mask;
        }

        private int valueOf(String text) {
            int named = names.indexOf(Casing.lower(text));
            int value = named >= 0 ? min + named : numberOf(text);
            if (value < min || value > max) {
                throw invalid("the " + label + " must be from " + min + " to " + max + ", not '" + text + "'");
            }
            return value;
        }

        /** Returns -1 for anything but a small number. */
        private static int numberOf(String text) {
            boolean isNumber =
                    !text.isEmpty() && text.length() <= 9 && text.chars().allMatch(c -> c >= '0' && c <= '9');
            return isNumber ? Integer.parseInt(text) : -1;
        }
    }
}
