// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.fault;

import io.meridian.chaos.client.ReplicaView;
import io.meridian.chaos.cluster.Cluster;
import io.meridian.chaos.cluster.Disks;
import io.meridian.chaos.network.Network;
import io.meridian.chaos.network.Route;
import io.meridian.testkit.LinkSpeed;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Wipes a learner's replica behind a slow link, so that it must install a snapshot while writes continue. */
record FarLearner(Disks disks) implements Fault {
    /** An intercontinental link. */
    private static final LinkSpeed FAR = new LinkSpeed(Duration.ofMillis(75), 4 << 20);

    private static final Duration TYPICAL_DURATION = Duration.ofSeconds(20);
    private static final Duration START_TIMEOUT = Duration.ofMinutes(3);
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    /** A learner has caught up if it applies the current commit index within this time. */
    private static final Duration CAUGHT_UP_WITHIN = Duration.ofSeconds(2);

    @Override
    public String name() {
        return "far learner";
    }

    @Override
    public Optional<ActiveFault> inject(FaultContext context) {
        return context.victim(Target.LEARNER).map(node -> {
            Cluster cluster = context.cluster();
            cluster.kill(node);
            disks.deleteReplicas(node, cluster.layout().home());
            BackgroundTask task = BackgroundTask.start("far " + node, () -> catchUp(cluster, node));
            return new ActiveFault(node, Set.of(), Set.of(node), TYPICAL_DURATION, task);
        });
    }

    private static void catchUp(Cluster cluster, String node) {
        Network network = cluster.infrastructure().network();
        List<Route> routes = cluster.layout().nodes().stream()
                .filter(other -> !other.equals(node))
                .flatMap(other -> Stream.of(new Route(node, other), new Route(other, node)))
                .toList();
        network.setSpeed(routes, FAR);
        try (Ballast ballast = Ballast.load(cluster, node)) {
            cluster.start(node);
            // On a busy machine a start takes a minute, which must not count as catch-up time.
            BackgroundTask.until(START_TIMEOUT, () -> Roles.view(cluster, node).isPresent(), () -> node + " answers");
            // Each leader has its own snapshot, so a leader change restarts the transfer (ADR 0024).
            BackgroundTask.untilUnderOneLeader(
                    TIMEOUT,
                    () -> Roles.of(cluster).query().leader(),
                    () -> isCaughtUp(cluster, node),
                    () -> node + " has caught up while " + ballast);
        } finally {
            network.setSpeed(routes, LinkSpeed.UNLIMITED);
        }
    }

    private static boolean isCaughtUp(Cluster cluster, String node) {
        long committed = cluster.layout().voters().stream()
                .flatMap(voter -> Roles.view(cluster, voter).stream())
                .mapToLong(ReplicaView::commit)
                .max()
                .orElse(Long.MAX_VALUE);
        return BackgroundTask.holdsWithin(
                CAUGHT_UP_WITHIN,
                () -> Roles.view(cluster, node)
                        .filter(view -> view.applied() >= committed)
                        .isPresent());
    }
}
