// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.send;

import io.meridian.time.NodeClock;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Limits how fast each database's connections read what is not kept of responses. Confined to its event loop. */
final class DiscardRate {
    private static final long BYTES_PER_SECOND = 16 << 20;

    /** Connections that close while they pause must not leave a debt that grows without bound. */
    private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    private final NodeClock clock;
    /** When each database may read again. Only times in the future are kept. */
    private final Map<String, Long> resumeNanos = new HashMap<>();

    DiscardRate(NodeClock clock) {
        this.clock = clock;
    }

    /** Charges bytes that a connection has read, and returns how long it must pause. */
    long pauseNanosFor(String database, long bytes) {
        long now = clock.nanos();
        resumeNanos.values().removeIf(nanos -> nanos - now <= 0);
        long debtNanos = resumeNanos.getOrDefault(database, now) - now;
        long pauseNanos = Math.min(PAUSE_NANOS_MAX, debtNanos + TimeUnit.SECONDS.toNanos(bytes) / BYTES_PER_SECOND);
        resumeNanos.put(database, now + pauseNanos);
        return pauseNanos;
    }
}
