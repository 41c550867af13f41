// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.identity;

import io.meridian.engine.Bytes;
import io.meridian.http.Authorization;
import io.meridian.metadata.AccessToken;
import io.meridian.metadata.DatabaseToken;
import io.meridian.queue.common.QueueToken;
import java.util.Optional;
import java.util.regex.Matcher;

/**
 * The content of an {@code Authorization} header, with the secret reduced to its digest.
 *
 * @param name empty for a bearer token
 * @param isGenerated whether the secret has the form of an API key that was created at run time, or of a session's
 *     token
 * @param isDatabaseToken whether it has the form of a managed database's token, alone or in QStash's form
 * @param scope the suffix of a session's token, which is not part of the secret; see {@link Sessions}
 */
public record Credential(
        Optional<String> name,
        AccessToken secret,
        boolean isGenerated,
        boolean isDatabaseToken,
        Optional<String> scope) {
    /** Parses a header that is given as one character per byte; empty if it is malformed. */
    public static Optional<Credential> parse(String header) {
        return Authorization.parse(header).map(given -> {
            Matcher session = Sessions.TOKEN.matcher(given.secret());
            if (session.matches()) {
                return new Credential(
                        given.user(),
                        AccessToken.of(session.group(1)),
                        true,
                        false,
                        Optional.ofNullable(session.group(2)));
            }
            return new Credential(
                    given.user(),
                    AccessToken.of(given.secretBytes()),
                    ApiKeys.isKey(given.secret()),
                    DatabaseToken.idOf(Bytes.of(QueueToken.unwrap(given.secret())))
                            .isPresent(),
                    Optional.empty());
        });
    }

    /** Hides the name too, because users sometimes swap it with the secret. */
    @Override
    public String toString() {
        return "Credential[hidden]";
    }
}
