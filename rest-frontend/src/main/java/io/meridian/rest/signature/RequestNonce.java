// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest.signature;

import io.meridian.engine.Args;
import io.meridian.engine.FailureKind;
import io.meridian.engine.Reply;
import io.meridian.engine.database.NonceTable;
import io.meridian.engine.family.acl.SignatureCommands;
import io.meridian.rest.message.RestException;
import io.meridian.rest.message.RestRequest;
import io.meridian.router.Router;
import io.meridian.router.common.Access;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The Meridian-Nonce header, with which a request runs at most once where an Idempotency-Key is refused. It is recorded
 * like a signature, so it needs no transaction and no stored reply, and works in a full database.
 */
public record RequestNonce(long createdSeconds, long random) {
    public static final String HEADER = "meridian-nonce";

    private static final Pattern FORMAT = Pattern.compile("(\\d{1,12})-([0-9a-f]{16})");
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final Reply.Failure MAY_HAVE_RUN = FailureKind.UNKNOWN.failure(
            "this attempt was not run, because an earlier one with the same Meridian-Nonce may have been");

    public static RequestNonce issue(Router router) {
        return new RequestNonce(nowSeconds(router), RANDOM.nextLong());
    }

    /** Returns the request's nonce, if it has one. Rejects a malformed nonce. */
    public static Optional<RequestNonce> in(RestRequest request) throws RestException {
        if (!request.headers().contains(HEADER)) {
            return Optional.empty();
        }
        if (request.signature() != null) {
            throw RestException.badRequest("ERR a signed request cannot have a Meridian-Nonce: its signature is one");
        }
        List<String> values = request.headers().getAll(HEADER);
        Matcher parts = FORMAT.matcher(values.getFirst());
        if (values.size() > 1 || !parts.matches()) {
            throw RestException.badRequest("ERR invalid Meridian-Nonce: expected Unix seconds, '-' and 16 hex digits");
        }
        return Optional.of(
                new RequestNonce(Long.parseLong(parts.group(1)), HexFormat.fromHexDigitsToLong(parts.group(2))));
    }

    public String text() {
        return createdSeconds + "-" + HexFormat.of().toHexDigits(random);
    }

    /** The command that records this nonce. */
    public Args claimLine(Router router) throws RestException {
        long now = nowSeconds(router);
        if (createdSeconds < now - NonceTable.WINDOW_SECONDS || createdSeconds > now + NonceTable.AHEAD_SECONDS) {
            throw RestException.of(MAY_HAVE_RUN);
        }
        return SignatureCommands.claimLine(createdSeconds, random, now);
    }

    /** Takes the reply to {@link #claimLine}, and throws unless this is certainly the first attempt. */
    public void onClaimed(Reply reply, Router router, Access access) throws RestException {
        NonceTable.Verdict verdict = SignatureCommands.verdictIn(reply).orElse(null);
        if (verdict == null || verdict == NonceTable.Verdict.FULL) {
            String cause = reply instanceof Reply.Failure failure ? failure.line() : "too many recent nonces";
            throw RestException.of(FailureKind.UNKNOWN.failure(
                    "this attempt was not run, because its Meridian-Nonce cannot be recorded: " + cause));
        }
        if (verdict != NonceTable.Verdict.ACCEPTED) {
            throw RestException.of(MAY_HAVE_RUN);
        }
        router.nonceSweeps().schedule(access.databaseId());
        if (router.lostNonces().mayInclude(access.definition(), createdSeconds)) {
            throw RestException.of(MAY_HAVE_RUN);
        }
    }

    private static long nowSeconds(Router router) {
        return router.host().epochMicros() / 1_000_000;
    }
}
