// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue;

import static io.meridian.engine.family.queue.TestQueue.HOLDER;
import static io.meridian.engine.family.queue.TestQueue.bodies;
import static io.meridian.engine.family.queue.TestQueue.spec;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.entry.Section;
import io.meridian.engine.family.queue.TestQueue;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.queue.inspect.MessageOperations;
import io.meridian.engine.queue.model.Attempt;
import io.meridian.engine.queue.model.Callback;
import io.meridian.engine.queue.model.Claim;
import io.meridian.engine.queue.model.DestinationResponse;
import io.meridian.engine.queue.model.FlowControl;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.model.Progress.Stage;
import io.meridian.engine.queue.model.Receipt;
import io.meridian.engine.queue.model.Target;
import io.meridian.engine.testing.RedisCli;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SyncTest {
    private static final long CRASHING_HOLDER = 1;

    private static final Optional<Callback> CALLBACK =
            Optional.of(new Callback(Target.of("https://example.com/callback"), 0));

    private final TestQueue queue = new TestQueue();

    @Test
    void returnedMessagesGoAheadOfThoseThatWaitedBehindThem() {
        for (String body : List.of("a", "b", "c", "d")) {
            queue.publish(spec(body).withFlowControl(Optional.of(new FlowControl("key", 2, 0, 1_000))));
        }
        List<Delivery> first = queue.claim();
        queue.redis.pass(10);

        var _ = queue.sync(
                HOLDER,
                0,
                Attempt.returned(first.getLast().claim(), 0),
                Attempt.returned(first.getFirst().claim(), 0));

        assertThat(bodies(queue.claim())).containsExactly("a", "b");
    }

    @Test
    void storedBodiesAreNotCharged() {
        queue.publish(spec("x".repeat(1 << 20)));

        assertThat(claimBytes(1, 0).claims()).hasSize(1);
    }

    @Test
    void oneHostHasOneLaneHoweverItIsWritten() {
        for (String host : List.of("example.com", "EXAMPLE.com:443", "example.com.")) {
            queue.publish(MessageSpec.of(Target.of("https://" + host), Bytes.EMPTY));
        }

        assertThat(queue.state().tables().rows(QueueTables.LANES, Key.ROOT)).hasSize(1);
    }

    private Sync.Result claimBytes(long sequence, long bytesMax) {
        return queue.run(new Sync(HOLDER, sequence, List.of(), Optional.empty(), 10, true, bytesMax, 0));
    }

    @Test
    void lateSyncDoesNotReturnNewerClaims() {
        Receipt receipt = queue.publish(spec("a"));
        assertThat(claimBytes(2, 0).claims()).hasSize(1);

        var _ = queue.run(new Sync(HOLDER, 1, List.of(), Optional.of(List.of()), 10, true));

        assertThat(queue.stageOf(receipt)).isEqualTo(Stage.ACTIVE);
    }

    @Test
    void holderThatSurvivedAnOutageMayStillReportToTheNewLeader() {
        Receipt reported = queue.publish(spec("reported"));
        Claim claim = queue.sync(1, 1).claims().getFirst();
        queue.publish(spec("lost"));
        assertThat(queue.sync(2, 1).claims()).hasSize(1);
        queue.redis.pass(2 * Sync.LEASE_MILLIS);

        Sync first = new Sync(HOLDER, 1, List.of(), Optional.empty(), 10, true, Long.MAX_VALUE, 3_000);
        assertThat(queue.run(first).claims()).isEmpty();
        var _ = queue.sync(1, 0, new Attempt(claim, Attempt.Outcome.DELIVERED, 0, DestinationResponse.NONE));
        queue.redis.pass(3_000);

        assertThat(bodies(queue.claim())).containsExactly("lost");
        assertThat(queue.stageOf(reported)).isEqualTo(Stage.DELIVERED);
    }

    @Test
    void messageFailsAfterElevenInterruptionsInARow() {
        Receipt receipt = queue.publish(spec("a"));
        interrupt(10);
        assertThat(queue.stageOf(receipt)).isEqualTo(Stage.READY);

        interrupt(1);

        assertThat(queue.stageOf(receipt)).isEqualTo(Stage.FAILED);
    }

    @Test
    void completedAttemptResetsTheInterruptions() {
        Receipt receipt = queue.publish(spec("a"));
        interrupt(10);
        queue.respond(queue.claim().getFirst(), 500);
        queue.redis.pass(1_000);

        interrupt(10);

        assertThat(queue.stageOf(receipt)).isEqualTo(Stage.READY);
    }

    private void interrupt(int times) {
        for (int i = 0; i < times; i++) {
            assertThat(queue.sync(CRASHING_HOLDER, 1_000).claims()).isNotEmpty();
            queue.redis.pass(Sync.LEASE_MILLIS);
            var _ = queue.sync(HOLDER, 0);
        }
    }

    @Test
    void expiredLeaseMakesOneFailureCallbackPerOperation() {
        queue.publish(spec("a").withCallbacks(Optional.empty(), CALLBACK));
        queue.publish(spec("b").withCallbacks(Optional.empty(), CALLBACK));
        interrupt(11);
        assertThat(queue.state().totals().current().deadLetters()).isEqualTo(1);

        queue.redis.pass(1);

        assertThat(queue.sync(HOLDER, 0).expiredLeases()).isEqualTo(1);
        assertThat(queue.state().totals().current().deadLetters()).isEqualTo(2);
    }

    @Test
    void reportInAnOverdrawnDatabaseHasOnlyExcerpts() {
        String large = "x".repeat(1 << 20);
        queue.publish(spec(large).withCallbacks(CALLBACK, Optional.empty()));
        Delivery delivery = queue.claim().getFirst();
        queue.redis.precedeWrites(new Section.Budget(0), new Section.Overdrawn(0));

        queue.respond(delivery, new DestinationResponse(200, List.of(), Bytes.of(large), ""));

        assertThat(queue.claim().getFirst().body().get().toString())
                .hasSizeLessThan(4 * DestinationResponse.EXCERPT_BYTES)
                .contains("\"bodyTruncated\":true", "\"sourceBodyTruncated\":true");
    }

    @Test
    void overdrawnDatabaseSendsOnlyMessagesThatFreeMemory() {
        MessageSpec growing = spec("growing").withCallbacks(CALLBACK, Optional.empty());
        queue.publish(growing);
        queue.publish(spec("plain"));
        queue.redis.precedeWrites(new Section.Budget(0), new Section.Overdrawn(0));
        List<Delivery> sent = queue.claim();
        assertThat(bodies(sent)).containsExactly("plain");
        queue.respond(sent.getFirst(), 200);

        queue.redis.precedeWrites();
        queue.redis.nowIs(queue.nextAlarm());

        assertThat(bodies(queue.claim())).containsExactly("growing");
    }

    @Test
    void canceledClaimIsRevokedAtTheNextRenewal() {
        Receipt receipt = queue.publish(spec("a"));
        Claim claim = queue.claim().getFirst().claim();
        queue.run(new MessageOperations.CancelMessages(List.of(receipt.messageId())));

        assertThat(queue.renew(List.of(claim)).revoked()).containsExactly(claim);
        var _ = queue.sync(HOLDER, 0, Attempt.returned(claim, 0));

        assertThat(queue.stageOf(receipt)).isEqualTo(Stage.CANCELED);
    }

    @Test
    void fifoMessagesOfASilentHolderAreTakenBackFirstFromLevel4() {
        for (int level : List.of(FeatureLevels.LEVEL_3, FeatureLevels.LEVEL_4)) {
            TestQueue own = new TestQueue(RedisCli.atLevel(level));
            own.publish(TestQueue.spec("plain"));
            own.publish(TestQueue.spec("ordered").withQueue("fifo"));
            assertThat(own.sync(TestQueue.HOLDER + 1, 10).claims()).hasSize(2);

            own.redis.pass(4_999);
            assertThat(own.claim()).isEmpty();
            own.redis.pass(1);
            assertThat(TestQueue.bodies(own.claim()))
                    .isEqualTo(level == FeatureLevels.LEVEL_4 ? List.of("ordered") : List.of());
        }
    }
}
