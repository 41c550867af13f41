// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.edge;

import io.meridian.chaos.cluster.Cluster;
import io.meridian.chaos.fault.ActiveFault;
import io.meridian.chaos.fault.Fault;
import io.meridian.chaos.fault.FaultContext;
import io.meridian.chaos.network.Network;
import io.meridian.chaos.network.Route;
import io.meridian.testkit.Latency;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** A fault of a random edge, of its links, or of its preferred origin. */
record EdgeFault(Kind kind, List<Edge> edges, Hits hits) implements Fault {
    private static final Duration MIN = Duration.ofSeconds(1);
    private static final Duration PROCESS_MAX = Duration.ofSeconds(5);

    /** Three times as long as an edge waits for a silent origin. */
    private static final Duration LINK_MAX = Duration.ofSeconds(9);

    enum Kind {
        KILL_EDGE,
        PAUSE_EDGE,
        KILL_ORIGIN,
        /** Its connections are reset, and new ones get no answer. */
        CUT_EDGE,
        /** Its connections stay open, but no bytes pass. */
        SILENCE_EDGE,
        /** Its requests arrive, but neither replies nor invalidations do. */
        DEAFEN_EDGE,
        DELAY_EDGE
    }

    @Override
    public String name() {
        return kind.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    @Override
    public Optional<ActiveFault> inject(FaultContext context) {
        Edge edge = edges.get(context.random().nextInt(edges.size()));
        String victim = kind == Kind.KILL_ORIGIN ? edge.origins().getFirst() : edge.name();
        if (!context.isEligible(victim) || (kind == Kind.KILL_EDGE && !hits.saveBeforeKill(victim))) {
            return Optional.empty();
        }
        return Optional.of(
                switch (kind) {
                    case KILL_EDGE, KILL_ORIGIN -> kill(context, victim);
                    case PAUSE_EDGE -> pause(context, victim);
                    case CUT_EDGE, SILENCE_EDGE, DEAFEN_EDGE -> block(context, edge);
                    case DELAY_EDGE -> delay(context, edge);
                });
    }

    private static ActiveFault kill(FaultContext context, String node) {
        Cluster cluster = context.cluster();
        cluster.kill(node);
        return ofProcess(context, node, () -> cluster.start(node));
    }

    private static ActiveFault pause(FaultContext context, String node) {
        Cluster cluster = context.cluster();
        cluster.pause(node);
        return ofProcess(context, node, () -> cluster.resume(node));
    }

    private static ActiveFault ofProcess(FaultContext context, String node, Runnable heal) {
        return new ActiveFault(
                node, context.votersLostWith(node), Set.of(node), context.between(MIN, PROCESS_MAX), heal);
    }

    /** Blocks either the preferred origin, so that the edge must fail over, or all of them. */
    private ActiveFault block(FaultContext context, Edge edge) {
        boolean isOutage = context.random().nextBoolean();
        List<Route> routes = (isOutage ? edge.routes() : edge.preferredRoutes())
                .stream()
                        .filter(route -> kind != Kind.DEAFEN_EDGE || route.to().equals(edge.name()))
                        .toList();
        Network network = context.cluster().infrastructure().network();
        network.cut(routes);
        if (kind == Kind.CUT_EDGE) {
            network.closeConnections(routes);
        }
        String victims = edge.name() + " from "
                + (isOutage ? "all its origins" : edge.origins().getFirst());
        return ofLinks(context, victims, () -> network.restore(routes));
    }

    /** The latency ranges from well within the bound of a bounded read to beyond it. */
    private static ActiveFault delay(FaultContext context, Edge edge) {
        Latency latency = new Latency(
                context.between(Duration.ofMillis(40), Duration.ofMillis(600)),
                context.between(Duration.ZERO, Duration.ofMillis(200)));
        Network network = context.cluster().infrastructure().network();
        network.setLatency(edge.routes(), latency);
        String victims = "%s with %d ms latency and up to %d ms jitter"
                .formatted(
                        edge.name(),
                        latency.delay().toMillis(),
                        latency.jitter().toMillis());
        return ofLinks(context, victims, () -> network.setLatency(edge.routes(), Edge.LATENCY));
    }

    private static ActiveFault ofLinks(FaultContext context, String victims, Runnable heal) {
        return new ActiveFault(victims, Set.of(), Set.of(), context.between(MIN, LINK_MAX), heal);
    }
}
