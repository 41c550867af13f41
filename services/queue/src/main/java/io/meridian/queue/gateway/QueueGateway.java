// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.gateway;

import io.meridian.engine.CommandException;
import io.meridian.engine.budget.Use;
import io.meridian.http.ErrorFormat;
import io.meridian.http.HttpException;
import io.meridian.http.Request;
import io.meridian.http.Response;
import io.meridian.http.Route;
import io.meridian.http.Routes;
import io.meridian.queue.api.QueueEndpoint;
import io.meridian.queue.api.QueueEndpoint.Right;
import io.meridian.queue.common.QueuePolicies;
import io.meridian.queue.common.QueuePolicy;
import io.meridian.queue.common.QueueToken;
import io.meridian.queue.common.UserIds;
import io.meridian.router.Router;
import io.meridian.router.budget.SharedBudget;
import io.meridian.router.service.Caller;
import io.meridian.router.service.RequestSession;
import io.meridian.time.NodeClock;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadFactory;
import java.util.function.BiFunction;

/**
 * Serves the queue's endpoints for the REST frontend. The frontend first asks for a request's {@link #callerOf caller},
 * authenticates it and reads the body; the endpoint then runs on a virtual thread. Thread-safe; no method blocks.
 */
public final class QueueGateway {
    /** Messages forward headers of any name. The wildcard does not cover Authorization. */
    private static final Response PREFLIGHT = Response.empty(HttpResponseStatus.OK)
            .withHeader("access-control-allow-methods", "GET, HEAD, POST, PUT, PATCH, DELETE, OPTIONS")
            .withHeader("access-control-allow-headers", "authorization, content-type, *");

    private static final Set<String> SLASHED_WRITES = Set.of("/v2/queues/", "/v2/batch/");

    private static final int QUOTED_PATH_CHARS_MAX = 40;

    private final NodeClock clock;
    private final Backend backend;
    private final IdentityHashMap<Route, QueueEndpoint> endpoints = new IdentityHashMap<>();
    private final Routes routes;
    private final Routes webhookRoutes;
    private final QueueRights rights;
    private final Webhooks webhooks;
    private final HandlerBudget budget;
    private final QueueAudit audit;
    private final ThreadFactory threads =
            Thread.ofVirtual().name("queue-request").factory();

    /**
     * What the gateway needs of its node.
     *
     * @param destinations see {@link io.meridian.queue.api.QueueCall#refusalOf}
     * @param resultBytesMax the budget for the encoded results that handlers hold
     */
    public record Backend(
            Router router,
            QueuePolicies policies,
            UserIds userIds,
            BiFunction<QueuePolicy, String, Optional<String>> destinations,
            long resultBytesMax) {}

    public QueueGateway(List<QueueEndpoint> served, Backend backend, NodeClock clock) {
        this.clock = clock;
        this.backend = backend;
        List<Route> all = served.stream().map(this::register).toList();
        this.routes = Routes.of(all.toArray(Route[]::new));
        this.webhookRoutes = Routes.of(all.stream()
                .filter(route -> endpointOf(route).right() == Right.WEBHOOK)
                .toArray(Route[]::new));
        this.rights = new QueueRights(backend.router().commands());
        this.webhooks = new Webhooks(backend.userIds(), backend.router().credentials(), clock);
        this.budget =
                new HandlerBudget(new SharedBudget(backend.router().budget(), Use.REPLIES, backend.resultBytesMax()));
        this.audit = new QueueAudit(backend.router().counters().audit());
    }

    /** The route serves only for matching, so its own handler is never called. */
    private Route register(QueueEndpoint endpoint) {
        Set<HttpMethod> methods = endpoint.methods().equals(Set.of(HttpMethod.GET)) ? Route.GET : endpoint.methods();
        Route route = Route.anonymous(methods, endpoint.pattern(), QueueGateway::handleAnonymous);
        endpoints.put(route, endpoint);
        return route;
    }

    private QueueEndpoint endpointOf(Route route) {
        return Objects.requireNonNull(endpoints.get(route));
    }

    /** Whether a raw path belongs to the queue. That includes a doubled first slash, so that the error can name it. */
    public static boolean serves(String path) {
        int start = path.startsWith("//") ? 1 : 0;
        return path.startsWith("/v2/", start) || path.startsWith("/v1/", start);
    }

    /** Reads a request's head. Throws CommandException if this node cannot decide yet. */
    public Caller callerOf(Request head) {
        boolean isOptions = head.method().equals(HttpMethod.OPTIONS);
        if (isOptions && head.headers().contains(HttpHeaderNames.ACCESS_CONTROL_REQUEST_METHOD)) {
            return new Caller.Anonymous();
        }
        Routes.Match webhook = webhookRoutes.find(head.method(), head.rawPath());
        if (webhook != null) {
            return webhooks.callerOf(
                    head, Objects.requireNonNull(webhook.rawParameters().get(Webhooks.DATABASE_PARAMETER)));
        }
        if (isOptions) {
            return new Caller.Anonymous();
        }
        String token = RequestToken.of(head);
        return QueueToken.parse(token)
                .map(named -> new Caller.Token(
                        named.password(),
                        database -> backend.userIds().of(database).equals(named.userId())))
                .orElseGet(() -> new Caller.Token(token, _ -> true));
    }

    /** Answers a CORS preflight, or a webhook whose database is unknown or refuses the client. */
    public static CompletionStage<Response> handleAnonymous(Request request) {
        if (request.method().equals(HttpMethod.OPTIONS) && request.headers().contains(HttpHeaderNames.ORIGIN)) {
            return PREFLIGHT.now();
        }
        throw Webhooks.notFound();
    }

    /** Starts the endpoint of an authenticated request. */
    public CompletionStage<Response> handle(Request received, RequestSession session) {
        Routes.Match match = requireRoute(received);
        QueueEndpoint endpoint = endpointOf(match.route());
        Request request = RequestToken.without(received, match.rawParameters(), !session.isGuest());
        if (session.isGuest() != (endpoint.right() == Right.WEBHOOK)) {
            // The console port has no webhooks, and a guest has nothing else.
            throw Webhooks.notFound();
        }
        if (!rights.allows(session.access(), endpoint.right())) {
            audit.denied(request, session, endpoint.pattern());
            throw new HttpException(HttpResponseStatus.FORBIDDEN, QueueRights.denial(endpoint.right()));
        }
        HandlerBudget.Permit permit = budget.acquire(session.access().databaseId());
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return run(endpoint, request, session, permit);
                    } finally {
                        permit.release();
                    }
                },
                task -> threads.newThread(task).start());
    }

    private Routes.Match requireRoute(Request request) {
        String path = request.rawPath();
        // Elsewhere a final slash may stand for an empty id, and the route without it would change everything.
        boolean ignoresSlash =
                path.endsWith("/") && (Route.GET.contains(request.method()) || SLASHED_WRITES.contains(path));
        try {
            return routes.require(request.method(), ignoresSlash ? path.substring(0, path.length() - 1) : path);
        } catch (HttpException missed) {
            if (!missed.status().equals(HttpResponseStatus.NOT_FOUND)) {
                throw missed;
            }
            String quoted =
                    path.length() > QUOTED_PATH_CHARS_MAX ? path.substring(0, QUOTED_PATH_CHARS_MAX) + "..." : path;
            String hint = path.startsWith("//") ? "; remove the slash at the end of QSTASH_URL" : "";
            throw new HttpException(missed.status(), "not found: the queue has no route " + quoted + hint);
        }
    }

    private Response run(QueueEndpoint endpoint, Request request, RequestSession session, HandlerBudget.Permit permit) {
        SessionCall call = new SessionCall(request, session, permit, backend, rights, clock);
        Response response;
        try {
            response = endpoint.handler().handle(call);
        } catch (CommandException failed) {
            response = ErrorFormat.JSON.render(call.toHttp(failed.reply()));
        } catch (RuntimeException failed) {
            response = ErrorFormat.JSON.render(failed);
        }
        if (!session.isGuest()) {
            audit.answered(request, session, response.status());
        } else if (response.status().equals(HttpResponseStatus.NOT_FOUND)) {
            throw Webhooks.notFound();
        } else if (response.status().code() < HttpResponseStatus.BAD_REQUEST.code()) {
            webhooks.found(request);
        }
        return response;
    }
}
