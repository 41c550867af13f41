// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.tenants;

import io.meridian.chaos.history.Outcome;
import java.time.Duration;
import java.util.Map;
import java.util.Set;

/**
 * What a failover may lose, according to its dry run and docs/guides/databases.md.
 *
 * @param nodes the nodes of the lost region
 * @param hasMetadata whether the metadata group was failed over
 * @param safeNanos the surviving replicas have everything that was acknowledged before this time
 * @param cutNanos when the last survivor was cut off from the region
 * @param returnedNanos when all of the region's nodes followed the new leaders
 * @param homed the tenants that have ever asked for the region as their home
 * @param moved for each tenant whose move the dry run warns of, the time from which its writes may be lost
 */
public record Loss(
        Set<String> nodes,
        boolean hasMetadata,
        long safeNanos,
        long cutNanos,
        long returnedNanos,
        Set<Integer> homed,
        Map<Integer, Long> moved) {
    /** For a run without a failover. */
    public static final Loss NONE = new Loss(Set.of(), false, Long.MAX_VALUE, 0, 0, Set.of(), Map.of());

    /** No fault delays a request with an unknown outcome for longer. */
    private static final long DELAY_NANOS_MAX = Duration.ofSeconds(30).toNanos();

    /** Whether the lost region may have served a request after the point from which its groups were continued. */
    boolean covers(Event event) {
        if (event.outcome() == Outcome.UNKNOWN) {
            return event.returnNanos() + DELAY_NANOS_MAX > safeNanos && event.callNanos() < returnedNanos;
        }
        return event.returnNanos() > safeNanos
                && event.callNanos() < (nodes.contains(event.node()) ? returnedNanos : cutNanos);
    }

    /** Whether a management request may have been undone. An acknowledged rotation or deletion never is. */
    boolean mayUndo(Event change) {
        return hasMetadata && change.isChange() && change.mayHaveApplied() && !change.isRevocation() && covers(change);
    }

    /** Whether a data request may have been served by a copy of the database that was given up. */
    boolean mayDiscard(Event access) {
        return (homed.contains(access.tenant()) && covers(access))
                || (access.returnNanos() > moved.getOrDefault(access.tenant(), Long.MAX_VALUE)
                        && access.callNanos() < returnedNanos);
    }
}
