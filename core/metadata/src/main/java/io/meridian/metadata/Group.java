// SPDX-License-Identifier: Apache-2.0
package io.meridian.metadata;

import io.meridian.proto.Lineage;
import io.meridian.proto.Tenancy;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The replicas that share one log: voters, and learners on all or some nodes of the group's regions.
 *
 * @param id names the region in which the group was created
 * @param home the region of its leader, which has all or some of the voters
 * @param regions the regions that have learners, including its home; empty for all regions
 */
public record Group(
        GroupId id,
        RegionId home,
        List<NodeId> voters,
        List<NodeId> learners,
        Lineage lineage,
        Set<RegionId> regions,
        Tenancy tenancy) {
    public Group {
        voters = List.copyOf(voters);
        learners = List.copyOf(learners);
        regions = Set.copyOf(regions);
    }

    /** Whether only some regions have replicas of this group. */
    public boolean isRestricted() {
        return !regions.isEmpty();
    }

    /** Whether a region is meant to have replicas of this group. */
    public boolean covers(RegionId region) {
        return regions.isEmpty() || regions.contains(region);
    }

    /** Whether this group was added on demand and has yet to bootstrap. Until then it has no learners and no data. */
    public boolean isStarting() {
        return tenancy.getIsOnDemand() && !lineage.getHasBegun();
    }

    public boolean isDedicated() {
        return !tenancy.getDedicatedTo().isEmpty();
    }

    /** Whether a database may enter this group. A configured database has an empty UUID. */
    public boolean admits(String uuid) {
        return !tenancy.getIsClosed()
                && (!isDedicated() || tenancy.getDedicatedTo().equals(uuid));
    }

    public boolean isVoter(NodeId node) {
        return voters.contains(node);
    }

    /** Whether the node has a replica of this group, as voter or learner. */
    public boolean isOn(NodeId node) {
        return voters.contains(node) || learners.contains(node);
    }

    /** The nodes that have a replica, voters first. */
    public List<NodeId> nodes() {
        return Stream.concat(voters.stream(), learners.stream()).toList();
    }
}
