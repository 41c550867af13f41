// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.memory;

import io.meridian.engine.apply.GroupState;

/**
 * The size of a database in one group.
 *
 * @param bytes what counts against its own limit
 * @param pinnedBytes the part of it that cannot be cold, and so counts against its share of the node
 */
public record DatabaseSize(long bytes, long pinnedBytes) {
    /** Needs the group's shared lock. */
    public static DatabaseSize of(GroupState group, int database) {
        long bytes = group.usedBytes(database);
        return new DatabaseSize(bytes, bytes - group.coldValues().offloadableBytes(database));
    }
}
