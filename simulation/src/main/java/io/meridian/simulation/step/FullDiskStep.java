// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.step;

import io.meridian.metadata.GroupId;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.Topology;
import io.meridian.simulation.check.Activities.Effect;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.cluster.Invariant;
import io.meridian.simulation.cluster.Machine;
import io.meridian.simulation.disk.Disk;
import io.meridian.simulation.plan.Action;
import io.meridian.simulation.runtime.SimulatedProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Leaves little space on some disks, and requires the learners there to write no more records of topics. */
record FullDiskStep(Cluster cluster, Faults faults) {
    /** One amount below each limit in the runbook "A full disk". */
    private static final List<Integer> FREE_MEBIBYTES = List.of(540, 540, 540, 400, 200, 100, 48, 16, 0, 0);

    /** A node looks at its disk at least once a second. */
    private static final long NOTICE_MILLIS = 1_500;

    private static final Pattern SEGMENTS = Pattern.compile("store/groups/[^/]+/topics/.+");

    Effect perform(Attempt attempt) {
        Machine node = attempt.target();
        List<Machine> machines = attempt.random().nextInt(3) == 0 ? cluster.machinesOf(node.region()) : List.of(node);
        long free = attempt.oneOf(FREE_MEBIBYTES);
        faults.announce(attempt, machines + " have " + free + " MiB of disk space left", node.region());
        machines.forEach(machine -> machine.disk().setFreeBytes(free << 20));
        cluster.scheduler().sleep(NOTICE_MILLIS);
        Optional<Topology> topology = cluster.topology();
        Optional<SimulatedProcess> process = node.process().filter(_ -> node.isServing());
        Map<Path, Long> before = node.disk().sizes(SEGMENTS);
        return faults.lastUntil(attempt, () -> {
            boolean isUndisturbed = process.isPresent()
                    && process.equals(node.process())
                    && topology.equals(cluster.topology())
                    && !attempt.activity()
                            .hasMet(Action.FULL_DISK, Action.STALL, Action.PAUSED_LEADER, Action.SLOW_SYNC);
            if (isUndisturbed) {
                topology.ifPresent(known -> requireNoRecords(node, known, before));
            }
            machines.forEach(machine -> machine.disk().setFreeBytes(Long.MAX_VALUE));
        });
    }

    private static void requireNoRecords(Machine node, Topology topology, Map<Path, Long> before) {
        node.disk().sizes(SEGMENTS).forEach((file, size) -> {
            boolean isLearner = !topology.isChanging()
                    && topology.findGroup(GroupId.parse(Disk.groupOf(file.getName(2))))
                            .filter(group -> !group.voters().contains(new NodeId(node.name())))
                            .isPresent();
            if (isLearner && size > before.getOrDefault(file, size)) {
                throw Invariant.FULL_DISK.violated(node + " extends " + file + " to " + size + " bytes");
            }
        });
    }
}
