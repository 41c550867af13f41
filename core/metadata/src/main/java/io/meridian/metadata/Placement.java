// SPDX-License-Identifier: Apache-2.0
package io.meridian.metadata;

/**
 * Where the configuration places a database's keys.
 *
 * @param group the group that initially holds all of them
 */
public record Placement(GroupId group) {
    /** Places the database in the first group of a region. */
    public Placement(RegionId home) {
        this(new GroupId(home, 0));
    }

    /** The region that the group is named after. */
    public RegionId home() {
        return group.home();
    }
}
