// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.link;

import io.meridian.engine.Args;
import io.meridian.router.edge.protocol.EdgeRequests;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the reads of one credential that no origin has seen, and keeps them within what the database's quotas allow.
 * Only {@link #tryCount} is safe for any thread; the rest is confined to the link's loop.
 */
public final class HitMeter {
    private final AtomicLong hits = new AtomicLong();
    private final LongAdder receivedBytes = new LongAdder();
    private final LongAdder sentBytes = new LongAdder();
    /** The value that {@link #hits} may reach. */
    private volatile long hitsMax;

    private long allowed;
    private long reported;
    /** The reported hits that the origin's latest allowance takes into account. */
    private long acknowledged;

    HitMeter() {}

    /** Counts hits with the sizes of their requests and replies; returns false unless the quotas allow them all. */
    public boolean tryCount(int count, long requestBytes, long replyBytes) {
        long before;
        do {
            before = hits.get();
            if (before + count > hitsMax) {
                return false;
            }
        } while (!hits.compareAndSet(before, before + count));
        receivedBytes.add(requestBytes);
        sentBytes.add(replyBytes);
        return true;
    }

    void allow(long hitsAllowed) {
        allowed = Math.min(hitsAllowed, Long.MAX_VALUE / 2);
        hitsMax = acknowledged + allowed;
    }

    /** Grants the last allowance again. Without an origin, a quota per second would otherwise end all stale reads. */
    void repeatAllowance() {
        hitsMax = hits.get() + allowed;
    }

    boolean hasUnreported() {
        return hits.get() > reported;
    }

    boolean isReportUrgent() {
        return acknowledged == reported && hits.get() - reported > allowed / 2;
    }

    /** Takes the hits since the last report. A report that is lost is not repeated, so no hit is billed twice. */
    Args takeReport() {
        long count = hits.get() - reported;
        reported += count;
        return EdgeRequests.hits(count, receivedBytes.sumThenReset(), sentBytes.sumThenReset());
    }

    long reported() {
        return reported;
    }

    void acknowledge(long upTo) {
        acknowledged = upTo;
    }
}
