// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.schedule;

import io.meridian.engine.queue.model.MessageSpec;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The state of a schedule. Its message is in a {@link Template}, which a tick does not rewrite.
 *
 * @param revision changes whenever the schedule is replaced, and is never reused
 * @param group the URL group that it publishes to, if any
 */
public record Schedule(
        String id, long revision, String cron, long createdMillis, String group, Next next, Last last, String error) {
    /** As in Vixie cron, a clock that has gone back by more than this is taken to have been wrong before. */
    private static final long CORRECTION_MILLIS = TimeUnit.HOURS.toMillis(3);

    /** What each tick publishes. */
    public record Template(MessageSpec spec, long delayMillis) {}

    /**
     * The coming tick.
     *
     * @param dueMillis 0 while the schedule is paused
     * @param alarmMillis when the tick is next handed to the dispatcher; 0 while it waits for the queue to be resumed
     */
    public record Next(long dueMillis, long alarmMillis) {
        static final Next PAUSED = new Next(0, 0);

        static Next at(long dueMillis) {
            return new Next(dueMillis, dueMillis);
        }
    }

    /** The latest tick that has published something. */
    public record Last(long dueMillis, List<Outcome> outcomes) {
        static final Last NONE = new Last(0, List.of());
    }

    /** What has become of one message of a tick. */
    public record Outcome(String messageId, State state) {}

    /** The names are those of QStash. */
    public enum State {
        IN_PROGRESS,
        SUCCESS,
        FAIL
    }

    public boolean isPaused() {
        return next.dueMillis == 0;
    }

    /**
     * Whether a tick is no later than the last one. Such a tick comes up again only after the schedule has been
     * restarted.
     */
    boolean hasFired(long tickMillis, long nowMillis) {
        return tickMillis <= last.dueMillis && last.dueMillis - nowMillis <= CORRECTION_MILLIS;
    }

    /** The next tick if the schedule is restarted with this first tick. No tick is lost, postponed or repeated. */
    long restartedAt(long firstMillis, long nowMillis) {
        return hasFired(firstMillis, nowMillis) ? next.dueMillis : Math.min(firstMillis, next.dueMillis);
    }

    Schedule with(Next other) {
        return new Schedule(id, revision, cron, createdMillis, group, other, last, error);
    }

    Schedule with(Last other) {
        return new Schedule(id, revision, cron, createdMillis, group, next, other, error);
    }

    Schedule withAlarm(long millis) {
        return with(new Next(next.dueMillis, millis));
    }

    Schedule withError(String other) {
        return new Schedule(id, revision, cron, createdMillis, group, next, last, other);
    }
}
