// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.workflow.model;

import io.meridian.engine.queue.model.Answer;
import io.meridian.engine.queue.model.Message;
import java.util.List;
import java.util.Optional;

/**
 * Why a run has failed, and what has become of that.
 *
 * @param source the message whose attempts failed, without its body
 * @param isDeadLetter whether the run is still in the dead-letter queue
 * @param notice the latest delivery to the failure callback
 */
public record Failure(
        long run,
        long millis,
        Message source,
        int retried,
        Answer answer,
        boolean isDeadLetter,
        Optional<Notice> notice) {
    /** A delivery to the failure callback. */
    public record Notice(String messageId, String url, State state, Answer answer, List<FailedAttempt> errors) {}

    /** The names are those of QStash, without their prefix. */
    public enum State {
        INPROGRESS,
        SUCCESS,
        FAIL,
        CANCELED
    }

    /** Runs and messages share one sequence of numbers, so no dead letter of a message has this id. */
    public String deadLetterId() {
        return millis + "-" + run;
    }

    public boolean isNotifying() {
        return notice.filter(sent -> sent.state == State.INPROGRESS).isPresent();
    }

    public Failure with(Optional<Notice> other) {
        return new Failure(run, millis, source, retried, answer, isDeadLetter, other);
    }

    public Failure withoutDeadLetter() {
        return new Failure(run, millis, source, retried, answer, false, notice);
    }
}
