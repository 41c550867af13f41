// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest;

import io.meridian.engine.CommandException;
import io.meridian.engine.Reply;
import io.meridian.metadata.Consistency;
import io.meridian.rest.message.ResponseEncoder;
import io.meridian.rest.message.RestErrors;
import io.meridian.rest.message.RestException;
import io.meridian.rest.message.RestRequest;
import io.meridian.router.RouterSession;
import io.meridian.router.acl.Credentials;
import io.meridian.router.audit.Audit;
import io.meridian.router.audit.AuditEvent;
import io.meridian.router.common.Access;
import io.meridian.router.common.ClientOrigin;
import io.meridian.router.stats.SessionTraces;
import io.netty.util.AsciiString;
import java.util.Optional;

/**
 * Applies a request's settings to its session: access rights, consistency level, session token and trace context. The
 * methods are static, so that a request allocates no object for them.
 */
final class RequestSettings {
    static final AsciiString CONSISTENCY = AsciiString.cached("meridian-consistency");

    private RequestSettings() {}

    /** Revalidates the request's token. It was valid when the head arrived, but that may be long ago. */
    static Access access(RestRequest request, RestConnection connection) throws RestException {
        Access before = request.access().orElseThrow();
        if (before.isCurrent()) {
            return before;
        }
        Credentials credentials = connection.server().router().credentials();
        Reply.Failure refusal = RestErrors.UNAUTHORIZED;
        try {
            Optional<Access> now = credentials.reopened(before);
            if (now.isPresent()) {
                return now.get();
            }
        } catch (CommandException unavailable) {
            refusal = unavailable.reply();
        }
        audit(refusal, request.origin(), connection);
        connection.closeAfterCurrentRequest();
        throw new RestException(RestErrors.statusOf(refusal), refusal.line());
    }

    /** Audits a failed authentication. The path is omitted, because it contains keys and values. */
    static void audit(Reply.Failure refusal, ClientOrigin origin, RestConnection connection) {
        if (refusal.equals(RestErrors.UNAUTHORIZED)) {
            Audit audit = connection.server().router().counters().audit();
            audit.record(AuditEvent.deniedLogin("", origin.addressText(), "HTTP request"));
        }
    }

    /** Sets the consistency level of this request's reads, and the session token that they must cover. */
    static void applyConsistency(RestRequest request, Access access, RestConnection connection, RouterSession session)
            throws RestException {
        String token = request.headers().get(ResponseEncoder.SYNC_TOKEN);
        String wanted = request.headers().get(CONSISTENCY);
        if (wanted != null) {
            try {
                session.consistencyControl().level(Consistency.parse(wanted.trim()));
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
        if (token != null) {
            session.consistencyControl().claim(token);
            connection
                    .server()
                    .issuedTokens()
                    .of(IssuedTokens.Client.of(access, connection.remoteAddress()))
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
                            IssuedTokens.Client.of(access, connection.remoteAddress()),
                            session.consistencyControl().seen());
        }
    }
}
