// SPDX-License-Identifier: Apache-2.0
package io.meridian.http;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.HexFormat;

/** The two ends of a client's connection, and whether it is encrypted. */
public record Peer(InetSocketAddress remote, InetSocketAddress local, boolean isTls) {
    private static final InetSocketAddress UNKNOWN = InetSocketAddress.createUnresolved("unknown", 0);

    /** One subscriber usually has a whole /64. */
    private static final int IPV6_NETWORK_BYTES = 8;

    /** Describes a connection, or the connection that carries an HTTP/2 stream. */
    public static Peer of(Channel channel) {
        Channel parent = channel.parent();
        boolean isTls = hasTls(channel) || (parent != null && hasTls(parent));
        return new Peer(inet(channel.remoteAddress()), inet(channel.localAddress()), isTls);
    }

    /** The same connection, for the client that a trusted proxy has named. */
    public Peer withRemote(InetSocketAddress client) {
        return new Peer(client, local, isTls);
    }

    /** Whether the client is on this machine. */
    public boolean isLocal() {
        return !remote.isUnresolved()
                && (remote.getAddress().isLoopbackAddress()
                        || remote.getAddress().equals(local.getAddress()));
    }

    /** Identifies a client for limits per address. */
    public static String clientOf(InetSocketAddress address) {
        if (address.isUnresolved()) {
            return "";
        }
        byte[] bytes = address.getAddress().getAddress();
        return HexFormat.of().formatHex(bytes, 0, Math.min(bytes.length, IPV6_NETWORK_BYTES));
    }

    private static boolean hasTls(Channel channel) {
        return channel.pipeline().get(SslHandler.class) != null;
    }

    /** A closed channel may no longer know its addresses. */
    private static InetSocketAddress inet(SocketAddress address) {
        return address instanceof InetSocketAddress inet ? inet : UNKNOWN;
    }
}
