// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.fault;

import io.meridian.chaos.network.Network;
import io.meridian.chaos.network.Route;
import io.meridian.testkit.Latency;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Adds latency and jitter between regions. */
record Distance() implements Fault {
    private static final Duration MIN = Duration.ofSeconds(5);
    private static final Duration MAX = Duration.ofSeconds(20);

    @Override
    public String name() {
        return "distance";
    }

    @Override
    public Optional<ActiveFault> inject(FaultContext context) {
        Latency latency = new Latency(
                context.between(Duration.ofMillis(40), Duration.ofMillis(90)),
                context.between(Duration.ZERO, Duration.ofMillis(100)));
        Network network = context.cluster().infrastructure().network();
        List<Route> routes = context.cluster().layout().crossRegionRoutes();
        network.setLatency(routes, latency);
        String victims = "%d ms latency and up to %d ms jitter between regions"
                .formatted(latency.delay().toMillis(), latency.jitter().toMillis());
        return Optional.of(new ActiveFault(
                victims,
                Set.of(),
                Set.of(),
                context.between(MIN, MAX),
                () -> network.setLatency(routes, Latency.NONE)));
    }
}
