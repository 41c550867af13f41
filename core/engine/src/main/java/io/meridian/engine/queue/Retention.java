// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue;

import io.meridian.engine.Threshold;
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
    public static final long ROW_BYTES = 48;

    /** The expiry of something that is to be removed without delay. */
    public static final long AT_ONCE = 1;

    private static final int ROWS_PER_MESSAGE = 4;
    /**
     * Limit (queue-steps): Removals by age or size in one operation | {LETTERS_MAX} dead letters; no further message
     * after {ROWS_MAX} rows | The next one continues
     */
    private static final int LETTERS_MAX = 1_000;

    /** Enough to keep up with a {@link Sync} that settles a thousand messages, each of which has three events. */
    private static final Threshold ROWS_MAX = new Threshold("queue rows removed per write", 8_000, 4);

    private static final long STEP_MILLIS = TimeUnit.MINUTES.toMillis(1);

    private final QueueState queue;
    private final Tables tables;

    /** A message that is kept only for the log. */
    record Retired(long message, long millis, long bytes) {}

    Retention(QueueState queue) {
        this.queue = queue;
        this.tables = queue.tables();
    }

    /**
     * Starts the retention of a finished message, unless a dead letter or a callback still needs it.
     *
     * @param endMillis the time from which its age counts
     */
    void retireIfUnused(StoredMessage stored, long endMillis) {
        Progress progress = stored.progress();
        if (progress.deadMillis() == 0 && progress.pendingCallbacks() == 0) {
            Retired retired = new Retired(stored.message().number(), endMillis, bytesOf(stored));
            tables.put(QueueTables.RETIRED, Key.of(endMillis).then(retired.message), retired);
            queue.totals().logBytes += retired.bytes;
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
        for (int i = 0; i < LETTERS_MAX && nextLetterExpiryMillis() <= queue.nowMillis(); i++) {
            queue.deadLetters().remove(queue.deadLetters().oldest().orElseThrow());
        }
        int rows = 0;
        while (rows < ROWS_MAX.get() && queue.totals().logBytes > 0) {
            Tables.Row<Retired> oldest = oldestRetired();
            if (expiryOf(oldest.value()) > queue.nowMillis()) {
                return;
            }
            rows += erase(oldest.value().message);
            tables.remove(QueueTables.RETIRED, oldest.key());
            queue.totals().logBytes -= oldest.value().bytes;
        }
    }

    private long nextLetterExpiryMillis() {
        return queue.totals().deadLetters == 0
                ? Alarms.NEVER
                : queue.deadLetters()
                        .expiryOf(queue.deadLetters().oldest().orElseThrow().millis());
    }

    private Tables.Row<Retired> oldestRetired() {
        return tables.first(QueueTables.RETIRED, Key.ROOT).orElseThrow();
    }

    /** Messages of the last minute are kept whatever the log's limits, up to twice the maximum message size. */
    private long expiryOf(Retired oldest) {
        QueueLimits limits = queue.limits();
        long bytes = queue.totals().logBytes;
        if (queue.isFull() || bytes > Math.max(limits.logBytes(), 2L * limits.messageBytes())) {
            return AT_ONCE;
        }
        return oldest.millis + Math.max(RECENT_MILLIS, bytes > limits.logBytes() ? 0 : limits.logMillis());
    }

    /** Removes a finished message that nothing refers to, with its events. Returns the number of rows. */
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
        long expiryMillis = Math.min(
                nextLetterExpiryMillis(),
                totals.logBytes == 0 ? Alarms.NEVER : expiryOf(oldestRetired().value()));
        long dueMillis = alarmMillisOf(expiryMillis);
        queue.alarms().move(Alarm.of(Alarm.Kind.RETENTION, 0), totals.retentionAlarmMillis, dueMillis);
        totals.retentionAlarmMillis = dueMillis;
    }

    /** The time of the alarm for an expiry; 0 for none. */
    public static long alarmMillisOf(long expiryMillis) {
        return expiryMillis == Alarms.NEVER
                ? 0
                : expiryMillis == AT_ONCE ? AT_ONCE : QueueAlarms.roundUp(expiryMillis, STEP_MILLIS);
    }
}
