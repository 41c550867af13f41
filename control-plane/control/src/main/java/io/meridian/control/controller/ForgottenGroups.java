// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.controller;

import io.meridian.engine.placement.Layout;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.Topology;
import io.meridian.proto.NodeRecord;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Returns to the topology the nodes and groups that this node knew, and that a failover of the metadata group has
 * forgotten (ADR 0052). Thread-safe.
 */
public record ForgottenGroups(MetadataLoader loader) {
    private static final Logger LOG = LoggerFactory.getLogger(ForgottenGroups.class);

    /** Prepares the databases that moved to forgotten groups for their return. */
    @FunctionalInterface
    public interface Preparation {
        /** Receives the last forgotten layout of each database; throws if the groups cannot be adopted yet. */
        void run(Map<Integer, Layout> layouts) throws InterruptedException;
    }

    /** The names of the nodes and groups that are waiting to be adopted. Does not block. */
    public List<String> waiting() {
        KnownTopology known = loader.known();
        return Stream.concat(
                        known.forgotten().getNodesList().stream().map(NodeRecord::getName),
                        known.forgottenGroups().stream().sorted())
                .toList();
    }

    /** Proposes one version; {@link #waiting} shows whether it was committed. Blocks. */
    public void adopt(Preparation preparation) throws InterruptedException {
        List<String> names = waiting();
        KnownTopology prepared = loader.known();
        if (prepared.forgotten().getNodesCount() == 0) {
            preparation.run(prepared.forgottenLayouts());
        }
        ReplicaReports reports = loader.collectReports(false);
        NodeId leader = reports.leaderOf(reports.topology().metadataGroup()).orElse(null);
        if (leader != null && prepared.hasForgotten()) {
            // The leader refuses it if another version has come first.
            loader.send(leader, prepared.adopted(loader.self()));
            if (waiting().isEmpty()) {
                LOG.info("the cluster has adopted {}, which a failover had forgotten", names);
            }
        }
    }

    /**
     * Whether this is the newest topology, all regions have been heard since the metadata group's last failover, and
     * no node has anything left to return. Blocks for a few seconds at most.
     */
    public boolean haveAllReturned(Topology topology) {
        if (topology.metadataEpoch() == 0) {
            return true;
        }
        return loader.regionsWithout(topology.metadataEpoch()).isEmpty()
                && loader.collectReports(false).topology().version() == topology.version()
                && !loader.isAnyReturning();
    }
}
