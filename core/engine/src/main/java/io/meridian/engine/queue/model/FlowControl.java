// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.model;

import io.meridian.engine.Casing;
import java.util.concurrent.TimeUnit;

/**
 * The limits that all messages with one key share.
 *
 * @param parallelism how many requests may be unanswered; 0 for no limit
 * @param rate how many requests may begin in each period; 0 for no limit
 */
public record FlowControl(String key, int parallelism, int rate, long periodMillis) {
    public static final long DEFAULT_PERIOD_MILLIS = 1_000;
    public static final long PERIOD_MILLIS_MAX = TimeUnit.DAYS.toMillis(7);

    private static final int SETTINGS = 3;

    /** Parses limits such as {@code parallelism=5, rate=10, period=1m}, or throws {@link QueueError#INVALID}. */
    public static FlowControl parse(String key, String value) {
        int parallelism = 0;
        int rate = 0;
        long periodMillis = DEFAULT_PERIOD_MILLIS;
        for (String setting : value.split(",", SETTINGS)) {
            int equals = setting.indexOf('=');
            String given = setting.substring(equals + 1).trim();
            switch (Casing.lower(setting.substring(0, Math.max(0, equals)).trim())) {
                case "parallelism" -> parallelism = Names.countOf("flow control parallelism", given);
                case "rate" -> rate = Names.countOf("flow control rate", given);
                case "period" -> periodMillis = Durations.millisOrSecondsOf("flow control period", given);
                default ->
                    throw QueueError.INVALID.because(
                            "invalid flow control value: expected settings such as parallelism=5, rate=10, period=1m");
            }
        }
        if (parallelism == 0 && rate == 0) {
            throw QueueError.INVALID.because("invalid flow control value: it needs a parallelism or a rate above 0");
        }
        if (periodMillis == 0 || periodMillis > PERIOD_MILLIS_MAX) {
            throw QueueError.INVALID.because("invalid flow control period: it must be from 1ms to 7d");
        }
        return new FlowControl(Names.require("flow control key", key), parallelism, rate, periodMillis);
    }
}
