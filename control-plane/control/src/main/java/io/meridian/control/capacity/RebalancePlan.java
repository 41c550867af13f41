// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.capacity;

import io.meridian.metadata.NodeId;
import io.meridian.metadata.RegionId;
import java.util.List;
import java.util.Optional;

/**
 * What the rebalancer would do if the load stayed as it is.
 *
 * @param isComplete false if more steps would follow
 * @param waitsFor what keeps it from further steps; empty if nothing does
 */
public record RebalancePlan(List<Step> steps, boolean isComplete, Optional<String> waitsFor, List<NodeUse> nodes) {
    /** A responding node's capacity, and its utilization now and after the steps. */
    public record NodeUse(NodeId node, RegionId region, Resources capacity, Resources now, Resources planned) {}
}
