// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.step;

import io.meridian.server.node.Node;
import io.meridian.simulation.check.Activities.Effect;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.cluster.Invariant;
import io.meridian.simulation.cluster.Machine;
import io.meridian.simulation.network.Host;
import io.meridian.simulation.plan.Action;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Starts nodes without their data, and with an outdated configuration. They are cut off, because one that took on a new
 * vote could not get its old directory back. If they are a whole region, they bootstrap a second incarnation, which
 * then meets the first.
 */
record MissingVolumeStep(Cluster cluster, Faults faults) {
    private static final Duration BOOTSTRAP_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration QUARANTINE_TIMEOUT = Duration.ofSeconds(20);

    Effect perform(Attempt attempt) {
        Machine node = attempt.target();
        List<Machine> region = cluster.machinesOf(node.region()).stream()
                .filter(cluster.initialMachines()::contains)
                .toList();
        if (cluster.isNew()
                || !region.contains(node)
                || cluster.machines().stream().anyMatch(any -> any.disk().isUnmounted())) {
            return Effect.NONE;
        }
        Cluster.Outdated file = attempt.oneOf(List.of(Cluster.Outdated.values()));
        boolean isStillNew = file == Cluster.Outdated.STILL_NEW
                || !node.region().equals(cluster.regions().getFirst());
        boolean isWhole = isStillNew
                && (region.size() == 1
                        || (cluster.regions().size() > 1
                                && attempt.step().choice() % 2 == 0
                                && !cluster.tuning().isStandard()));
        List<Machine> machines = isWhole
                ? region
                : Stream.concat(Stream.of(node), region.stream())
                        .distinct()
                        .limit(region.size() > 2 ? 2 : 1)
                        .toList();
        faults.announce(
                attempt, machines + " start without their volumes, with the configuration " + file, node.region());
        List<Host> hosts = machines.stream().map(Machine::host).toList();
        Runnable reconnect = faults.isolate(hosts::contains);
        // Nothing is promised to the clients of a second incarnation.
        Runnable admitClients = isWhole ? faults.turnClientsAway(hosts) : () -> {};
        cluster.configureUnmounted(file);
        machines.forEach(machine -> machine.startWithoutVolume(isWhole));
        if (isWhole
                && cluster.scheduler().await(() -> machines.stream().allMatch(Machine::isRival), BOOTSTRAP_TIMEOUT)) {
            cluster.timeline().add("the second incarnation meets the first");
            reconnect.run();
            requireQuarantine(attempt, machines);
        }
        return faults.lastUntil(attempt, () -> {
            machines.forEach(Machine::startWithVolume);
            admitClients.run();
            reconnect.run();
        });
    }

    private void requireQuarantine(Attempt attempt, List<Machine> rivals) {
        boolean hasStopped = cluster.scheduler()
                .await(
                        () -> rivals.stream()
                                .noneMatch(rival ->
                                        rival.node().filter(Node::isServing).isPresent()),
                        QUARANTINE_TIMEOUT);
        Action[] others = Action.faults().toArray(Action[]::new);
        // Only the incarnation that is younger by the clocks stops.
        if (!hasStopped
                && cluster.configuration().hasRightClocks()
                && !cluster.configuration().startsAhead()
                && !attempt.activity().hasMet(others)
                && !attempt.activity().hasMet(Action.FAILOVER, Action.RESTORE_CLUSTER, Action.CHANGE_MEMBERS)) {
            throw Invariant.INCARNATIONS.violated("not all of " + rivals + " are quarantined");
        }
    }
}
