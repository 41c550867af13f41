// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest;

import io.meridian.http.Handler;
import io.meridian.http.Request;
import io.meridian.http.Response;
import io.meridian.router.service.Caller;
import io.meridian.router.service.RequestSession;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Another module's API on the REST port, whose handlers run internal commands in the client's session. All functions
 * are called on an event loop, and may throw an HttpException.
 *
 * @param paths whether a raw path belongs to the service, whatever the method
 * @param callers reads a request's head; throws CommandException if this node cannot decide yet
 * @param handler like a {@link Handler}, for a caller that has a session; its response must not be a stream
 * @param anonymous answers a {@link Caller.Anonymous}, of whose request as little is kept as for an anonymous route
 */
public record RestService(
        Predicate<String> paths,
        Function<Request, Caller> callers,
        BiFunction<Request, RequestSession, CompletionStage<Response>> handler,
        Handler anonymous) {
    /** A service without paths. */
    public static final RestService NONE =
            new RestService(_ -> false, _ -> new Caller.Anonymous(), (_, _) -> notFound(), _ -> notFound());

    private static CompletionStage<Response> notFound() {
        return Response.empty(HttpResponseStatus.NOT_FOUND).now();
    }
}
