// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.listener;

import io.meridian.metadata.AddressList;
import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The proxies in front of one listener, and how they pass on their clients' addresses. Any other peer is a client
 * itself, whatever it sends. Safe for any thread.
 */
public record Proxies(Mode mode, AddressList trusted) {
    public static final Proxies NONE = new Proxies(Mode.NONE, AddressList.EMPTY);
    public static final String FORWARDED_FOR = "x-forwarded-for";

    private static final int PORT_MAX = 65_535;

    /** An address in brackets or an IPv4 address, each with an optional port. */
    private static final Pattern WITH_PORT = Pattern.compile("(?:\\[([^\\]]*:[^\\]]*)]|([0-9.]+))(?::([0-9]{1,5}))?");

    /** How a proxy passes on its client's address. */
    public enum Mode {
        NONE,
        /** Each connection starts with a header of HAProxy's PROXY protocol, version 1 or 2. */
        PROXY_PROTOCOL,
        /** The proxy appends its client to each HTTP request's X-Forwarded-For header. */
        X_FORWARDED_FOR
    }

    /** Makes a new connection from a proxy start with a PROXY header. Call this before adding any other handler. */
    public void install(Channel channel) {
        if (mode == Mode.PROXY_PROTOCOL && isTrusted(addressOf(channel))) {
            ProxyHeader.expect(channel.pipeline());
        }
    }

    /**
     * The client of a connection or of an HTTP/2 stream: the one that its PROXY header names, or else its peer. Null if
     * a closed channel no longer knows it.
     */
    public static @Nullable InetSocketAddress addressOf(Channel channel) {
        for (Channel each = channel; each != null; each = each.parent()) {
            if (each.hasAttr(ProxyHeader.CLIENT)) {
                return each.attr(ProxyHeader.CLIENT).get();
            }
        }
        return channel.remoteAddress() instanceof InetSocketAddress inet ? inet : null;
    }

    /** Whether the requests of this peer may name other clients. */
    public boolean forwardsRequests(@Nullable InetSocketAddress peer) {
        return mode == Mode.X_FORWARDED_FOR && isTrusted(peer);
    }

    private boolean isTrusted(@Nullable InetSocketAddress peer) {
        return peer != null && !peer.isUnresolved() && trusted.contains(peer.getAddress());
    }

    /**
     * The client of an HTTP request: the rightmost address that is not a trusted proxy, or the leftmost if all are.
     * Entries further left are the client's own claims, and are not even parsed. The port is 0 if the entry has none.
     *
     * @param lines the values of the request's X-Forwarded-For headers, in order
     * @throws IllegalArgumentException if a trusted proxy has appended something other than an address
     */
    public InetSocketAddress clientOf(InetSocketAddress peer, List<String> lines) {
        if (!forwardsRequests(peer)) {
            return peer;
        }
        InetSocketAddress client = peer;
        for (String line : lines.reversed()) {
            int end = line.length();
            while (end >= 0) {
                int comma = line.lastIndexOf(',', end - 1);
                client = parseAddress(line.substring(comma + 1, end).strip())
                        .orElseThrow(
                                () -> new IllegalArgumentException("invalid X-Forwarded-For: expected IP addresses"));
                if (!isTrusted(client)) {
                    return client;
                }
                end = comma;
            }
        }
        return client;
    }

    /** Parses an IP address with an optional port, which is 0 if there is none. Never looks up a name. */
    public static Optional<InetSocketAddress> parseAddress(String text) {
        Matcher parts = WITH_PORT.matcher(text);
        if (!parts.matches()) {
            return AddressList.literal(text).map(address -> new InetSocketAddress(address, 0));
        }
        int port = parts.group(3) == null ? 0 : Integer.parseInt(parts.group(3));
        return AddressList.literal(parts.group(1) == null ? parts.group(2) : parts.group(1))
                .filter(_ -> port <= PORT_MAX)
                .map(address -> new InetSocketAddress(address, port));
    }
}
