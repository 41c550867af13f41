// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.workflow.model;

import io.meridian.engine.queue.model.Publication;

/**
 * A step that the SDK submits for a run.
 *
 * @param runCreatedMillis tells runs with one id apart; 0 if the SDK does not send it
 * @param publication for an entry its body and due time; for a call the request; for a wait the timeout as its delay
 * @param eventId the event to wait for, or that of the webhook that a result creates
 */
public record Submission(
        String runId,
        long runCreatedMillis,
        Kind kind,
        Step step,
        Publication publication,
        String eventId,
        OptionChanges changes) {
    /** The first two are entries. The others are tasks, whose results become entries later. */
    public enum Kind {
        RESULT,
        PLAN,
        CALL,
        WAIT,
        INVOKE
    }
}
