// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.schedule;

/**
 * The times at which a schedule fires, in the grammar of Go's robfig/cron. Immutable.
 *
 * <pre>
 * expression = [ "CRON_TZ=" zone ] ( minute hour day month weekday | "&#64;daily" | ... | "&#64;every" duration )
 * </pre>
 */
public sealed interface Cron permits CalendarCron, IntervalCron {
    /** Throws {@link QueueError#INVALID} with the cause, also for an expression that would never fire. */
    static Cron parse(String expression) {
        return CronParser.parse(expression);
    }

    /**
     * The first tick that is later than both times.
     *
     * @param previousMillis the previous tick, from which an interval counts so that it does not drift
     */
    long next(long previousMillis, long nowMillis);

    /** The first tick of a schedule that starts now. */
    default long first(long nowMillis) {
        return next(nowMillis, nowMillis);
    }
}
