// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.destination;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The ports on which the nodes of one process listen. Thread-safe. */
public final class ProcessPorts {
    // Counted, because nodes may listen on one port at different addresses.
    private final Map<Integer, Integer> listeners = new ConcurrentHashMap<>();

    /** Adds a port until the result is closed. */
    public AutoCloseable add(int port) {
        listeners.merge(port, 1, Integer::sum);
        return () -> listeners.computeIfPresent(port, (_, count) -> count == 1 ? null : count - 1);
    }

    boolean contains(int port) {
        return listeners.containsKey(port);
    }
}
