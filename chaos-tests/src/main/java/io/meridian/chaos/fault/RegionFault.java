// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.fault;

import io.meridian.chaos.cluster.Cluster;
import io.meridian.chaos.network.Network;
import io.meridian.chaos.network.Route;
import java.util.List;
import java.util.Locale;

/** The ways in which a whole region fails. Clients still reach its running nodes. */
public enum RegionFault {
    /** Also cuts the links, because a region without power resets no connections. */
    KILL,
    CUT,
    CUT_OUTBOUND,
    CUT_INBOUND;

    /** Injects the fault, and returns the action that heals it. */
    public Runnable inject(Cluster cluster, String region) {
        Network network = cluster.infrastructure().network();
        List<String> nodes = cluster.layout().nodesOf(region);
        List<Route> routes = Route.between(nodes, cluster.layout().without(nodes)).stream()
                .filter(route -> switch (this) {
                    case KILL, CUT -> true;
                    case CUT_OUTBOUND -> nodes.contains(route.from());
                    case CUT_INBOUND -> nodes.contains(route.to());
                })
                .toList();
        List<String> killed = this == KILL ? nodes : List.of();
        network.cut(routes);
        killed.forEach(cluster::kill);
        return () -> {
            network.restore(routes);
            killed.forEach(cluster::start);
        };
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
