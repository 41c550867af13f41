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
 * @param survivesRegion whether the cluster keeps its voters in three regions, as far as it can
 */
public record Group(
        GroupId id,
        RegionId home,
        List<NodeId> voters,
        List<NodeId> learners,
        Lineage lineage,
        Set<RegionId> regions,
        Tenancy tenancy,
        boolean survivesRegion) {
    /** Stands in place of a database's UUID in the tenancy of a metadata group that admits no database. */
    static final String METADATA = "metadata";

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

    /** Whether it was added for the state that a restore has left on its first voters. */
    public boolean isRestored() {
        return !lineage.getRestoredDigest().isEmpty();
    }

    public boolean isDedicated() {
        return !tenancy.getDedicatedTo().isEmpty() && !isOnlyForMetadata();
    }

    /** Whether this is the metadata group, and its databases are moved out so that they do not pay its latency. */
    public boolean isOnlyForMetadata() {
        return tenancy.getDedicatedTo().equals(METADATA);
    }

    /** Whether a database may enter this group. A configured database has an empty UUID. */
    public boolean admits(String uuid) {
        return !tenancy.getIsClosed()
                && (tenancy.getDedicatedTo().isEmpty()
                        || tenancy.getDedicatedTo().equals(uuid));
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
