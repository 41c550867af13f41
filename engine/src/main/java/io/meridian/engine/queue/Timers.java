// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue;

import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Tables;
import java.util.Optional;

/** The alarms of a queue. While one is due, the group's leader keeps sending {@link Sync}. */
public final class Timers {
    /** An alarm at this time never rings; it only keeps the dispatcher coming. */
    private static final long ALWAYS_DUE = 0;

    private final Tables tables;

    /** What an alarm is for. */
    public enum Kind {
        MESSAGE,
        CLAIMABLE,
        LEASE,
        LANE,
        DEDUPLICATION,
        RETENTION,
        SCHEDULE,
        WORKFLOW_WAIT,
        WORKFLOW_EXPIRY,
        FIFO_DELETION,
        /** Only brings the leader's limits to the database. */
        LIMITS,
        CLOCK_CORRECTION
    }

    /** Identifies what is due, by a number or a name. */
    public record Alarm(Kind kind, long number, String name) {
        public static Alarm of(Kind kind, long number) {
            return new Alarm(kind, number, "");
        }

        public static Alarm of(Kind kind, String name) {
            return new Alarm(kind, 0, name);
        }

        /** The inverse of {@link #at}. */
        static Alarm in(Tables.Row<Kind> row) {
            Key subject = row.key().afterNumber().afterNumber();
            return new Alarm(
                    row.value(), subject.firstNumber(), subject.afterNumber().firstText());
        }

        @SuppressWarnings("EnumOrdinal") // A golden file pins the order of the constants.
        private Key at(long millis) {
            Key key = Key.of(millis).then(kind.ordinal()).then(number);
            return name.isEmpty() ? key : key.then(name);
        }
    }

    Timers(Tables tables) {
        this.tables = tables;
    }

    /** Rounds a time up, so that work which is not urgent shares a log entry, and seldom wakes its database. */
    public static long coarse(long millis, long stepMillis) {
        return Math.ceilDiv(millis, stepMillis) * stepMillis;
    }

    /** Sets, moves or clears an alarm; a time of 0 means none. */
    public void move(Alarm alarm, long fromMillis, long toMillis) {
        if (fromMillis != toMillis && fromMillis > 0) {
            tables.remove(QueueTables.ALARMS, alarm.at(fromMillis));
        }
        if (fromMillis != toMillis && toMillis > 0) {
            tables.put(QueueTables.ALARMS, alarm.at(toMillis), alarm.kind);
        }
    }

    void setClaimable(boolean isClaimable) {
        Alarm alarm = Alarm.of(Kind.CLAIMABLE, 0);
        if (isClaimable) {
            tables.put(QueueTables.ALARMS, alarm.at(ALWAYS_DUE), alarm.kind);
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
