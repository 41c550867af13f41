// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.workflow.model;

import io.meridian.engine.queue.model.DestinationResponse;
import java.util.List;

/** A delivery to a failed run's failure callback. */
public record FailureCallback(
        String messageId, String url, State state, DestinationResponse response, List<FailedAttempt> errors) {
    /** The names are those of QStash, without their prefix. */
    public enum State {
        INPROGRESS,
        SUCCESS,
        FAIL,
        CANCELED
    }
}
