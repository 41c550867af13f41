// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.workflow.model;

import io.meridian.engine.Bytes;
import io.meridian.engine.queue.model.DestinationResponse;
import io.meridian.engine.queue.model.Message;
import io.meridian.engine.queue.model.MessageSpec;
import java.util.Optional;

/**
 * A step that the server performs for a run. It has exactly one of the three optional parts.
 *
 * @param messageId of the call, or of the child's first delivery
 * @param call the request, with an excerpt of its body
 */
public record Task(
        long run,
        Step step,
        long createdMillis,
        String messageId,
        Optional<MessageSpec> call,
        Optional<Wait> waiting,
        Optional<Child> child) {
    /** The event that a step waits for. */
    public record Wait(String eventId, long deadlineMillis) {}

    /** The run that a step has invoked. */
    public record Child(long number, String id, String url, long createdMillis) {}

    public static Task ofCall(Run run, Step step, Message call) {
        Bytes body = call.spec().body();
        MessageSpec excerpt = MessageSpec.of(
                        call.spec().target(), body.slice(0, Math.min(body.length(), DestinationResponse.EXCERPT_BYTES)))
                .withRedacted(call.spec().redacted());
        return new Task(
                run.number(),
                step,
                call.createdMillis(),
                call.id(),
                Optional.of(excerpt),
                Optional.empty(),
                Optional.empty());
    }

    public static Task ofWait(Run run, Step step, long nowMillis, Wait wait) {
        return new Task(run.number(), step, nowMillis, "", Optional.empty(), Optional.of(wait), Optional.empty());
    }

    public static Task ofChild(Run run, Step step, Run invoked) {
        Child child = new Child(invoked.number(), invoked.id(), invoked.url(), invoked.createdMillis());
        return new Task(
                run.number(),
                step,
                invoked.createdMillis(),
                invoked.firstMessageId(),
                Optional.empty(),
                Optional.empty(),
                Optional.of(child));
    }

    public Task takenOverBy(Run other) {
        return new Task(other.number(), step, createdMillis, messageId, call, waiting, child);
    }
}
