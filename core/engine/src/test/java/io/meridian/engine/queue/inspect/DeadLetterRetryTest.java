// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.inspect;

import static io.meridian.engine.family.queue.TestQueue.bodies;
import static io.meridian.engine.family.queue.TestQueue.spec;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.entry.Section;
import io.meridian.engine.family.queue.TestQueue;
import io.meridian.engine.queue.Delivery;
import io.meridian.engine.queue.inspect.DeadLetterOperations.DeleteDeadLetters;
import io.meridian.engine.queue.inspect.DeadLetterOperations.Retry;
import io.meridian.engine.queue.inspect.DeadLetterOperations.RetryDeadLetters;
import io.meridian.engine.queue.inspect.MessageOperations.ReadMessage;
import io.meridian.engine.queue.model.Callback;
import io.meridian.engine.queue.model.DeadLetter;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.model.Publication;
import io.meridian.engine.queue.model.Receipt;
import io.meridian.engine.queue.model.Target;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DeadLetterRetryTest {
    private final TestQueue queue = new TestQueue();

    private DeadLetter fail(MessageSpec spec) {
        Receipt receipt = queue.publish(spec.withTarget(spec.target().withRetries(0, "")));
        queue.respond(queue.claim().getFirst(), 500);
        return queue.run(new ReadMessage(receipt.messageId(), 0))
                .flatMap(Match::letter)
                .orElseThrow();
    }

    private List<String> retry(DeadLetter... letters) {
        return queue.run(new RetryDeadLetters(
                Arrays.stream(letters)
                        .map(letter -> new Retry(letter.id(), Optional.empty()))
                        .toList(),
                List.of()));
    }

    private List<String> retry(DeadLetter letter, Publication changed) {
        return queue.run(new RetryDeadLetters(List.of(new Retry(letter.id(), Optional.of(changed))), List.of()));
    }

    private long deadLetters() {
        return queue.state().totals().current().deadLetters();
    }

    private boolean hasMessageOf(DeadLetter letter) {
        return queue.state().messages().find(letter.message()).isPresent();
    }

    @Test
    void letterIsReplacedOnceAndItsMessageStaysInTheLog() {
        DeadLetter letter = fail(spec("a").withQueue("q"));
        List<String> ids = retry(letter, letter);
        Delivery again = queue.claim().getFirst();

        assertThat(ids).containsExactly(again.message().id(), "");
        assertThat(again.message().spec())
                .isEqualTo(queue.state()
                        .messages()
                        .find(letter.message())
                        .orElseThrow()
                        .spec());
        assertThat(deadLetters()).isZero();
    }

    @Test
    void changedOptionsApplyToTheOldBodyAndNeverDeduplicate() {
        Optional<Publication.Deduplication> id = Optional.of(new Publication.Deduplication("id", 60_000));
        queue.publish(new Publication(spec("first"), 30_000, 0, id));
        var _ = retry(fail(spec("a")), new Publication(spec("").withLabels(List.of("again")), 500, 0, id));
        assertThat(queue.claim()).isEmpty();
        queue.redis.pass(500);

        assertThat(queue.claim().getFirst().message().spec())
                .isEqualTo(spec("a").withLabels(List.of("again")));
    }

    @Test
    void missingRequiredLetterOrExceededQuotaChangesNothing() {
        DeadLetter letter = fail(spec("a"));
        List<Retry> retries = List.of(new Retry(letter.id(), Optional.empty()));

        assertThatThrownBy(() -> queue.run(new RetryDeadLetters(retries, List.of(letter.id(), "1-1"))))
                .hasMessage("NOTFOUND dead letter 1-1 not found");
        assertThatThrownBy(() -> retry(letter, new Publication(spec(""), Long.MAX_VALUE / 2, 0, Optional.empty())))
                .hasMessageContaining("maxDelay");
        assertThat(queue.state().deadLetters().find(letter.id())).contains(letter);
        assertThat(queue.claim()).isEmpty();
    }

    @Test
    void oneStepCopiesABoundedNumberOfBytes() {
        MessageSpec large = spec("x".repeat(600_000));

        assertThat(retry(fail(large), fail(large), fail(large))).hasSize(2);
        assertThat(deadLetters()).isOne();
    }

    @Test
    void retryWithoutRoomForACopyTakesTheOldMessagesMemory() {
        DeadLetter large = fail(spec("x".repeat(200_000)));
        DeadLetter small = fail(spec("a"));
        queue.redis.precedeWrites(new Section.Budget(100_000));
        var _ = retry(large);
        queue.redis.precedeWrites(new Section.Budget(0));
        var _ = retry(small);

        assertThat(hasMessageOf(large)).isFalse();
        assertThat(hasMessageOf(small)).isFalse();
        assertThat(bodies(queue.claim())).containsExactly("x".repeat(200_000), "a");
    }

    @Test
    void overdrawnDatabaseRefusesOnlyARetryThatCouldGrowIt() {
        DeadLetter letter = fail(spec("a"));
        queue.redis.precedeWrites(new Section.Budget(0), new Section.Overdrawn(0));

        assertThatThrownBy(() -> retry(letter, Publication.of(spec("")))).hasMessageStartingWith("OOM");
        assertThat(retry(letter)).singleElement().asString().startsWith("msg_");
    }

    @Test
    void messageOutlivesItsLetterUntilItsCallbackHasEnded() {
        Optional<Callback> callback = Optional.of(new Callback(Target.of("https://example.com/failed"), 0));
        DeadLetter letter = fail(spec("a").withQueue("q").withCallbacks(Optional.empty(), callback));
        Delivery report = queue.claim().getFirst();
        queue.redis.precedeWrites(new Section.Budget(0));
        var _ = retry(letter);
        assertThat(hasMessageOf(letter)).isTrue();
        queue.respond(report, 200);

        assertThat(bodies(queue.claim())).containsExactly("a");
        assertThat(hasMessageOf(letter)).isFalse();
    }

    @Test
    void letterHasExactlyOneId() {
        DeadLetter letter = fail(spec("a"));

        assertThat(queue.run(new DeleteDeadLetters(List.of("0" + letter.id(), "+" + letter.id(), "", "-", "x"))))
                .isZero();
        assertThat(queue.run(new DeleteDeadLetters(List.of(letter.id(), letter.id()))))
                .isOne();
    }
}
