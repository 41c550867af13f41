// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.doctor;

import io.meridian.control.common.ControlConfig;
import io.meridian.control.doctor.Finding.Severity;
import io.meridian.metadata.NodeAddress;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.RegionId;
import io.meridian.metadata.Topology;
import java.nio.file.Files;
import java.time.Instant;
import java.util.List;

/** Checks that a node could find its cluster after losing its disk, when it knows only the configured seeds. */
public final class SeedCheck {
    /** The name under which {@link #bootstrap} is registered. */
    public static final String BOOTSTRAP = "bootstrap";

    private static final String CHECK = "few-seeds";
    private static final String REMEDY =
            "List the cluster's current nodes under 'regions' in its configuration. That takes effect at its "
                    + "next start, which is soon enough if its disk is lost: no restart is needed now.";

    private SeedCheck() {}

    /**
     * Reports if the configured seeds lack members that matter.
     *
     * @param configured the seed topology that the node started with
     * @param now the cluster's current topology
     */
    public static List<Finding> findings(NodeId self, Topology configured, Topology now) {
        RegionId region = configured.node(self).region();
        List<NodeAddress> others = now.nodes().stream()
                .filter(node -> !node.id().equals(self) && !now.isLeaving(node.id()))
                .toList();
        List<NodeAddress> named = others.stream()
                .filter(node -> configured.findNode(node.id()).isPresent())
                .toList();
        if (!others.isEmpty() && named.isEmpty()) {
            return List.of(new Finding(
                    Severity.WARNING,
                    CHECK,
                    "the configuration that it was started with lists no other member: with an empty "
                            + "disk it would not find the cluster, and might bootstrap an empty one",
                    REMEDY));
        }
        if (hasRemote(others, region) && !hasRemote(named, region)) {
            return List.of(new Finding(
                    Severity.NOTE,
                    CHECK,
                    "the configuration that it was started with lists no member of another region: "
                            + "if all disks of " + region
                            + " were lost, it would start empty instead of recovering from the other " + "regions",
                    REMEDY));
        }
        return List.of();
    }

    /**
     * Recommends {@code initial-cluster-state: existing} in a cluster of several nodes: as a warning if the node would
     * bootstrap alone, otherwise as a note.
     *
     * @param isBootstrapped whether all groups have started; until then, empty nodes must be able to bootstrap
     *     theirs
     */
    public static List<Finding> bootstrap(ControlConfig config, Topology now, boolean isBootstrapped, Instant time) {
        boolean isMarked = config.join().markerFile().filter(Files::exists).isPresent();
        if (!isBootstrapped
                || isMarked
                || !config.join().mayBootstrap(time)
                || now.nodes().size() == 1) {
            return List.of();
        }
        boolean isAlone = config.topology().nodes().size() == 1;
        return List.of(new Finding(
                isAlone ? Severity.WARNING : Severity.NOTE,
                "may-bootstrap",
                "it was started with 'initial-cluster-state: new': with an empty disk it "
                        + (isAlone ? "would bootstrap" : "could help to bootstrap")
                        + " a second, empty cluster",
                "Set 'initial-cluster-state: existing' in the configuration of every node. That takes effect at the"
                        + " next start, which is soon enough: no restart is needed now."));
    }

    private static boolean hasRemote(List<NodeAddress> nodes, RegionId own) {
        return nodes.stream().anyMatch(node -> !node.region().equals(own));
    }
}
