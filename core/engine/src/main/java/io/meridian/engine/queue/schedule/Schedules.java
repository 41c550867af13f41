// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.schedule;

import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Table;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.queue.Alarm;
import io.meridian.engine.queue.QueueState;
import io.meridian.engine.queue.model.QueueError;
import java.util.Optional;

/** Stores a database's schedules, and keeps their alarms and indexes in step with them. */
public final class Schedules {
    /** By id. */
    static final Table<Schedule> STATES = Table.of(64, Schedule.class);
    /** By id. */
    static final Table<Schedule.Template> TEMPLATES = Table.of(65, Schedule.Template.class);
    /** The ids of the schedules whose tick came due while the whole queue was paused, by id. */
    static final Table<String> HELD = Table.of(66, String.class);
    /** The ids of the schedules that publish to a URL group, by group and id. */
    private static final Table<String> BY_GROUP = Table.of(67, String.class);
    /** One row, unless there are no schedules. */
    private static final Table<Long> COUNT = Table.of(68, Long.class);

    /** The alarm that hands out the held ticks, one each time it is due. No schedule has its empty name. */
    static final Alarm RELEASE = Alarm.of(Alarm.Kind.SCHEDULE, "");

    private final QueueState queue;
    private final Tables tables;

    public Schedules(QueueState queue) {
        this.queue = queue;
        this.tables = queue.tables();
    }

    Optional<Schedule> find(String id) {
        return tables.find(STATES, Key.of(id));
    }

    Schedule require(String id) {
        return find(id).orElseThrow(() -> QueueError.NOTFOUND.because("schedule " + id + " not found"));
    }

    /** The id of a schedule that publishes to a URL group, if there is one. */
    public Optional<String> anyOfGroup(String group) {
        return tables.first(BY_GROUP, Key.of(group)).map(Tables.Row::value);
    }

    /** Stores a schedule whose id is free. Throws if that would exceed the quota. */
    void add(Schedule schedule, Schedule.Template template) {
        QueueError.requireQuota("maxSchedules", count(1), queue.limits().schedules());
        tables.put(TEMPLATES, Key.of(schedule.id()), template);
        if (!schedule.group().isEmpty()) {
            tables.put(BY_GROUP, Key.of(schedule.group()).then(schedule.id()), schedule.id());
        }
        update(schedule.with(Schedule.Next.PAUSED), schedule);
    }

    void update(Schedule before, Schedule after) {
        Key key = Key.of(after.id());
        queue.alarms()
                .move(
                        Alarm.of(Alarm.Kind.SCHEDULE, after.id()),
                        before.next().alarmMillis(),
                        after.next().alarmMillis());
        if (!after.isPaused() && after.next().alarmMillis() == 0) {
            tables.put(HELD, key, after.id());
        } else {
            tables.remove(HELD, key);
        }
        tables.put(STATES, key, after);
    }

    void remove(Schedule schedule) {
        update(schedule, schedule.with(Schedule.Next.PAUSED));
        tables.remove(STATES, Key.of(schedule.id()));
        tables.remove(TEMPLATES, Key.of(schedule.id()));
        tables.remove(BY_GROUP, Key.of(schedule.group()).then(schedule.id()));
        if (count(-1) == 0) {
            tables.remove(COUNT, Key.ROOT);
        }
    }

    private long count(int change) {
        long count = tables.find(COUNT, Key.ROOT).orElse(0L) + change;
        tables.put(COUNT, Key.ROOT, count);
        return count;
    }

    /** Lets the dispatcher have the ticks that came due while the whole queue was paused. */
    public void releaseHeld() {
        if (tables.first(HELD, Key.ROOT).isPresent()) {
            queue.alarms().move(RELEASE, 0, queue.nowMillis());
        }
    }
}
