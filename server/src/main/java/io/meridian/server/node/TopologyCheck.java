// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.node;

import io.meridian.metadata.Database;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.RegionId;
import io.meridian.metadata.Seeding;
import io.meridian.metadata.Topology;
import io.meridian.server.config.NodeConfig;

/** Refuses a configuration that contradicts the cluster's topology. */
final class TopologyCheck {
    private TopologyCheck() {}

    static void requireCompatible(NodeConfig config, Topology topology) throws StartException {
        RegionId region = topology.node(config.node()).region();
        if (!region.equals(config.region())) {
            throw new StartException(
                    ExitCode.CONFIG,
                    "the cluster has node " + config.node() + " in region " + region + ", not in " + config.region());
        }
        Seeding seeding = topology.seeding();
        for (Database database : config.databases().all()) {
            GroupId first = seeding.firstGroup(database.home(), database.id());
            if (!first.equals(database.placement().group())) {
                throw new StartException(
                        ExitCode.CONFIG,
                        "database '" + database.name() + "' has the initial group " + first + " in this cluster, but "
                                + database.placement().group()
                                + " in the configuration: set its region's 'groups' and its own "
                                + "'group' to the values that the cluster was bootstrapped with");
            }
            if (topology.findGroup(GroupId.parse(topology.layoutOf(database).main()))
                    .isEmpty()) {
                throw new StartException(
                        ExitCode.CONFIG,
                        "database '" + database.name() + "' has its home in " + database.home()
                                + ", which has no group " + first + " in the cluster: run 'bin/meridian admin "
                                + (topology.nodesOf(database.home()).isEmpty() ? "add-region" : "add-group")
                                + " " + database.home() + "' first");
            }
        }
    }
}
