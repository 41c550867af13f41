// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.schedule;

import io.meridian.engine.CommandException;
import io.meridian.engine.queue.model.DueTick;
import io.meridian.engine.queue.model.QueueError;
import io.meridian.engine.queue.schedule.FireTicks;
import java.util.List;

/** The dispatcher's part in firing ticks: it computes when each schedule is due next. */
public final class Ticks {
    private Ticks() {}

    /**
     * The operation that fires these ticks. It may be repeated, or dropped: a tick that has not fired is handed out
     * again. The next tick lies in the future, so one message stands for all that were missed.
     */
    public static FireTicks operationFor(List<DueTick> ticks) {
        return new FireTicks(ticks.stream().map(Ticks::withNext).toList());
    }

    /** The operation that lets these ticks wait, and shows the reason in their schedules. */
    public static FireTicks postponing(List<DueTick> ticks, String reason) {
        return new FireTicks(ticks.stream().map(due -> postponed(due, reason)).toList());
    }

    private static FireTicks.Tick postponed(DueTick due, String reason) {
        return new FireTicks.Tick(due.schedule(), due.revision(), due.dueMillis(), due.handedMillis(), 0, reason);
    }

    private static FireTicks.Tick withNext(DueTick due) {
        try {
            long nextMillis =
                    Cron.parse(due.cron()).next(Math.min(due.dueMillis(), due.handedMillis()), due.handedMillis());
            return new FireTicks.Tick(
                    due.schedule(), due.revision(), due.dueMillis(), due.handedMillis(), nextMillis, "");
        } catch (CommandException unknown) {
            // The node that accepted the expression may have newer time zone data.
            return postponed(due, "the leader cannot compute the next tick: " + QueueError.reasonOf(unknown.reply()));
        }
    }
}
