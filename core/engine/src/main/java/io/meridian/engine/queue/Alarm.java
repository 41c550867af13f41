// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue;

import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Tables;

/** Identifies what is due, by a number or a name. {@link QueueAlarms} stores when. */
public record Alarm(Kind kind, long number, String name) {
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
        CLOCK_CORRECTION
    }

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
    Key at(long millis) {
        Key key = Key.of(millis).then(kind.ordinal()).then(number);
        return name.isEmpty() ? key : key.then(name);
    }
}
