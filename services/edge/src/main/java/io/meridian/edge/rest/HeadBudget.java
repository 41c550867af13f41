// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.rest;

import io.meridian.edge.common.ByteBudget;
import io.netty.handler.codec.http.HttpRequest;
import java.util.Map;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the requests in progress, and the memory of their heads. A node keeps almost nothing of a request without a
 * valid token, but an edge cannot tell which those are. Thread-safe.
 *
 * <p>Limit (edge-http): Requests in progress, and so tunnels in use | One per HTTP/1.1 connection;
 * {@code limits.connections} for all HTTP/2 streams | 429
 */
final class HeadBudget {
    /** Ordinary heads need no budget, so that they cannot be crowded out. */
    private static final int FREE_BYTES = 8 * 1024;

    /**
     * Limit (edge-http): Request heads above {FREE_BYTES}; each header counts {HEADER_BYTES} more | {BYTES_MAX} in
     * total | 429
     */
    private static final long BYTES_MAX = 16 << 20;

    /** The heap overhead of one header. */
    private static final int HEADER_BYTES = 128;

    private final ByteBudget bytes = new ByteBudget(BYTES_MAX);
    private final Semaphore streams;

    /** @param streamsMax the HTTP/2 requests of all connections; the connection limit bounds those of HTTP/1.1 */
    HeadBudget(int streamsMax) {
        this.streams = new Semaphore(streamsMax);
    }

    /** Admits a request. Returns the action that must run once when it has ended, or null if there is no room. */
    @Nullable
    Runnable tryAdmit(HttpRequest head, boolean isStream) {
        int permits = isStream ? 1 : 0;
        long charge = chargeOf(head);
        if (!streams.tryAcquire(permits)) {
            return null;
        }
        if (charge > 0 && !bytes.tryAcquire(charge)) {
            streams.release(permits);
            return null;
        }
        return () -> {
            streams.release(permits);
            bytes.release(charge);
        };
    }

    private static long chargeOf(HttpRequest head) {
        // The target is kept whole, and as path and query.
        long size = 2L * head.uri().length();
        for (Map.Entry<String, String> header : head.headers()) {
            size += HEADER_BYTES + header.getKey().length() + header.getValue().length();
        }
        return size <= FREE_BYTES ? 0 : size;
    }
}
