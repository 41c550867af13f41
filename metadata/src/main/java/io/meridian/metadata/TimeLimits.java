// SPDX-License-Identifier: Apache-2.0
package io.meridian.metadata;

import io.meridian.proto.LimitsRecord;
import java.util.Optional;

/**
 * How much time a database's commands may take.
 *
 * @param scriptSteps how many steps one script may run; empty for the engine's limit
 * @param creditMillisPerMinute how much of a node's time its slow commands may take; empty for no limit
 */
public record TimeLimits(Optional<Long> scriptSteps, Optional<Long> creditMillisPerMinute) {
    public static final TimeLimits NONE = new TimeLimits(Optional.empty(), Optional.empty());

    static TimeLimits of(LimitsRecord limits) {
        return new TimeLimits(
                Database.ifSet(limits.hasScriptSteps(), limits.getScriptSteps()),
                Database.ifSet(limits.hasCreditMillisPerMinute(), limits.getCreditMillisPerMinute()));
    }
}
