// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.workflow;

import static io.meridian.engine.queue.workflow.TestRuns.listOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Bytes;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.family.queue.TestQueue;
import io.meridian.engine.queue.Delivery;
import io.meridian.engine.queue.model.Attempt;
import io.meridian.engine.queue.model.WorkflowLink;
import io.meridian.engine.testing.RedisCli;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What arrives for step 1 after the parallel step 2 has failed the run. */
class LateResultsTest {
    private TestRuns runs = new TestRuns();

    /** Lets the first plan submit its task, and the second fail. Returns the deliveries that the task has caused. */
    private List<Delivery> failBeside(Runnable task) {
        Delivery first = runs.begin("a");
        runs.plan("a", 1, 2);
        runs.succeed(first);
        List<Delivery> plans = runs.drain();
        task.run();
        runs.succeed(plans.get(0));
        List<Delivery> started = runs.drain();
        runs.queue.respond(plans.get(1), 500);
        assertThat(runs.drain()).isEmpty();
        return started;
    }

    /** Checks that only step 2 is left to do, and returns the result of step 1. */
    private String resumeAndFinish() {
        assertThat(runs.drain()).isEmpty();
        String resumed = runs.retry("a", true);
        Delivery plan = runs.next();
        assertThat(listOf(plan).getLast()).isEqualTo("plan2");
        runs.result(resumed, 2, "two");
        runs.succeed(plan);
        Delivery last = runs.next();
        List<String> list = listOf(last);
        runs.finish(resumed, "");
        runs.succeed(last);
        runs.assertExpiresCompletely();
        return list.get(3);
    }

    private static boolean isCallResult(Delivery delivery) {
        return delivery.message().spec().workflow().orElseThrow().role() == WorkflowLink.Role.CALL_RESULT;
    }

    private void assertResumesWithTheCallsResponse(String resumed, List<Delivery> sent) {
        assertThat(sent)
                .hasSize(2)
                .filteredOn(LateResultsTest::isCallResult)
                .singleElement()
                .satisfies(result -> {
                    assertThat(result.body().get().toString()).contains("\"status\":201");
                    assertThat(result.ownHeaders())
                            .anyMatch(header -> header.value().equals(resumed));
                });
        runs.cancel(resumed);
        sent.forEach(runs::succeed);
        runs.assertExpiresCompletely();
    }

    @Test
    void childIsNotInvokedAgain() {
        Delivery child = failBeside(() -> runs.invoke("a", 1, "child")).getFirst();
        runs.finish("child", "charged");
        runs.succeed(child);
        assertThat(runs.drain()).isEmpty();
        assertThat(runs.view("a").entries()).isEqualTo(4);
        assertThat(resumeAndFinish()).contains("charged");
    }

    @Test
    void stepThatWasRunningKeepsItsResult() {
        Delivery first = runs.begin("a");
        runs.plan("a", 1, 2);
        runs.succeed(first);
        List<Delivery> plans = runs.drain();
        runs.queue.respond(plans.get(1), 500);
        runs.result("a", 1, "late");
        runs.succeed(plans.get(0));
        assertThat(resumeAndFinish()).isEqualTo("late");
    }

    /** Lets step 2 fail the run while step 1 is executing, and returns the delivery of step 1. */
    private Delivery failBesideARunningStep() {
        Delivery first = runs.begin("a");
        runs.plan("a", 1, 2);
        runs.succeed(first);
        List<Delivery> plans = runs.drain();
        runs.queue.respond(plans.get(1), 500);
        assertThat(runs.drain()).isEmpty();
        return plans.getFirst();
    }

    @Test
    void stepThatOutlastsTwoResumesIsNotRepeated() {
        Delivery running = failBesideARunningStep();
        String second = runs.retry("a", true);
        runs.queue.respond(runs.next(), 500);
        String third = runs.retry(second, true);
        Delivery plan = runs.next();
        runs.result("a", 1, "late");
        runs.succeed(running);
        runs.result(third, 2, "two");
        runs.succeed(plan);
        List<Delivery> results = runs.drain();
        assertThat(results).extracting(result -> listOf(result).getLast()).containsExactly("late", "two");
        runs.finish(third, "");
        results.forEach(runs::succeed);
        runs.assertExpiresCompletely();
    }

    @Test
    void stepThatEndsWithoutAResultAfterTheResumeIsDeliveredAgain() {
        Delivery running = failBesideARunningStep();
        String resumed = runs.retry("a", true);
        assertThat(listOf(runs.next()).getLast()).isEqualTo("plan2");
        runs.queue.respond(running, 500);
        Delivery again = runs.next();
        assertThat(listOf(again).getLast()).isEqualTo("plan1");
        assertThat(again.ownHeaders()).anyMatch(header -> header.value().equals(resumed));
    }

    private void answerWithARetryInFiveSeconds(Delivery call) {
        var _ = runs.queue.sync(
                TestQueue.HOLDER, 0, new Attempt(call.claim(), Attempt.Outcome.RETRYABLE, 5_000, TestRuns.FROM_SDK));
        assertThat(runs.drain()).isEmpty();
    }

    @Test
    void callThatWaitsForARetryKeepsItsDelayAndItsCount() {
        answerWithARetryInFiveSeconds(failBeside(() -> runs.call("a", 1, 1)).getFirst());
        String resumed = runs.retry("a", true);
        Delivery plan = runs.next();
        runs.queue.redis.pass(5_000);
        Delivery retry = runs.next();
        assertThat(retry.retried()).isEqualTo(1);
        runs.queue.respond(retry, 201);
        assertResumesWithTheCallsResponse(resumed, List.of(plan, runs.next()));
    }

    @Test
    void callIsRetriedOnlyWhileItsRunIsADeadLetter() {
        answerWithARetryInFiveSeconds(failBeside(() -> runs.call("a", 1, 2)).getFirst());
        runs.queue.redis.pass(5_000);
        answerWithARetryInFiveSeconds(runs.next());
        runs.queue.run(new DeadRunOperations.DeleteDeadRuns(List.of(runs.deadLetterOf("a"))));
        runs.assertExpiresCompletely();
    }

    @Test
    void waitThatTimedOutIsNotRepeated() {
        failBeside(() -> runs.await("a", 1, "event", 5_000));
        runs.queue.redis.pass(5_000);
        assertThat(resumeAndFinish()).contains("\"waitTimeout\":true");
    }

    @Test
    void callThatEndsBeforeTheResumeIsNotRepeated() {
        runs.queue.respond(failBeside(() -> runs.call("a", 1, 0)).getFirst(), 201);
        assertThat(runs.drain()).isEmpty();
        String resumed = runs.retry("a", true);
        assertResumesWithTheCallsResponse(resumed, runs.drain());
    }

    @Test
    void callThatOutlastsTheResumeIsNotRepeated() {
        Delivery call = failBeside(() -> runs.call("a", 1, 0)).getFirst();
        String resumed = runs.retry("a", true);
        Delivery plan = runs.next();
        runs.queue.respond(call, 201);
        assertResumesWithTheCallsResponse(resumed, List.of(plan, runs.next()));
    }

    @Test
    void responseThatTheWorkflowCouldNotTakeIsOfferedAgain() {
        Delivery first = runs.begin("a");
        runs.call("a", 1, 0);
        runs.succeed(first);
        runs.queue.respond(runs.next(), 201);
        runs.queue.respond(runs.next(), 500);
        runs.retry("a", true);
        assertThat(isCallResult(runs.next())).isTrue();
    }

    @Test
    void eventForAllWaitersReachesAFailedRun() {
        failBeside(() -> runs.await("a", 1, "event", 60_000));
        runs.queue.run(new EventOperations.NotifyWaiters("event", Bytes.of("paid"), 0));
        assertThat(resumeAndFinish()).contains("cGFpZA==");
    }

    @Test
    void eventForAFailedRunIsKeptForALaterWait() {
        runs.queue.respond(runs.begin("a"), 500);
        assertThat(runs.queue.run(new EventOperations.NotifyRun("a", "event", Bytes.of("paid"))))
                .isPresent();
        String resumed = runs.retry("a", true);
        Delivery again = runs.next();
        runs.await(resumed, 1, "event", 60_000);
        runs.succeed(again);
        assertThat(listOf(runs.next()).getLast()).contains("cGFpZA==");
    }

    @Test
    void deletedDeadLetterLeavesNoWaiter() {
        failBeside(() -> runs.await("a", 1, "event", 30L * 86_400_000));
        runs.queue.run(new DeadRunOperations.DeleteDeadRuns(List.of(runs.deadLetterOf("a"))));
        assertThatThrownBy(() -> runs.result("a", 2, "late")).hasMessageStartingWith("INVALID");
        runs.assertExpiresCompletely();
    }

    @Test
    void level3TakesNothingForAFailedRun() {
        runs = new TestRuns(new TestQueue(RedisCli.atLevel(FeatureLevels.LEVEL_3)));
        failBeside(() -> runs.await("a", 1, "event", 60_000));
        assertThat(runs.queue.run(new EventOperations.NotifyRun("a", "event", Bytes.EMPTY)))
                .isEmpty();
        assertThatThrownBy(() -> runs.result("a", 2, "late")).hasMessageStartingWith("INVALID");
        runs.retry("a", true);
        assertThat(runs.drain()).hasSize(2);
    }
}
