// SPDX-License-Identifier: Apache-2.0
package io.meridian.metadata.limit;

import io.meridian.engine.DatabaseIds;
import io.meridian.proto.LimitsRecord;
import java.util.Optional;

/**
 * How much time a database's commands may take.
 *
 * @param scriptSteps how many steps one script may run; empty for the default
 * @param timePerMinuteMillis how much of a node's time its slow commands may take; 0 for no limit, and empty for the
 *     default
 */
public record TimeLimits(Optional<Long> scriptSteps, Optional<Long> timePerMinuteMillis) {
    public static final TimeLimits NONE = new TimeLimits(Optional.empty(), Optional.empty());

    /**
     * Limit (waiting): Time credits of a database | {databases.*.time-per-minute}; {CREATED_CREDIT_MILLIS} for a
     * created database | Its commands wait, and then get {@code BUSY}
     *
     * <p>The default is the same as at Upstash.
     */
    public static final long CREATED_CREDIT_MILLIS = 10_000;

    /** The credit of the database with this id in milliseconds per minute; 0 for no limit. */
    public long creditMillisOf(int database) {
        return timePerMinuteMillis.orElse(DatabaseIds.isCreated(database) ? CREATED_CREDIT_MILLIS : 0L);
    }

    public static TimeLimits of(LimitsRecord limits) {
        return new TimeLimits(
                Optional.of(limits.getScriptSteps()).filter(_ -> limits.hasScriptSteps()),
                Optional.of(limits.getTimePerMinuteMillis()).filter(_ -> limits.hasTimePerMinuteMillis()));
    }
}
