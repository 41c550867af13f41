// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.inspect;

import static io.meridian.engine.family.queue.TestQueue.spec;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.entry.Section;
import io.meridian.engine.family.queue.TestQueue;
import io.meridian.engine.ordered.Alarms;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.queue.QueueTables;
import io.meridian.engine.queue.Retention;
import io.meridian.engine.queue.inspect.MessageOperations.ReadMessage;
import io.meridian.engine.queue.manage.QueueServiceOperations;
import io.meridian.engine.queue.model.Attempt;
import io.meridian.engine.queue.model.DestinationResponse;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.model.QueueLimits;
import io.meridian.engine.queue.model.Receipt;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RetentionTest {
    private static final long HOUR = TimeUnit.HOURS.toMillis(1);
    private static final long DAY = TimeUnit.DAYS.toMillis(1);

    private final TestQueue queue = new TestQueue();

    private Receipt finish(String body, int status) {
        MessageSpec spec = spec(body);
        Receipt receipt = queue.publish(spec.withTarget(spec.target().withRetries(0, "")));
        queue.respond(queue.claim().getFirst(), status);
        return receipt;
    }

    private Optional<Match> read(Receipt receipt) {
        return queue.run(new ReadMessage(receipt.messageId(), 0));
    }

    /** Lets time pass, and plays the dispatcher whenever an alarm is due. */
    private void pass(long millis) {
        long until = queue.redis.nowMillis() + millis;
        while (queue.nextAlarm() <= until) {
            queue.redis.nowIs(queue.nextAlarm());
            assertThat(queue.claim()).isEmpty();
        }
        queue.redis.nowIs(until);
    }

    private long events() {
        return queue.state().tables().rows(QueueTables.EVENTS, Key.ROOT).count();
    }

    private void limitLog(int messageBytes, long logBytes, long logMillis) {
        queue.limits =
                new QueueLimits(messageBytes, DAY, HOUR, 100, 200, 100, 1, 1, 1, 1, 0, logBytes, logMillis, 7 * DAY);
    }

    @Test
    void deliveredMessageIsCurrentForAMinute() {
        Match match = read(finish("a", 200)).orElseThrow();

        assertThat(match.isCurrentAt(queue.redis.nowMillis() + Retention.RECENT_MILLIS - 1))
                .isTrue();
        assertThat(match.isCurrentAt(queue.redis.nowMillis() + Retention.RECENT_MILLIS))
                .isFalse();
    }

    @Test
    void recentMessageOutlivesASmallLogWithinTwiceTheLargestMessage() {
        limitLog(10_000, 0, 1);
        Receipt first = finish("x".repeat(9_000), 200);
        Receipt second = finish("x".repeat(9_000), 200);
        pass(Retention.RECENT_MILLIS - 1);
        assertThat(read(first)).isPresent();
        Receipt third = finish("x".repeat(9_000), 200);
        assertThat(read(first)).isEmpty();
        assertThat(read(second)).isPresent();
        pass(2 * Retention.RECENT_MILLIS);

        assertThat(read(third)).isEmpty();
        assertThat(queue.nextAlarm()).isEqualTo(Alarms.NEVER);
    }

    @Test
    void expiredDeadLetterDoesNotStartASecondRetentionInTheLog() {
        Receipt failed = finish("a", 500);
        pass(3 * DAY);
        Receipt delivered = finish("b", 200);
        pass(4 * DAY - HOUR);
        assertThat(read(failed).flatMap(Match::letter)).isPresent();
        pass(2 * HOUR);

        assertThat(read(failed)).isEmpty();
        assertThat(read(delivered)).isPresent();
    }

    @Test
    void deadLettersDoNotExpireWhileTheQueueIsPaused() {
        Receipt failed = finish("a", 500);
        var _ = queue.run(new QueueServiceOperations.SetQueuePaused(true));
        pass(30 * DAY);
        assertThat(queue.claim()).isEmpty();
        assertThat(read(failed).flatMap(Match::letter)).isPresent();
        var _ = queue.run(new QueueServiceOperations.SetQueuePaused(false));
        pass(1);

        assertThat(read(failed)).isEmpty();
    }

    @Test
    @Tag("long")
    void oneTrimRemovesABoundedNumberOfEvents() {
        MessageSpec spec = spec("a");
        for (int i = 0; i < 50; i++) {
            queue.publish(spec.withTarget(spec.target().withRetries(99, "")));
        }
        for (int attempt = 0; attempt < 100; attempt++) {
            Attempt[] failures = queue.claim().stream()
                    .map(delivery ->
                            new Attempt(delivery.claim(), Attempt.Outcome.RETRYABLE, 0, DestinationResponse.NONE))
                    .toArray(Attempt[]::new);
            var _ = queue.sync(TestQueue.HOLDER, 0, failures);
        }
        queue.redis.pass(HOUR);
        assertThat(queue.claim()).isEmpty();
        queue.redis.nowIs(queue.nextAlarm());
        assertThat(queue.claim()).isEmpty();

        assertThat(events()).isBetween(5_000L, 10_000L);
        pass(1);
        assertThat(events()).isZero();
    }

    @Test
    void messageThatIsReturnedAgainAndAgainDoesNotGrowTheLog() {
        queue.publish(spec("a"));
        for (int i = 0; i < 20; i++) {
            var _ = queue.sync(
                    TestQueue.HOLDER,
                    0,
                    Attempt.returned(queue.claim().getFirst().claim(), 0));
        }

        assertThat(events()).as("CREATED, and ACTIVE twice").isEqualTo(3);
    }

    @Test
    void publishThatAFullDatabaseRefusesStillHasTheLogFreed() {
        Receipt delivered = finish("a", 200);
        queue.redis.precedeWrites(new Section.Budget(0));
        assertThatThrownBy(() -> queue.publish(spec("b"))).hasMessageStartingWith("OOM");
        pass(1);

        assertThat(read(delivered)).isEmpty();
    }

    @Test
    void searchByTimeFindsWhatWasLoggedBeforeTheClockSteppedBack() {
        long start = queue.redis.nowMillis();
        queue.publish(spec("before"));
        queue.redis.precedeWrites(new Section.ClockOffset(HOUR));
        for (int i = 0; i < 10; i++) {
            queue.publish(spec("after"));
        }

        for (Listing listing : List.of(Listing.MESSAGES, Listing.EVENTS)) {
            Cursor cursor = Cursor.start(listing, false);
            assertThat(queue.run(new SearchMessages(Filter.ALL.between(start, start), cursor, 99, 1 << 20, 9))
                            .matches())
                    .hasSize(1);
            assertThat(queue.run(new SearchMessages(Filter.ALL.between(1, start - 1), cursor, 99, 1 << 20, 9))
                            .matches())
                    .hasSize(10);
        }
    }
}
