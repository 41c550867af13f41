// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.part;

import io.meridian.engine.Bytes;

/**
 * A step of a move or a restore, to which a database's parts may react as part of the same log entry.
 *
 * @param wallMillis the entry's time on the agreed wall clock
 */
public record HistoryChange(int database, Cause cause, long wallMillis, RowWriter rows) {
    /** What has happened to the database in this group. */
    public enum Cause {
        /** A batch of a move has arrived in a group that is not the main one. */
        ARRIVING,
        /** The group has become the main group. */
        MOVED_IN,
        /** The group has stopped being the main group; the last round of the move is still to come. */
        MOVED_OUT,
        /** The group is the main one again, after another may have served and then lost that in a failover. */
        RESUMED,
        /** The group has become the main group of a database that is split, or is about to be. */
        SPLITTING,
        /** The same, once the split has taken effect. */
        SPLIT,
        /** The hidden keys have been removed or replaced, and with them whatever their rows counted. */
        ROWS_REMOVED,
        /** A restore has emptied the database, to load a backup in place. */
        CLEARED,
        /** A restore has replaced the database's keys with the staged ones. */
        REPLACED
    }

    /** Changes hidden keys whether or not the group serves them. Both methods wake the database. */
    public interface RowWriter {
        ResidentRows open();

        void put(Bytes key, Bytes value);
    }

    public long wallSecond() {
        return Math.floorDiv(wallMillis, 1_000);
    }
}
