// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.schedule;

/** Fires at a fixed interval of elapsed time. */
record IntervalCron(long intervalMillis) implements Cron {
    @Override
    public long next(long previousMillis, long nowMillis) {
        long missed = Math.max(0, nowMillis - previousMillis) / intervalMillis;
        return previousMillis + (missed + 1) * intervalMillis;
    }
}
