// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.capacity;

import io.meridian.metadata.GroupId;
import java.util.HashSet;
import java.util.Set;

/**
 * A database's part in one group.
 *
 * @param demand on each of the group's nodes
 * @param formerGroups those that it has left, and to which the rebalancer does not return it
 */
record Tenant(int id, String name, Resources demand, boolean isMovable, Set<GroupId> formerGroups) {
    Tenant leaving(GroupId group) {
        Set<GroupId> former = new HashSet<>(formerGroups);
        former.add(group);
        return new Tenant(id, name, demand, isMovable, former);
    }
}
