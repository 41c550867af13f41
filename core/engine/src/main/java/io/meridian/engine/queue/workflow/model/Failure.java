// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.workflow.model;

import io.meridian.engine.queue.model.DestinationResponse;
import io.meridian.engine.queue.model.Message;
import java.util.Optional;

/**
 * Why a run failed, and the state of its dead letter and failure callback.
 *
 * @param source the message whose attempts failed, without its body
 * @param isDeadLetter whether the run is still in the dead-letter queue
 * @param callback the latest delivery to the failure callback
 */
public record Failure(
        long run,
        long millis,
        Message source,
        int retried,
        DestinationResponse response,
        boolean isDeadLetter,
        Optional<FailureCallback> callback) {
    /** Runs and messages share one sequence of numbers, so no dead letter of a message has this id. */
    public String deadLetterId() {
        return millis + "-" + run;
    }

    public boolean isCallbackInProgress() {
        return callback.filter(sent -> sent.state() == FailureCallback.State.INPROGRESS)
                .isPresent();
    }

    public Failure with(Optional<FailureCallback> other) {
        return new Failure(run, millis, source, retried, response, isDeadLetter, other);
    }

    public Failure withoutDeadLetter() {
        return new Failure(run, millis, source, retried, response, false, callback);
    }
}
