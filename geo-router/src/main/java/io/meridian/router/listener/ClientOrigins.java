// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.listener;

import io.meridian.engine.Casing;
import io.meridian.router.common.ClientOrigin;
import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Determines the {@link ClientOrigin} of one listener's clients. Safe for any thread.
 *
 * @param domain the wildcard domain in lower case, below which each database has the endpoint {@code name.domain}
 */
public record ClientOrigins(Proxies proxies, Optional<String> domain) {
    /** For a listener without proxies or a wildcard domain. */
    public static final ClientOrigins DIRECT = new ClientOrigins(Proxies.NONE, Optional.empty());

    /** The origin of a connection or of an HTTP/2 stream. The server name is known only after the TLS handshake. */
    public ClientOrigin of(Channel channel) {
        List<String> endpoints = new ArrayList<>();
        if (domain.isPresent()) {
            ClientTls.serverName(channel).ifPresent(host -> addEndpoint(host, endpoints));
        }
        return new ClientOrigin(Proxies.addressOf(channel), endpoints, false);
    }

    /** Whether the headers of a request can change the origin of this connection. */
    public boolean dependsOnHeaders(ClientOrigin connection) {
        return domain.isPresent() || proxies.forwardsRequests(connection.address());
    }

    /**
     * The origin of one HTTP request. Throws like {@link Proxies#clientOf}.
     *
     * @param hosts the values of its Host headers and of its :authority
     */
    public ClientOrigin ofRequest(ClientOrigin connection, List<String> forwardedFor, List<String> hosts) {
        List<String> endpoints = new ArrayList<>(connection.endpoints());
        for (String host : hosts) {
            addEndpoint(host, endpoints);
        }
        InetSocketAddress peer = connection.address();
        return new ClientOrigin(
                peer == null ? null : proxies.clientOf(peer, forwardedFor), endpoints, connection.isUnsigned());
    }

    private void addEndpoint(String host, List<String> endpoints) {
        domain.flatMap(wildcard -> endpointOf(host, wildcard)).ifPresent(endpoints::add);
    }

    /**
     * The database that a host name, with or without a port, stands for below a wildcard domain. Whether that database
     * exists does not matter, so that a tenant cannot probe for names.
     */
    public static Optional<String> endpointOf(String authority, String domain) {
        int colon = authority.indexOf(':');
        String host = colon < 0 ? authority : authority.substring(0, colon);
        int dot = host.indexOf('.');
        int end = host.endsWith(".") ? host.length() - 1 : host.length();
        boolean isBelow = dot > 0
                && end - dot - 1 == domain.length()
                && host.regionMatches(true, dot + 1, domain, 0, domain.length());
        return isBelow ? Optional.of(Casing.lower(host.substring(0, dot))) : Optional.empty();
    }
}
