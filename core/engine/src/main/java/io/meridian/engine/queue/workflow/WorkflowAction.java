// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.workflow;

import io.meridian.engine.queue.QueueState;
import io.meridian.engine.queue.model.Receipt;
import io.meridian.engine.queue.workflow.model.Start;
import io.meridian.engine.queue.workflow.model.Submission;
import java.util.Optional;

/** A published message that belongs to a workflow: a start, a step, or both for an invocation. */
public record WorkflowAction(Optional<Start> start, Optional<Submission> step) {
    public static WorkflowAction of(Start start) {
        return new WorkflowAction(Optional.of(start), Optional.empty());
    }

    public static WorkflowAction of(Submission step) {
        return new WorkflowAction(Optional.empty(), Optional.of(step));
    }

    /** Checks the memory itself, since a full database still accepts steps. */
    public Receipt apply(QueueState queue) {
        if (step.isEmpty()) {
            return new Starts(queue).trigger(start.orElseThrow());
        }
        Receipt receipt = new Submissions(queue).submit(step.get(), start);
        if (!receipt.isDuplicate()) {
            new Runs(queue).latest(step.get().runId()).ifPresent(run -> new Entries(queue).reserveMessage(run, 0));
        }
        return receipt;
    }
}
