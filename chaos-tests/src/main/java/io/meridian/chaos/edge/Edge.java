// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.edge;

import io.meridian.chaos.network.Route;
import io.meridian.testkit.Latency;
import java.time.Duration;
import java.util.List;

/** An edge node and its origins, in its order of preference. */
record Edge(String name, List<String> origins) {
    /** The latency of its routes without a fault. The jitter lets its connections overtake each other. */
    static final Latency LATENCY = new Latency(Duration.ofMillis(1), Duration.ofMillis(6));

    /** The routes to and from all its origins. */
    List<Route> routes() {
        return Route.between(List.of(name), origins);
    }

    /** The routes to and from its preferred origin. */
    List<Route> preferredRoutes() {
        return Route.between(List.of(name), List.of(origins.getFirst()));
    }
}
