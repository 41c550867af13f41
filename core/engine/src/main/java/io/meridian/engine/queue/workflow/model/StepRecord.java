// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.workflow.model;

import java.util.List;
import java.util.Optional;

/**
 * What is known about one step id. The id after the last step collects the errors of the function's final part.
 *
 * @param plan the index of its plan's entry; 0 for none
 * @param result the index of its result's entry; 0 for none
 * @param webhook the event id of the webhook that it has created
 */
public record StepRecord(
        int id, int plan, int result, String webhook, Optional<Task> task, List<FailedAttempt> errors) {
    public static StepRecord empty(int id) {
        return new StepRecord(id, 0, 0, "", Optional.empty(), List.of());
    }

    /** The task that is still to produce the result. A failed run's tasks do not count for the run that resumes it. */
    public Optional<Task> pendingTaskOf(Run run) {
        return task.filter(pending -> result == 0 && pending.run() == run.number());
    }

    public StepRecord withEntry(Entry entry) {
        return entry.isPlan()
                ? new StepRecord(id, entry.index(), result, webhook, task, errors)
                : new StepRecord(id, plan, entry.index(), webhook, task, errors);
    }

    public StepRecord withWebhook(String eventId) {
        return new StepRecord(id, plan, result, eventId, task, errors);
    }

    public StepRecord with(Task other) {
        return new StepRecord(id, plan, result, webhook, Optional.of(other), errors);
    }

    public StepRecord plus(FailedAttempt error) {
        return new StepRecord(id, plan, result, webhook, task, error.after(errors));
    }
}
