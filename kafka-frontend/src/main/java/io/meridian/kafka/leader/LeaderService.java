// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.leader;

import io.meridian.engine.Bytes;
import java.util.concurrent.CompletableFuture;

/** State that the leader of a database's main group keeps in its memory, and that any node can call. */
@FunctionalInterface
public interface LeaderService {
    /**
     * Starts a request without blocking. The result must complete, also when the leadership ends.
     *
     * <p>It may fail with one of Kafka's exceptions. NOT_COORDINATOR promises that the request has had no effect, and
     * COORDINATOR_NOT_AVAILABLE means that its outcome is unknown.
     */
    CompletableFuture<Bytes> serve(Leadership leadership, Bytes request);
}
