// SPDX-License-Identifier: Apache-2.0
package io.meridian.metadata;

import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/**
 * The kind of group that a managed database needs.
 *
 * @param regions the regions that must have replicas, sorted; the home is added if it is missing
 * @param dedicatedTo the database's UUID if it needs a group of its own; otherwise empty
 */
public record GroupSpec(RegionId home, Set<RegionId> regions, String dedicatedTo) {
    public GroupSpec {
        Set<RegionId> all = new TreeSet<>(regions);
        all.add(home);
        regions = Collections.unmodifiableSet(all);
    }

    /** Whether a group is of this kind and open. A group in all regions matches if these are all regions. */
    public boolean matches(Group group, Topology topology) {
        return !group.tenancy().getIsClosed() && describes(group, topology);
    }

    /** Like {@link #matches}, whether the group is open or closed. */
    public boolean describes(Group group, Topology topology) {
        return group.home().equals(home)
                && group.tenancy().getDedicatedTo().equals(dedicatedTo)
                && topology.regionsOf(group).equals(regions);
    }
}
