// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.network;

import io.meridian.testkit.Latency;
import io.meridian.testkit.Link;
import io.meridian.testkit.LinkSpeed;
import io.meridian.testkit.TcpProxy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Carries all connections between nodes. Each route can be cut or slowed. */
public final class Network implements AutoCloseable {
    private final Map<Route, Link> links = new ConcurrentHashMap<>();
    private final List<TcpProxy> proxies = new ArrayList<>();
    private final InetAddress host;

    /**
     * Creates a network without connections.
     *
     * @param host an address of this machine that the nodes can reach
     */
    public Network(InetAddress host) {
        this.host = host;
    }

    /**
     * Returns the addresses at which a node reaches its peers and itself.
     *
     * @param peers the nodes' real listen addresses
     */
    public synchronized Map<String, Address> seenBy(String node, Map<String, Address> peers) throws IOException {
        Map<String, Address> seen = new LinkedHashMap<>();
        for (Map.Entry<String, Address> peer : peers.entrySet()) {
            boolean isSelf = peer.getKey().equals(node);
            seen.put(peer.getKey(), isSelf ? peer.getValue() : open(new Route(node, peer.getKey()), peer.getValue()));
        }
        return seen;
    }

    private Address open(Route route, Address target) throws IOException {
        TcpProxy proxy = TcpProxy.open(
                new InetSocketAddress(host, 0), target.toSocketAddress(), link(route), link(route.reverse()));
        proxies.add(proxy);
        return new Address(host.getHostAddress(), proxy.port());
    }

    /** Also opens proxies to every peer on this node's own address, each on the peer's real port. */
    public synchronized void openProxiesAt(InetAddress own, String node, Map<String, Address> peers)
            throws IOException {
        for (Map.Entry<String, Address> peer : peers.entrySet()) {
            Route route = new Route(node, peer.getKey());
            Address target = peer.getValue();
            proxies.add(TcpProxy.open(
                    new InetSocketAddress(own, target.port()),
                    target.toSocketAddress(),
                    link(route),
                    link(route.reverse())));
        }
    }

    /** Blocks all bytes on these routes. A route that was cut twice must be restored twice. */
    public void cut(Collection<Route> routes) {
        routes.forEach(route -> link(route).cut());
    }

    /** Restores these routes. The buffered bytes are delivered first. */
    public void restore(Collection<Route> routes) {
        routes.forEach(route -> link(route).restore());
    }

    /** Closes all connections between nodes, which may then reconnect. */
    public synchronized void closeConnections() {
        proxies.forEach(TcpProxy::closeConnections);
    }

    /** Closes the connections that were opened along these routes. */
    public synchronized void closeConnections(Collection<Route> routes) {
        List<Link> chosen = routes.stream().map(this::link).toList();
        proxies.stream().filter(proxy -> chosen.contains(proxy.outbound())).forEach(TcpProxy::closeConnections);
    }

    public void setSpeed(Collection<Route> routes, LinkSpeed speed) {
        routes.forEach(route -> link(route).speed(speed));
    }

    /** Adds latency to these routes, on top of their speed setting. */
    public void setLatency(Collection<Route> routes, Latency latency) {
        routes.forEach(route -> link(route).latency(latency));
    }

    private Link link(Route route) {
        return links.computeIfAbsent(route, _ -> new Link());
    }

    @Override
    public synchronized void close() {
        proxies.forEach(TcpProxy::close);
        proxies.clear();
    }
}
