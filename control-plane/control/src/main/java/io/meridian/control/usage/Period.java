// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.usage;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** A stretch of time up to now for which statistics can be asked, with the length of its intervals. */
public enum Period {
    /** For gauges; the statistics route does not offer it. */
    MINUTE("1m", Duration.ofSeconds(70), ActivityRecorder.FINE_SECONDS),
    HOUR("1h", Duration.ofHours(1), ActivityRecorder.FINE_SECONDS),
    THREE_HOURS("3h", Duration.ofHours(3), ActivityRecorder.MEDIUM_SECONDS),
    TWELVE_HOURS("12h", Duration.ofHours(12), ActivityRecorder.MEDIUM_SECONDS),
    DAY("1d", Duration.ofDays(1), ActivityRecorder.MEDIUM_SECONDS),
    THREE_DAYS("3d", Duration.ofDays(3), ActivityRecorder.COARSE_SECONDS),
    WEEK("7d", Duration.ofDays(7), ActivityRecorder.COARSE_SECONDS);

    private final String word;
    private final int points;
    private final int stepSeconds;

    Period(String word, Duration length, int stepSeconds) {
        this.word = word;
        this.points = Math.toIntExact(length.toSeconds() / stepSeconds);
        this.stepSeconds = stepSeconds;
    }

    /** The periods of Upstash's statistics route. */
    public static List<Period> offered() {
        return Stream.of(values()).filter(period -> period != MINUTE).toList();
    }

    public String word() {
        return word;
    }

    /** The number of intervals. The last one is still running. */
    public int points() {
        return points;
    }

    public int stepSeconds() {
        return stepSeconds;
    }

    long startSecond(long nowSecond) {
        return (Math.floorDiv(nowSecond, stepSeconds) - points + 1) * stepSeconds;
    }
}
