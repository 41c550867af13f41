// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.cache;

import io.meridian.edge.cache.ReadResult.Served;
import io.meridian.edge.link.HitMeter;
import io.meridian.engine.Args;
import org.jspecify.annotations.Nullable;

/**
 * The usage of one credential's replies that are delivered together. A frontend counts it just before it writes them,
 * so that a result that it discards costs nothing. Not thread-safe.
 */
public final class HitBatch {
    /** The approximate framing of one argument or reply. */
    private static final int FRAMING_BYTES = 8;

    private @Nullable HitMeter meter;
    private int hits;
    private long requestBytes;
    private long replyBytes;

    /** Adds a reply with its size on the wire, unless an origin has counted its read. */
    public void add(Args line, Served served, long wireBytes) {
        if (!served.isCounted()) {
            // If the link has been replaced meanwhile, only the later one still reports.
            meter = served.meter();
            hits++;
            requestBytes += line.byteCount() + (long) FRAMING_BYTES * line.count();
            replyBytes += FRAMING_BYTES + wireBytes;
        }
    }

    /** Counts all replies; or none, if the quotas forbid it. Then the reads must pass through. */
    public boolean tryCount() {
        return meter == null || meter.tryCount(hits, requestBytes, replyBytes);
    }
}
