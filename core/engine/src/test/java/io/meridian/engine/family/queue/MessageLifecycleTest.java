// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.queue;

import static io.meridian.engine.family.queue.TestQueue.bodies;
import static io.meridian.engine.family.queue.TestQueue.spec;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Bytes;
import io.meridian.engine.ordered.Alarms;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.queue.Delivery;
import io.meridian.engine.queue.QueueTables;
import io.meridian.engine.queue.Sync;
import io.meridian.engine.queue.model.Attempt;
import io.meridian.engine.queue.model.Callback;
import io.meridian.engine.queue.model.Claim;
import io.meridian.engine.queue.model.DeadLetter;
import io.meridian.engine.queue.model.DestinationResponse;
import io.meridian.engine.queue.model.FlowControl;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.model.Progress.Stage;
import io.meridian.engine.queue.model.Publication;
import io.meridian.engine.queue.model.Receipt;
import io.meridian.engine.queue.model.Target;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MessageLifecycleTest {
    private final TestQueue queue = new TestQueue();

    @Test
    void delayedMessageIsDeliveredOnTimeAndLeavesNothingBehind() {
        Receipt receipt = queue.publish(new Publication(spec("a"), 250, 0, Optional.empty()));
        assertThat(queue.nextAlarm()).isEqualTo(queue.redis.nowMillis() + 250);
        queue.redis.pass(249);
        assertThat(queue.claim()).isEmpty();
        queue.redis.pass(1);
        queue.respond(queue.claim().getFirst(), 200);

        assertThat(queue.stageOf(receipt)).isEqualTo(Stage.DELIVERED);
        assertThat(queue.state()
                        .tables()
                        .rows(QueueTables.EVENTS, Key.ROOT)
                        .map(row -> row.value().state().name()))
                .containsExactly("CREATED", "ACTIVE", "DELIVERED");
        queue.redis.nowIs(queue.nextAlarm());
        assertThat(queue.claim()).isEmpty();
        assertThat(queue.nextAlarm()).isEqualTo(Alarms.NEVER);
        assertThat(queue.redis.state().size(0)).as("the totals").isOne();
    }

    @Test
    void exhaustedRetriesMakeADeadLetterAndAFailureCallback() {
        Optional<Callback> callback = Optional.of(new Callback(Target.of("https://example.com/failed"), 0));
        MessageSpec spec = spec("a").withCallbacks(Optional.empty(), callback);
        Receipt receipt = queue.publish(spec.withTarget(spec.target().withRetries(1, "")));
        queue.respond(queue.claim().getFirst(), 500);
        assertThat(queue.claim()).isEmpty();
        queue.redis.pass(1_000);
        queue.respond(queue.claim().getFirst(), 503);

        assertThat(queue.stageOf(receipt)).isEqualTo(Stage.FAILED);
        DeadLetter letter = queue.state()
                .tables()
                .first(QueueTables.DEAD_LETTERS, Key.ROOT)
                .orElseThrow()
                .value();
        assertThat(queue.state().deadLetters().find(letter.id())).contains(letter);
        assertThat(bodies(queue.claim()))
                .singleElement()
                .asString()
                .startsWith("{\"status\":503,\"header\":{},\"body\":\"\",\"retried\":1,\"maxRetries\":1,")
                .endsWith("\"dlqId\":\"" + letter.id() + "\"}");
    }

    @Test
    void expiredLeaseUsesNoRetryAndFencesTheOldClaim() {
        Receipt receipt = queue.publish(spec("a"));
        Claim old = queue.sync(1, 10).claims().getFirst();
        queue.redis.pass(Sync.LEASE_MILLIS - 1);
        assertThat(queue.claim()).isEmpty();
        queue.redis.pass(1);
        Delivery again = queue.claim().getFirst();
        var _ = queue.sync(1, 0, new Attempt(old, Attempt.Outcome.FATAL, 0, DestinationResponse.NONE));

        assertThat(again.retried()).isZero();
        assertThat(again.message().id()).isEqualTo(receipt.messageId());
        assertThat(queue.stageOf(receipt)).isEqualTo(Stage.ACTIVE);
    }

    @Test
    void claimThatItsHolderNeverHeardOfIsReturned() {
        queue.publish(spec("known"));
        Claim known = queue.claim().getFirst().claim();
        queue.publish(spec("unknown"));
        assertThat(queue.claim()).hasSize(1);

        assertThat(queue.renew(List.of(known)).revoked()).isEmpty();
        assertThat(bodies(queue.claim())).containsExactly("unknown");
    }

    @Test
    void fifoMessageKeepsItsPlaceThroughRetriesAndCallbacks() {
        Optional<Callback> callback = Optional.of(new Callback(Target.of("https://example.com/done"), 0));
        queue.publish(spec("a").withQueue("q").withCallbacks(callback, Optional.empty()));
        queue.publish(spec("b").withQueue("q"));
        queue.respond(queue.claim().getFirst(), 500);
        queue.respond(queue.claim().getFirst(), 200);
        assertThat(queue.claim()).isEmpty();
        queue.redis.pass(1_000);
        queue.respond(queue.claim().getFirst(), 200);
        List<Delivery> report = queue.claim();
        assertThat(bodies(report)).singleElement().asString().startsWith("{\"status\":200");
        queue.respond(report.getFirst(), 200);

        assertThat(bodies(queue.claim())).containsExactly("b");
    }

    @Test
    void flowControlLimitsRateAndParallelismWithoutDelayingOthers() {
        for (String body : List.of("a", "b", "c", "d")) {
            queue.publish(spec(body).withFlowControl(Optional.of(new FlowControl("key", 2, 3, 60_000))));
        }
        queue.publish(spec("other"));
        List<Delivery> first = queue.claim();
        assertThat(bodies(first)).containsExactly("a", "other", "b");
        first.forEach(delivery -> queue.respond(delivery, 200));
        List<Delivery> second = queue.claim();
        assertThat(bodies(second)).containsExactly("c");
        queue.respond(second.getFirst(), 200);

        assertThat(queue.nextAlarm()).isEqualTo(queue.redis.nowMillis() + 60_000);
        queue.redis.pass(60_000);
        assertThat(bodies(queue.claim())).containsExactly("d");
    }

    @Test
    void duplicateIsDroppedWithinItsWindow() {
        Publication publication =
                new Publication(spec("a"), 0, 0, Optional.of(new Publication.Deduplication("id", 1_500)));
        Receipt first = queue.publish(publication);
        queue.redis.pass(1_499);
        assertThat(queue.publish(publication)).isEqualTo(new Receipt(first.messageId(), first.url(), true));
        queue.redis.pass(1);
        assertThat(queue.publish(publication).isDuplicate()).isFalse();
    }

    @Test
    void refusedBatchStoresNothing() {
        Publication toUnknownGroup = Publication.of(MessageSpec.of(Target.of("nobody"), Bytes.EMPTY));

        assertThatThrownBy(() ->
                        queue.run(new Publish(List.of(Publication.of(spec("a").withQueue("q")), toUnknownGroup))))
                .hasMessage("NOTFOUND URL group nobody not found");
        assertThat(queue.redis.state().size(0)).isZero();
        assertThat(queue.nextAlarm()).isEqualTo(Alarms.NEVER);
    }
}
