// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.geo;

import io.meridian.bench.system.MeridianRegion;
import io.meridian.testkit.Link;
import io.meridian.testkit.TcpProxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** A simulated WAN between three regions: one delaying proxy from each region to each remote node. Not thread-safe. */
public final class SimulatedWan implements MeridianRegion.Network, AutoCloseable {
    /** The region nearest to home. */
    public static final String SECOND = "second";

    private static final String THIRD = "third";
    /** The regions other than home. */
    public static final List<String> FAR = List.of(SECOND, THIRD);

    private static final Map<Set<String>, Integer> ROUND_TRIP_MILLIS = Map.of(
            Set.of(MeridianRegion.HOME, SECOND), 80,
            Set.of(MeridianRegion.HOME, THIRD), 180,
            Set.of(SECOND, THIRD), 120);

    private record Route(Set<String> regions, int port) {}

    private final Map<Route, TcpProxy> proxies = new HashMap<>();
    private final List<Link> homeLinks = new ArrayList<>();

    public static int roundTripMillis(String one, String other) {
        return Objects.requireNonNull(ROUND_TRIP_MILLIS.get(Set.of(one, other)));
    }

    @Override
    public int portTo(String fromRegion, String toRegion, int port) {
        if (fromRegion.equals(toRegion)) {
            return port;
        }
        Duration oneWay = Duration.ofMillis(roundTripMillis(fromRegion, toRegion) / 2);
        InetSocketAddress target = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        return proxies.computeIfAbsent(
                        new Route(Set.of(fromRegion, toRegion), port),
                        route -> TcpProxy.open(target, newLink(route, oneWay), newLink(route, oneWay)))
                .port();
    }

    private Link newLink(Route route, Duration oneWay) {
        Link link = Link.delayed(oneWay);
        if (route.regions().contains(MeridianRegion.HOME)) {
            homeLinks.add(link);
        }
        return link;
    }

    /** Blocks all traffic between home and the other regions, without closing a connection. */
    public void cutOffHome() {
        homeLinks.forEach(Link::cut);
    }

    public void reconnectHome() {
        homeLinks.forEach(Link::restore);
    }

    /** The total bytes so far between home and a region, in both directions. */
    long bytesWith(String region) {
        return proxies.entrySet().stream()
                .filter(route -> route.getKey().regions().equals(Set.of(MeridianRegion.HOME, region)))
                .mapToLong(route -> route.getValue().bytes())
                .sum();
    }

    @Override
    public void close() {
        proxies.values().forEach(TcpProxy::close);
    }
}
