// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.common;

import io.meridian.http.Response;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.function.BooleanSupplier;

/** Answers {@code /livez} and {@code /readyz}, on the admin port and on the REST port. Safe for any thread. */
public final class EdgeHealth {
    private final BooleanSupplier hadOrigin;
    private volatile boolean isStopping;

    public EdgeHealth(BooleanSupplier hadOrigin) {
        this.hadOrigin = hadOrigin;
    }

    public Response liveness() {
        return Response.text(HttpResponseStatus.OK, "ok\n");
    }

    /** An edge stays ready during an outage, or its load balancer would keep clients from the stale entries. */
    public Response readiness() {
        if (isStopping) {
            return Response.text(HttpResponseStatus.SERVICE_UNAVAILABLE, "the edge is stopping\n");
        }
        return hadOrigin.getAsBoolean()
                ? liveness()
                : Response.text(HttpResponseStatus.SERVICE_UNAVAILABLE, "no origin has been usable yet\n");
    }

    /** Makes the readiness probe fail. */
    public void markStopping() {
        isStopping = true;
    }
}
