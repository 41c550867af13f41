// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.files;

import io.meridian.time.NodeClock;

/**
 * Tracks how long a disk write has been in progress; seconds mean that the disk hangs. One writer at a time; any thread
 * may read.
 */
public final class DiskWrite {
    private final NodeClock clock;
    // Zero while no write is in progress.
    private volatile long startedNanos;

    public DiskWrite(NodeClock clock) {
        this.clock = clock;
    }

    public void begin() {
        startedNanos = clock.nanos() | 1;
    }

    public void end() {
        startedNanos = 0;
    }

    /** Zero while no write is in progress. */
    public long nanos() {
        long started = startedNanos;
        return started == 0 ? 0 : clock.nanos() - started;
    }
}
