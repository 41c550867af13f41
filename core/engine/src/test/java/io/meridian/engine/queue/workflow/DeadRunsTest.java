// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.workflow;

import static io.meridian.engine.queue.workflow.TestRuns.listOf;
import static io.meridian.engine.queue.workflow.TestRuns.options;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.family.queue.TestQueue;
import io.meridian.engine.queue.Delivery;
import io.meridian.engine.queue.model.Callback;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.model.QueueLimits;
import io.meridian.engine.queue.model.Target;
import io.meridian.engine.queue.workflow.model.Failure;
import io.meridian.engine.queue.workflow.model.FailureCallback;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class DeadRunsTest {
    private final TestRuns runs = new TestRuns();
    private final TestQueue queue = runs.queue;

    private void failInSecondStep(String id, MessageSpec spec) {
        Delivery first = runs.begin(id, spec);
        runs.result(id, 1, "one");
        runs.succeed(first);
        queue.respond(runs.next(), 500);
    }

    @Test
    void failureCallbackGetsThePayloadAndCanBeRetried() {
        Callback callback = new Callback(Target.of("https://example.com/failed").withRetries(0, ""), 0);
        failInSecondStep("a", options("payload").withCallbacks(Optional.empty(), Optional.of(callback)));
        String id = runs.deadLetterOf("a");
        Delivery firstCallback = runs.next();
        assertThat(firstCallback.body().get().toString())
                .contains("\"status\":500", "\"sourceBody\":\"cGF5bG9hZA==\"", "\"workflowRunId\":\"a\"", id);
        assertThatThrownBy(() -> queue.run(new DeadRunOperations.RetryFailureCallback(id)))
                .hasMessageStartingWith("INVALID");

        queue.respond(firstCallback, 500);
        var _ = queue.run(new DeadRunOperations.RetryFailureCallback(id));
        queue.respond(runs.next(), 200);

        assertThat(runs.view("a").failure().flatMap(Failure::callback).map(FailureCallback::state))
                .contains(FailureCallback.State.SUCCESS);
        assertThat(queue.state().totals().current().deadLetters())
                .as("of messages")
                .isZero();
        runs.assertExpiresCompletely();
    }

    @Test
    void resumeKeepsTheResultsAndRestartOnlyThePayload() {
        failInSecondStep("a", options("payload"));
        String resumed = runs.retry("a", true);
        assertThatThrownBy(() -> runs.retry("a", true)).hasMessageStartingWith("NOTFOUND");
        Delivery again = runs.next();
        assertThat(listOf(again)).containsExactly("payload", "one");
        assertThat(again.body().get().toString()).contains(again.message().id());
        assertThatThrownBy(() -> runs.result("a", 2, "stale")).hasMessageStartingWith("INVALID");
        runs.result(resumed, 2, "two");
        runs.succeed(again);
        queue.respond(runs.next(), 500);
        assertThat(runs.view("a").entries()).isEqualTo(2);

        String restarted = runs.retry(resumed, false);

        Delivery fresh = runs.next();
        assertThat(listOf(fresh)).containsExactly("payload");
        runs.finish(restarted, "");
        runs.succeed(fresh);
        runs.assertExpiresCompletely();
    }

    @Test
    void resumeDeliversOnlyThePlansWithoutResultsAndContinuesTheirWaits() {
        Delivery first = runs.begin("a");
        runs.plan("a", 1, 3);
        runs.succeed(first);
        List<Delivery> plans = runs.drain();
        runs.await("a", 1, "event", 60_000);
        runs.result("a", 2, "two");
        runs.succeed(plans.get(0));
        runs.succeed(plans.get(1));
        queue.respond(plans.get(2), 500);

        String resumed = runs.retry("a", true);

        assertThat(runs.drain().stream().map(delivery -> listOf(delivery).getLast()))
                .containsExactly("plan3");
        assertThat(runs.await(resumed, 1, "event", 60_000).isDuplicate()).isTrue();
    }

    @Test
    @Tag("long")
    void logLimitRemovesFinishedRunsButNeitherDeadOnesNorASharedHistory() {
        failInSecondStep("dead", options("payload"));
        failInSecondStep("resumed", options("payload"));
        var _ = runs.retry("resumed", true);
        QueueLimits all = QueueLimits.INITIAL;
        queue.limits = new QueueLimits(
                all.messageBytes(),
                all.delayMillis(),
                all.timeoutMillis(),
                all.retries(),
                all.parallelism(),
                all.hostParallelism(),
                all.schedules(),
                all.queues(),
                all.urlGroups(),
                all.endpoints(),
                0,
                1,
                all.logMillis(),
                all.deadLetterMillis());

        Delivery again = runs.next();

        assertThat(queue.run(new RunQueries.ReadRun("resumed"))).isEmpty();
        assertThat(listOf(Delivery.of(queue.state(), again.claim()).orElseThrow()))
                .containsExactly("payload", "one");
        // An alarm that is hours late would keep the dead run for another day.
        long untilMillis = queue.redis.nowMillis() + all.deadLetterMillis() - 1;
        while (queue.nextAlarm() <= untilMillis) {
            queue.redis.nowIs(queue.nextAlarm());
            var _ = runs.drain();
        }
        queue.redis.nowIs(untilMillis);
        var _ = runs.drain();
        assertThat(runs.view("dead").failure().orElseThrow().isDeadLetter()).isTrue();
        queue.redis.pass(60_001);
        var _ = runs.drain();
        assertThat(queue.run(new RunQueries.ReadRun("dead"))).isEmpty();
    }
}
