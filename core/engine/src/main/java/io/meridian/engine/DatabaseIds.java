// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine;

/** What a database's id says about it. */
public final class DatabaseIds {
    /** The highest id of a configured database. Databases that are created at run time have higher ones. */
    public static final int CONFIGURED_MAX = 65_535;

    private DatabaseIds() {}

    /** Whether the database was created at run time, and so is isolated from its neighbours by default. */
    public static boolean isCreated(int database) {
        return database > CONFIGURED_MAX;
    }

    /**
     * The id under which a restore loads a backup beside a database's contents (ADR 0084). It appears in snapshots, but
     * no log entry or client can name it.
     */
    public static int stagingOf(int database) {
        return database + DatabaseMap.IDS_MAX;
    }

    /** Whether an id comes from {@link #stagingOf}. */
    public static boolean isStaging(int id) {
        return id >= DatabaseMap.IDS_MAX;
    }

    /** The database that a staging id belongs to; any other id is returned unchanged. */
    public static int ownerOf(int id) {
        return isStaging(id) ? id - DatabaseMap.IDS_MAX : id;
    }
}
