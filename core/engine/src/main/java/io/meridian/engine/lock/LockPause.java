// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.lock;

/** Lets a long query release the group's shared lock between two slices of its work. */
public interface LockPause {
    /**
     * Lets a waiting entry be applied. Afterwards the view shows the newer state, and only SCAN cursors remain valid.
     *
     * @throws io.meridian.engine.CommandException if the query must start again, because the state was replaced or keys
     *     have moved
     */
    void letWritesPass();

    /** How long the query has waited in {@link #letWritesPass} so far. */
    long nanos();
}
