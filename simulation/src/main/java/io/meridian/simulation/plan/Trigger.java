// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.plan;

/** What a step waits for once the step before it has begun. It begins anyway if a state is not reached in time. */
public enum Trigger {
    AT_ONCE,
    /** All earlier steps have finished. */
    IDLE,
    /** A group begins to receive keys. */
    KEYS_ARRIVING,
    /** A replica has applied a chunk of a move that more will follow, or a batch of a database's restore. */
    PARTLY_LOADED,
    /** A group has stopped serving the keys that it gives away. */
    SOURCE_LEFT,
    /** A group has begun to serve the keys that it has received. */
    TARGET_SERVING,
    /** A group begins to delete its old keys. */
    SWEEPING,
    /** A group has replaced a database's data with that of a backup. */
    RESTORE_SWAPPED,
    TOPOLOGY_CHANGED,
    /** A replica applies the opening of a managed database, or a change of its settings. */
    DATABASE_OPENED,
    /** A leader appends the joint configuration of a change of voters, or the one that follows it. */
    VOTERS_CHANGING,
    /** A failover has frozen a log, and is about to record its end. */
    LOG_FROZEN,
    /** A group continues after a failover. */
    EPOCH_BEGUN,
    ELECTED,
    SNAPSHOT_BEGUN,
    /** A replica begins to fetch a peer's snapshot, because it lags or cannot read a file. */
    SNAPSHOT_REQUESTED,
    /**
     * A node is about to create, sync, rename or delete a file, or has just synced one. Each such step of a file counts
     * once, so that a rare one is as likely as an append to the log.
     */
    FAILPOINT,
    /** The control plane has sent a write to a group, and has no answer yet. */
    PROPOSED,
    /** A node opens a file of a database's backup. */
    BACKUP_OPENED;

    /** The occurrence that a step with this choice waits for, from 1. */
    public int occurrence(int choice) {
        return 1
                + Math.floorMod(
                        choice / 2,
                        switch (this) {
                            case FAILPOINT -> choice % 2 == 0 ? 15 : 80;
                            case PROPOSED -> choice % 2 == 0 ? 3 : 8;
                            case BACKUP_OPENED, PARTLY_LOADED -> 3;
                            case VOTERS_CHANGING -> 2;
                            default -> 1;
                        });
    }
}
