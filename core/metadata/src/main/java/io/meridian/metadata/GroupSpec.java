// SPDX-License-Identifier: Apache-2.0
package io.meridian.metadata;

import io.meridian.proto.PlacementRecord;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The kind of group that a database needs.
 *
 * @param regions the regions that must have replicas, sorted; the home is added if it is missing
 * @param dedicatedTo the database's UUID if it needs a group of its own; otherwise empty
 * @param isUnrestricted whether regions that are added later get replicas too, as configured databases require
 */
public record GroupSpec(
        RegionId home, Set<RegionId> regions, String dedicatedTo, boolean survivesRegion, boolean isUnrestricted) {
    public GroupSpec {
        Set<RegionId> all = new TreeSet<>(regions);
        all.add(home);
        regions = Collections.unmodifiableSet(all);
    }

    /** A group whose voters are all in its home region. */
    public GroupSpec(RegionId home, Set<RegionId> regions, String dedicatedTo) {
        this(home, regions, dedicatedTo, false, false);
    }

    /** The group that a placement asks for. The UUID matters only if it is dedicated. */
    public static GroupSpec of(PlacementRecord placement, String uuid) {
        return new GroupSpec(
                new RegionId(placement.getHome()),
                placement.getReadRegionsList().stream().map(RegionId::new).collect(Collectors.toSet()),
                placement.getDedicated() ? uuid : "",
                placement.getSurvivesRegion(),
                false);
    }

    /** A shared group with the regions of another. */
    public static GroupSpec like(Group group, RegionId home, boolean survivesRegion, Topology topology) {
        return new GroupSpec(home, topology.regionsOf(group), "", survivesRegion, !group.isRestricted());
    }

    /** Whether a group is of this kind and open. A group in all regions matches if these are all regions. */
    public boolean matches(Group group, Topology topology) {
        return !group.tenancy().getIsClosed() && describes(group, topology);
    }

    /** Like {@link #matches}, whether the group is open or closed. */
    public boolean describes(Group group, Topology topology) {
        return group.home().equals(home)
                && group.tenancy().getDedicatedTo().equals(dedicatedTo)
                && group.survivesRegion() == survivesRegion
                && (isUnrestricted
                        ? !group.isRestricted()
                        : topology.regionsOf(group).equals(regions));
    }
}
