// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.common;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/**
 * How a node becomes a member without an operator's help.
 *
 * @param requestsJoin whether it sends a join request if the cluster does not know it
 * @param isListed whether it is listed under {@code regions}; only such nodes may bootstrap a cluster
 * @param isAfterLostDisk whether it replaces its own voters after finding that its disk was lost
 * @param accepts whether it accepts join requests from other nodes
 * @param initialState whether the cluster is known to exist already
 * @param markerFile written once the cluster has started; empty if the operator has set the initial state
 * @param bootstrapDeadline after which the cluster is assumed to exist; empty in the same case
 */
public record JoinSettings(
        boolean requestsJoin,
        boolean isListed,
        boolean isAfterLostDisk,
        boolean accepts,
        InitialClusterState initialState,
        Optional<Path> markerFile,
        Optional<Instant> bootstrapDeadline) {
    /** The settings of a node whose cluster may be new. */
    public JoinSettings(boolean requestsJoin, boolean isListed, boolean isAfterLostDisk, boolean accepts) {
        this(
                requestsJoin,
                isListed,
                isAfterLostDisk,
                accepts,
                InitialClusterState.NEW,
                Optional.empty(),
                Optional.empty());
    }

    /** Whether the node bootstraps a cluster when it has no data and no member responds. */
    public boolean mayBootstrap(Instant now) {
        return isListed
                && initialState == InitialClusterState.NEW
                && bootstrapDeadline.filter(now::isAfter).isEmpty();
    }
}
