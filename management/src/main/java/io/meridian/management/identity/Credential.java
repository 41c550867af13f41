// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.identity;

import io.meridian.metadata.AccessToken;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

/**
 * The content of an {@code Authorization} header, with the secret reduced to its digest.
 *
 * @param name empty for a bearer token
 * @param isGenerated whether the secret has the form of an API key that was created at run time
 */
public record Credential(Optional<String> name, AccessToken secret, boolean isGenerated) {
    private static final String BASIC = "Basic ";
    private static final String BEARER = "Bearer ";

    /** Parses a header that is given as one character per byte; empty if it is malformed. */
    public static Optional<Credential> parse(String header) {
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

    private static Optional<Credential> of(Optional<String> name, String secret) {
        return secret.isEmpty()
                ? Optional.empty()
                : Optional.of(new Credential(
                        name, AccessToken.of(secret.getBytes(StandardCharsets.ISO_8859_1)), ApiKeys.isKey(secret)));
    }

    /** Hides the name too, because users sometimes swap it with the secret. */
    @Override
    public String toString() {
        return "Credential[hidden]";
    }
}
