// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue;

import io.meridian.engine.ordered.Alarms;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.queue.model.Progress;
import io.meridian.engine.queue.model.QueueLimits;
import java.util.concurrent.TimeUnit;

/** Removes old dead letters, and finished messages with their events once the log is too old or too large. */
public final class Retention {
    /** How long a finished message counts as recent. Clients read a message right after publishing it. */
    public static final long RECENT_MILLIS = TimeUnit.MINUTES.toMillis(1);

    /** About what a row takes besides its value. */
    static final long ROW_BYTES = 48;

    private static final int ROWS_PER_MESSAGE = 4;
    private static final int REMOVALS_MAX = 1_000;
    private static final long STEP_MILLIS = TimeUnit.MINUTES.toMillis(1);
    private static final long AT_ONCE = 1;

    private final QueueState queue;
    private final Tables tables;

    /** A message that is kept only for the log. */
    record Retired(long message, long millis, long bytes) {}

    Retention(QueueState queue) {
        this.queue = queue;
        this.tables = queue.tables();
    }

    /** Starts the retention of a finished message, unless a dead letter or a callback still needs it. */
    void retireIfUnused(StoredMessage stored) {
        Progress progress = stored.progress();
        if (progress.deadMillis() == 0 && progress.pendingCallbacks() == 0) {
            long bytes = bytesOf(stored);
            tables.put(
                    QueueTables.RETIRED,
                    Key.of(queue.nextNumber()),
                    new Retired(stored.message().number(), queue.nowMillis(), bytes));
            queue.totals().logBytes += bytes;
        }
    }

    /** About how much memory a message and its events take. */
    long bytesOf(StoredMessage stored) {
        return tables.sizeOf(QueueTables.MESSAGES, stored.key())
                + ROWS_PER_MESSAGE * ROW_BYTES
                + stored.progress().history().bytes();
    }

    /** Removes a bounded part of what has expired. */
    void trim() {
        QueueLimits limits = queue.limits();
        tables.rows(QueueTables.DEAD_LETTERS, Key.ROOT)
                .limit(REMOVALS_MAX)
                .takeWhile(row -> row.value().millis() + limits.deadLetterMillis() <= queue.nowMillis())
                .forEach(row -> queue.deadLetters().remove(row.value()));
        tables.rows(QueueTables.RETIRED, Key.ROOT)
                .limit(REMOVALS_MAX)
                .takeWhile(row -> isLogTooLarge() || row.value().millis + limits.logMillis() <= queue.nowMillis())
                .forEach(this::purge);
    }

    private boolean isLogTooLarge() {
        return queue.totals().logBytes > (queue.isFull() ? 0 : queue.limits().logBytes());
    }

    private void purge(Tables.Row<Retired> retired) {
        var _ = erase(retired.value().message);
        tables.remove(QueueTables.RETIRED, retired.key());
        queue.totals().logBytes -= retired.value().bytes;
    }

    /** Removes a finished message that nothing refers to, with its events. Returns how many rows that were. */
    int erase(long number) {
        Key message = Key.of(number);
        int rows = ROWS_PER_MESSAGE;
        long event = tables.get(QueueTables.PROGRESS, message).history().lastEvent();
        while (event != 0) {
            Key key = Key.of(event);
            event = tables.get(QueueTables.EVENTS, key).previous();
            tables.remove(QueueTables.EVENTS, key);
            rows++;
        }
        tables.remove(QueueTables.PROGRESS, message);
        tables.remove(QueueTables.MESSAGES, message);
        return rows;
    }

    /** Sets the alarm for the next {@link #trim}. */
    void setAlarm() {
        Totals totals = queue.totals();
        long dueMillis = isLogTooLarge() ? AT_ONCE : nextExpiryMillis();
        queue.timers().move(Timers.Alarm.of(Timers.Kind.RETENTION, 0), totals.retentionAlarmMillis, dueMillis);
        totals.retentionAlarmMillis = dueMillis;
    }

    private long nextExpiryMillis() {
        QueueLimits limits = queue.limits();
        long earliest = Alarms.NEVER;
        if (queue.totals().deadLetters > 0) {
            earliest = queue.deadLetters().oldest().orElseThrow().millis() + limits.deadLetterMillis();
        }
        if (queue.totals().logBytes > 0) {
            earliest = Math.min(
                    earliest,
                    tables.first(QueueTables.RETIRED, Key.ROOT).orElseThrow().value().millis + limits.logMillis());
        }
        return earliest == Alarms.NEVER ? 0 : Timers.coarse(earliest, STEP_MILLIS);
    }
}
