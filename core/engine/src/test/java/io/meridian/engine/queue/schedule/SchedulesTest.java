// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.schedule;

import static io.meridian.engine.family.queue.TestQueue.bodies;
import static io.meridian.engine.family.queue.TestQueue.spec;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Bytes;
import io.meridian.engine.entry.Section;
import io.meridian.engine.family.queue.TestQueue;
import io.meridian.engine.ordered.Alarms;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.queue.Delivery;
import io.meridian.engine.queue.manage.QueueServiceOperations.SetQueuePaused;
import io.meridian.engine.queue.manage.UrlGroupOperations.AddEndpoints;
import io.meridian.engine.queue.manage.UrlGroupOperations.DeleteUrlGroup;
import io.meridian.engine.queue.manage.UrlGroupOperations.RemoveEndpoints;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.model.QueueLimits;
import io.meridian.engine.queue.model.Target;
import io.meridian.engine.queue.model.UrlGroup;
import io.meridian.engine.queue.schedule.FireTicks.Tick;
import io.meridian.engine.queue.schedule.Schedule.Outcome;
import io.meridian.engine.queue.schedule.Schedule.State;
import io.meridian.engine.queue.schedule.Schedule.Template;
import io.meridian.engine.queue.schedule.ScheduleOperations.DeleteSchedule;
import io.meridian.engine.queue.schedule.ScheduleOperations.ListSchedules;
import io.meridian.engine.queue.schedule.ScheduleOperations.PauseSchedule;
import io.meridian.engine.queue.schedule.ScheduleOperations.PutSchedule;
import io.meridian.engine.queue.schedule.ScheduleOperations.ReadScheduleState;
import io.meridian.engine.queue.schedule.ScheduleOperations.ResumeSchedule;
import io.meridian.engine.queue.schedule.ScheduleOperations.SchedulePage;
import io.meridian.engine.queue.schedule.ScheduleOperations.ScheduleWithTemplate;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SchedulesTest {
    private static final long MINUTE = 60_000;
    private static final String CRON = "* * * * *";

    private final TestQueue queue = new TestQueue();

    private long nextMinute() {
        return (queue.state().nowMillis() / MINUTE + 1) * MINUTE;
    }

    private void passToNextMinute() {
        queue.redis.pass(nextMinute() - queue.state().nowMillis());
    }

    private void setClockBack(long millis) {
        queue.redis.precedeWrites(new Section.ClockOffset(millis));
        assertThat(queue.run(dueTicks())).isZero();
        assertThat(queue.state().nowMillis()).isEqualTo(queue.redis.nowMillis() - millis);
    }

    private String put(String id, MessageSpec spec) {
        return queue.run(new PutSchedule(id, CRON, nextMinute(), new Template(spec, 0)));
    }

    private Schedule get(String id) {
        return queue.run(new ReadScheduleState(id));
    }

    /** What a dispatcher would send for the ticks that are due now. */
    private FireTicks dueTicks() {
        return new FireTicks(queue.sync(TestQueue.HOLDER, 0).ticks().stream()
                .map(due ->
                        new Tick(due.schedule(), due.revision(), due.dueMillis(), due.handedMillis(), nextMinute(), ""))
                .toList());
    }

    private FireTicks ticksOfNextMinute() {
        passToNextMinute();
        return dueTicks();
    }

    private List<Integer> fireUntilNothingIsDue() {
        List<Integer> fired = new ArrayList<>();
        while (fired.size() < 100
                && queue.state()
                        .tables()
                        .rows(Schedules.STATES, Key.ROOT)
                        .anyMatch(row -> row.value().next().dueMillis() <= queue.redis.nowMillis())) {
            fired.add(queue.run(dueTicks()));
        }
        return fired;
    }

    private List<UrlGroup.Endpoint> addGroup(int size) {
        List<UrlGroup.Endpoint> endpoints = IntStream.range(0, size)
                .mapToObj(i -> new UrlGroup.Endpoint("", "https://example.com/" + i))
                .toList();
        queue.run(new AddEndpoints("group", endpoints));
        return endpoints;
    }

    private static MessageSpec toGroup() {
        return MessageSpec.of(Target.of("group"), Bytes.of("to group"));
    }

    private void limitMessagesPerDay(long count) {
        QueueLimits old = queue.limits;
        queue.limits = new QueueLimits(
                old.messageBytes(),
                old.delayMillis(),
                old.timeoutMillis(),
                old.retries(),
                old.parallelism(),
                old.hostParallelism(),
                old.schedules(),
                old.queues(),
                old.urlGroups(),
                old.endpoints(),
                count,
                old.logBytes(),
                old.logMillis(),
                old.deadLetterMillis());
    }

    @Test
    void tickThatTwoLeadersSendMakesOneMessage() {
        String id = put("", spec("a"));
        FireTicks ofOldLeader = ticksOfNextMinute();
        assertThat(dueTicks().ticks()).isEmpty();
        queue.redis.pass(ScheduleEvents.FALLBACK_MILLIS);
        FireTicks ofNewLeader = dueTicks();

        assertThat(queue.run(ofNewLeader)).isOne();
        assertThat(queue.run(ofOldLeader)).isZero();
        assertThat(queue.claim())
                .singleElement()
                .extracting(sent -> sent.message().spec().origin().schedule())
                .isEqualTo(id);
        assertThat(get(id).next()).isEqualTo(Schedule.Next.at(nextMinute()));
    }

    @Test
    void pausedOrRecreatedScheduleFencesItsOldTick() {
        put("paused", spec("a"));
        put("recreated", spec("b"));
        long dueMillis = nextMinute();
        FireTicks old = ticksOfNextMinute();
        queue.run(new PauseSchedule("paused"));
        queue.run(new DeleteSchedule("recreated"));
        queue.run(new PutSchedule("recreated", CRON, dueMillis, new Template(spec("c"), 0)));

        assertThat(old.ticks()).hasSize(2);
        assertThat(queue.run(old)).isZero();
    }

    @Test
    void replacingWithTheSameCronNeitherLosesNorRepeatsATick() {
        put("s", spec("old"));
        PutSchedule delayed = new PutSchedule("s", CRON, nextMinute(), new Template(spec("newest"), 0));
        FireTicks old = ticksOfNextMinute();
        put("s", spec("new"));
        assertThat(queue.run(old)).isZero();
        assertThat(queue.run(dueTicks())).isOne();
        queue.run(delayed);

        assertThat(dueTicks().ticks()).isEmpty();
        assertThat(queue.run(ticksOfNextMinute())).isOne();
        assertThat(bodies(queue.claim())).containsExactly("new", "newest");
    }

    @Test
    void resumingByAClockThatIsBehindRepeatsNoTick() {
        put("s", spec("a"));
        assertThat(queue.run(ticksOfNextMinute())).isOne();
        queue.run(new PauseSchedule("s"));
        queue.run(new ResumeSchedule("s", get("s").revision(), queue.redis.nowMillis()));

        assertThat(queue.run(dueTicks())).isZero();
        assertThat(queue.run(ticksOfNextMinute())).isOne();
    }

    @Test
    void clockThatJumpsBackRepeatsNoTick() {
        put("s", spec("a"));
        assertThat(queue.run(ticksOfNextMinute())).isOne();
        setClockBack(2 * MINUTE);
        assertThat(get("s").next()).isEqualTo(Schedule.Next.at(nextMinute() + 2 * MINUTE));
        put("s", spec("a"));

        assertThat(IntStream.range(0, 3).map(_ -> queue.run(ticksOfNextMinute())))
                .containsExactly(0, 0, 1);
    }

    @Test
    void scheduleThatAWrongClockHasLeftFarInTheFutureRestarts() {
        put("s", spec("a"));
        assertThat(queue.run(ticksOfNextMinute())).isOne();
        setClockBack(100_000 * MINUTE);

        assertThat(queue.run(ticksOfNextMinute())).isOne();
    }

    @Test
    void tickThatAWrongClockHasHandedOutDoesNotFireAfterTheCorrection() {
        put("s", spec("a"));
        queue.redis.pass(100_000 * MINUTE);
        FireTicks wrong = dueTicks();
        queue.redis.precedeWrites(new Section.ClockOffset(100_000 * MINUTE));

        assertThat(queue.run(wrong)).isZero();
        assertThat(queue.run(dueTicks())).isZero();
        assertThat(queue.run(ticksOfNextMinute())).isOne();
    }

    @Test
    void tickWaitsForMemoryAndThenStandsForAllThatWereMissed() {
        put("large", spec("x".repeat(200_000)));
        put("small", spec("a"));
        long dueMillis = nextMinute();
        queue.redis.precedeWrites(new Section.Budget(100_000));
        assertThat(queue.run(ticksOfNextMinute())).isOne();
        assertThat(get("large").error()).startsWith("OOM");
        queue.redis.precedeWrites(new Section.Budget(0), new Section.Overdrawn(0));
        assertThat(queue.run(ticksOfNextMinute())).isZero();

        queue.redis.precedeWrites();
        assertThat(queue.run(ticksOfNextMinute())).isEqualTo(2);
        assertThat(queue.claim())
                .extracting(sent -> sent.message().spec().origin().tickMillis() - dueMillis)
                .containsExactlyInAnyOrder(0L, 0L, MINUTE);
        assertThat(get("large").next()).isEqualTo(Schedule.Next.at(nextMinute()));
    }

    @Test
    void delayIsAddedToEachTick() {
        queue.run(new PutSchedule("s", CRON, nextMinute(), new Template(spec("a"), 250)));
        queue.run(ticksOfNextMinute());
        queue.redis.pass(249);
        assertThat(queue.claim()).isEmpty();
        queue.redis.pass(1);
        assertThat(queue.claim()).hasSize(1);
    }

    @Test
    void outcomesOfTheLastTickAreRecorded() {
        addGroup(3);
        put("s", toGroup().withTarget(Target.of("group").withRetries(0, "")));
        queue.run(ticksOfNextMinute());
        List<Delivery> sent = queue.claim();
        queue.respond(sent.get(0), 200);
        queue.respond(sent.get(1), 500);
        assertThat(get("s").last().outcomes())
                .extracting(Outcome::state)
                .containsExactly(State.SUCCESS, State.FAIL, State.IN_PROGRESS);

        queue.run(ticksOfNextMinute());
        queue.respond(sent.get(2), 200);
        assertThat(get("s").last().outcomes()).extracting(Outcome::state).containsOnly(State.IN_PROGRESS);
    }

    @Test
    void missingGroupIsRecordedAndBlocksNoOtherSchedule() {
        assertThatThrownBy(() -> put("a", toGroup())).hasMessage("NOTFOUND URL group group not found");
        List<UrlGroup.Endpoint> endpoints = addGroup(1);
        put("a", toGroup());
        put("b", spec("b"));
        assertThatThrownBy(() -> queue.run(new DeleteUrlGroup("group")))
                .hasMessageStartingWith("PRECONDITION the schedule a");
        queue.run(new RemoveEndpoints("group", endpoints));

        assertThat(queue.run(ticksOfNextMinute())).isOne();
        assertThat(get("a").error()).isEqualTo("URL group group not found");
        addGroup(1);
        assertThat(queue.run(ticksOfNextMinute())).isEqualTo(2);
        assertThat(get("a").error()).isEmpty();
    }

    @Test
    void tickOverTheDailyQuotaIsUndoneCompletelyAndFiresLater() {
        addGroup(3);
        put("a", spec("a"));
        put("b", toGroup());
        put("c", spec("c"));
        limitMessagesPerDay(3);
        assertThat(queue.run(ticksOfNextMinute())).isEqualTo(2);
        assertThat(get("b").error()).isEqualTo("daily quota of 3 messages exceeded");
        assertThat(queue.state().totals().current().unfinished()).isEqualTo(2);
        assertThat(queue.state().totals().today().published()).isEqualTo(2);

        limitMessagesPerDay(0);
        queue.redis.pass(1_000);
        assertThat(queue.run(dueTicks())).isOne();
        assertThat(bodies(queue.claim())).containsExactly("a", "c", "to group", "to group", "to group");
    }

    @Test
    void tickWhoseSuccessorIsUnknownIsKept() {
        put("s", spec("a"));
        Tick tick = ticksOfNextMinute().ticks().getFirst();
        queue.run(new FireTicks(List.of(
                new Tick("s", tick.revision(), tick.dueMillis(), tick.handedMillis(), 0, "unknown time zone"))));
        assertThat(get("s").error()).isEqualTo("unknown time zone");

        queue.redis.nowIs(queue.nextAlarm());
        assertThat(queue.run(dueTicks())).isOne();
        assertThat(get("s").last().dueMillis()).isEqualTo(tick.dueMillis());
    }

    @Test
    void pausedQueueSetsNoAlarmAndFiresEachScheduleOnceWhenResumed() {
        IntStream.range(0, 150).forEach(i -> put("s" + i, spec("a")));
        FireTicks inFlight = ticksOfNextMinute();
        queue.run(new SetQueuePaused(true));
        assertThat(queue.run(inFlight)).isZero();
        assertThat(dueTicks().ticks()).isEmpty();
        assertThat(queue.nextAlarm()).isEqualTo(Alarms.NEVER);
        queue.run(new DeleteSchedule("s0"));
        queue.redis.pass(100 * MINUTE);

        queue.run(new SetQueuePaused(false));
        assertThat(fireUntilNothingIsDue()).containsExactly(100, 49);
    }

    @Test
    void oneOperationPublishesABoundedNumberOfMessages() {
        addGroup(100);
        IntStream.range(0, 5).forEach(i -> put("s" + i, toGroup()));
        passToNextMinute();

        assertThat(fireUntilNothingIsDue()).containsExactly(2, 2, 1);
    }

    @Test
    void listOmitsTheBodiesThatExceedItsBudget() {
        List.of("a", "b").forEach(id -> put(id, spec("x".repeat(1 << 20))));
        put("c", spec("small"));

        SchedulePage page = queue.run(new ListSchedules("", (2 << 20) - 1));
        assertThat(page.schedules()).extracting(ScheduleWithTemplate::bodyBytes).containsExactly(1 << 20, 0, 5);
        assertThat(page.schedules())
                .extracting(ScheduleWithTemplate::isBodyOmitted)
                .containsExactly(false, true, false);
        assertThat(page.next()).isEmpty();
    }

    @Test
    void quotaAllowsReplacingAndDeletionLeavesNothingBehind() {
        addGroup(1);
        IntStream.range(0, queue.limits.schedules()).forEach(i -> put("s" + i, toGroup()));
        assertThatThrownBy(() -> put("", spec("a"))).hasMessageStartingWith("PRECONDITION quota maxSchedules exceeded");
        put("s0", spec("a"));

        IntStream.range(0, queue.limits.schedules()).forEach(i -> queue.run(new DeleteSchedule("s" + i)));
        assertThat(queue.run(new DeleteUrlGroup("group"))).isTrue();
        assertThat(queue.redis.state().size(0)).as("the totals").isOne();
    }
}
