// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.wire;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.kafka.sasl.SaslMechanism;
import io.meridian.kafka.sasl.SaslMechanism.Step;
import io.meridian.router.RouterSession;
import io.meridian.router.acl.Credentials;
import io.meridian.router.audit.AuditEvent;
import io.meridian.router.common.Access;
import io.meridian.router.common.ClientOrigin;
import io.meridian.router.common.Connection;
import io.meridian.router.common.RouterErrors;
import io.meridian.router.stats.Incident;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.RequestHeader;
import org.jspecify.annotations.Nullable;

/**
 * One connection's login: SaslHandshake, and then the mechanism's messages, which are bare frames after version 0 of
 * the handshake and SaslAuthenticate requests after version 1. Confined to the event loop.
 *
 * <p>A connection has one attempt, before any request other than ApiVersions. Sessions do not expire, so clients do not
 * authenticate again.
 */
final class SaslLogin {
    /** The newest version of each request. */
    static final Map<ApiKeys, Integer> VERSIONS = Map.of(ApiKeys.SASL_HANDSHAKE, 1, ApiKeys.SASL_AUTHENTICATE, 2);

    /**
     * Limit (topics): Request frame | {limits.request-bytes}; {FRAME_BYTES_MAX} for a login, and without access to a
     * database | The connection is closed after the earlier responses
     */
    static final int FRAME_BYTES_MAX = 16 * 1024;

    private final PortContext port;
    private final RouterSession session;
    private final Connection connection;
    private final ByteBufAllocator allocator;
    // Null before the handshake, and after the login.
    private @Nullable Attempt attempt;
    private boolean isTooLate;

    private record Attempt(String name, SaslMechanism mechanism, boolean isBare) {}

    /** What the connection does after a frame. */
    sealed interface Outcome {
        record Respond(ByteBuf frame) implements Outcome {}

        /** Sends the frame, which may be empty, and closes. */
        record Fail(ByteBuf frame) implements Outcome {}

        /** Passes the same frame again soon, because the node is looking up the database or its users. */
        record Retry() implements Outcome {}
    }

    /** Puts the result of a step into a frame. */
    @FunctionalInterface
    private interface Framing {
        ByteBuf frameOf(Errors error, @Nullable String reason, Bytes message);
    }

    SaslLogin(PortContext port, RouterSession session, Connection connection, ByteBufAllocator allocator) {
        this.port = port;
        this.session = session;
        this.connection = connection;
        this.allocator = allocator;
    }

    /** Whether a frame belongs to the login. */
    boolean owns(ByteBuffer frame) {
        return (attempt != null && attempt.isBare)
                || (frame.remaining() >= Short.BYTES
                        && (frame.getShort(0) == ApiKeys.SASL_HANDSHAKE.id
                                || frame.getShort(0) == ApiKeys.SASL_AUTHENTICATE.id));
    }

    /** Refuses a later handshake, so that the connection's requests never belong to two databases. */
    void requestStarted() {
        isTooLate = true;
    }

    /** Throws InvalidRequestException for a malformed frame. */
    Outcome handle(ByteBuffer frame) {
        if (frame.remaining() > FRAME_BYTES_MAX) {
            throw new InvalidRequestException("a SASL frame of " + frame.remaining() + " bytes");
        }
        if (attempt != null && attempt.isBare) {
            return authenticate(
                    attempt, Bytes.of(frame.array(), frame.arrayOffset(), frame.remaining()), this::bareFrameOf);
        }
        ByteBuffer bytes = frame.duplicate();
        RequestHeader header = parsed(() -> RequestHeader.parse(bytes));
        short version = header.apiVersion();
        if (version < 0 || version > VERSIONS.getOrDefault(header.apiKey(), -1)) {
            throw new InvalidRequestException(header.apiKey() + " " + version + " is not offered");
        }
        ByteBufferAccessor body = new ByteBufferAccessor(bytes);
        if (header.apiKey() == ApiKeys.SASL_HANDSHAKE) {
            return handshake(
                    header,
                    parsed(() -> new SaslHandshakeRequestData(body, version)).mechanism());
        }
        Bytes message = Bytes.of(
                parsed(() -> new SaslAuthenticateRequestData(body, version)).authBytes());
        Framing framing = (error, reason, response) -> frameOf(
                header,
                error,
                new SaslAuthenticateResponseData()
                        .setErrorCode(error.code())
                        .setErrorMessage(reason)
                        .setAuthBytes(response.toArray()));
        return attempt == null
                ? new Outcome.Fail(framing.frameOf(
                        Errors.ILLEGAL_SASL_STATE, "SaslAuthenticate must follow SaslHandshake", Bytes.EMPTY))
                : authenticate(attempt, message, framing);
    }

    private static <T> T parsed(Supplier<T> parser) {
        try {
            return parser.get();
        } catch (RuntimeException _) {
            // Without the cause, whose message may quote a password.
            throw new InvalidRequestException("a malformed SASL request");
        }
    }

    private Outcome handshake(RequestHeader header, String name) {
        Optional<SaslMechanism> mechanism =
                SaslMechanism.start(name, credentials().sasl());
        Errors error = isTooLate
                ? Errors.ILLEGAL_SASL_STATE
                : mechanism.isEmpty() ? Errors.UNSUPPORTED_SASL_MECHANISM : Errors.NONE;
        ByteBuf response = frameOf(
                header,
                error,
                new SaslHandshakeResponseData().setErrorCode(error.code()).setMechanisms(SaslMechanism.NAMES));
        if (error != Errors.NONE) {
            return new Outcome.Fail(response);
        }
        isTooLate = true;
        attempt = new Attempt(name, mechanism.orElseThrow(), header.apiVersion() == 0);
        // A client that meant to log in must not end up in the anonymous database.
        session.admit(Optional.empty());
        return new Outcome.Respond(response);
    }

    private Outcome authenticate(Attempt current, Bytes message, Framing framing) {
        Step step;
        try {
            step = current.mechanism.evaluate(message);
        } catch (CommandException undecided) {
            // Clients give up after a failed login, but they reconnect after a disconnect.
            return undecided.reply().equals(RouterErrors.LOOKUP_PENDING)
                    ? new Outcome.Retry()
                    : new Outcome.Fail(Unpooled.EMPTY_BUFFER);
        }
        String what = "SASL " + current.name;
        ClientOrigin origin = connection.origin();
        return switch (step) {
            case Step.Challenge(Bytes challenge) -> new Outcome.Respond(framing.frameOf(Errors.NONE, null, challenge));
            case Step.Proven(Access access, Bytes last) -> {
                Optional<ClientOrigin.Refusal> refusal =
                        origin.refusal(access.database(), access.definition().access());
                if (refusal.isPresent()) {
                    yield deny(origin.denied(access, what, refusal.get()), current.mechanism.denial(), framing);
                }
                attempt = null;
                session.admit(Optional.of(access));
                yield new Outcome.Respond(framing.frameOf(Errors.NONE, null, last));
            }
            case Step.Denied(String name) ->
                deny(
                        AuditEvent.deniedLogin(credentials().knownUser(Bytes.of(name)), origin.addressText(), what),
                        current.mechanism.denial(),
                        framing);
            case Step.Malformed(String reason) ->
                deny(AuditEvent.deniedLogin("", origin.addressText(), what), reason, framing);
        };
    }

    private Outcome deny(AuditEvent event, String reason, Framing framing) {
        port.node().router().counters().audit().record(event);
        session.count(Incident.DENIED_AUTH);
        return new Outcome.Fail(
                framing.frameOf(Errors.SASL_AUTHENTICATION_FAILED, "Authentication failed: " + reason, Bytes.EMPTY));
    }

    private Credentials credentials() {
        return port.node().router().credentials();
    }

    private ByteBuf frameOf(RequestHeader request, Errors error, ApiMessage response) {
        port.counts().answered(request.apiKey(), Set.of(error));
        return Responses.frameOf(allocator, request.correlationId(), response, request.apiVersion());
    }

    /** A bare frame has no place for an error, so a refused client is only disconnected. */
    private ByteBuf bareFrameOf(Errors error, @Nullable String reason, Bytes message) {
        port.counts().answered(ApiKeys.SASL_AUTHENTICATE, Set.of(error));
        return reason != null
                ? Unpooled.EMPTY_BUFFER
                : allocator.ioBuffer().writeInt(message.length()).writeBytes(message.toArray());
    }
}
