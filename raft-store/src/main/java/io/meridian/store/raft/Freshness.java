// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.raft;

import io.meridian.time.NodeClock;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tracks the latest time, on this node's monotonic clock, at which a replica is known to have had everything committed.
 *
 * <p>A leader learns it from its quorum: if a majority answers, in its term, a round of messages that started at some
 * time, no other leader can have committed anything before that time. Any other replica asks for the leader's applied
 * index; once it has applied that much, it is as fresh as the leader was known to be when the probe was sent. No clocks
 * of different nodes are compared. Thread-safe.
 */
public final class Freshness {
    private static final long NEVER = Long.MIN_VALUE;

    /** The wall clock is adjusted occasionally; a shorter gap means that the machine was busy, not suspended. */
    private static final long SLEPT_MILLIS_MIN = 1_000;

    private final Runnable whenKnown;
    private final NodeClock nodeClock;
    private final AtomicLong freshNanos = new AtomicLong(NEVER);
    private final AtomicLong confirmedNanos = new AtomicLong(NEVER);
    private final AtomicLong heardNanos = new AtomicLong(NEVER);
    // How far the wall clock was ahead of the monotonic clock when freshness was last recorded.
    private volatile long wallAheadMillis;
    // When a suspend of the machine was last detected.
    private volatile long resumedNanos = NEVER;

    /** @param whenKnown runs just before freshness first becomes known, on any thread and possibly more than once */
    public Freshness(Runnable whenKnown, NodeClock nodeClock) {
        this.whenKnown = whenKnown;
        this.nodeClock = nodeClock;
    }

    /** Records that everything committed up to that time is visible here. */
    public void freshAt(long nanos) {
        detectSuspend();
        if (isBeforeSuspend(nanos)) {
            return;
        }
        if (!isKnown()) {
            whenKnown.run();
        }
        raise(freshNanos, nanos);
        wallAheadMillis = wallAheadMillis();
    }

    private long wallAheadMillis() {
        return nodeClock.wallMillis() - nodeClock.nanos() / 1_000_000;
    }

    /**
     * Ages the recorded times by the length of a suspend, during which the monotonic clock stops. A wall clock step
     * looks the same and is harmless, because the next answer arrives soon.
     */
    private void detectSuspend() {
        if (isKnown() && wallAheadMillis() - wallAheadMillis >= SLEPT_MILLIS_MIN) {
            adjustForSuspend();
        }
    }

    private synchronized void adjustForSuspend() {
        long ahead = wallAheadMillis();
        long sleptNanos = (ahead - wallAheadMillis) * 1_000_000;
        if (sleptNanos >= SLEPT_MILLIS_MIN * 1_000_000) {
            resumedNanos = nodeClock.nanos();
            for (AtomicLong cell : List.of(freshNanos, confirmedNanos, heardNanos)) {
                var _ = cell.updateAndGet(nanos -> nanos == NEVER ? nanos : nanos - sleptNanos);
            }
            wallAheadMillis = ahead;
        }
    }

    /** Whether the machine has been suspended since then; an answer to an earlier probe may be very old. */
    private boolean isBeforeSuspend(long nanos) {
        return resumedNanos != NEVER && nanos - resumedNanos < 0;
    }

    /** Records that the leader was alive at that time. */
    public void heardAt(long nanos) {
        raise(heardNanos, nanos);
    }

    /** How long ago the leader was last known to be alive; Long.MAX_VALUE if never. */
    public long silenceNanos() {
        return Math.min(since(heardNanos.get()), stalenessNanos());
    }

    /** Records that at that time this replica was the leader and had applied everything committed. */
    public void confirmedAt(long nanos) {
        freshAt(nanos);
        if (!isBeforeSuspend(nanos)) {
            raise(confirmedNanos, nanos);
        }
    }

    /** Forgets the last confirmation when this replica steps down, since it says nothing about a later term. */
    public void forgetConfirmation() {
        confirmedNanos.set(NEVER);
    }

    private static void raise(AtomicLong cell, long nanos) {
        long last = cell.get();
        while ((last == NEVER || nanos - last > 0) && !cell.compareAndSet(last, nanos)) {
            last = cell.get();
        }
    }

    public boolean isKnown() {
        return freshNanos.get() != NEVER;
    }

    /** Whether everything that was committed by that time is visible here. */
    public boolean isFreshAt(long nanos) {
        long fresh = freshNanos.get();
        return fresh != NEVER && fresh - nanos >= 0;
    }

    /** An upper bound on the age of the state here; Long.MAX_VALUE if unknown. */
    public long stalenessNanos() {
        detectSuspend();
        return since(freshNanos.get());
    }

    /** How long ago a quorum last confirmed this leader; Long.MAX_VALUE if never. */
    public long confirmationAgeNanos() {
        detectSuspend();
        return since(confirmedNanos.get());
    }

    private long since(long nanos) {
        return nanos == NEVER ? Long.MAX_VALUE : Math.max(0, nodeClock.nanos() - nanos);
    }
}
