// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.catalog;

import io.meridian.metadata.GroupId;
import io.meridian.proto.DatabaseRecord;

/** Chooses the group in which a database is created. Its methods may block, and throw {@code ControlException}. */
public interface GroupAllocator {
    /**
     * Returns a group for a new database.
     *
     * @param draft has the database's UUID and a valid placement, but no id yet
     */
    GroupId allocate(DatabaseRecord draft);

    /**
     * Whether a database may still be opened in its first group, now that every node can see its record. If not, the
     * record is withdrawn and another group is allocated.
     */
    boolean accepts(DatabaseRecord record);
}
