// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.schedule;

import io.meridian.engine.Bytes;
import io.meridian.engine.command.Replay;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.queue.Publisher;
import io.meridian.engine.queue.QueueOperation;
import io.meridian.engine.queue.QueueState;
import io.meridian.engine.queue.inspect.NamePage;
import io.meridian.engine.queue.model.Ids;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.model.QueueError;
import io.meridian.engine.queue.schedule.Schedule.Last;
import io.meridian.engine.queue.schedule.Schedule.Next;
import io.meridian.engine.queue.schedule.Schedule.Template;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The operations that manage schedules. The caller has validated the cron expressions, and computes their ticks. */
public final class ScheduleOperations {
    private ScheduleOperations() {}

    /** A schedule with its message. */
    public record ScheduleWithTemplate(Schedule schedule, Template template, boolean isBodyOmitted) {
        public int bodyBytes() {
            return template.spec().body().length();
        }

        ScheduleWithTemplate withoutBody() {
            return new ScheduleWithTemplate(
                    schedule, new Template(template.spec().withBody(Bytes.EMPTY), template.delayMillis()), true);
        }
    }

    /**
     * Creates or replaces a schedule; returns its id.
     *
     * @param id empty for a new one
     */
    @Replay.As(Replay.REPLAYED)
    public record PutSchedule(String id, String cron, long firstMillis, Template template)
            implements QueueOperation.Write<String> {
        @Override
        public String run(QueueState queue) {
            queue.requireMemory();
            MessageSpec spec = template.spec();
            queue.publisher().checkQuotas(spec, queue.nowMillis() + template.delayMillis());
            String group = spec.target().namesGroup() ? spec.target().url() : "";
            if (!group.isEmpty()) {
                long bytes = Publisher.bytesOfCopies(spec, queue.publisher().groupOf(group));
                QueueError.requireQuota("maxFanOutSize", bytes, Publisher.FAN_OUT_BYTES_MAX);
            }
            if (!spec.queue().isEmpty()) {
                var _ = queue.fifoQueues().findOrCreate(spec.queue());
            }
            long revision = queue.nextNumber();
            String name = id.isEmpty() ? Ids.of("scd_", queue.nonceOf(revision), revision) : id;
            Schedules schedules = new Schedules(queue);
            Optional<Schedule> old = schedules.find(name);
            old.ifPresent(schedules::remove);
            Next next = Next.at(
                    old.map(replaced -> firstAfter(replaced, queue.nowMillis())).orElse(firstMillis));
            Last last = old.map(Schedule::last).orElse(Last.NONE);
            schedules.add(new Schedule(name, revision, cron, queue.nowMillis(), group, next, last, ""), template);
            return name;
        }

        /** Applications re-create their schedules at each start. That must neither lose a tick nor postpone it. */
        private long firstAfter(Schedule old, long nowMillis) {
            return old.isPaused() || !old.cron().equals(cron) ? firstMillis : old.restartedAt(firstMillis, nowMillis);
        }
    }

    /** Reads a schedule with its message. */
    public record ReadSchedule(String id) implements QueueOperation.Read<ScheduleWithTemplate> {
        @Override
        public ScheduleWithTemplate run(QueueState queue) {
            return new ScheduleWithTemplate(
                    new Schedules(queue).require(id), queue.tables().get(Schedules.TEMPLATES, Key.of(id)), false);
        }
    }

    /** Reads a schedule without its message. */
    public record ReadScheduleState(String id) implements QueueOperation.Read<Schedule> {
        @Override
        public Schedule run(QueueState queue) {
            return new Schedules(queue).require(id);
        }
    }

    /** See {@link NamePage}. */
    public record SchedulePage(List<ScheduleWithTemplate> schedules, String next) {}

    /**
     * Reads the schedules whose ids sort after the given one.
     *
     * @param bodyBytesMax the limit on the total size of their bodies; a body that does not fit is omitted
     */
    public record ListSchedules(String after, long bodyBytesMax) implements QueueOperation.Read<SchedulePage> {
        @Override
        public SchedulePage run(QueueState queue) {
            Tables tables = queue.tables();
            NamePage<ScheduleWithTemplate> page = NamePage.of(
                    tables.ascending(Schedules.STATES, Key.of(after).next(), Key.ROOT.end())
                            .map(row -> new ScheduleWithTemplate(
                                    row.value(), tables.get(Schedules.TEMPLATES, row.key()), false)),
                    each -> each.schedule.id(),
                    each -> tables.sizeOf(Schedules.STATES, Key.of(each.schedule.id()))
                            + tables.sizeOf(Schedules.TEMPLATES, Key.of(each.schedule.id()))
                            - each.bodyBytes());
            List<ScheduleWithTemplate> schedules = new ArrayList<>();
            long bytesLeft = bodyBytesMax;
            for (ScheduleWithTemplate whole : page.items()) {
                schedules.add(whole.bodyBytes() <= bytesLeft ? whole : whole.withoutBody());
                bytesLeft -= schedules.getLast().bodyBytes();
            }
            return new SchedulePage(schedules, page.next());
        }
    }

    /** Removes a schedule; returns whether it existed. The messages that it has published are still delivered. */
    @Replay.As(Replay.REPLAYED)
    public record DeleteSchedule(String id) implements QueueOperation.Removal<Boolean> {
        @Override
        public Boolean run(QueueState queue) {
            Schedules schedules = new Schedules(queue);
            Optional<Schedule> schedule = schedules.find(id);
            schedule.ifPresent(schedules::remove);
            return schedule.isPresent();
        }
    }

    /** Pauses a schedule; returns whether it was running. */
    @Replay.As(Replay.REPLAYED)
    public record PauseSchedule(String id) implements QueueOperation.Write<Boolean> {
        @Override
        public Boolean run(QueueState queue) {
            Schedules schedules = new Schedules(queue);
            Schedule schedule = schedules.require(id);
            schedules.update(schedule, schedule.with(Next.PAUSED));
            return !schedule.isPaused();
        }
    }

    /**
     * Resumes a schedule; returns whether that changed it.
     *
     * @param revision the one that the tick was computed for. If it has been replaced since, the replacement counts as
     *     the later of the two changes. 0 stands for any.
     */
    @Replay.As(Replay.REPLAYED)
    public record ResumeSchedule(String id, long revision, long nextMillis) implements QueueOperation.Write<Boolean> {
        @Override
        public Boolean run(QueueState queue) {
            Schedules schedules = new Schedules(queue);
            Schedule schedule = schedules.require(id);
            boolean applies = schedule.isPaused() && (revision == 0 || schedule.revision() == revision);
            if (applies) {
                schedules.update(schedule, schedule.with(Next.at(nextMillis)));
            }
            return applies;
        }
    }
}
