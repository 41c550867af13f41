// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest;

import io.meridian.engine.Bytes;
import io.meridian.http.Authorization;
import io.meridian.http.RequestTarget;
import io.meridian.rest.parse.RequestParser;
import io.meridian.router.acl.Credentials;
import io.meridian.router.common.Access;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Authenticates the requests of one connection by their tokens. Confined to the event loop. */
final class AccessLookup {
    private final Credentials credentials;
    // The last valid token. Cached, because a client sends the same token with every request.
    private String cachedToken = "";
    private Optional<Access> cachedAccess = Optional.empty();

    AccessLookup(Credentials credentials) {
        this.credentials = credentials;
    }

    /** Returns the access that the request's token grants. Empty if the token is missing or invalid. */
    Optional<Access> access(HttpRequest request) {
        return access(token(request));
    }

    Optional<Access> access(String token) {
        if (token.isEmpty()) {
            return Optional.empty();
        }
        if (cachedAccess.isPresent() && cachedAccess.get().isCurrent() && isCached(token)) {
            return cachedAccess;
        }
        Optional<Access> access = credentials.open(Bytes.of(token));
        if (access.filter(opened -> !opened.isProvisional()).isPresent()) {
            cachedAccess = access;
            cachedToken = token;
        }
        return access;
    }

    /** Like {@link #access}, but the token may also be the password of basic authentication. */
    Optional<Access> accessAllowingBasic(HttpRequest request) {
        Optional<Authorization> basic = Authorization.parse(request.headers().get(HttpHeaderNames.AUTHORIZATION, ""))
                .filter(given -> given.user().isPresent());
        return basic.isPresent() ? credentials.open(Bytes.of(basic.get().secretBytes())) : access(request);
    }

    /**
     * Compares a token with the cached one, in a time that depends only on the given token's length. Behind a proxy,
     * many clients share a connection. Works like {@code MessageDigest.isEqual}, but without converting to bytes.
     */
    private boolean isCached(String token) {
        if (cachedToken.isEmpty()) {
            return false;
        }
        int differences = token.length() ^ cachedToken.length();
        for (int i = 0; i < token.length(); i++) {
            // Past the end of the cached token, use its first character. This avoids a branch.
            int at = ((i - cachedToken.length()) >>> 31) * i;
            differences |= token.charAt(i) ^ cachedToken.charAt(at);
        }
        return differences == 0;
    }

    static boolean hasToken(HttpRequest request) {
        return !token(request).isEmpty();
    }

    /** Extracts a request's token. The query takes precedence over the header, and the header may omit "Bearer". */
    private static String token(HttpRequest request) {
        String authorization = request.headers().get(HttpHeaderNames.AUTHORIZATION);
        String query = RequestTarget.query(request.uri());
        if (query.contains(RequestParser.TOKEN_PARAMETER)) {
            Optional<byte[]> found = RequestParser.token(query);
            if (found.isPresent()) {
                return new String(found.get(), StandardCharsets.UTF_8);
            }
        }
        if (authorization == null) {
            return "";
        }
        return authorization.regionMatches(true, 0, "Bearer ", 0, 7)
                ? authorization.substring(7).strip()
                : authorization.strip();
    }
}
