// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.alarm;

import io.meridian.engine.entry.Replica;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.notify.Effects;
import io.meridian.engine.ordered.Alarms;
import io.meridian.engine.queue.ClockJumps;
import io.meridian.time.NodeClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reports the databases of one replica whose alarms are due, while the replica leads its group.
 *
 * <p>It reads the alarms when one has become earlier, when the leader has changed, and when the earliest is due. It
 * sets a timer only for the next few seconds, so that a jump of the clock delays nothing beyond the next {@link #poll}.
 *
 * <p>Once the group's clock has been set back, it reports every database that has an alarm, because a wrong clock may
 * have set that; see {@link ClockJumps}. It does not know what other processes have done, so it does that again after
 * a restart.
 */
public final class AlarmWatch {
    /** How far ahead timers are set and sleeping databases are woken. It must exceed the period of {@link #poll}. */
    private static final long HORIZON_MILLIS = 3_000;

    /** How soon a new leader that cannot be read yet is tried again. */
    private static final long RETRY_MILLIS = 50;

    /** How often distant alarms are read, to notice that the clock has been set back. */
    private static final int POLLS_PER_CLOCK_CHECK = 10;

    /**
     * More than one, because a database ignores a report while it has a write in flight, and that write may predate the
     * correction.
     */
    private static final int REPORTS_PER_CORRECTION = 2;

    private final NodeClock clock;
    private final Replica replica;
    private final Kind kind;
    private final TaskLoop loop;
    private final Listener listener;
    private final Runnable scanSoon;
    private final Runnable unregister;

    /** The earliest alarm as of the last scan; 0 if it is unknown. */
    private volatile long earliestMillis;

    private volatile boolean looksAhead;
    private volatile long leaderChangeNanos;

    /** Used only by {@link #poll}. */
    private long polls;

    // Used by one scan at a time.
    private long seenAheadMillis;
    private int correctionReports;

    private @Nullable Future<?> timer;
    private boolean isReading;
    private boolean isStale;

    /**
     * One kind of alarm.
     *
     * @param pseudoKey changes when an alarm has become earlier
     */
    public record Kind(Effects.Name pseudoKey, Function<KeyspaceView, Alarms> alarms) {}

    /** Is called on the loop. */
    public interface Listener {
        /** A database is due. An alarm that means "at once" counts as not overdue. */
        void onDue(Replica leader, int database, long overdueMillis);

        /** A sleeping database will be due within the next few seconds. */
        default void onSoonDue(Replica leader, int database) {}
    }

    private record Due(int database, long millis) {}

    /** @param nextMillis the earliest alarm that is not due yet */
    private record Scan(long nowMillis, List<Due> due, List<Integer> sleepers, long nextMillis) {}

    AlarmWatch(Replica replica, Kind kind, TaskLoop loop, Listener listener, NodeClock clock) {
        this.clock = clock;
        this.leaderChangeNanos = clock.nanos();
        this.replica = replica;
        this.kind = kind;
        this.loop = loop;
        this.listener = listener;
        this.scanSoon = loop.coalescing(this::scan);
        Effects.Name alarms = kind.pseudoKey;
        this.unregister = replica.whenChanged(alarms.database(), alarms.number(), alarms.key(), this::refresh);
        replica.onLeaderChange(() -> {
            leaderChangeNanos = clock.nanos();
            refresh();
        });
    }

    public long millisSinceLeaderChange() {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanos() - leaderChangeNanos);
    }

    /** Has the alarms read again. Any thread may call this. */
    public void refresh() {
        if (replica.isLeader()) {
            scanSoon.run();
        } else {
            earliestMillis = 0;
        }
    }

    /** Call it about once a second, on any thread. It costs nothing while there is no alarm. */
    void poll(long nowMillis) {
        boolean checksClock = ++polls % POLLS_PER_CLOCK_CHECK == 0 && earliestMillis != Alarms.NEVER;
        if (checksClock || earliestMillis - HORIZON_MILLIS <= nowMillis) {
            looksAhead = true;
            refresh();
        }
    }

    private void scan() {
        if (isReading) {
            isStale = true;
            return;
        }
        isReading = true;
        isStale = false;
        var _ = replica.readSoon(this::read, loop, scan -> {
            isReading = false;
            if (isStale) {
                refresh();
            }
            scan.ifPresentOrElse(this::report, this::retry);
        });
    }

    /** Runs under the group's lock; empty if the replica cannot be read. */
    private Optional<Scan> read() {
        return replica.tryCompute(0, this::scanOf);
    }

    private Scan scanOf(KeyspaceView keys) {
        long nowMillis = keys.nowMillis() - keys.aheadMillis();
        long untilMillis = looksAhead ? nowMillis + HORIZON_MILLIS : nowMillis;
        boolean reportsAll = looksAhead && takeCorrectionReport(keys.aheadMillis());
        looksAhead = false;
        Alarms alarms = kind.alarms.apply(keys);
        List<Due> due = new ArrayList<>();
        List<Integer> sleepers = new ArrayList<>();
        alarms.forEachDue(reportsAll ? Alarms.NEVER - 1 : untilMillis, database -> {
            long millis = alarms.of(database);
            if (millis <= nowMillis || reportsAll) {
                due.add(new Due(database, Math.min(millis, nowMillis)));
            } else if (replica.sleepers().isAsleep(database)) {
                sleepers.add(database);
            }
        });
        return new Scan(nowMillis, due, sleepers, alarms.earliest(database -> alarms.of(database) <= nowMillis));
    }

    /** Group time never goes back, so its lead over the agreed wall clock grows when that clock is set back. */
    private boolean takeCorrectionReport(long aheadMillis) {
        if (aheadMillis - seenAheadMillis >= ClockJumps.STEP_BACK_MILLIS_MIN) {
            correctionReports = REPORTS_PER_CORRECTION;
        }
        seenAheadMillis = aheadMillis;
        boolean isLeft = correctionReports > 0;
        correctionReports -= isLeft ? 1 : 0;
        return isLeft;
    }

    private void report(Scan scan) {
        earliestMillis = scan.due.isEmpty() ? scan.nextMillis : 0;
        setTimer(scan.nextMillis - scan.nowMillis);
        if (replica.isLeader()) {
            scan.due.forEach(due -> listener.onDue(replica, due.database, overdueMillis(due, scan.nowMillis)));
            scan.sleepers.forEach(database -> listener.onSoonDue(replica, database));
        }
    }

    private static long overdueMillis(Due due, long nowMillis) {
        // An alarm that means "at once" has a time in the first second of 1970.
        return due.millis < TimeUnit.SECONDS.toMillis(1) ? 0 : nowMillis - due.millis;
    }

    private void retry() {
        earliestMillis = 0;
        setTimer(RETRY_MILLIS);
    }

    private void setTimer(long delayMillis) {
        if (timer != null) {
            timer.cancel(false);
        }
        timer = delayMillis <= HORIZON_MILLIS
                ? loop.schedule(TimeUnit.MILLISECONDS.toNanos(delayMillis), this::refresh)
                : null;
    }

    void close() {
        unregister.run();
    }
}
