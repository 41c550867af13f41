// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.schedule;

import io.meridian.engine.ordered.Key;
import io.meridian.engine.queue.Alarm;
import io.meridian.engine.queue.QueueExtension;
import io.meridian.engine.queue.QueueState;
import io.meridian.engine.queue.StoredMessage;
import io.meridian.engine.queue.model.DestinationResponse;
import io.meridian.engine.queue.model.DueTick;
import io.meridian.engine.queue.model.Progress;
import io.meridian.engine.queue.schedule.Schedule.Outcome;
import io.meridian.engine.queue.schedule.Schedule.State;
import java.util.List;

/** Hands due ticks to the dispatcher, and records how their messages end. */
public final class ScheduleEvents implements QueueExtension {
    /** A tick is handed out again after this long, because its dispatcher may have failed before it was fired. */
    public static final long FALLBACK_MILLIS = 5_000;

    @Override
    public void onAlarm(QueueState queue, Alarm alarm) {
        if (alarm.kind() != Alarm.Kind.SCHEDULE) {
            return;
        }
        Schedules schedules = new Schedules(queue);
        boolean isQueuePaused = queue.totals().current().isPaused();
        if (!alarm.equals(Schedules.RELEASE)) {
            Schedule schedule = schedules.require(alarm.name());
            if (isQueuePaused) {
                schedules.update(schedule, schedule.withAlarm(0));
            } else {
                handOut(queue, schedule);
            }
        } else if (!isQueuePaused) {
            queue.tables()
                    .first(Schedules.HELD, Key.ROOT)
                    .ifPresent(held -> handOut(queue, schedules.require(held.value())));
            schedules.releaseHeld();
        }
    }

    /** The engine cannot tell whether a wrong clock has chosen the next tick, so the dispatcher computes it again. */
    @Override
    public void onClockCorrected(QueueState queue, Alarm alarm, long alarmMillis) {
        if (alarm.equals(Schedules.RELEASE)) {
            queue.alarms().move(alarm, alarmMillis, queue.nowMillis());
        } else if (alarm.kind() == Alarm.Kind.SCHEDULE) {
            Schedules schedules = new Schedules(queue);
            Schedule schedule = schedules.require(alarm.name());
            schedules.update(schedule, schedule.withAlarm(queue.nowMillis()));
        }
    }

    private static void handOut(QueueState queue, Schedule schedule) {
        queue.dueTicks()
                .add(new DueTick(
                        schedule.id(),
                        schedule.revision(),
                        schedule.cron(),
                        schedule.next().dueMillis(),
                        queue.nowMillis()));
        new Schedules(queue).update(schedule, schedule.withAlarm(queue.nowMillis() + FALLBACK_MILLIS));
    }

    @Override
    public void onFinished(QueueState queue, StoredMessage message, DestinationResponse last) {
        String id = message.spec().origin().schedule();
        if (id.isEmpty()) {
            return;
        }
        Outcome ended = new Outcome(
                message.message().id(),
                message.progress().stage() == Progress.Stage.DELIVERED ? State.SUCCESS : State.FAIL);
        Schedules schedules = new Schedules(queue);
        schedules.find(id).ifPresent(schedule -> {
            List<Outcome> outcomes = schedule.last().outcomes().stream()
                    .map(outcome -> outcome.messageId().equals(ended.messageId()) ? ended : outcome)
                    .toList();
            if (outcomes.contains(ended)) {
                schedules.update(
                        schedule,
                        schedule.with(new Schedule.Last(schedule.last().dueMillis(), outcomes)));
            }
        });
    }
}
