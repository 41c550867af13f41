// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.model;

import static java.util.Map.entry;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses durations such as {@code 1d1h30m}, {@code 1.5s} and {@code 250ms}. Results are rounded up to milliseconds. */
public final class Durations {
    private static final int LENGTH_MAX = 64;
    private static final long DAY_MILLIS = TimeUnit.DAYS.toMillis(1);

    /** Far beyond every quota, and small enough that adding it to a time cannot overflow. */
    private static final BigDecimal MILLIS_MAX = BigDecimal.valueOf(1L << 60);

    private static final String NUMBER = "[0-9]+(?:\\.[0-9]+)?|\\.[0-9]+";
    private static final Pattern BARE = Pattern.compile(NUMBER);
    private static final Pattern PART = Pattern.compile("(" + NUMBER + ")([^0-9.]+)");

    private static final Map<String, BigDecimal> UNIT_MILLIS = Map.ofEntries(
            entry("ns", new BigDecimal("0.000001")),
            entry("us", new BigDecimal("0.001")),
            entry("µs", new BigDecimal("0.001")),
            entry("ms", BigDecimal.ONE),
            entry("s", BigDecimal.valueOf(1_000)),
            entry("m", BigDecimal.valueOf(60_000)),
            entry("h", BigDecimal.valueOf(3_600_000)),
            entry("d", BigDecimal.valueOf(DAY_MILLIS)),
            entry("w", BigDecimal.valueOf(7 * DAY_MILLIS)),
            entry("mo", BigDecimal.valueOf(30 * DAY_MILLIS)),
            entry("y", BigDecimal.valueOf(365 * DAY_MILLIS)));

    private Durations() {}

    /** Parses a duration with units; empty if the text is none. */
    public static OptionalLong tryParse(String text) {
        if (text.isEmpty() || text.length() > LENGTH_MAX) {
            return OptionalLong.empty();
        }
        BigDecimal millis = BigDecimal.ZERO;
        Matcher part = PART.matcher(text);
        for (int at = 0; at < text.length(); at = part.end()) {
            BigDecimal unit = part.region(at, text.length()).lookingAt() ? UNIT_MILLIS.get(part.group(2)) : null;
            if (unit == null) {
                return OptionalLong.empty();
            }
            millis = millis.add(new BigDecimal(part.group(1)).multiply(unit));
        }
        return millis.compareTo(MILLIS_MAX) > 0
                ? OptionalLong.empty()
                : OptionalLong.of(millis.setScale(0, RoundingMode.CEILING).longValue());
    }

    /** Parses a duration with units, or throws {@link QueueError#INVALID}. */
    public static long millisOf(String what, String text) {
        return tryParse(text)
                .orElseThrow(() -> QueueError.INVALID.because("invalid " + what
                        + ": expected a duration with a unit (ms, s, m, h or d), such as 90s or 1h30m"));
    }

    /** Like {@link #millisOf}, but a number without a unit is seconds. */
    public static long millisOrSecondsOf(String what, String text) {
        return millisOf(what, BARE.matcher(text).matches() ? text + "s" : text);
    }

    /** Converts Unix seconds, with any fraction, to milliseconds. The result is never 0, which means "not set". */
    public static long unixMillisOf(String what, String seconds) {
        OptionalLong millis = BARE.matcher(seconds).matches() ? tryParse(seconds + "s") : OptionalLong.empty();
        return Math.max(
                1,
                millis.orElseThrow(
                        () -> QueueError.INVALID.because("invalid " + what + ": expected a Unix time in seconds")));
    }
}
