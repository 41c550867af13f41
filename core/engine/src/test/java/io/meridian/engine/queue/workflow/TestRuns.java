// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.family.queue.TestQueue;
import io.meridian.engine.family.queue.WorkflowBatches;
import io.meridian.engine.ordered.Alarms;
import io.meridian.engine.queue.Delivery;
import io.meridian.engine.queue.model.Callback;
import io.meridian.engine.queue.model.DestinationResponse;
import io.meridian.engine.queue.model.Header;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.model.Publication;
import io.meridian.engine.queue.model.Receipt;
import io.meridian.engine.queue.model.Target;
import io.meridian.engine.queue.workflow.model.OptionChanges;
import io.meridian.engine.queue.workflow.model.RunView;
import io.meridian.engine.queue.workflow.model.Start;
import io.meridian.engine.queue.workflow.model.Step;
import io.meridian.engine.queue.workflow.model.Submission;
import io.meridian.engine.queue.workflow.model.WorkflowHeaders;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Plays the SDK against a {@link TestQueue}. */
final class TestRuns {
    static final String URL = "https://example.com/workflow";
    static final DestinationResponse FROM_SDK =
            new DestinationResponse(200, List.of(new Header(WorkflowHeaders.PROTOCOL, "1")), Bytes.EMPTY, "");

    final TestQueue queue;

    TestRuns() {
        this(new TestQueue());
    }

    TestRuns(TestQueue queue) {
        this.queue = queue;
    }

    static MessageSpec options(String payload) {
        return MessageSpec.of(Target.of(URL).withRetries(0, ""), Bytes.of(payload));
    }

    static Start startOf(String id, MessageSpec spec) {
        return new Start(id, Publication.of(spec), true, Start.Handshake.NONE);
    }

    Receipt apply(WorkflowAction action) {
        return queue.run(WorkflowBatches.of(List.of(), List.of(action)))
                .getFirst()
                .getFirst();
    }

    Receipt trigger(String id, MessageSpec spec) {
        return apply(WorkflowAction.of(startOf(id, spec)));
    }

    /** Starts a run, and returns its first delivery. */
    Delivery begin(String id) {
        return begin(id, options("payload"));
    }

    Delivery begin(String id, MessageSpec spec) {
        trigger(id, spec);
        return next();
    }

    /** The only message that can be sent, once the alarms that are due have been handled. */
    Delivery next() {
        List<Delivery> claimed = drain();
        assertThat(claimed).hasSize(1);
        return claimed.getFirst();
    }

    /** Claims messages until no alarm is due. */
    List<Delivery> drain() {
        List<Delivery> claimed = new ArrayList<>(queue.claim());
        for (int syncs = 0; queue.nextAlarm() <= queue.redis.nowMillis(); syncs++) {
            assertThat(syncs).as("operations until no alarm is due").isLessThan(1_000);
            claimed.addAll(queue.claim());
        }
        return claimed;
    }

    void succeed(Delivery delivery) {
        queue.respond(delivery, FROM_SDK);
    }

    static Submission submission(String id, Submission.Kind kind, int step, Publication publication, String eventId) {
        return new Submission(
                id, 0, kind, new Step(step, "step" + step, "Run", 1), publication, eventId, OptionChanges.NONE);
    }

    Receipt result(String id, int step, String body) {
        return apply(
                WorkflowAction.of(submission(id, Submission.Kind.RESULT, step, Publication.of(options(body)), "")));
    }

    Receipt sleep(String id, int step, long millis) {
        Publication delayed = new Publication(options("slept"), millis, 0, Optional.empty());
        return apply(WorkflowAction.of(submission(id, Submission.Kind.RESULT, step, delayed, "")));
    }

    void plan(String id, int first, int count) {
        var _ = queue.run(WorkflowBatches.of(
                List.of(),
                IntStream.range(first, first + count)
                        .mapToObj(step ->
                                submission(id, Submission.Kind.PLAN, step, Publication.of(options("plan" + step)), ""))
                        .map(WorkflowAction::of)
                        .toList()));
    }

    Receipt await(String id, int step, String eventId, long timeoutMillis) {
        Publication timeout = new Publication(options(""), timeoutMillis, 0, Optional.empty());
        return queue.run(new RunOperations.SubmitStep(submission(id, Submission.Kind.WAIT, step, timeout, eventId)));
    }

    Receipt call(String id, int step, int retries) {
        MessageSpec request = MessageSpec.of(
                        Target.of("https://example.com/api").withRetries(retries, ""), Bytes.of("request"))
                .withCallbacks(Optional.of(new Callback(Target.of(URL), 0)), Optional.empty());
        return apply(WorkflowAction.of(submission(id, Submission.Kind.CALL, step, Publication.of(request), "")));
    }

    Receipt invoke(String id, int step, String childId) {
        return apply(new WorkflowAction(
                Optional.of(startOf(childId, options("child"))),
                Optional.of(submission(id, Submission.Kind.INVOKE, step, Publication.of(options("")), ""))));
    }

    boolean finish(String id, String result) {
        return queue.run(new RunOperations.FinishRun(id, Bytes.of(result)));
    }

    int cancel(String id) {
        return queue.run(new RunOperations.CancelRuns(List.of(id), List.of()));
    }

    RunView view(String id) {
        return queue.run(new RunQueries.ReadRun(id)).orElseThrow();
    }

    String deadLetterOf(String id) {
        return view(id).failure().orElseThrow().deadLetterId();
    }

    /** Resumes or restarts a dead run, and returns the new run's id. */
    String retry(String id, boolean keepsResults) {
        return queue.run(new DeadRunOperations.RetryRuns(
                        List.of(deadLetterOf(id)), keepsResults, true, OptionChanges.NONE, 0))
                .runs()
                .getFirst()
                .id();
    }

    /** The bodies of the entries that a delivery has. */
    static List<String> listOf(Delivery delivery) {
        return Arrays.stream(delivery.body().get().toString().split("\"body\":\"", -1))
                .skip(1)
                .map(rest -> Bytes.of(Base64.getDecoder().decode(rest.substring(0, rest.indexOf('"'))))
                        .toString())
                .toList();
    }

    /** Lets all retention periods pass, and checks that only the totals remain. */
    void assertExpiresCompletely() {
        assertThat(drain()).isEmpty();
        for (int alarms = 0; queue.nextAlarm() != Alarms.NEVER; alarms++) {
            assertThat(alarms).isLessThan(1_000);
            queue.redis.nowIs(queue.nextAlarm());
            assertThat(drain()).isEmpty();
        }

        assertThat(queue.redis.state().size(0)).isEqualTo(1);
    }
}
