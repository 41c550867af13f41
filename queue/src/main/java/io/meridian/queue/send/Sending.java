// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.send;

import io.meridian.engine.queue.model.Attempt;
import java.util.concurrent.CompletableFuture;

/** A delivery that has been handed to the {@link Sender}. */
public interface Sending {
    /** Always completes normally, usually on an event loop: callbacks must not block. */
    CompletableFuture<Attempt> attempt();

    /** Ends the attempt as returned, unless the response's status has arrived already and decides it. Idempotent. */
    void abort();
}
