// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.fault;

import io.meridian.chaos.cluster.Cluster;
import io.meridian.chaos.cluster.Disks;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

/** Wipes a voter's disk, restarts it, and replaces it with {@code replace-node} while the others keep serving. */
record LostVoter(Disks disks) implements Fault {
    /** The time after which the node typically votes again. */
    private static final Duration TYPICAL_DURATION = Duration.ofSeconds(10);

    /** Includes the node's start and its copies of all groups, while other faults and moves compete for the CPU. */
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    @Override
    public String name() {
        return "replace voter";
    }

    @Override
    public Optional<ActiveFault> inject(FaultContext context) {
        Target target = context.random().nextBoolean() ? Target.LEADER : Target.FOLLOWER;
        return context.victim(target).map(node -> {
            Cluster cluster = context.cluster();
            cluster.kill(node);
            disks.wipe(node);
            cluster.start(node);
            Random random = new Random(context.random().nextLong());
            BackgroundTask task = BackgroundTask.start("replace " + node, () -> replace(cluster, node, random));
            return new ActiveFault(
                    target + " " + node, context.votersLostWith(node), Set.of(node), TYPICAL_DURATION, task);
        });
    }

    /**
     * Replaces the voter. The command is retried on random nodes, because it is rejected until the wiped node has
     * started and the group has a leader.
     */
    private static void replace(Cluster cluster, String lost, Random random) {
        List<String> others = cluster.layout().voters().stream()
                .filter(node -> !node.equals(lost))
                .toList();
        AtomicReference<String> lastOutput = new AtomicReference<>("");
        BackgroundTask.until(
                TIMEOUT,
                () -> {
                    String via = others.get(random.nextInt(others.size()));
                    Cluster.Exit exit = cluster.run(via, TIMEOUT, "admin", "replace-node", lost);
                    lastOutput.set(exit.output());
                    return exit.status() == 0;
                },
                () -> lost + " votes again; last response: " + lastOutput);
    }
}
