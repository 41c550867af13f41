// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.send;

import io.meridian.engine.queue.model.Attempt;
import java.util.concurrent.CompletableFuture;

/** A delivery that has been handed to the {@link Sender}. */
public interface PendingAttempt {
    /** Always completes normally, usually on an event loop: callbacks must not block. */
    CompletableFuture<Attempt> attempt();

    /** Completes if the sender drops the request's body while it still waits for the response. */
    CompletableFuture<?> bodyDropped();

    /** Frees the response's memory in the sender's budget. Call it once the completed attempt is no longer needed. */
    void release();

    /** Ends the attempt as returned, or as failed if the response's status has arrived already. Idempotent. */
    void abort();

    /** Ends the attempt with this error, unless the whole request has been written. */
    void failUnlessWritten(String error);
}
