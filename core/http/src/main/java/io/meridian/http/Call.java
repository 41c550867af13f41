// SPDX-License-Identifier: Apache-2.0
package io.meridian.http;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** A request that its route has accepted, with the handler that will answer it. */
public record Call(Route route, Handler handler, Request head) {
    /**
     * Authenticates a request whose head has arrived.
     *
     * @throws HttpException if the route rejects it
     */
    public static Call accept(Route route, Request head) {
        return new Call(route, route.authenticator().authenticate(head), head);
    }

    /** Runs the handler. The future never fails: an exception becomes an error response. */
    public CompletableFuture<Response> run(byte[] body, ErrorFormat errors) {
        return CompletableFuture.completedFuture(head.withBody(body))
                .thenCompose(handler::handle)
                .thenApply(Objects::requireNonNull)
                .exceptionally(errors::render);
    }
}
