// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue;

import static io.meridian.engine.family.queue.TestQueue.bodies;
import static io.meridian.engine.family.queue.TestQueue.spec;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.entry.Section;
import io.meridian.engine.family.queue.TestQueue;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.queue.model.FlowControl;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.model.Publication;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What is stored while the agreed wall clock is a year ahead. */
class ClockJumpsTest {
    private static final long DAY = TimeUnit.DAYS.toMillis(1);
    private static final long JUMP = 365 * DAY;

    private final TestQueue queue = new TestQueue();

    @AfterEach
    void checkInvariants() {
        QueueInvariants.check(queue.state());
    }

    private void correctClock() {
        queue.redis.precedeWrites(new Section.ClockOffset(JUMP));
        assertThat(queue.claim()).isEmpty();
    }

    private List<Delivery> claimAfterExactly(long millis) {
        queue.redis.pass(millis - 1);
        assertThat(queue.claim()).isEmpty();
        queue.redis.pass(1);
        return queue.claim();
    }

    private long deadLettersAfter(long millis) {
        queue.redis.pass(millis);
        assertThat(queue.claim()).isEmpty();
        return queue.state().totals().current().deadLetters();
    }

    private void addDeadLetter() {
        queue.publish(spec("a").withTarget(spec("a").target().withRetries(0, "")));
        queue.respond(queue.claim().getFirst(), 500);
    }

    @Test
    void retryKeepsItsDelay() {
        queue.redis.pass(JUMP);
        queue.publish(spec("a"));
        queue.respond(queue.claim().getFirst(), 500);
        correctClock();

        assertThat(claimAfterExactly(1_000)).hasSize(1);
    }

    @Test
    void delayRestartsUnlessItIsOlderThanTheJumpOrAFixedTime() {
        queue.publish(new Publication(spec("older"), JUMP, 0, Optional.empty()));
        queue.redis.pass(JUMP - DAY);
        queue.publish(new Publication(spec("delayed"), 5_000, 0, Optional.empty()));
        queue.publish(new Publication(spec("fixed"), 0, queue.state().nowMillis() + 5_000, Optional.empty()));
        correctClock();

        assertThat(bodies(claimAfterExactly(5_000))).containsExactly("delayed");
    }

    @Test
    void correctionOfManyAlarmsTakesSeveralOperations() {
        queue.redis.pass(JUMP);
        for (int i = 0; i < 1_001; i++) {
            queue.publish(new Publication(spec("a"), 5_000 + i, 0, Optional.empty()));
        }
        correctClock();
        assertThat(alarmsFromTomorrow()).isOne();
        queue.redis.pass(1);
        assertThat(queue.claim()).isEmpty();

        assertThat(alarmsFromTomorrow()).isZero();
    }

    private long alarmsFromTomorrow() {
        QueueState state = queue.state();
        return state.tables()
                .ascending(QueueTables.ALARMS, Key.of(state.nowMillis() + DAY), Key.ROOT.end())
                .count();
    }

    @Test
    void leaseOfADeadHolderExpires() {
        queue.redis.pass(JUMP);
        queue.publish(spec("a"));
        assertThat(queue.sync(TestQueue.HOLDER + 1, 1).claims()).hasSize(1);
        correctClock();

        assertThat(claimAfterExactly(Sync.LEASE_MILLIS)).hasSize(1);
    }

    @Test
    void fifoLeaseOfADeadHolderKeepsItsShorterDuration() {
        queue.redis.pass(JUMP);
        queue.publish(spec("a").withQueue("line"));
        assertThat(queue.sync(TestQueue.HOLDER + 1, 1).claims()).hasSize(1);
        correctClock();

        assertThat(claimAfterExactly(Sync.FIFO_LEASE_MILLIS)).hasSize(1);
    }

    @Test
    void rateWindowEnds() {
        queue.redis.pass(JUMP);
        MessageSpec limited = spec("a").withFlowControl(Optional.of(new FlowControl("key", 0, 1, 1_000)));
        queue.publish(limited);
        queue.publish(limited);
        queue.respond(queue.claim().getFirst(), 200);
        correctClock();

        assertThat(claimAfterExactly(1_000)).hasSize(1);
    }

    @Test
    void fifoQueueGoesOn() {
        queue.redis.pass(JUMP);
        queue.publish(spec("a").withQueue("line"));
        queue.publish(spec("b").withQueue("line"));
        Delivery first = queue.claim().getFirst();
        correctClock();
        queue.respond(first, 200);

        assertThat(bodies(queue.claim())).containsExactly("b");
    }

    @Test
    void deduplicationWindowEnds() {
        queue.redis.pass(JUMP);
        Publication once = new Publication(spec("a"), 0, 0, Optional.of(new Publication.Deduplication("id", 1_000)));
        queue.publish(once);
        queue.respond(queue.claim().getFirst(), 200);
        correctClock();

        queue.redis.pass(999);
        assertThat(queue.publish(once).isDuplicate()).isTrue();
        queue.redis.pass(1);
        assertThat(queue.publish(once).isDuplicate()).isFalse();
    }

    @Test
    void deadLetterSurvivesAJumpThatIsCorrectedWithinADay() {
        addDeadLetter();
        assertThat(deadLettersAfter(JUMP)).isOne();
        assertThat(deadLettersAfter(DAY - 1)).isOne();
        correctClock();

        assertThat(deadLettersAfter(5 * DAY)).isOne();
        assertThat(deadLettersAfter(DAY + 60_000)).isZero();
    }

    @Test
    void deadLetterGetsOnlyOneMoreDayAfterRepeatedOutages() {
        addDeadLetter();

        assertThat(deadLettersAfter(JUMP)).isOne();
        assertThat(deadLettersAfter(JUMP)).isZero();
    }
}
