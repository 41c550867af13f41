// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.read;

import io.meridian.time.NodeClock;

/**
 * Detects a replica that applies nothing for a while although its leader has moved on.
 *
 * <p>With a sole voter, JRaft treats the whole log of a starting replica as committed, and ignores the commit index
 * that arrives later as already known. The replica then applies nothing until another entry arrives, which in an idle
 * group is never. Thread-safe.
 */
final class ApplyWatchdog {
    /** Consecutive answers from the leader that must indicate a stall; it is probed ten times per second. */
    private static final int ANSWERS_MIN = 10;

    /** The interval between unblocking entries; longer than a stalled replica takes to report its recovery. */
    private static final long PAUSE_NANOS = 500_000_000;

    private final NodeClock nodeClock;
    private long applied = -1;
    private int answers;
    private long unblockedNanos;

    ApplyWatchdog(NodeClock nodeClock) {
        this.nodeClock = nodeClock;
        this.unblockedNanos = nodeClock.nanos() - PAUSE_NANOS;
    }

    /** Records one answer from the leader. */
    synchronized void seen(long leaderApplied, long ownApplied) {
        if (ownApplied >= leaderApplied || ownApplied != applied) {
            applied = ownApplied;
            answers = 0;
        } else {
            answers++;
        }
    }

    /** Whether the replica may have stalled, judging by the leader's answers. */
    synchronized boolean isStalled() {
        return answers >= ANSWERS_MIN;
    }

    /**
     * Whether the leader should now propose an entry to unblock another replica. Returning true starts the next
     * interval.
     */
    synchronized boolean mayUnblock() {
        long now = nodeClock.nanos();
        boolean isTime = now - unblockedNanos > PAUSE_NANOS;
        if (isTime) {
            unblockedNanos = now;
        }
        return isTime;
    }
}
