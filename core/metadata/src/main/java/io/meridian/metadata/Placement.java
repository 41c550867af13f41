// SPDX-License-Identifier: Apache-2.0
package io.meridian.metadata;

import java.util.Optional;

/**
 * Where the configuration places a database's keys.
 *
 * @param group the group that initially holds all of them
 * @param survival what it asks to survive; empty to leave it in whichever groups it is
 */
public record Placement(GroupId group, Optional<Survival> survival) {
    public Placement(GroupId group) {
        this(group, Optional.empty());
    }

    /** Whether a group offers what the database asks to survive, and no more. */
    public boolean fits(Group other) {
        return !other.isOnlyForMetadata() && survivesRegionIn(other) == other.survivesRegion();
    }

    /** Whether the database is meant to survive a region, given a group that has its keys. */
    public boolean survivesRegionIn(Group current) {
        return survival.map(Survival.REGION::equals).orElse(current.survivesRegion() && !current.isOnlyForMetadata());
    }
    /** Places the database in the first group of a region. */
    public Placement(RegionId home) {
        this(new GroupId(home, 0));
    }

    /** The region that the group is named after. */
    public RegionId home() {
        return group.home();
    }
}
