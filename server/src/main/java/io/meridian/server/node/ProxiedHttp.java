// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.node;

import io.meridian.http.HttpException;
import io.meridian.http.HttpListener;
import io.meridian.http.Peer;
import io.meridian.router.listener.Proxies;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpHeaders;
import java.net.InetSocketAddress;
import java.util.Objects;

/** Puts an {@link HttpListener} behind trusted proxies, so that its handlers see the real client as the peer. */
final class ProxiedHttp {
    private ProxiedHttp() {}

    static HttpListener.Options options(HttpListener.Options direct, Proxies proxies) {
        return new HttpListener.Options(
                direct.name(),
                direct.connectionsMax(),
                direct.timeout(),
                direct.errors(),
                channel -> {
                    proxies.install(channel);
                    direct.tls().accept(channel);
                },
                (channel, headers) -> peerOf(channel, headers, proxies));
    }

    private static Peer peerOf(Channel channel, HttpHeaders headers, Proxies proxies) {
        Peer socket = Peer.of(channel);
        InetSocketAddress peer = Objects.requireNonNullElse(Proxies.addressOf(channel), socket.remote());
        try {
            return socket.withRemote(proxies.clientOf(peer, headers.getAll(Proxies.FORWARDED_FOR)));
        } catch (IllegalArgumentException malformed) {
            throw HttpException.badRequest(String.valueOf(malformed.getMessage()));
        }
    }
}
