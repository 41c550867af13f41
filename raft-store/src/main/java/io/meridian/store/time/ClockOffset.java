// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.time;

import io.meridian.time.NodeClock;
import org.jspecify.annotations.Nullable;

/**
 * The offset of this node's monotonic clock from another node's, as two bounds that each quick answer tightens.
 *
 * <p>Both clocks only move forward, so a measured offset stays valid apart from drift, however slow later answers are.
 *
 * @param minMicros lower bound on how far this node's clock is ahead
 * @param maxMicros upper bound on how far this node's clock is ahead
 * @param at when the last answer arrived, by this node's clocks
 */
public record ClockOffset(long minMicros, long maxMicros, NodeClock.Reading at) {
    /** After this long without an answer the offset is unknown: either machine may have been suspended. */
    private static final long FRESH_MICROS = 300_000;

    /** Two clocks drift apart by less than one part in this many. */
    private static final long DRIFT_DIVISOR = 1_000;

    /**
     * Combines a new measurement with the known offset.
     *
     * @param sent this node's clocks when it sent the probe
     * @param received this node's clocks now
     * @param remoteMicros the other node's clock reading in between
     */
    public static ClockOffset measure(
            @Nullable ClockOffset known, NodeClock.Reading sent, NodeClock.Reading received, long remoteMicros) {
        long max = received.micros() - remoteMicros;
        // If this machine was suspended meanwhile, the other clock kept running.
        long min = max - received.since(sent);
        if (known != null && known.isFreshAt(received)) {
            long drift = received.since(known.at) / DRIFT_DIVISOR + 1;
            long closerMin = Math.max(min, known.minMicros - drift);
            long closerMax = Math.min(max, known.maxMicros + drift);
            // Otherwise one of the clocks stopped, as in a suspend, and the known offset is invalid.
            if (closerMin <= closerMax) {
                return new ClockOffset(closerMin, closerMax, received);
            }
        }
        return new ClockOffset(min, max, received);
    }

    /** Whether the offset is accurate enough to compare clock readings. */
    public boolean isExact() {
        return widthMicros() <= GroupClock.STEP_MICROS;
    }

    /** Whether the offset is accurate and recent enough to report this node's time to the other. */
    public boolean isExactAt(NodeClock.Reading now) {
        return isExact() && isFreshAt(now);
    }

    private boolean isFreshAt(NodeClock.Reading now) {
        return now.since(at) <= FRESH_MICROS;
    }

    /** The distance between the two bounds. */
    public long widthMicros() {
        return maxMicros - minMicros;
    }

    /** Estimates the other node's clock at the given local time. */
    public long remoteTime(long localMicros) {
        return localMicros - (minMicros + maxMicros) / 2;
    }

    /** A lower bound on the other node's clock at the given local time. */
    public long remoteTimeMin(long localMicros) {
        return localMicros - maxMicros;
    }

    /** An upper bound on the other node's clock at the given local time. */
    public long remoteTimeMax(long localMicros) {
        return localMicros - minMicros;
    }
}
