// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.admin;

import io.meridian.engine.command.Replay;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Table;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.queue.ClockJumps;
import io.meridian.engine.topic.PartitionLog;
import io.meridian.engine.topic.TopicOperation;
import io.meridian.engine.topic.TopicState;
import io.meridian.engine.topic.model.Topic;
import io.meridian.engine.topic.model.TopicSummary;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Does a bounded amount of a database's time-driven work, and records when more is due. The leader proposes it then;
 * running it at any other time does no harm. Returns the number of segments that retention and purges have deleted.
 *
 * <p>A clock that jumps ahead would expire all records. So a run that is long overdue keeps records and producers for
 * another hour, in which the clock can be corrected. A correction shows as a run that is earlier than the previous one,
 * and has all partitions checked, because the wrong clock may have postponed them.
 */
@Replay.As(Replay.IGNORED)
public record Maintain() implements TopicOperation.Removal<Integer> {
    /**
     * Limit (maintenance): Maintenance run of a database: partitions | {STEPS_MAX} checked partitions and deleted
     * segments, plus {PartitionLog.DELETIONS_MAX}; {Producers.EXPIRIES_PER_RUN} expired producers | The next run
     * follows after {Maintenance.PAUSE_NANOS}
     *
     * <p>Changing any of these constants needs a feature level.
     */
    private static final int STEPS_MAX = 256;

    /** A run is this late only if the clock has jumped, or if the group has had no leader. */
    private static final long OVERDUE_MILLIS = TimeUnit.HOURS.toMillis(1);

    private static final long GRACE_MILLIS = TimeUnit.HOURS.toMillis(1);

    /** Has one row. */
    private static final Table<LastRun> LAST_RUN = Table.of(144, LastRun.class);

    /** When the maintenance last ran, and the time before which nothing expires. */
    public record LastRun(long millis, long graceEndMillis) {}

    @Override
    public Integer run(TopicState state) {
        long graceEndMillis = checkClock(state);
        state.tables().remove(TopicSummary.MAINTENANCE, Key.ROOT);
        int deleted = checkDuePartitions(state, new Retention(state.nowMillis(), graceEndMillis));
        if (state.nowMillis() < graceEndMillis) {
            state.maintainBy(graceEndMillis);
        } else {
            state.producers().expire();
            state.extensions().forEach(extension -> extension.expire(state));
        }
        state.extensions().forEach(extension -> extension.maintain(state));
        state.maintainBy(state.maintenanceSchedule().nextMillis());
        return deleted;
    }

    /** The time before which nothing expires, as of the last run. It is usually in the past. */
    public static long graceEndMillis(TopicState state) {
        return state.tables()
                .find(LAST_RUN, Key.ROOT)
                .map(LastRun::graceEndMillis)
                .orElse(0L);
    }

    /** Returns the end of the grace period, which is usually in the past. */
    private static long checkClock(TopicState state) {
        Tables tables = state.tables();
        long nowMillis = state.nowMillis();
        long dueMillis = tables.find(TopicSummary.MAINTENANCE, Key.ROOT).orElse(nowMillis);
        LastRun last = tables.find(LAST_RUN, Key.ROOT).orElse(new LastRun(0, 0));
        long graceEndMillis = last.graceEndMillis;
        if (last.millis - nowMillis >= ClockJumps.STEP_BACK_MILLIS_MIN) {
            graceEndMillis = 0;
            state.maintenanceSchedule().addAll(Key.ROOT);
        } else if (nowMillis - dueMillis > OVERDUE_MILLIS && last.graceEndMillis <= last.millis) {
            // Not twice in a row, or a node that runs only briefly each day would never delete anything.
            graceEndMillis = nowMillis + GRACE_MILLIS;
        }
        tables.put(LAST_RUN, Key.ROOT, new LastRun(nowMillis, graceEndMillis));
        return graceEndMillis;
    }

    private static int checkDuePartitions(TopicState state, Retention retention) {
        int segmentsBefore = state.totals().segments();
        int deleted = 0;
        for (int checked = 0; checked + deleted < STEPS_MAX; checked++) {
            Optional<Key> due = state.maintenanceSchedule().takeDue();
            if (due.isEmpty()) {
                break;
            }
            check(state, due.get(), retention);
            deleted = Math.max(0, segmentsBefore - state.totals().segments());
        }
        return deleted;
    }

    private static void check(TopicState state, Key partition, Retention retention) {
        Optional<Topic> topic = state.topics().find(partition.firstNumber());
        if (topic.isEmpty()) {
            state.topics().purge(partition);
            return;
        }
        PartitionLog log = state.log(topic.get(), (int) partition.afterNumber().firstNumber());
        retention.apply(log);
        state.extensions().forEach(extension -> extension.onChecked(state, log));
    }
}
