// SPDX-License-Identifier: Apache-2.0
package io.meridian.metadata;

import io.meridian.engine.Bytes;
import io.meridian.engine.acl.AclUser;
import java.nio.charset.StandardCharsets;

/**
 * A user's secret, stored only as its SHA-256.
 *
 * <p>No log line, heap dump or error message can therefore reveal a token, and a lookup by hash leaks nothing through
 * its timing. It is unrelated to a session token, which is not secret.
 */
public record AccessToken(String sha256) {
    public AccessToken {
        if (!AclUser.isDigest(sha256)) {
            throw new IllegalArgumentException("not a SHA-256 in hexadecimal: 64 digits from 0-9a-f");
        }
    }

    /** Throws IllegalArgumentException for an empty token. */
    public static AccessToken of(String token) {
        return of(token.getBytes(StandardCharsets.UTF_8));
    }

    /** Throws IllegalArgumentException for an empty token. The bytes are not retained. */
    public static AccessToken of(byte[] token) {
        if (token.length == 0) {
            throw new IllegalArgumentException("an access token must not be empty");
        }
        return new AccessToken(AclUser.digestOf(Bytes.of(token)));
    }

    @Override
    public String toString() {
        return "AccessToken[hidden]";
    }
}
