// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue;

import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Tables;
import java.util.concurrent.TimeUnit;

/**
 * Limits the harm of an agreed wall clock that jumps ahead and is corrected later.
 *
 * <p>The jump looks like an outage, so all work that it makes due is done, except that dead letters are
 * kept for another day. The correction shows as a write that is earlier than the previous one. All future alarms are
 * then visited, and <em>a wait that began in the future begins now</em>. Visiting an alarm again does no harm.
 */
public final class ClockJumps {
    /** A smaller step back only lengthens the waits by that much. */
    public static final long STEP_BACK_MILLIS_MIN = 5_000;

    /** An alarm is this late only if the clock has jumped, or if no dispatcher was running. */
    private static final long OVERDUE_MILLIS = TimeUnit.HOURS.toMillis(1);

    private static final long LETTERS_KEPT_MILLIS = TimeUnit.DAYS.toMillis(1);
    private static final int VISITS_MAX = 1_000;
    private static final long AT_ONCE = 1;
    private static final Alarm ALARM = Alarm.of(Alarm.Kind.CLOCK_CORRECTION, 0);

    private final QueueState queue;
    private final Tables tables;

    ClockJumps(QueueState queue) {
        this.queue = queue;
        this.tables = queue.tables();
    }

    /** Compares the clock with the previous write's. Runs before each write. */
    void detect() {
        Totals totals = queue.totals();
        long elapsedMillis = queue.nowMillis() - totals.changedMillis;
        if (elapsedMillis <= -STEP_BACK_MILLIS_MIN) {
            totals.lettersKeptUntilMillis =
                    Math.min(totals.lettersKeptUntilMillis, queue.nowMillis() + LETTERS_KEPT_MILLIS);
            tables.put(
                    QueueTables.CORRECTION,
                    Key.ROOT,
                    Key.of(queue.nowMillis() + 1).bytes());
            queue.alarms().move(ALARM, 0, AT_ONCE);
        } else if (elapsedMillis > OVERDUE_MILLIS && !areLettersKept() && hasOverdueAlarm()) {
            totals.lettersKeptUntilMillis = queue.nowMillis() + LETTERS_KEPT_MILLIS;
        }
    }

    /** The extra day is not granted twice in a row, or a node that is off every night would expire no letter. */
    private boolean areLettersKept() {
        return queue.totals().lettersKeptUntilMillis > queue.totals().changedMillis;
    }

    private boolean hasOverdueAlarm() {
        return tables.first(QueueTables.ALARMS, Key.ROOT)
                .filter(first -> queue.nowMillis() - first.key().firstNumber() > OVERDUE_MILLIS)
                .isPresent();
    }

    /** Visits the next alarms, and leaves the rest to a later operation. */
    void continueCorrection() {
        Key from =
                tables.find(QueueTables.CORRECTION, Key.ROOT).map(Key::ofBytes).orElseGet(Key.ROOT::end);
        for (int i = 0; i < VISITS_MAX; i++) {
            Tables.Row<Alarm.Kind> row = tables.ascending(QueueTables.ALARMS, from, Key.ROOT.end())
                    .findFirst()
                    .orElse(null);
            if (row == null) {
                tables.remove(QueueTables.CORRECTION, Key.ROOT);
                return;
            }
            correct(Alarm.in(row), row.key().firstNumber());
            from = row.key().next();
        }
        tables.put(QueueTables.CORRECTION, Key.ROOT, from.bytes());
        queue.alarms().move(ALARM, 0, queue.nowMillis() + 1);
    }

    private void correct(Alarm alarm, long millis) {
        switch (alarm.kind()) {
            case MESSAGE -> queue.messages().correctWait(alarm.number());
            case LEASE -> Lease.of(queue, alarm).correct();
            case LANE -> queue.lanes().save(queue.lanes().find(alarm.name()).orElseThrow());
            case DEDUPLICATION -> queue.publisher().correctWindow(alarm.name());
            case FIFO_DELETION, CLOCK_CORRECTION -> queue.alarms().move(alarm, millis, queue.nowMillis() + 1);
            case CLAIMABLE, RETENTION -> {} // Every write sets these.
            default -> queue.extensions().forEach(extension -> extension.onClockCorrected(queue, alarm, millis));
        }
    }
}
