// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest;

import io.meridian.http.ErrorFormat;
import io.meridian.http.Handler;
import io.meridian.http.Request;
import io.meridian.http.Response;
import io.meridian.router.service.Caller;
import io.meridian.router.service.RequestSession;
import io.netty.handler.codec.http.HttpRequest;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Function;

/**
 * Another module's API on the REST port, whose handlers run internal commands in the client's session. All functions
 * are called on an event loop, and may throw an HttpException.
 *
 * @param selector whether a request belongs to the service, given its raw path. It sees every request of the port
 * @param callers reads a request's head; throws CommandException if this node cannot decide yet
 * @param handler like a {@link Handler}, for a caller that has a session; its response must not be a stream
 * @param anonymous answers a {@link Caller.Anonymous}, of whose request as little is kept as for an anonymous route
 * @param errors for the requests that the port itself refuses; if empty, they get the errors of commands
 */
public record RestService(
        BiPredicate<String, HttpRequest> selector,
        Function<Request, Caller> callers,
        BiFunction<Request, RequestSession, CompletionStage<Response>> handler,
        Handler anonymous,
        Optional<ErrorFormat> errors) {
    ErrorFormat errorFormat() {
        return errors.orElse(ErrorFormat.JSON);
    }
}
