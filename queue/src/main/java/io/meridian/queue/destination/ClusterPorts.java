// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.destination;

import java.net.InetAddress;

/** The sockets on which the cluster's own nodes listen. No rule opens them to deliveries. */
@FunctionalInterface
public interface ClusterPorts {
    ClusterPorts NONE = (_, _) -> false;

    /** Runs on an event loop for every request, so it must not block. */
    boolean contains(InetAddress address, int port);
}
