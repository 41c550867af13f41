// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.operation;

import io.meridian.metadata.AccessToken;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Authenticates operators by a request's {@code Authorization} header. Immutable. */
public final class Operators {
    private static final String BEARER = "Bearer ";
    /**
     * The token for a cluster without secrets. Requiring it blocks cross-site requests, which cannot set this header.
     */
    private static final String NO_SECRET = "none";

    // Both names contain a space, so they cannot collide with an operator's name.
    private static final Principal PEER = new Principal("peer secret", Operation.Role.ADMIN);
    private static final Principal ANONYMOUS = new Principal("no token", Operation.Role.ADMIN);

    private final Optional<AccessToken> peerSecret;
    private final List<Operator> named;

    /** An authenticated caller. */
    public record Principal(String name, Operation.Role role) {}

    /** With neither a peer secret nor operators, every caller has the admin role. */
    public Operators(Optional<AccessToken> peerSecret, List<Operator> named) {
        this.peerSecret = peerSecret;
        this.named = List.copyOf(named);
    }

    /** The Authorization header for a token. */
    public static String credential(String token) {
        return BEARER + token;
    }

    /** The Authorization header for a caller that has a node's configuration, which holds only the secret's digest. */
    public static String credential(Optional<AccessToken> peerSecret) {
        return credential(peerSecret.map(AccessToken::sha256).orElse(NO_SECRET));
    }

    boolean isOpen() {
        return peerSecret.isEmpty() && named.isEmpty();
    }

    /** Identifies the caller by its raw {@code Authorization} header, given as one character per byte. */
    public Optional<Principal> find(@Nullable String authorization) {
        return tokenIn(authorization).flatMap(this::withToken);
    }

    /** The error message for a caller that {@link #find} does not recognize. */
    public String authenticationError(@Nullable String authorization) {
        String remedy = "pass the token with --admin-token-file, or the node's configuration with --config";
        if (tokenIn(authorization).filter(token -> !token.equals(NO_SECRET)).isEmpty()) {
            return "an operator's token or the cluster's peer secret is required: " + remedy;
        }
        return isOpen()
                ? "this node has neither operators nor a peer secret, so it accepts no token: omit it"
                : "the token or secret is wrong. It must be an operator's token (not a database's) or "
                        + "this cluster's peer secret: " + remedy;
    }

    private static Optional<String> tokenIn(@Nullable String authorization) {
        if (authorization == null
                || authorization.length() == BEARER.length()
                || !authorization.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
            return Optional.empty();
        }
        return Optional.of(authorization.substring(BEARER.length()));
    }

    private Optional<Principal> withToken(String token) {
        if (isOpen()) {
            return token.equals(NO_SECRET) ? Optional.of(ANONYMOUS) : Optional.empty();
        }
        String digest = AccessToken.of(bytes(token)).sha256();
        if (peerSecret
                .filter(secret -> matches(secret, token) || matches(secret, digest))
                .isPresent()) {
            return Optional.of(PEER);
        }
        return named.stream()
                .filter(operator -> matches(operator.token(), digest))
                .findFirst()
                .map(operator -> new Principal(operator.name(), operator.role()));
    }

    /** Compares in constant time. */
    private static boolean matches(AccessToken secret, String digest) {
        return MessageDigest.isEqual(bytes(digest), bytes(secret.sha256()));
    }

    private static byte[] bytes(String header) {
        return header.getBytes(StandardCharsets.ISO_8859_1);
    }
}
