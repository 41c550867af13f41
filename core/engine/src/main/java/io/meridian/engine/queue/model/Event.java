// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.model;

import java.util.Optional;

/**
 * One entry of the event log.
 *
 * @param previous the number of the message's previous event
 * @param nextDeliveryMillis set for CREATED and RETRY
 * @param response an excerpt for ERROR, and the status for DELIVERED
 */
public record Event(
        long message,
        long previous,
        long millis,
        State state,
        long nextDeliveryMillis,
        Optional<DestinationResponse> response) {
    /** The names are those of QStash. */
    public enum State {
        CREATED,
        ACTIVE,
        DELIVERED,
        ERROR,
        RETRY,
        FAILED,
        CANCEL_REQUESTED,
        CANCELED
    }
}
