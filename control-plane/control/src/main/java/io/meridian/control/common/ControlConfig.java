// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.common;

import io.meridian.metadata.ConfiguredDatabases;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.RegionId;
import io.meridian.metadata.Topology;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The part of a node's configuration that the control plane needs.
 *
 * @param data the node's data directory
 * @param topology the seed topology from the configuration file; the running cluster may have a different one
 * @param databases the configured databases and their users
 * @param isTlsOnlyPeerAuth whether peers authenticate by certificate alone, without a peer secret
 * @param spreadsMetadata whether a new cluster keeps its metadata group spread over three regions
 */
public record ControlConfig(
        NodeId node,
        Path data,
        Topology topology,
        ConfiguredDatabases databases,
        JoinSettings join,
        Duration electionTimeout,
        boolean isTlsOnlyPeerAuth,
        boolean spreadsMetadata,
        boolean rebalances) {
    public String cluster() {
        return topology.cluster();
    }

    public RegionId region() {
        return topology.node(node).region();
    }
}
