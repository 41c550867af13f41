// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest;

import io.meridian.http.Peer;
import io.meridian.rest.message.EdgeHeaders;
import io.meridian.router.common.ClientOrigin;
import io.meridian.router.listener.ClientOrigins;
import io.meridian.router.listener.Proxies;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.AttributeKey;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Determines the client of each request on one connection. Behind a proxy or an edge, each may have another. */
final class RequestOrigins {
    /** Marks a connection that an edge node has opened with {@code MERIDIAN EDGE HTTP}. */
    static final AttributeKey<Boolean> TUNNEL = AttributeKey.valueOf(RequestOrigins.class, "tunnel");

    private final ClientOrigins origins;
    private final Channel channel;
    private final @Nullable Admission admission;
    private final ClientOrigin connection;
    private final boolean isTunnel;

    RequestOrigins(ClientOrigins origins, Channel channel, @Nullable Admission admission) {
        this.origins = origins;
        this.channel = channel;
        this.admission = admission;
        this.connection = origins.of(channel).withUnsigned(true);
        this.isTunnel = channel.hasAttr(TUNNEL);
    }

    boolean isTunnel() {
        return isTunnel;
    }

    ClientOrigin ofConnection() {
        return connection;
    }

    /** Throws IllegalArgumentException if a trusted proxy or an edge has sent an invalid address. */
    ClientOrigin of(HttpHeaders headers) {
        if (admission != null) {
            return admission.origin();
        }
        if (isTunnel) {
            // An edge passes on its client's X-Forwarded-For, so that counts for nothing even from a trusted address.
            return origins.ofRequest(connection, List.of(), headers.getAll(HttpHeaderNames.HOST))
                    .withEdgeClient(edgeClient(headers.getAll(EdgeHeaders.CLIENT)));
        }
        return origins.dependsOnHeaders(connection)
                ? origins.ofRequest(
                        connection, headers.getAll(Proxies.FORWARDED_FOR), headers.getAll(HttpHeaderNames.HOST))
                : connection;
    }

    private static InetSocketAddress edgeClient(List<String> values) {
        Optional<InetSocketAddress> client =
                values.size() == 1 ? Proxies.parseAddress(values.getFirst()) : Optional.empty();
        return client.orElseThrow(() -> new IllegalArgumentException(
                "a request in a tunnel needs one Meridian-Edge-Client header with an IP address"));
    }

    /** In a tunnel the remote end is the edge, which could evade a limit per address by inventing clients. */
    Peer peer(ClientOrigin origin, HttpHeaders headers) {
        Peer socket = Peer.of(channel);
        return new Peer(
                Objects.requireNonNullElse(origin.address(), socket.remote()),
                socket.local(),
                isTunnel ? headers.contains(EdgeHeaders.TLS) : socket.isTls());
    }
}
