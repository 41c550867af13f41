// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.move;

import io.meridian.proto.MoveTargetStatus;
import io.meridian.time.NodeClock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** What a mover knows about its target, from that group's leader. Not thread-safe; it throws {@link MoveException}. */
final class MoveTarget {
    /** Memory that must stay free besides the copy, so that no write is rejected and no key evicted because of it. */
    private static final long FREE_BYTES_MIN = 1 << 20;

    /** How long a copy relies on one status, in multiples of the time that it took to get. */
    private static final int VALID_ROUND_TRIPS = 20;

    private final String group;
    private final Supplier<Optional<MoveTargetStatus>> leader;
    private final NodeClock clock;
    private MoveTargetStatus status = MoveTargetStatus.getDefaultInstance();
    private long receivedNanos;
    private long roundTripNanos;
    // The status' free memory, less what has been sent since.
    private long freeBytes;

    MoveTarget(String group, Supplier<Optional<MoveTargetStatus>> leader, NodeClock clock) {
        this.group = group;
        this.leader = leader;
        this.clock = clock;
        refresh();
    }

    void refresh() {
        long sentNanos = clock.nanos();
        status = leader.get()
                .orElseThrow(() -> MoveException.retryable("the leader of group " + group + " does not respond"));
        receivedNanos = clock.nanos();
        roundTripNanos = receivedNanos - sentNanos;
        freeBytes = status.getFreeBytes();
    }

    void refreshIfOld() {
        if (clock.nanos() - receivedNanos >= VALID_ROUND_TRIPS * roundTripNanos) {
            refresh();
        }
    }

    /** Throws unless this many more heap bytes fit. */
    void reserveMemory(long bytes) {
        if (freeBytes < bytes + FREE_BYTES_MIN) {
            refresh();
        }
        if (freeBytes < bytes + FREE_BYTES_MIN) {
            throw MoveException.fatal("each node needs memory for a copy of the keys, and has only "
                    + Math.max(0, freeBytes) + " bytes left: raise limits.maxmemory");
        }
        freeBytes -= bytes;
    }

    int featureLevel() {
        return status.getFeatureLevel();
    }

    /** Refuses a feature level that is too low for the commands that the keys' clients may already use. */
    void requireLevel(String source, int level) {
        if (status.getFeatureLevel() < level) {
            refresh();
        }
        if (status.getFeatureLevel() < level) {
            List<String> awaited = status.getAwaitedNodesList();
            throw MoveException.retryable("group " + group + " is at feature level " + status.getFeatureLevel()
                    + ", and " + source + " at " + level
                    + (awaited.isEmpty() ? "" : ": to upgrade it is waiting for " + String.join(", ", awaited)));
        }
    }

    /** A time that its agreed wall clock has certainly reached. */
    long earliestClockMicros() {
        return status.getAgreedClockMicros() + TimeUnit.NANOSECONDS.toMicros(clock.nanos() - receivedNanos);
    }

    /** The best estimate of that clock. */
    long clockMicros() {
        return earliestClockMicros() + TimeUnit.NANOSECONDS.toMicros(roundTripNanos / 2);
    }

    /** How far its group time is ahead of that clock. */
    long aheadMillis() {
        return status.getAheadMillis();
    }
}
