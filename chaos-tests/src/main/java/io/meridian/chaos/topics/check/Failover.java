// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.topics.check;

/**
 * A forced failover away from a region, which may lose the last writes that the region acknowledged.
 *
 * @param lostNanos from when the region was fully partitioned
 * @param returnedNanos from when all its nodes replicated the new home
 */
public record Failover(String region, long lostNanos, long returnedNanos) {
    /** Whether the lost history may have served what a client started at this time. */
    boolean mayServeLostHistory(Client client, long nanos) {
        return nanos < (client.region().equals(region) ? returnedNanos : lostNanos);
    }
}
