// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest;

import io.meridian.engine.Bytes;
import io.meridian.http.Authorization;
import io.meridian.rest.parse.RequestParser;
import io.meridian.router.acl.Credentials;
import io.meridian.router.common.Access;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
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
        return access(RequestParser.tokenOf(request));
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
        return !RequestParser.tokenOf(request).isEmpty();
    }
}
