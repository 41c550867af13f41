// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.dispatch;

import io.meridian.time.NodeClock;
import java.util.concurrent.TimeUnit;

/** A dispatcher's view of one lease in one database. It is timed from when each Sync was sent, and so ends early. */
final class LeaseTimer {
    private final NodeClock clock;
    private final long renewalNanos;
    private final long usableNanos;
    private long renewedNanos;
    private boolean isAbandoned;

    /**
     * @param marginMillis the time to notice the end and to abort the requests, before another dispatcher may send them
     *     again
     */
    LeaseTimer(long durationMillis, long renewalMillis, long marginMillis, NodeClock clock) {
        this.clock = clock;
        this.renewedNanos = clock.nanos();
        this.renewalNanos = TimeUnit.MILLISECONDS.toNanos(renewalMillis);
        this.usableNanos = TimeUnit.MILLISECONDS.toNanos(durationMillis - marginMillis);
    }

    void renewed(long sentNanos) {
        renewedNanos = sentNanos;
        isAbandoned = false;
    }

    boolean mustRenew() {
        return clock.nanos() - renewedNanos >= renewalNanos;
    }

    boolean isEnding() {
        return clock.nanos() - renewedNanos >= usableNanos;
    }

    /** Returns true once after each renewal, when the lease is about to end. */
    boolean abandonIfEnding() {
        boolean isFirst = !isAbandoned && isEnding();
        isAbandoned |= isFirst;
        return isFirst;
    }
}
