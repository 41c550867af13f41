// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.plan;

/** The node that a fault hits, as found when its step begins. */
public enum Target {
    /** The node at which the step's trigger fired. */
    TRIGGER,
    DATABASE_LEADER,
    METADATA_LEADER,
    /** The node at which a group last gave keys away, if one has. */
    MOVE_SOURCE,
    /** A node of the region that a failover has lost, if there is one. An operation is then sent to that node. */
    LOST_REGION,
    /**
     * A node of a region that has neither of those leaders, nor the target of the move in progress, if there is one.
     */
    BYSTANDER,
    ANY
}
