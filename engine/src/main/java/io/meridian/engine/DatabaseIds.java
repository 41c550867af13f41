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
}
