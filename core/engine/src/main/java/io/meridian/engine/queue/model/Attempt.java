// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.model;

/**
 * The result of a claim, as its dispatcher has judged it.
 *
 * @param retryDelayMillis how long the message waits if it is retried, or was not sent
 */
public record Attempt(Claim claim, Outcome outcome, long retryDelayMillis, DestinationResponse response) {
    /** What becomes of the message. */
    public enum Outcome {
        DELIVERED,
        /** It is retried if it has retries left. */
        RETRYABLE,
        /** It fails, whatever retries it has left. */
        FATAL,
        /** The dispatcher did not start the request, or aborted it. That uses no retry. */
        RETURNED
    }

    public static Attempt returned(Claim claim, long delayMillis) {
        return new Attempt(claim, Outcome.RETURNED, delayMillis, DestinationResponse.NONE);
    }
}
