// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.identity;

import io.meridian.metadata.Group;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.RegionId;
import io.meridian.metadata.Topology;
import io.meridian.proto.ClusterOrigin;
import io.meridian.store.identity.ClusterIdentity;
import java.util.List;
import java.util.Set;

/**
 * Decides whether a node that is called by another incarnation of its cluster is the one that bootstrapped by mistake.
 * If in doubt it is not: both sides keep running and refuse each other until an operator decides.
 */
final class QuarantineRule {
    private QuarantineRule() {}

    /** Whether a node of this region, with this topology and identity, must stop because of the caller. */
    static boolean mustStop(
            RegionId region, Topology topology, ClusterIdentity own, String caller, ClusterOrigin origin) {
        Set<String> known = own.incarnations().keySet();
        List<Group> groups = topology.groups().stream()
                .filter(group -> known.contains(group.id().toString()))
                .toList();
        boolean isYounger = origin.getCreatedMillis() < own.createdMillis();
        boolean isAsBootstrapped = topology.version() == 0;
        // Data from another region would show that a whole cluster has formed around this node.
        boolean isIsolated = groups.stream().allMatch(group -> group.home().equals(region));
        // A node of that name took part in this bootstrap, so the caller was started on an outdated directory.
        boolean hasTakenPart = groups.stream()
                .map(Group::voters)
                .flatMap(List::stream)
                .map(NodeId::name)
                .anyMatch(caller::equals);
        return isYounger && isAsBootstrapped && isIsolated && !hasTakenPart && !own.sharesGroupWith(origin);
    }
}
