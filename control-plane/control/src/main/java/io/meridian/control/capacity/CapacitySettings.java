// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.capacity;

import io.meridian.metadata.NodeId;
import java.time.Duration;
import java.util.Set;

/**
 * The settings of the rebalancer.
 *
 * @param interval between two surveys while there is nothing to do
 * @param replaceAfter how long a node is down before it counts as lost; zero for ever
 * @param groupLoadMax the load at which a group is saturated
 * @param overcommit by what factor a plan may exceed what a node can hold
 * @param placedDatabases the names of those whose configuration names a group
 * @param leaders the configured leaders, which keep their votes
 */
public record CapacitySettings(
        Duration interval,
        Duration replaceAfter,
        int groupLoadMax,
        double overcommit,
        Set<String> placedDatabases,
        Set<NodeId> leaders) {}
