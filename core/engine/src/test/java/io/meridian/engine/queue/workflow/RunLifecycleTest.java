// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.workflow;

import static io.meridian.engine.queue.workflow.TestRuns.listOf;
import static io.meridian.engine.queue.workflow.TestRuns.options;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.entry.Section;
import io.meridian.engine.family.queue.TestQueue;
import io.meridian.engine.queue.Delivery;
import io.meridian.engine.queue.Sync;
import io.meridian.engine.queue.inspect.Cursor;
import io.meridian.engine.queue.inspect.Filter;
import io.meridian.engine.queue.inspect.Listing;
import io.meridian.engine.queue.inspect.MessageOperations;
import io.meridian.engine.queue.model.Attempt;
import io.meridian.engine.queue.model.Claim;
import io.meridian.engine.queue.model.DestinationResponse;
import io.meridian.engine.queue.model.FlowControl;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.model.Progress;
import io.meridian.engine.queue.model.Receipt;
import io.meridian.engine.queue.model.Redacted;
import io.meridian.engine.queue.model.Target;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RunLifecycleTest {
    private final TestRuns runs = new TestRuns();
    private final TestQueue queue = runs.queue;

    private static MessageSpec withRetries(int retries) {
        return options("payload").withTarget(Target.of(TestRuns.URL).withRetries(retries, ""));
    }

    @Test
    void eachResultIsRecordedOnceAndAFinishedRunExpires() {
        Delivery first = runs.begin("a");
        Receipt stored = runs.result("a", 1, "one");
        Receipt repeated = runs.result("a", 1, "other");
        runs.succeed(first);
        Delivery second = runs.next();

        assertThat(repeated).isEqualTo(new Receipt(stored.messageId(), stored.url(), true));
        assertThat(listOf(second)).containsExactly("payload", "one");
        assertThat(second.message().spec().body().isEmpty()).isTrue();
        assertThat(runs.finish("a", "done")).isTrue();
        assertThat(runs.finish("a", "again")).isFalse();
        assertThatThrownBy(() -> runs.result("a", 2, "late")).hasMessageStartingWith("INVALID");
        runs.succeed(second);
        assertThat(runs.view("a").ending().orElseThrow().result()).hasToString("done");
        assertThat(queue.stageOf(stored)).isEqualTo(Progress.Stage.DELIVERED);
        runs.assertExpiresCompletely();
    }

    @Test
    void entryWithASuccessorIsNotDeliveredAgain() {
        var _ = runs.begin("lost", withRetries(3));
        runs.result("lost", 1, "one");
        queue.redis.pass(Sync.LEASE_MILLIS);
        List<Claim> afterCrash = queue.sync(TestQueue.HOLDER + 1, 10).claims();
        assertThat(afterCrash).hasSize(1);
        Delivery second = Delivery.of(queue.state(), afterCrash.getFirst()).orElseThrow();

        runs.result("lost", 2, "two");
        queue.respond(second, 500);
        queue.redis.pass(1_000);

        assertThat(listOf(runs.next())).containsExactly("payload", "one", "two");
    }

    @Test
    void parallelDeliveriesEndAtTheirOwnEntryEvenInARetry() {
        Delivery first = runs.begin("a", withRetries(1));
        runs.plan("a", 1, 2);
        runs.plan("a", 1, 2);
        runs.succeed(first);
        List<Delivery> plans = runs.drain();
        assertThatThrownBy(() -> runs.result("a", 3, "early")).hasMessageContaining("has not reached step 3");
        runs.result("a", 2, "two");
        runs.succeed(plans.get(1));
        queue.respond(plans.get(0), 500);
        runs.succeed(runs.next());
        queue.redis.pass(1_000);

        assertThat(listOf(runs.next())).containsExactly("payload", "plan1");
        runs.result("a", 1, "one");
        assertThat(listOf(runs.next())).containsExactly("payload", "plan1", "plan2", "two", "one");
    }

    @Test
    void successWithoutANextStepIsRetriedAndThenFailsTheRun() {
        runs.succeed(runs.begin("a", withRetries(1)));
        queue.redis.nowIs(queue.nextAlarm());
        runs.succeed(runs.next());

        assertThat(runs.view("a").failure().orElseThrow().response().error()).contains("without submitting a step");
    }

    @Test
    void destinationThatIsNoWorkflowFailsTheRunAtOnce() {
        queue.respond(runs.begin("a", withRetries(3)), 200);

        assertThat(runs.view("a").failure().orElseThrow().response().error()).startsWith("detected a non-workflow");
    }

    @Test
    void cancelingAMessageOfARunCancelsTheRun() {
        Delivery first = runs.begin("a");
        Receipt sleep = runs.sleep("a", 1, 60_000);
        runs.succeed(first);

        assertThat(queue.run(new MessageOperations.CancelMessages(List.of(sleep.messageId()))))
                .isEqualTo(1);

        assertThat(runs.view("a").state()).isEqualTo("RUN_CANCELED");
        runs.assertExpiresCompletely();
    }

    @Test
    void deliveryThatKeepsLosingItsLeaseFailsTheRun() {
        runs.trigger("a", options(""));
        for (long holder = 100; holder < 120; holder++) {
            var _ = queue.sync(holder, 1);
            queue.redis.pass(Sync.LEASE_MILLIS);
        }

        assertThat(runs.view("a").failure().orElseThrow().response().error()).contains("the sending node failed");
    }

    @Test
    void stepOfAnEarlierRunWithTheSameIdIsRefused() {
        Delivery old = runs.begin("a");
        assertThat(runs.trigger("a", options("duplicate")).isDuplicate()).isTrue();
        runs.cancel("a");
        runs.trigger("a", options("second"));
        runs.cancel("a");
        runs.trigger("a", options("third"));

        assertThat(runs.drain()).isEmpty();
        assertThatThrownBy(() -> runs.result("a", 1, "stale")).hasMessageStartingWith("INVALID");
        assertThat(runs.finish("a", "stale")).isFalse();
        runs.succeed(old);
        queue.redis.pass(1_000);
        assertThat(listOf(runs.next())).containsExactly("third");
    }

    @Test
    void callIsMadeOnceAndItsFailureIsAResult() {
        Delivery first = runs.begin("a");
        runs.call("a", 1, 3);
        assertThat(runs.call("a", 1, 3).isDuplicate()).isTrue();
        runs.succeed(first);
        Delivery call = runs.next();
        assertThat(call.ownHeaders()).isEmpty();

        var _ = queue.sync(
                TestQueue.HOLDER,
                0,
                new Attempt(call.claim(), Attempt.Outcome.FATAL, 0, DestinationResponse.ofError("refused")));
        Delivery report = runs.next();

        assertThat(report.body().get().toString()).contains("\"status\":0", "\"retried\":0,\"maxRetries\":0");
        assertThat(runs.result("a", 1, "response").isDuplicate()).isFalse();
        runs.succeed(report);
        assertThat(listOf(runs.next())).containsExactly("payload", "response");
    }

    @Test
    void largeListIsFetchedUnlessItIsRedacted() {
        String large = "x".repeat(WorkflowLimits.DELIVERED_BYTES_MAX);

        assertThat(runs.begin("a", options(large)).body().get().isEmpty()).isTrue();
        assertThat(listOf(runs.begin("b", options(large).withRedacted(Redacted.BODY))))
                .containsExactly(large);
    }

    @Test
    @Tag("long")
    void runIsBoundedInStepsAndBytes() {
        var _ = runs.begin("steps");
        runs.plan("steps", 1, WorkflowLimits.STEPS_MAX);
        assertThatThrownBy(() -> runs.plan("steps", WorkflowLimits.STEPS_MAX + 1, 1))
                .hasMessageStartingWith("PRECONDITION quota maxWorkflowSteps");
        runs.cancel("steps");

        String large = "x".repeat(9 << 20);
        var _ = runs.begin("bytes", options(large));
        runs.result("bytes", 1, large);
        assertThatThrownBy(() -> runs.result("bytes", 2, large))
                .hasMessageStartingWith("PRECONDITION quota maxWorkflowRunSize");
    }

    @Test
    @Tag("long")
    void largeRunIsClosedInSeveralOperationsAndSendsNothingMeanwhile() {
        Delivery first = runs.begin("a");
        runs.plan("a", 1, WorkflowLimits.STEPS_MAX);
        runs.succeed(first);
        runs.cancel("a");

        var _ = queue.sync(TestQueue.HOLDER, 0);

        assertThat(queue.state().totals().current().unfinished()).isBetween(500L, 999L);
        runs.assertExpiresCompletely();
    }

    @Test
    void fullDatabaseRefusesNewRunsAndAnOverdrawnOneStepsToo() {
        var _ = runs.begin("a");

        queue.redis.precedeWrites(new Section.Budget(0));
        assertThatThrownBy(() -> runs.trigger("b", options(""))).hasMessageStartingWith("OOM");
        assertThat(runs.result("a", 1, "one").isDuplicate()).isFalse();

        queue.redis.precedeWrites(new Section.Budget(0), new Section.Overdrawn(0));
        assertThatThrownBy(() -> runs.result("a", 2, "two")).hasMessageStartingWith("OOM");
        assertThat(runs.cancel("a")).isEqualTo(1);
    }

    @Test
    void fullDatabaseDropsItsFinishedRuns() {
        Delivery first = runs.begin("a");
        runs.finish("a", "");
        runs.succeed(first);
        assertThat(runs.drain()).isEmpty();

        queue.redis.precedeWrites(new Section.Budget(0));
        assertThat(runs.drain()).isEmpty();

        assertThat(queue.run(new RunQueries.ReadRun("a"))).isEmpty();
    }

    @Test
    void flowControlAppliesToEachStep() {
        Delivery first = runs.begin("a", options("").withFlowControl(Optional.of(new FlowControl("key", 1, 0, 1_000))));
        runs.plan("a", 1, 3);

        assertThat(runs.drain()).isEmpty();
        runs.succeed(first);
        assertThat(runs.drain()).hasSize(1);
    }

    @Test
    void searchContinuesAtItsCursor() {
        for (String id : List.of("a", "b", "c")) {
            runs.trigger(id, options("").withLabels(List.of(id.equals("b") ? "other" : "wanted")));
        }
        RunFilter filter = new RunFilter(
                Filter.ALL.and(Filter.Field.LABEL, List.of("wanted")), List.of(), List.of(), 0, List.of(), List.of());

        RunQueries.RunSlice first = queue.run(
                new RunQueries.SearchRuns(filter, Cursor.start(Listing.RUNS, false), 1, Long.MAX_VALUE, false));
        RunQueries.RunSlice second =
                queue.run(new RunQueries.SearchRuns(filter, first.rest().orElseThrow(), 1, Long.MAX_VALUE, false));

        assertThat(Stream.of(first, second)
                        .map(slice -> slice.matches().getFirst().run().id()))
                .containsExactly("c", "a");
        assertThat(second.rest()).isEmpty();
    }
}
