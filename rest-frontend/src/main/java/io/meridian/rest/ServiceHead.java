// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest;

import io.meridian.engine.CommandException;
import io.meridian.engine.DatabaseMap;
import io.meridian.http.Call;
import io.meridian.http.Request;
import io.meridian.http.RequestTarget;
import io.meridian.http.Response;
import io.meridian.http.Route;
import io.meridian.rest.message.RestErrors;
import io.meridian.rest.message.RestException;
import io.meridian.rest.message.RestLimits;
import io.meridian.rest.message.RestRequest;
import io.meridian.router.common.Access;
import io.meridian.router.common.ClientOrigin;
import io.meridian.router.common.RouterErrors;
import io.meridian.router.service.Caller;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.HttpConversionUtil.ExtensionHeaderNames;
import java.util.Map;
import java.util.Optional;

/**
 * The head of a request to a {@link RestService}, once its caller is known.
 *
 * @param request has an access unless the caller is anonymous
 * @param budgetKey the database in whose name the body takes budget
 */
record ServiceHead(RestRequest request, int bodyBytesMax, int budgetKey) {
    /** The bodies of all guests share one queue of the request budget, so that they cannot stall any database's own. */
    private static final int GUESTS = DatabaseMap.IDS_MAX;

    /** The service does its own routing, so this route only stands for it in a {@link Call}. */
    private static final Route ROUTE = Route.anonymous(
            Route.ANY,
            "/{path...}",
            _ -> Response.empty(HttpResponseStatus.NOT_FOUND).now());

    /** Authenticates a request. Throws CommandException if this node cannot decide yet. */
    static ServiceHead of(
            RestService service,
            HttpRequest request,
            ClientOrigin origin,
            RestConnection connection,
            AccessLookup tokens)
            throws RestException {
        if (!connection.wire().isPipelined()) {
            // The HTTP/2 codec has added these, and a service may pass headers on.
            for (ExtensionHeaderNames added : ExtensionHeaderNames.values()) {
                request.headers().remove(added.text());
            }
        }
        Request head = new Request(
                request.method(),
                RequestTarget.path(request.uri()),
                RequestTarget.query(request.uri()),
                request.headers(),
                Map.of(),
                connection.origins().peer(origin, request.headers()));
        RestLimits limits = connection.limits();
        // A body becomes one command, but JSON may take more space than the command.
        int bytesMax = (int) Math.min(limits.bodyBytesMax(), 2L * limits.requestBytesMax());
        Admission admission = connection.admission();
        if (admission != null) {
            Access access = admission.access();
            return new ServiceHead(routed(request, head, access, origin, service), bytesMax, access.databaseId());
        }
        return switch (service.callers().apply(head)) {
            case Caller.Token token -> {
                Access access = open(token, origin, connection, tokens);
                yield new ServiceHead(routed(request, head, access, origin, service), bytesMax, access.databaseId());
            }
            case Caller.Login login -> {
                Access access = open(login, origin, connection);
                yield new ServiceHead(routed(request, head, access, origin, service), bytesMax, access.databaseId());
            }
            case Caller.Guest guest -> {
                Access access = guest.access();
                // A guest has no credential that it could sign with.
                ClientOrigin from = origin.withUnsigned(false);
                yield from.refusal(access.database(), access.definition().access())
                                .isPresent()
                        ? anonymous(request, head, service)
                        : new ServiceHead(
                                routed(request, head.withPrincipal(Optional.of(guest)), access, from, service),
                                Math.min(bytesMax, guest.bodyBytesMax()),
                                GUESTS);
            }
            case Caller.Anonymous _ -> anonymous(request, head, service);
        };
    }

    private static Access open(Caller.Token token, ClientOrigin origin, RestConnection connection, AccessLookup tokens)
            throws RestException {
        Access access;
        try {
            access = tokens.access(token.secret()).orElseThrow(() -> RequestSettings.unauthorized(origin, connection));
            RequestSettings.checkOrigin(access, origin, connection);
        } catch (RestException refused) {
            throw reworded(refused, RestErrors.QUEUE_UNAUTHORIZED);
        }
        if (!token.isMeant().test(access.definition())) {
            throw new RestException(HttpResponseStatus.UNAUTHORIZED, RestErrors.WRONG_USER_ID);
        }
        return requireFinal(access);
    }

    private static Access open(Caller.Login login, ClientOrigin origin, RestConnection connection)
            throws RestException {
        Access access;
        try {
            access = login.access().orElseThrow(() -> RequestSettings.unauthorized(origin, connection));
            RequestSettings.checkOrigin(access, origin, connection);
        } catch (RestException refused) {
            throw reworded(refused, RestErrors.WRONG_LOGIN);
        }
        return requireFinal(access);
    }

    /** The usual text for a wrong credential links to a page about Redis tokens. */
    private static RestException reworded(RestException refused, String unauthorized) {
        return refused.line().equals(RestErrors.UNAUTHORIZED.line())
                ? new RestException(refused.status(), unauthorized)
                : refused;
    }

    private static Access requireFinal(Access access) {
        if (access.isProvisional()) {
            throw new CommandException(RouterErrors.LOOKUP_PENDING);
        }
        return access;
    }

    private static RestRequest routed(
            HttpRequest request, Request head, Access access, ClientOrigin origin, RestService service) {
        return RestRequest.of(request, Optional.of(access), origin, null)
                .routedTo(new Call(ROUTE, new ServiceExchange.Bound(service), head));
    }

    private static ServiceHead anonymous(HttpRequest request, Request head, RestService service) {
        RestRequest kept = RestRequest.ofUnauthenticated(request);
        Request brief = new Request(kept.method(), kept.path(), kept.query(), kept.headers(), Map.of(), head.peer());
        return new ServiceHead(kept.routedTo(new Call(ROUTE, service.anonymous(), brief)), 0, 0);
    }
}
