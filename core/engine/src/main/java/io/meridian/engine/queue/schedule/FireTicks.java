// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.schedule;

import io.meridian.engine.CommandException;
import io.meridian.engine.command.Replay;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.queue.QueueOperation;
import io.meridian.engine.queue.QueueState;
import io.meridian.engine.queue.model.DailyCounts;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.model.Publication;
import io.meridian.engine.queue.model.QueueError;
import io.meridian.engine.queue.schedule.Schedule.Last;
import io.meridian.engine.queue.schedule.Schedule.Next;
import io.meridian.engine.queue.schedule.Schedule.Outcome;
import java.util.List;
import java.util.Optional;

/**
 * Publishes the messages of due ticks, and moves their schedules on. The result is how many ticks have published.
 *
 * <p>A tick counts only while its schedule has the same revision and due time. Since one step checks that, publishes
 * and changes the due time, any number of dispatchers may send a tick any number of times.
 */
@Replay.As(Replay.IGNORED)
public record FireTicks(List<Tick> ticks) implements QueueOperation.Write<Integer> {
    /**
     * Limit (queue-steps): Ticks fired by one operation | {Sync.TICKS_MAX}; no further one starts after {MESSAGES_MAX}
     * messages or {BYTES_MAX} of bodies | The next operation fires them
     */
    private static final int MESSAGES_MAX = 200;

    private static final long BYTES_MAX = 8 << 20;

    private static final long RETRY_MILLIS_MIN = 1_000;
    private static final long RETRY_MILLIS_MAX = 60_000;

    /** After an outage or a jump of the clock, a tick's successor is wrong. Its alarm hands it out again. */
    private static final long STALE_MILLIS = 60_000;

    /**
     * A {@link DueTick} with its successor.
     *
     * @param nextMillis the first tick after {@link DueTick#handedMillis}
     * @param error why the dispatcher could not compute that
     */
    public record Tick(
            String schedule, long revision, long dueMillis, long handedMillis, long nextMillis, String error) {}

    @Override
    public Integer run(QueueState queue) {
        Schedules schedules = new Schedules(queue);
        DailyCounts start = queue.totals().today();
        int fired = 0;
        for (Tick tick : ticks) {
            Schedule before = schedules.find(tick.schedule).orElse(null);
            if (before == null
                    || before.revision() != tick.revision
                    || before.next().dueMillis() != tick.dueMillis
                    || Math.abs(queue.nowMillis() - tick.handedMillis) > STALE_MILLIS) {
                continue;
            }
            DailyCounts now = queue.totals().today();
            boolean mustWait = queue.totals().current().isPaused()
                    || now.published() - start.published() >= MESSAGES_MAX
                    || now.bytes() - start.bytes() >= BYTES_MAX;
            Schedule after = mustWait ? before.withAlarm(queue.nowMillis()) : fire(queue, before, tick);
            schedules.update(before, after);
            fired += after.last().equals(before.last()) ? 0 : 1;
        }
        return fired;
    }

    private static Schedule fire(QueueState queue, Schedule schedule, Tick tick) {
        if (tick.nextMillis == 0) {
            return postponed(queue, schedule, tick.error);
        }
        if (tick.handedMillis < tick.dueMillis) {
            return schedule.with(Next.at(schedule.restartedAt(tick.nextMillis, queue.nowMillis())));
        }
        Schedule advanced = schedule.with(Next.at(tick.nextMillis));
        if (schedule.hasFired(tick.dueMillis, queue.nowMillis())) {
            return advanced;
        }
        try {
            List<Outcome> outcomes = queue.atomically(() -> publish(queue, tick));
            return advanced.with(new Last(tick.dueMillis, outcomes)).withError("");
        } catch (CommandException refused) {
            QueueError error = QueueError.of(refused.reply()).orElse(null);
            String reason = QueueError.reasonOf(refused.reply());
            // Memory and the daily quota become available without any change to the schedule.
            boolean isTransient = error == null || error == QueueError.THROTTLED;
            return isTransient ? postponed(queue, schedule, reason) : advanced.withError(reason);
        }
    }

    /** Keeps a tick for another try. The wait grows with the tick's lateness. */
    private static Schedule postponed(QueueState queue, Schedule schedule, String reason) {
        long lateMillis = Math.abs(queue.nowMillis() - schedule.next().dueMillis());
        return schedule.withAlarm(queue.nowMillis() + Math.clamp(lateMillis, RETRY_MILLIS_MIN, RETRY_MILLIS_MAX))
                .withError(reason);
    }

    private static List<Outcome> publish(QueueState queue, Tick tick) {
        queue.requireMemory();
        Key key = Key.of(tick.schedule);
        Schedule.Template template = queue.tables().get(Schedules.TEMPLATES, key);
        MessageSpec spec = template.spec().withOrigin(template.spec().origin().withTick(tick.schedule, tick.dueMillis));
        if (!spec.target().namesGroup()) {
            // The log entry does not contain the message. For a group, the publisher reserves the copies.
            queue.reserve(queue.tables().sizeOf(Schedules.TEMPLATES, key));
        }
        return queue.publisher().publish(new Publication(spec, template.delayMillis(), 0, Optional.empty())).stream()
                .map(receipt -> new Outcome(receipt.messageId(), Schedule.State.IN_PROGRESS))
                .toList();
    }
}
