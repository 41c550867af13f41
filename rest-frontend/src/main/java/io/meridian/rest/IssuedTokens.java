// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest;

import io.meridian.router.common.Access;
import io.meridian.router.common.ClientOrigin;
import io.meridian.router.token.SessionToken;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The session token that was last issued to each client, keyed by user and address. An index that only appeared in a
 * client's own token is not stored: it may be forged, and other clients would wait for it.
 *
 * <p>Versions 1.34.5 to 1.37 of {@code @upstash/redis} send each token one request late, and spread their requests over
 * several connections. Without this cache, a read would not see the preceding write. The cost is that a client may also
 * wait for what other clients at the same address have seen. Thread-safe.
 */
final class IssuedTokens {
    /**
     * Limit (http): Session tokens remembered for REST clients that send them late | {CLIENTS_MAX} clients | The least
     * recently used is dropped
     *
     * <p>By then most nodes have applied what it had seen.
     */
    static final int CLIENTS_MAX = 10_000;

    private final Map<Client, SessionToken> latest = new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Client, SessionToken> eldest) {
            return size() > CLIENTS_MAX;
        }
    };

    /**
     * Identifies a client by its credentials and its address. The port is omitted, because it differs for each
     * connection. Behind an edge it has both addresses, so that an edge cannot speak for a client elsewhere.
     */
    record Client(String database, String user, String host) {
        static Client of(Access access, ClientOrigin origin) {
            String address = origin.auditText();
            return new Client(
                    access.database(), access.user(), address.substring(0, Math.max(0, address.lastIndexOf(':'))));
        }
    }

    synchronized Optional<SessionToken> of(Client client) {
        return Optional.ofNullable(latest.get(client));
    }

    /**
     * Merges the token with the stored one, because responses come from several threads and may be recorded out of
     * order.
     */
    synchronized void record(Client client, SessionToken token) {
        latest.merge(client, token, SessionToken::with);
    }
}
