// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue;

import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Tables;
import java.util.Optional;

/** The alarms of a queue. While one is due, the group's leader keeps sending {@link Sync}. */
public final class QueueAlarms {
    /** An alarm at this time is always due and never handled, so the dispatcher keeps claiming. */
    private static final long ALWAYS_DUE = 0;

    private final Tables tables;

    QueueAlarms(Tables tables) {
        this.tables = tables;
    }

    /** Rounds a time up, so that work which is not urgent shares a log entry, and seldom wakes its database. */
    public static long roundUp(long millis, long stepMillis) {
        return Math.ceilDiv(millis, stepMillis) * stepMillis;
    }

    /** Sets, moves or clears an alarm; a time of 0 means none. */
    public void move(Alarm alarm, long fromMillis, long toMillis) {
        if (fromMillis != toMillis && fromMillis > 0) {
            tables.remove(QueueTables.ALARMS, alarm.at(fromMillis));
        }
        if (fromMillis != toMillis && toMillis > 0) {
            tables.put(QueueTables.ALARMS, alarm.at(toMillis), alarm.kind());
        }
    }

    void setClaimable(boolean isClaimable) {
        Alarm alarm = Alarm.of(Alarm.Kind.CLAIMABLE, 0);
        if (isClaimable) {
            tables.put(QueueTables.ALARMS, alarm.at(ALWAYS_DUE), alarm.kind());
        } else {
            tables.remove(QueueTables.ALARMS, alarm.at(ALWAYS_DUE));
        }
    }

    /** Removes and returns the earliest alarm that is due. */
    Optional<Alarm> takeDue(long nowMillis) {
        return tables.ascending(QueueTables.ALARMS, Key.of(ALWAYS_DUE + 1), Key.of(nowMillis + 1))
                .findFirst()
                .map(row -> {
                    tables.remove(QueueTables.ALARMS, row.key());
                    return Alarm.in(row);
                });
    }
}
