// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.time;

import io.meridian.time.NodeClock;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the group time on the leader, from the wall clocks of a majority of the group's nodes.
 *
 * <p>A single wrong clock has no effect, even the leader's own: two must agree. A leader that does not know the time,
 * because all nodes have restarted, starts leading once it has received other nodes' clocks. Thread-safe.
 */
public final class Timekeeper {
    /** How long a leader waits for clocks that agree, before it trusts those that it has. */
    static final long TIMEOUT_MICROS = 3_000_000;

    /** Messages sent to a suspended machine all arrive when it resumes, so reports are not trusted this early. */
    private static final long STALE_REPORT_MICROS = 500_000;

    /** How long it waits for the first clock other than its own. One will arrive, since others elected this leader. */
    private static final long LONE_TIMEOUT_MICROS = 15_000_000;

    /**
     * How long a majority of clocks must disagree with the agreed wall clock before it is corrected. This is longer
     * than a silent node's clock is remembered; otherwise a formerly wrong clock and a currently wrong one could form a
     * majority.
     */
    static final long DOUBT_MICROS = 2 * WallClocks.KNOWN_MICROS;

    /** Clocks agree if they differ by at most this: none is exact, and neither is their comparison. */
    private static final long TOLERANCE_MICROS = 100_000;

    private final NodeClock own;
    private final GroupClock clock;
    private int nodes;
    private int voters;
    private boolean leads;
    // When this node was elected.
    private volatile long sinceMicros;
    private @Nullable PendingStart pendingStart;
    // Since when a majority of clocks has disagreed with the agreed wall clock; null while they agree.
    private @Nullable Long doubtedMicros;
    private long checkedMicros;
    // The latest group time that other nodes reported in about the current second, and in the previous one. Two are
    // kept, so that a lagging node cannot mask another by reporting first in a second.
    private @Nullable Report report;
    private @Nullable Report previousReport;

    private record PendingStart(long lastMillis, Runnable begin) {}

    /** Another node's group time, and this node's monotonic clock when it was received. */
    private record Report(long groupMicros, long atMicros) {
        long timeAt(long now) {
            return groupMicros + now - atMicros;
        }
    }

    /**
     * @param nodes the number of nodes with a replica of the group
     * @param voters how many of them vote
     */
    public Timekeeper(NodeClock own, GroupClock clock, int nodes, int voters) {
        this.own = own;
        this.clock = clock;
        this.nodes = nodes;
        this.voters = voters;
    }

    /** Updates the numbers of nodes and voters after a membership change. */
    public synchronized void members(int nodesNow, int votersNow) {
        nodes = nodesNow;
        voters = votersNow;
    }

    /**
     * Records this node's election, and runs {@code begin} as soon as the group time is known: immediately if this node
     * has tracked it and its wall clock agrees. If the wall clock disagrees, the machine may have been suspended, which
     * stops the monotonic clock.
     *
     * @param lastMillis the last entry's group time
     * @param aheadMillis how far group time was then ahead of the agreed wall clock
     * @param begin never called after {@link #stop()}; must not block
     */
    public synchronized void lead(long lastMillis, long aheadMillis, Runnable begin) {
        leads = true;
        sinceMicros = own.micros();
        doubtedMicros = null;
        report = null;
        previousReport = null;
        clock.aheadMillis(aheadMillis);
        PendingStart due = new PendingStart(lastMillis, begin);
        if (clock.isExact() && matchesWallClock(clock.micros(), own.wallMicros())) {
            begin(due);
        } else {
            pendingStart = due;
        }
    }

    public synchronized void stop() {
        leads = false;
        pendingStart = null;
    }

    /**
     * Receives the current group time from a node that has tracked it.
     *
     * <p>That node may have been suspended, or this one, which converts the report using its own clock; this node's
     * wall clock then disagrees. An established leader never adopts another node's time; it uses reports only to learn
     * whether a forward jump of the wall clock is elapsed time.
     *
     * @param wallMicros that node's wall clock now
     */
    public synchronized void onPeerTime(long groupMicros, long wallMicros) {
        PendingStart due = pendingStart;
        if (due == null) {
            long now = own.micros();
            if (report == null || now - report.atMicros >= WallClocks.KNOWN_MICROS) {
                previousReport = report;
                report = new Report(groupMicros, now);
            } else if (groupMicros > report.timeAt(now)) {
                report = new Report(groupMicros, now);
            }
        } else {
            clock.follow(groupMicros, 0);
            boolean mayBeStale = own.micros() - sinceMicros < STALE_REPORT_MICROS;
            if (matchesWallClock(groupMicros, own.wallMicros())
                    || (!mayBeStale && matchesWallClock(groupMicros, wallMicros))) {
                begin(due);
            }
        }
    }

    /** The time that others have counted and this node has not, as after a suspend. */
    private long missedMicros(long now) {
        long furthest = Math.max(
                report == null ? 0 : report.timeAt(now), previousReport == null ? 0 : previousReport.timeAt(now));
        return Math.max(0, furthest - clock.micros());
    }

    /** Whether a wall clock reading matches a group time, within clock tolerance. */
    private boolean matchesWallClock(long groupMicros, long wallMicros) {
        long agreedClockMicros = groupMicros - clock.aheadMillis() * 1_000;
        return Math.abs(agreedClockMicros - wallMicros) <= 2 * TOLERANCE_MICROS;
    }

    /** Whether this node leads or was elected; otherwise {@link #checkClocks} has no effect. */
    public synchronized boolean leads() {
        return leads;
    }

    /** Whether this node was elected and does not know the time well enough to start leading. */
    public synchronized boolean isWaiting() {
        return pendingStart != null;
    }

    /** When this node was elected, on its monotonic clock. Only wall clocks received since then count. */
    public long sinceMicros() {
        return sinceMicros;
    }

    /**
     * Compares the group time with the wall clocks, and corrects it.
     *
     * @param readings the known wall clocks of the group's nodes, this node's first; sorted in place
     */
    public void checkClocks(long[] readings) {
        checkClocks(readings, own.micros());
    }

    /** The same for clocks read at an earlier monotonic time, since a busy machine may stall in between. */
    public synchronized void checkClocks(long[] readings, long readMicros) {
        if (!leads) {
            return;
        }
        long now = own.micros();
        if (now - checkedMicros >= WallClocks.KNOWN_MICROS) {
            doubtedMicros = null; // this node stalled, so what the clocks showed meanwhile is unknown
        }
        checkedMicros = now;
        for (int i = 0; i < readings.length; i++) {
            readings[i] += now - readMicros;
        }
        long mine = readings[0];
        Arrays.sort(readings);
        // All clocks agree, and they cannot all be wrong, so they are trusted immediately, as after all machines were
        // suspended.
        boolean isUnanimous =
                nodes > 2 && readings.length == nodes && readings[nodes - 1] - readings[0] <= TOLERANCE_MICROS;
        // With an even number of clocks the middle two may differ; the true time lies between them.
        long earliest = readings[(readings.length - 1) / 2];
        long latest = readings[readings.length / 2];
        // The leader's own clock has no network measurement error, so it is the most accurate if a majority agrees with
        // it.
        boolean isOwnConfirmed = mine - earliest <= TOLERANCE_MICROS && latest - mine <= TOLERANCE_MICROS;
        if (isOwnConfirmed) {
            earliest = mine;
            latest = mine;
        }
        PendingStart due = pendingStart;
        boolean isEnough = readings.length >= Math.min(2, nodes);
        if (due == null) {
            if (!isEnough) {
                doubtedMicros = null;
            } else if (isUnanimous || !isDoubtful(earliest, latest)) {
                clock.correct(now, earliest, latest, missedMicros(now), isOwnConfirmed);
            }
        } else if (isEnough && latest - earliest <= TOLERANCE_MICROS) {
            begin(due, earliest, now);
        } else if (own.micros() - sinceMicros
                > (readings.length < Math.min(2, voters) ? LONE_TIMEOUT_MICROS : TIMEOUT_MICROS)) {
            if (clock.isExact()) {
                begin(due);
                return;
            }
            // The time cannot be before the last entry's; a clock that shows an earlier one is wrong.
            long last = due.lastMillis * 1_000 - clock.aheadMillis() * 1_000;
            begin(
                    due,
                    Arrays.stream(readings)
                            .filter(time -> time >= last - TOLERANCE_MICROS)
                            .findFirst()
                            .orElse(last),
                    now);
        }
    }

    /** Starts leading with the time that this node has. */
    private void begin(PendingStart due) {
        pendingStart = null;
        if (clock.millis() < due.lastMillis) {
            clock.follow(due.lastMillis * 1_000, 0);
        }
        due.begin.run();
    }

    private void begin(PendingStart due, long agreedClockMicros, long atMicros) {
        pendingStart = null;
        clock.set(due.lastMillis, agreedClockMicros, atMicros);
        due.begin.run();
    }

    private boolean isDoubtful(long earliest, long latest) {
        if (!clock.isFarFrom(earliest, latest)) {
            doubtedMicros = null;
            return false;
        }
        if (doubtedMicros == null) {
            doubtedMicros = own.micros();
        }
        return own.micros() - doubtedMicros < DOUBT_MICROS;
    }
}
