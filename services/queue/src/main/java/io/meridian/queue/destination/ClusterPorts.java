// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.destination;

import java.net.InetAddress;
import java.util.concurrent.CompletableFuture;

/** The sockets on which the cluster's own nodes listen. No rule opens them to deliveries. */
@FunctionalInterface
public interface ClusterPorts {
    ClusterPorts NONE = (_, _) -> false;
    CompletableFuture<?> CURRENT = CompletableFuture.completedFuture(null);

    /** Runs on an event loop for every request, so it must not block. */
    boolean contains(InetAddress address, int port);

    /** Completes normally when {@link #contains} knows the nodes' present addresses, as far as a port needs them. */
    default CompletableFuture<?> whenCurrent(int port) {
        return CURRENT;
    }
}
