// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest;

import io.meridian.engine.CommandException;
import io.meridian.metadata.Consistency;
import io.meridian.rest.message.EdgeHeaders;
import io.meridian.rest.message.ResponseEncoder;
import io.meridian.rest.message.RestErrors;
import io.meridian.rest.message.RestException;
import io.meridian.rest.message.RestRequest;
import io.meridian.router.RouterSession;
import io.meridian.router.audit.AuditEvent;
import io.meridian.router.common.Access;
import io.meridian.router.common.ClientOrigin;
import io.meridian.router.common.ClientOrigin.Refusal;
import io.meridian.router.stats.SessionTraces;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.AsciiString;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Applies a request's settings to its session: access rights, consistency level, session token and trace context. The
 * methods are static, so that a request allocates no object for them.
 */
final class RequestSettings {
    private static final AsciiString NUMBER = AsciiString.cached("meridian-db");
    private static final Pattern NUMBERS = Pattern.compile("1[0-5]|[0-9]");
    static final AsciiString CONSISTENCY = AsciiString.cached(ResponseEncoder.CONSISTENCY);

    /** The path is not audited, because it contains keys and values. */
    private static final String AUDITED_AS = "HTTP request";

    private RequestSettings() {}

    /** Revalidates the request's token. It was valid when the head arrived, but that may be long ago. */
    static Access access(RestRequest request, RestConnection connection) throws RestException {
        Admission admission = connection.admission();
        if (admission != null && !admission.isValid().getAsBoolean()) {
            throw unauthorized(request.origin(), connection);
        }
        Access before = request.access().orElseThrow();
        if (before.isCurrent()) {
            return before;
        }
        try {
            Optional<Access> reopened =
                    connection.server().router().credentials().reopened(before);
            if (connection.isForApiKey()) {
                return reopened.filter(now -> request.origin()
                                .refusal(now.database(), now.definition().access())
                                .isEmpty())
                        .orElseThrow(() -> RestException.of(RestErrors.ACCESS_CHANGED));
            }
            Access now = reopened.orElseThrow(() -> unauthorized(request.origin(), connection));
            checkOrigin(now, request.origin(), connection);
            return now;
        } catch (CommandException unavailable) {
            connection.closeAfterCurrentRequest();
            throw RestException.of(unavailable.reply());
        } catch (RestException refused) {
            connection.closeAfterCurrentRequest();
            throw refused;
        }
    }

    /** Throws if the database refuses the client although its credential is valid. */
    static void checkOrigin(Access access, ClientOrigin origin, RestConnection connection) throws RestException {
        Optional<Refusal> refusal =
                origin.refusal(access.database(), access.definition().access());
        if (refusal.isPresent()) {
            audit(origin.denied(access, AUDITED_AS, refusal.get()), connection);
            throw refusal.get() == Refusal.UNSIGNED
                    ? new RestException(HttpResponseStatus.UNAUTHORIZED, RestErrors.NEEDS_SIGNATURE)
                    : RestException.of(RestErrors.UNAUTHORIZED);
        }
    }

    /**
     * The access with which a request reaches a route; empty, and audited, if it has none or the database refuses the
     * client. A requirement to sign does not apply: routes run no commands, and Prometheus cannot sign
     * (docs/guides/usage.md).
     */
    static Optional<Access> admitToRoute(Optional<Access> opened, ClientOrigin origin, RestConnection connection) {
        try {
            checkOrigin(
                    opened.orElseThrow(() -> unauthorized(origin, connection)), origin.withUnsigned(false), connection);
            return opened;
        } catch (RestException _) {
            return Optional.empty();
        }
    }

    /** Audits a failed authentication, and returns its error. */
    static RestException unauthorized(ClientOrigin origin, RestConnection connection) {
        audit(AuditEvent.deniedLogin("", origin.auditText(), AUDITED_AS), connection);
        return RestException.of(RestErrors.UNAUTHORIZED);
    }

    /** Audits a signature that is invalid whichever key made it. */
    static void auditInvalidSignature(ClientOrigin origin, RestConnection connection) {
        AuditEvent denied = AuditEvent.deniedLogin("", origin.auditText(), AUDITED_AS);
        audit(denied.ended(denied.result(), "invalid signature"), connection);
    }

    private static void audit(AuditEvent event, RestConnection connection) {
        connection.server().router().counters().audit().record(event);
    }

    /** Selects the numbered database. Only the console port has that header: no edge cache or signature knows it. */
    static void applyNumber(RestRequest request, RestConnection connection, RouterSession session)
            throws RestException {
        String number = request.headers().get(NUMBER);
        if (number != null
                && (connection.admission() == null || !NUMBERS.matcher(number).matches())) {
            throw RestException.badRequest(
                    "ERR Meridian-Db works only on the console port, with a number from 0 to 15");
        }
        try {
            session.select(number == null ? 0 : Integer.parseInt(number));
        } catch (CommandException denied) {
            throw RestException.of(denied.reply());
        }
    }

    /**
     * Sets the consistency level of this request's reads, and the session token that they must cover.
     *
     * @param impliesToken whether a request without a token counts as having an empty one
     */
    static void applyConsistency(
            RestRequest request, boolean impliesToken, Access access, RestConnection connection, RouterSession session)
            throws RestException {
        String sent = request.headers().get(ResponseEncoder.SYNC_TOKEN);
        String token = sent == null && impliesToken ? "" : sent;
        String wanted = request.headers().get(CONSISTENCY);
        if (wanted != null) {
            try {
                session.consistencyControl().choose(Consistency.parse(wanted.trim()));
            } catch (CommandException unsupported) {
                throw RestException.of(unsupported.reply());
            } catch (IllegalArgumentException unknown) {
                throw RestException.badRequest("ERR invalid Meridian-Consistency: " + unknown.getMessage());
            }
        } else if (token != null
                && access.level().isEmpty()
                && access.restLevel().isEventual()) {
            // Even an empty token asks for read-your-writes, and this connection may know of earlier writes.
            session.consistencyControl().level(Consistency.SESSION);
        } else {
            session.consistencyControl().level(access.level().orElse(access.restLevel()));
        }
        if (connection.origins().isTunnel()) {
            request.headers().getAll(EdgeHeaders.SESSION).forEach(session.consistencyControl()::claim);
        }
        if (token != null) {
            session.consistencyControl().claim(token);
            connection
                    .server()
                    .issuedTokens()
                    .of(IssuedTokens.Client.of(access, connection.origin()))
                    .ifPresent(session.consistencyControl()::raise);
        }
    }

    /** Attaches this request's commands to the trace in its headers, if the node exports traces. */
    static void applyTrace(RestRequest request, RouterSession session) {
        SessionTraces traces = session.traces();
        if (traces != null) {
            traces.within(
                    request.headers().get("traceparent"), request.headers().get("tracestate"));
        }
    }

    /**
     * Stores the session token for clients that send each token one request late, and so send none with their first
     * write.
     */
    static void rememberToken(
            RestRequest request, Access access, boolean wrote, RestConnection connection, RouterSession session) {
        if (wrote || request.headers().contains(ResponseEncoder.SYNC_TOKEN)) {
            connection
                    .server()
                    .issuedTokens()
                    .record(
                            IssuedTokens.Client.of(access, connection.origin()),
                            session.consistencyControl().seen());
        }
    }
}
