// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.capacity;

import static java.util.Objects.requireNonNull;

import io.meridian.metadata.GroupId;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.Topology;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * The planner's input.
 *
 * @param nodes has every node of the topology
 * @param leaderless the groups that have no leader, so that the sizes of their databases are unknown
 */
record ClusterLoad(
        Topology topology, Map<NodeId, Machine> nodes, Map<GroupId, List<Tenant>> tenants, List<GroupId> leaderless) {
    /**
     * One node.
     *
     * @param capacity none if it did not respond
     * @param down for how long it has not responded
     */
    record Machine(Resources capacity, boolean isReady, Duration down) {}

    Machine of(NodeId node) {
        return requireNonNull(nodes.get(node));
    }

    List<Tenant> in(GroupId group) {
        return tenants.getOrDefault(group, List.of());
    }

    ClusterLoad with(Topology other) {
        return new ClusterLoad(other, nodes, tenants, leaderless);
    }
}
