// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.queue.check;

import io.meridian.chaos.history.Outcome;

/**
 * A client's attempt to publish one message.
 *
 * @param messageId empty unless the response had one
 * @param error the reason for any outcome but a success
 */
public record Publish(
        String label,
        long callMillis,
        long returnMillis,
        long delayMillis,
        Outcome outcome,
        String messageId,
        String error) {
    boolean isAccepted() {
        return outcome == Outcome.OK;
    }

    Publish with(Outcome other, String reason) {
        return new Publish(label, callMillis, returnMillis, delayMillis, other, messageId, reason);
    }
}
