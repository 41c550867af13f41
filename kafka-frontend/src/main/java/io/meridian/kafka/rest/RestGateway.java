// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.rest;

import io.meridian.engine.budget.Use;
import io.meridian.http.ErrorFormat;
import io.meridian.http.HttpException;
import io.meridian.http.Request;
import io.meridian.http.Response;
import io.meridian.http.Route;
import io.meridian.http.Routes;
import io.meridian.kafka.api.KafkaErrors;
import io.meridian.kafka.api.KafkaNode;
import io.meridian.kafka.instance.InstanceService;
import io.meridian.kafka.produce.RecordProducer;
import io.meridian.router.budget.PerDatabaseLimit;
import io.meridian.router.budget.SharedBudget;
import io.meridian.router.service.Caller;
import io.meridian.router.service.RequestSession;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.IdentityHashMap;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.function.Function;

/**
 * Serves the API for the REST frontend. The frontend asks for a request's {@link #callerOf caller}, checks its origin
 * and reads the body; the endpoint then runs on a virtual thread. Thread-safe; no method blocks.
 */
public final class RestGateway {
    /** Upstash's errors repeat their status. */
    public static final ErrorFormat ERRORS = RestJson::error;

    /**
     * Limit (topics-rest): Requests in progress, including those that wait for records | {DATABASE_REQUESTS_MAX} per
     * database; {NODE_REQUESTS_MAX} per node | 429
     */
    private static final int DATABASE_REQUESTS_MAX = 1_024;

    private static final int NODE_REQUESTS_MAX = 16_384;

    /** A webhook stores headers of any name. The wildcard does not cover requests with credentials. */
    private static final Response PREFLIGHT = Response.empty(HttpResponseStatus.OK)
            .withHeader("access-control-allow-methods", "GET, POST, DELETE, OPTIONS")
            .withHeader(
                    "access-control-allow-headers",
                    "authorization, content-type, upstash-encoding, kafka-enable-auto-commit,"
                            + " kafka-auto-commit-interval, kafka-auto-offset-reset, kafka-session-timeout-ms,"
                            + " kafka-repeat-uncommitted, *");

    private final KafkaNode node;
    private final SharedBudget responseMemory;
    private final Routes routes;
    private final IdentityHashMap<Route, Function<RestCall, Response>> endpoints = new IdentityHashMap<>();
    private final PerDatabaseLimit requests = new PerDatabaseLimit(DATABASE_REQUESTS_MAX, NODE_REQUESTS_MAX);
    private final Set<RestCall> calls = ConcurrentHashMap.newKeySet();
    private final ThreadFactory threads = Thread.ofVirtual().name("kafka-rest").factory();
    private volatile boolean hasEndedWaits;

    /** @param responseBytesMax the budget for the records from which responses are being built */
    public RestGateway(KafkaNode node, RecordProducer producer, InstanceService instances, long responseBytesMax) {
        this.node = node;
        this.responseMemory = new SharedBudget(node.router().budget(), Use.REPLIES, responseBytesMax);
        this.routes = Routes.of(RestEndpoint.all(producer, instances).stream()
                .map(this::register)
                .toArray(Route[]::new));
    }

    /** The route serves only for matching, so its own handler is never called. */
    private Route register(RestEndpoint endpoint) {
        Route route = Route.anonymous(endpoint.methods(), endpoint.pattern(), RestGateway::handleAnonymous);
        endpoints.put(route, endpoint.handler());
        return route;
    }

    /** Whether a request is for this API: it has one of its paths, and a user and password or is a CORS preflight. */
    public static boolean serves(String path, HttpRequest request) {
        return RestLogin.selects(path, request);
    }

    /** Reads a request's head. Throws CommandException if this node cannot decide yet. */
    public Caller callerOf(Request head) {
        if (RestLogin.isPreflight(head.method(), head.headers())) {
            return new Caller.Anonymous();
        }
        return new Caller.Login(RestLogin.of(head)
                .flatMap(login -> node.router().credentials().sasl().open(login.user(), login.password())));
    }

    /** Answers a CORS preflight. */
    public static CompletionStage<Response> handleAnonymous(Request preflight) {
        return PREFLIGHT.now();
    }

    private Routes.Match routeOf(Request request) {
        try {
            return routes.require(request.method(), request.rawPath());
        } catch (HttpException unmatched) {
            throw unmatched.status().equals(HttpResponseStatus.NOT_FOUND)
                    ? new HttpException(
                            HttpResponseStatus.NOT_FOUND,
                            "not found; a consumer's path is /consume/GROUP/INSTANCE. See docs/guides/kafka.md")
                    : unmatched;
        }
    }

    /** Starts the endpoint of an authenticated request. */
    public CompletionStage<Response> handle(Request received, RequestSession session) {
        Routes.Match match = routeOf(received);
        Function<RestCall, Response> endpoint = Objects.requireNonNull(endpoints.get(match.route()));
        Request request = new Request(
                        received.method(),
                        received.rawPath(),
                        received.rawQuery(),
                        received.headers(),
                        match.rawParameters(),
                        received.peer())
                .withBody(received.body());
        RestCall call = new RestCall(node, request, session, responseMemory);
        if (!requests.tryAcquire(call.database(), 1)) {
            throw new HttpException(
                    HttpResponseStatus.TOO_MANY_REQUESTS,
                    "too many concurrent requests for topics; nothing was applied");
        }
        calls.add(call);
        if (hasEndedWaits) {
            call.endWaits();
        }
        var _ = session.delivery().thenRun(call::endWaits);
        return CompletableFuture.supplyAsync(
                () -> run(endpoint, call), task -> threads.newThread(task).start());
    }

    private Response run(Function<RestCall, Response> endpoint, RestCall call) {
        try {
            return endpoint.apply(call);
        } catch (RuntimeException failed) {
            return ERRORS.render(KafkaErrors.isExpected(failed) ? RestFailures.of(KafkaErrors.of(failed)) : failed);
        } finally {
            call.holdMemory(0);
            calls.remove(call);
            requests.release(call.database(), 1);
        }
    }

    /** Answers the requests that wait for records, because the node is stopping. */
    public void endWaits() {
        hasEndedWaits = true;
        calls.forEach(RestCall::endWaits);
    }
}
