// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.history;

import java.time.Duration;
import java.util.Locale;

/** The consistency level of an operation. Writes are always linearizable. */
public enum Level {
    LINEARIZABLE,
    REGION,
    BOUNDED,
    SESSION,
    EVENTUAL;

    /** The staleness that a {@link #BOUNDED} read accepts. Most faults last longer. */
    public static final Duration BOUND = Duration.ofMillis(500);

    /** The level as a client requests it. */
    public String setting() {
        return this == BOUNDED ? "bounded=" + BOUND.toMillis() : name().toLowerCase(Locale.ROOT);
    }
}
