// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.time;

import io.meridian.time.NodeClock;
import org.jspecify.annotations.Nullable;

/**
 * The group time as one replica tracks it; the group's keys and hash fields expire by it.
 *
 * <p>It advances with the node's monotonic clock and never goes backwards. The leader's clock defines the group time,
 * and {@link Timekeeper} corrects it there. Other nodes follow the leader's reports, lagging by at most the message
 * delay. See ADR 0025.
 *
 * <p>Thread-safe.
 */
public final class GroupClock {
    /** The largest correction that is slewed rather than stepped. An otherwise correct clock has no larger error. */
    public static final long STEP_MICROS = 500_000;

    /** A first answer that may have been in transit for longer does not set the clock; a quicker one will follow. */
    private static final long LATE_MICROS = 1_000_000;

    /** If no quicker answer arrives within this time, the network is simply that slow, and the clock is set anyway. */
    static final long LATE_TIMEOUT_MICROS = 3_000_000;

    /** While slewing, the clock runs faster or slower by one part in this many, the maximum that NTP allows. */
    static final long SLEW_DIVISOR = 2_000;

    /**
     * Any error beyond this is corrected quickly if it is certain, because groups must agree on the time to move keys.
     */
    private static final long SMALL_ERROR_MICROS = 50_000;

    /** The quick slew rate, one part in this many: correcting half a second takes ten seconds. */
    private static final long QUICK_SLEW_DIVISOR = 20;

    private static final long MILLI = 1_000;

    private final NodeClock clock;
    private volatile @Nullable Timeline timeline;
    // How far group time is ahead of the agreed wall clock; whole milliseconds, as entries record it.
    private volatile long aheadMicros;
    // How far the time may lag the group's: the delay of the quickest report so far.
    private volatile long lagMicrosMax = Long.MAX_VALUE;
    private volatile @Nullable Long estimateOffsetMicros;
    // Since when an unset clock has received only late answers; negative before the first.
    private long lateSinceMicros = -1;

    /**
     * Group time as a function of the monotonic clock, from a reference point on.
     *
     * @param atMicros the monotonic clock at that point
     * @param timeMicros the group time at that point
     * @param correction the amount to slew in gradually
     * @param quick the part of the correction that is slewed at the quick rate
     */
    private record Timeline(long atMicros, long timeMicros, long correction, long quick) {
        long timeAt(long now) {
            long passed = Math.max(0, now - atMicros);
            long max = passed / SLEW_DIVISOR;
            long maxQuick = passed / QUICK_SLEW_DIVISOR;
            return timeMicros
                    + passed
                    + Math.clamp(correction - quick, -max, max)
                    + Math.clamp(quick, -maxQuick, maxQuick);
        }
    }

    public GroupClock(NodeClock clock) {
        this.clock = clock;
    }

    /** Whether the time is known, because a leader has reported it since the node started or it was set here. */
    public boolean isSet() {
        return timeline != null;
    }

    /** Whether the time is set and lags the group's by at most one step, which is accurate enough for a leader. */
    public boolean isExact() {
        return lagMicrosMax <= STEP_MICROS;
    }

    /** The group time; 0 while it is unknown. */
    public long micros() {
        return microsAt(clock.micros());
    }

    /** The time that reads use: the group time, or else the last {@link #estimate}, or else 0. */
    public long millis() {
        Long offset = estimateOffsetMicros;
        return (offset == null || isSet() ? micros() : clock.micros() + offset) / MILLI;
    }

    /**
     * Sets an estimate of the current group time, used by {@link #millis} until it is known. Estimates may go
     * backwards.
     */
    public void estimate(long groupMicros) {
        estimateOffsetMicros = groupMicros - clock.micros();
    }

    private long microsAt(long now) {
        Timeline known = timeline;
        return known == null ? 0 : known.timeAt(now);
    }

    /** The agreed wall clock that corresponds to the group time. */
    public long agreedClockMicros() {
        return micros() - aheadMicros;
    }

    /**
     * How far this node's wall clock is ahead of the agreed wall clock; 0 while the time is unknown. It omits what late
     * reports or a stall of this thread can explain.
     */
    public long wallAheadMillis() {
        if (!isSet()) {
            return 0;
        }
        long lag = isExact() ? 0 : lagMicrosMax;
        long earliest = agreedClockMicros();
        long wall = clock.wallMicros();
        long latest = agreedClockMicros();
        return (wall < earliest ? wall - earliest : Math.max(0, Math.max(0, wall - latest) - lag)) / MILLI;
    }

    public long aheadMillis() {
        return aheadMicros / MILLI;
    }

    public void aheadMillis(long millis) {
        aheadMicros = millis * MILLI;
    }

    /**
     * Follows a time reported by the leader, or by a node that followed one; the group time is now at least that.
     *
     * <p>A report that may be very old does not set the clock while a better one may still arrive.
     *
     * @param lateMicros how much later the actual time may be
     */
    public synchronized void follow(long leaderMicros, long lateMicros) {
        long now = clock.micros();
        if (timeline == null && lateMicros > LATE_MICROS) {
            if (lateSinceMicros < 0) {
                lateSinceMicros = now;
            }
            if (now - lateSinceMicros < LATE_TIMEOUT_MICROS) {
                return;
            }
        }
        long local = timeline == null ? leaderMicros : microsAt(now);
        long surelyAhead = Math.max(0, local - (leaderMicros + lateMicros));
        timeline = new Timeline(
                now, Math.max(local, leaderMicros), Math.min(0, leaderMicros - local), -beyondSmall(surelyAhead));
        lagMicrosMax = Math.min(lagMicrosMax, lateMicros);
    }

    /**
     * Raises the time to at least an entry's group time. Does nothing while the time is unknown.
     *
     * <p>A time far ahead does not move the agreed wall clock: the leader that wrote it had a wrong clock.
     */
    public void advanceTo(long entryMillis) {
        if (timeline != null && millis() < entryMillis) {
            raise(entryMillis * MILLI);
        }
    }

    private synchronized void raise(long toMicros) {
        long now = clock.micros();
        long leap = toMicros - microsAt(now);
        if (leap > 0) {
            aheadMicros += leap > STEP_MICROS ? truncateToMillis(leap) : 0;
            timeline = new Timeline(now, toMicros, 0, 0);
        }
    }

    /**
     * Sets the group time when no node has tracked it since the last entry: it has advanced as far as the wall clock.
     *
     * @param lastMillis the last entry's group time
     * @param agreedClockMicros the agreed wall clock now
     */
    public synchronized void set(long lastMillis, long agreedClockMicros) {
        set(lastMillis, agreedClockMicros, clock.micros());
    }

    /** The same, with the agreed wall clock as of an earlier monotonic reading. */
    synchronized void set(long lastMillis, long agreedClockMicros, long atMicros) {
        long now = clock.micros();
        long agreedClock = agreedClockMicros + now - atMicros;
        long reached = Math.max(lastMillis * MILLI, microsAt(now));
        timeline = new Timeline(now, Math.max(reached, agreedClock + aheadMicros), 0, 0);
        lagMicrosMax = 0;
        correct(now, agreedClock, agreedClock, 0, false);
    }

    /**
     * Whether the wall clock, known to lie between two bounds, differs from the assumed one by more than normal clock
     * error.
     */
    boolean isFarFrom(long earliestMicros, long latestMicros) {
        long agreedClock = agreedClockMicros();
        return agreedClock < earliestMicros - STEP_MICROS || agreedClock > latestMicros + STEP_MICROS;
    }

    /**
     * Corrects the time by the agreed wall clock, which is known to lie between two bounds.
     *
     * <p>If the wall clock is far ahead of the assumed one, time has passed that the monotonic clock missed, as in a
     * suspend, and group time steps forward. If it is far behind, group time continues unchanged and stays ahead of the
     * wall clock. Later forward jumps of the wall clock first close that gap, except for the part that another node has
     * counted as elapsed time.
     *
     * @param now the monotonic time to which the bounds refer
     * @param missedMicros how far another node's group time is ahead of this one's; 0 if none is known to be
     * @param isCertain whether the bounds are this node's own clock, confirmed by a majority, and so free of
     *     network measurement error
     */
    synchronized void correct(long now, long earliestMicros, long latestMicros, long missedMicros, boolean isCertain) {
        long local = microsAt(now);
        long agreedClock = local - aheadMicros;
        long error = Math.clamp(agreedClock, earliestMicros, latestMicros) - agreedClock;
        if (error < -STEP_MICROS) {
            aheadMicros += truncateToMillis(-error);
            error += truncateToMillis(-error);
        } else if (error > STEP_MICROS) {
            long regained = Math.min(truncateToMillis(uncounted(error, missedMicros)), aheadMicros);
            aheadMicros -= regained;
            error -= regained;
            if (error > STEP_MICROS) {
                local += error;
                error = 0;
            }
        }
        timeline = new Timeline(now, local, error, isCertain ? beyondSmall(error) : 0);
    }

    private static long beyondSmall(long errorMicros) {
        return errorMicros - Math.clamp(errorMicros, -SMALL_ERROR_MICROS, SMALL_ERROR_MICROS);
    }

    /**
     * The part of a forward jump that no node has counted as elapsed time. Up to one step, either part is just clock
     * error.
     */
    private static long uncounted(long gainMicros, long missedMicros) {
        if (gainMicros - missedMicros <= STEP_MICROS) {
            return 0;
        }
        return missedMicros > STEP_MICROS ? gainMicros - missedMicros : gainMicros;
    }

    private static long truncateToMillis(long micros) {
        return micros / MILLI * MILLI;
    }
}
