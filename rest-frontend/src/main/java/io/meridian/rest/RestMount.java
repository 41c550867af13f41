// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest;

import io.meridian.http.Takeover;
import io.netty.util.concurrent.EventExecutor;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Serves the REST API below a path of another port, with the limits and budgets of the REST port. That port's event
 * loop then has sessions, so it must run for as long as the router does. Thread-safe.
 */
public final class RestMount {
    private final RestServer server;
    private final Set<EventExecutor> loops = ConcurrentHashMap.newKeySet();
    private volatile boolean isStopping;

    public RestMount(RestServer server) {
        this.server = server;
    }

    /**
     * Serves one request.
     *
     * @param path what the request's path would be on the REST port, still percent-encoded
     */
    public Takeover serve(Admission admission, String path) {
        return loan -> {
            loops.add(loan.input().executor());
            new MountedRequest(server, admission, loan, () -> isStopping).start(path);
        };
    }

    /** Ends all event streams, and soon any later ones and all blocked commands, because the node is stopping. */
    public void endEventStreams() {
        isStopping = true;
        loops.forEach(loop -> server.eventStreams(loop).endAll());
    }
}
