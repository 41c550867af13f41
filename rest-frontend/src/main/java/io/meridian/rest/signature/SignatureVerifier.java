// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest.signature;

import io.meridian.engine.Args;
import io.meridian.engine.FailureKind;
import io.meridian.engine.Reply;
import io.meridian.engine.database.NonceTable;
import io.meridian.engine.family.acl.SignatureCommands;
import io.meridian.rest.message.RestErrors;
import io.meridian.rest.message.RestException;
import io.meridian.rest.message.RestRequest;
import io.meridian.router.Router;
import io.meridian.router.common.Access;
import io.meridian.router.common.ClientOrigin;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Authenticates signed requests. Safe for any thread.
 *
 * <p>A request passes three steps before any of its commands runs: {@link #verify} checks its head, {@link BodyDigest}
 * checks its body, and its database's group records the signature ({@link #claimLine}, {@link #onClaimed}).
 */
public final class SignatureVerifier {
    private static final String INVALID = "WRONGPASS invalid signature: ";
    private static final String ALGORITHM = "hmac-sha256";
    private static final List<String> REQUEST_LINE = List.of("@method", "@authority", "@path", "@query");

    /** The headers that change what runs or how its replies are encoded. Each must be covered if it is present. */
    static final List<String> SIGNIFICANT_HEADERS = List.of(
            "idempotency-key",
            "last-event-id",
            "meridian-consistency",
            "upstash-encoding",
            "upstash-response-format",
            "upstash-sync-token");

    private static final Reply.Failure TABLE_FULL =
            FailureKind.BUSY.failure("this database has too many recent signed requests; the request was not run");
    private static final Reply.Failure NOT_RECORDED = FailureKind.TRYAGAIN.failure(
            "the signature could not be recorded in time, so the request was not run; sign it again");

    private static final Reply.Failure MAY_BE_LOST = FailureKind.TRYAGAIN.failure(
            "the signature may be older than a failover or this node's start, so a replay cannot be ruled out and the"
                    + " request was not run; sign it again");

    private static final int RECENT_SLOTS = 1 << 14;

    private final Router router;
    // The fingerprints of some used signatures, so that a repeated replay costs neither a log entry nor quota.
    private final AtomicLongArray recent = new AtomicLongArray(RECENT_SLOTS);

    /** A request whose head is authentic. */
    public record Verified(Access access, RestRequest.Signature signature, BodyDigest body) {}

    public SignatureVerifier(Router router) {
        this.router = router;
    }

    public static boolean isSigned(HttpHeaders headers) {
        return headers.contains(MessageSignature.INPUT) || headers.contains(MessageSignature.SIGNATURE);
    }

    /**
     * Checks the head of a request. Throws CommandException if this node cannot decide yet.
     *
     * @return empty if the key is unknown or the signature is wrong, which the client must not be able to tell apart
     * @throws RestException for a fault that has nothing to do with the key
     */
    public Optional<Verified> verify(HttpRequest request, boolean isTls) throws RestException {
        if (router.credentials().signed().signingKeys().isEmpty()) {
            throw invalid("this node has no management.token-key");
        }
        MessageSignature signature = MessageSignature.in(request.headers());
        if (!signature.text("alg").orElse(ALGORITHM).equals(ALGORITHM)) {
            throw invalid("alg must be " + ALGORITHM);
        }
        String keyId = signature.text("keyid").orElseThrow(() -> missing("keyid"));
        long created = signature.number("created").orElseThrow(() -> missing("created"));
        // Without a nonce, two equal requests in one second would look like a replay.
        if (signature.text("nonce").orElse("").isEmpty()) {
            throw missing("nonce");
        }
        long expires = signature.number("expires").orElse(Long.MAX_VALUE);
        checkAge(created, expires, nowSeconds());
        checkCoverage(signature, request);
        BodyDigest body = signature.covers(BodyDigest.HEADER) ? BodyDigest.in(request.headers()) : BodyDigest.NO_BODY;
        byte[] base = signature.base(request, isTls);
        return router.credentials()
                .signed()
                .open(keyId, key -> MessageDigest.isEqual(key.sign(base), signature.value()))
                .map(access -> new Verified(
                        access,
                        new RestRequest.Signature(
                                created,
                                expires,
                                ByteBuffer.wrap(signature.value()).getLong()),
                        body));
    }

    private static void checkCoverage(MessageSignature signature, HttpRequest request) throws RestException {
        for (String component : REQUEST_LINE) {
            if (!signature.covers(component)) {
                throw uncovered(component);
            }
        }
        if (HttpUtil.getContentLength(request, 0L) > 0 && !signature.covers(BodyDigest.HEADER)) {
            throw uncovered(BodyDigest.HEADER);
        }
        for (String header : SIGNIFICANT_HEADERS) {
            int lines = request.headers().getAll(header).size();
            if (lines > 0 && !signature.covers(header)) {
                throw uncovered(header);
            }
            // Splitting a value at a comma keeps the signature valid, but only the first line would be used.
            if (lines > 1) {
                throw invalid("the header " + header + " occurs twice");
            }
        }
    }

    private static void checkAge(long created, long expires, long now) throws RestException {
        if (created < now - NonceTable.WINDOW_SECONDS || created > now + NonceTable.AHEAD_SECONDS) {
            throw invalid("created must be within " + NonceTable.WINDOW_SECONDS + " seconds before and "
                    + NonceTable.AHEAD_SECONDS + " after the server's time, " + now + " (" + Instant.ofEpochSecond(now)
                    + ")");
        }
        if (now > expires) {
            throw invalid("it has expired");
        }
    }

    /** Refuses a replay that this node can recognize by itself. */
    public void checkNotRecent(RestRequest.Signature signature, Access access, ClientOrigin origin)
            throws RestException {
        if (recent.get(slotOf(signature)) == signature.fingerprint()) {
            throw replayed(access, origin);
        }
    }

    private static int slotOf(RestRequest.Signature signature) {
        return (int) signature.fingerprint() & (RECENT_SLOTS - 1);
    }

    /** The command that records a signature. The age is checked again, because a request can be held back. */
    public Args claimLine(RestRequest.Signature signature) throws RestException {
        long now = nowSeconds();
        checkAge(signature.createdSeconds(), signature.expiresSeconds(), now);
        return SignatureCommands.claimLine(signature.createdSeconds(), signature.fingerprint(), now);
    }

    /** Takes the reply to {@link #claimLine}, and throws unless the request may run. */
    public void onClaimed(Reply reply, RestRequest.Signature signature, Access access, ClientOrigin origin)
            throws RestException {
        NonceTable.Verdict verdict = SignatureCommands.verdictIn(reply).orElseThrow(() -> failed(reply));
        if (verdict != NonceTable.Verdict.FULL) {
            recent.set(slotOf(signature), signature.fingerprint());
        }
        switch (verdict) {
            case ACCEPTED -> {
                router.nonceSweeps().schedule(access.databaseId());
                if (router.lostNonces().mayInclude(access.definition(), signature.createdSeconds())) {
                    throw failed(MAY_BE_LOST);
                }
            }
            case REPLAYED -> throw replayed(access, origin);
            case EXPIRED -> throw invalid("it is too old to rule out a replay");
            case FULL -> throw failed(TABLE_FULL);
        }
    }

    /** The outcome of the claim may be unknown, but the request's own commands have certainly not run. */
    private static RestException failed(Reply reply) {
        Reply.Failure failure = RestErrors.toUpstash(reply) instanceof Reply.Failure known
                        && known.kind() != FailureKind.UNKNOWN
                        && known.kind() != FailureKind.APPLIED
                ? known
                : NOT_RECORDED;
        return RestException.of(failure);
    }

    private RestException replayed(Access access, ClientOrigin origin) {
        router.counters().audit().record(origin.denied(access, "HTTP request", "signature replayed"));
        return invalid("it has been used before");
    }

    private long nowSeconds() {
        return router.host().epochMicros() / 1_000_000;
    }

    static RestException uncovered(String component) {
        return invalid("it must cover " + component);
    }

    private static RestException missing(String parameter) {
        return invalid("the parameter " + parameter + " is missing");
    }

    static RestException invalid(String reason) {
        return new RestException(HttpResponseStatus.UNAUTHORIZED, INVALID + reason);
    }
}
