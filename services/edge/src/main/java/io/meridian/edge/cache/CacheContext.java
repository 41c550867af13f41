// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.cache;

import io.meridian.edge.common.ByteBudget;
import io.meridian.edge.common.EdgeCounters;
import io.meridian.edge.common.EdgeSettings;
import io.meridian.edge.origin.LinkDialer;
import io.meridian.engine.FailureKind;
import java.util.function.LongSupplier;

/**
 * What the caches of all credentials share.
 *
 * @param clockMillis a monotonic clock
 * @param waiting the memory of the reads that wait for an origin
 */
record CacheContext(
        EdgeSettings settings,
        EdgeCounters counters,
        LinkDialer dialer,
        LongSupplier clockMillis,
        Databases databases,
        EntryStore store,
        ByteBudget waiting) {
    long nowMillis() {
        return clockMillis.getAsLong();
    }

    /** The result of a read that has neither a link nor an entry. */
    ReadResult withoutLink() {
        return dialer.isAvailable()
                ? ReadResult.BYPASS
                : new ReadResult.Unavailable(FailureKind.CLUSTERDOWN.failure(dialer.outageReason()
                        + ", and no cached reply meets the request's max-age and consistency level"));
    }
}
