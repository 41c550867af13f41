// SPDX-License-Identifier: Apache-2.0
package io.meridian.http;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

/**
 * An {@code Authorization} header with the scheme Bearer or Basic. Its text has one character per byte.
 *
 * @param user empty for a bearer token
 */
public record Authorization(Optional<String> user, String secret) {
    private static final String BASIC = "Basic ";
    private static final String BEARER = "Bearer ";

    /** Empty if the header is malformed, or has no secret. */
    public static Optional<Authorization> parse(String header) {
        if (header.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
            return of(Optional.empty(), header.substring(BEARER.length()).strip());
        }
        if (!header.regionMatches(true, 0, BASIC, 0, BASIC.length())) {
            return Optional.empty();
        }
        String pair;
        try {
            pair = new String(
                    Base64.getDecoder().decode(header.substring(BASIC.length()).strip()), StandardCharsets.ISO_8859_1);
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
        int colon = pair.indexOf(':');
        return colon < 0 ? Optional.empty() : of(Optional.of(pair.substring(0, colon)), pair.substring(colon + 1));
    }

    private static Optional<Authorization> of(Optional<String> user, String secret) {
        return secret.isEmpty() ? Optional.empty() : Optional.of(new Authorization(user, secret));
    }

    public byte[] secretBytes() {
        return secret.getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Hides the user too, because people sometimes swap it with the secret. */
    @Override
    public String toString() {
        return "Authorization[hidden]";
    }
}
