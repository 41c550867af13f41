// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.link;

/**
 * An origin's statement about a state's staleness, tied to the edge's monotonic clock.
 *
 * @param atMillis a time no later than that of the statement
 * @param replicaStalenessMillis the staleness at that time; {@link #UNKNOWN} if the origin does not know it
 */
public record Freshness(long atMillis, long replicaStalenessMillis) {
    public static final long UNKNOWN = Long.MAX_VALUE;

    /** The staleness up to which a state counts as current. A healthy replica and link stay below half of it. */
    public static final long CURRENT_MILLIS = 2_000;

    /** An upper bound on the staleness at a given time; {@link #UNKNOWN} if there is none. */
    public long stalenessAt(long millis) {
        // The clock truncates, so up to a millisecond more may have passed.
        return replicaStalenessMillis == UNKNOWN
                ? UNKNOWN
                : Math.max(0, replicaStalenessMillis + millis - atMillis + 1);
    }
}
