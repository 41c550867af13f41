// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.workflow;

import static io.meridian.engine.queue.workflow.TestRuns.listOf;
import static io.meridian.engine.queue.workflow.TestRuns.options;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Bytes;
import io.meridian.engine.entry.Section;
import io.meridian.engine.family.queue.TestQueue;
import io.meridian.engine.queue.Delivery;
import io.meridian.engine.queue.model.Publication;
import io.meridian.engine.queue.workflow.model.Submission;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class WaitsAndChildrenTest {
    private final TestRuns runs = new TestRuns();
    private final TestQueue queue = runs.queue;

    private void beginWaiting(String id, long timeoutMillis) {
        Delivery first = runs.begin(id);
        runs.await(id, 1, "event", timeoutMillis);
        runs.succeed(first);
    }

    private EventOperations.Notified notifyWaiters(long until) {
        return queue.run(new EventOperations.NotifyWaiters("event", Bytes.of("data"), until));
    }

    @Test
    void eventWinsOverALaterTimeout() {
        beginWaiting("a", 1_000);
        assertThat(runs.await("a", 1, "event", 1_000).isDuplicate()).isTrue();
        assertThat(runs.result("a", 1, "forged").isDuplicate()).isTrue();

        assertThat(notifyWaiters(0).recipients()).hasSize(1);
        queue.redis.pass(1_000);

        assertThat(listOf(runs.next()).getLast()).endsWith("\"out\":\"ZGF0YQ==\",\"waitTimeout\":false}");
    }

    @Test
    void timeoutRestartsWhenAClockThatWasAheadIsCorrected() {
        beginWaiting("a", 1_000);
        queue.redis.precedeWrites(new Section.ClockOffset(3_600_000));
        assertThat(queue.claim()).isEmpty();
        queue.redis.pass(1_000);

        assertThat(listOf(queue.claim().getFirst()).getLast()).endsWith("\"waitTimeout\":true}");
    }

    @Test
    void timeoutWinsOverALaterEvent() {
        beginWaiting("a", 1_000);
        queue.redis.pass(1_000);

        assertThat(listOf(runs.next()).getLast()).endsWith("\"waitEventId\":\"event\",\"waitTimeout\":true}");
        assertThat(notifyWaiters(0).recipients()).isEmpty();
    }

    @Test
    void notificationIsSlicedAndSkipsARunThatWaitsAgain() {
        for (int i = 0; i <= WorkflowLimits.CHANGES_MAX; i++) {
            beginWaiting("run" + i, 60_000);
        }

        EventOperations.Notified first = notifyWaiters(0);
        runs.await("run0", 2, "event", 60_000);
        EventOperations.Notified second = notifyWaiters(first.untilNumber());

        assertThat(first.recipients()).hasSize(WorkflowLimits.CHANGES_MAX);
        assertThat(second.recipients())
                .extracting(EventOperations.Recipient::runId)
                .containsExactly("run100");
        assertThat(second.untilNumber()).isZero();
    }

    @Test
    void eventsForOneRunAreKeptInOrderUpToALimit() {
        var _ = runs.begin("a");
        for (int i = 0; i < WorkflowLimits.KEPT_EVENTS_MAX; i++) {
            var _ = queue.run(new EventOperations.NotifyRun("a", "event", Bytes.of("" + i)));
        }
        assertThatThrownBy(() -> queue.run(new EventOperations.NotifyRun("a", "event", Bytes.EMPTY)))
                .hasMessageStartingWith("BUSY");

        runs.await("a", 1, "event", 1_000);
        runs.await("a", 2, "event", 1_000);

        List<String> list = listOf(runs.next());
        assertThat(list.get(1)).contains("\"out\":\"MA==\"");
        assertThat(list.get(2)).contains("\"out\":\"MQ==\"");
    }

    @Test
    void canceledRunStopsWaitingAtOnce() {
        beginWaiting("a", 60_000);
        var _ = queue.run(new EventOperations.NotifyRun("a", "other", Bytes.EMPTY));
        runs.cancel("a");

        assertThat(queue.run(new EventOperations.ListWaiters("event"))).isEmpty();
        runs.assertExpiresCompletely();
    }

    @Test
    void webhookOutlivesAResumeButNotItsRun() {
        Delivery first = runs.begin("a");
        runs.apply(WorkflowAction.of(
                TestRuns.submission("a", Submission.Kind.RESULT, 1, Publication.of(options("")), "hook")));
        runs.succeed(first);
        queue.respond(runs.next(), 500);
        assertThat(queue.run(new EventOperations.CallWebhook("a", "hook", Bytes.EMPTY)))
                .isTrue();

        String resumed = runs.retry("a", true);

        assertThat(queue.run(new EventOperations.CallWebhook("a", "guess", Bytes.EMPTY)))
                .isFalse();
        assertThat(queue.run(new EventOperations.CallWebhook("other", "hook", Bytes.EMPTY)))
                .isFalse();
        assertThat(queue.run(new EventOperations.CallWebhook("a", "hook", Bytes.EMPTY)))
                .isTrue();
        runs.cancel(resumed);
        runs.assertExpiresCompletely();
    }

    @Test
    @Tag("long")
    void eventThatOverflowsItsRunFailsIt() {
        Bytes large = Bytes.of(new byte[10 << 20]);
        var _ = runs.begin("a");
        for (int step = 1; step <= 2; step++) {
            runs.await("a", step, "event", 60_000);
            var _ = queue.run(new EventOperations.NotifyRun("a", "event", large));
        }

        assertThat(runs.view("a").failure().orElseThrow().response().error()).contains("step 2 makes the run larger");
    }

    private Delivery beginInvoking(String id, String childId) {
        Delivery first = runs.begin(id);
        runs.invoke(id, 1, childId);
        runs.succeed(first);
        return runs.next();
    }

    @Test
    void childIsStartedOnceAndItsResultGoesToItsParent() {
        Delivery child = beginInvoking("parent", "child");
        assertThat(runs.invoke("parent", 1, "second child").isDuplicate()).isTrue();

        runs.finish("child", "42");
        runs.succeed(child);

        assertThat(listOf(runs.next()).getLast().replace("\\", ""))
                .endsWith("{\"body\":\"42\",\"isFailed\":false,\"isCanceled\":false}\"}");
    }

    @Test
    void parentLearnsOfAFailedOrCanceledChild() {
        queue.respond(beginInvoking("a", "failing"), 500);
        var _ = queue.run(new DeadRunOperations.DeleteDeadRuns(List.of(runs.deadLetterOf("failing"))));
        assertThat(listOf(runs.next()).getLast().replace("\\", "")).contains("{\"isFailed\":true");

        var _ = beginInvoking("b", "canceled");
        runs.cancel("canceled");
        assertThat(listOf(runs.next()).getLast().replace("\\", "")).contains("\"isCanceled\":true");
    }

    @Test
    @Tag("long")
    void childsResultThatOverflowsItsParentFailsIt() {
        var _ = beginInvoking("parent", "child");

        runs.finish("child", "\1".repeat(5 << 20));

        assertThat(runs.drain()).isEmpty();
        assertThat(runs.view("parent").state()).isEqualTo("RUN_FAILED");
    }

    @Test
    void invocationsAreBoundedInDepthAndNeedAFreeId() {
        Delivery delivery = runs.begin("run0");
        assertThatThrownBy(() -> runs.invoke("run0", 1, "run0")).hasMessageStartingWith("PRECONDITION");
        for (int depth = 1; depth <= WorkflowLimits.INVOKE_DEPTH_MAX; depth++) {
            runs.invoke("run" + (depth - 1), 1, "run" + depth);
            runs.succeed(delivery);
            delivery = runs.next();
        }

        assertThatThrownBy(() -> runs.invoke("run100", 1, "deeper")).hasMessageContaining("maxInvokeDepth");
    }

    @Test
    void resumedParentKeepsTheChildThatIsStillRunning() {
        Delivery first = runs.begin("parent");
        runs.plan("parent", 1, 2);
        runs.succeed(first);
        List<Delivery> plans = runs.drain();
        runs.invoke("parent", 1, "child");
        runs.succeed(plans.get(0));
        queue.respond(plans.get(1), 500);
        assertThat(listOf(runs.next())).containsExactly("child");

        var _ = runs.retry("parent", true);

        assertThat(listOf(runs.next()).getLast()).isEqualTo("plan2");
        runs.finish("child", "42");
        assertThat(listOf(runs.next()).getLast()).contains("42");
    }
}
