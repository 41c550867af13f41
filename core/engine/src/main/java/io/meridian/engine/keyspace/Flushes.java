// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.keyspace;

import io.meridian.engine.database.RemovalHistory;
import io.meridian.engine.database.SleepingKeys;
import io.meridian.engine.ordered.HiddenKeyspace;

/**
 * Removes or swaps whole key tables of a group, and reports that to WATCH, to clients and to running moves.
 *
 * <p>Needs the group's exclusive lock.
 */
public final class Flushes {
    private final GroupKeys group;
    private final Databases databases;
    private final RemovalHistory removals;

    public Flushes(GroupKeys group) {
        this.group = group;
        this.databases = group.databases();
        this.removals = group.removals();
    }

    void clear(int database, int number) {
        // Test for keys, not for the table: after loading a snapshot, an empty numbered database has no table.
        if (group.at(database, number).table.size() > 0) {
            recordFlush(database, number);
            group.context().listeners().flushed(database, number);
            Savepoint savepoint = group.savepoint();
            if (savepoint == null) {
                drop(database, number);
            } else {
                savepoint.flush(databases.findOrAdd(database), number, group.at(database, number));
            }
        }
    }

    /** Like {@link #clear} for all numbered databases and the hidden keyspace, without waking the database. */
    void clearAll(int database) {
        SleepingKeys stub = group.residency().stubOf(database);
        for (int number = 0; number < NumberedKeys.TABLES; number++) {
            NumberedKeys held = group.inMemory(database, number);
            if ((stub == null ? held.table.size() : stub.countsOf(number).size()) > 0) {
                recordFlush(database, number);
            }
        }
        databases.dropAll(database);
    }

    /** Replaces all keys of a database with its staged ones, without waking it. */
    void replaceWithStaged(int database) {
        clearAll(database);
        // Even if it was empty: a running move knows nothing of the new keys.
        restartMoves(database);
        databases.promoteStaged(database);
    }

    /** Removes the keys and functions that a restore has staged for a database. */
    void dropStaged(int database) {
        databases.dropStaged(database);
        group.parts().all().forEach(part -> part.dropStaged(database));
    }

    /** Removes all keys of a numbered database without any notification. */
    void drop(int database, int number) {
        // This wakes the database if it sleeps.
        var _ = group.at(database, number);
        if (group.has(database, number)) {
            databases.drop(databases.findOrAdd(database), number);
        }
    }

    /** Removes a deleted database's keys, its flush history and all its parts. Only a log entry may call this. */
    public void dropDatabase(int database) {
        databases.dropAll(database);
        dropStaged(database);
        removals.forgetFlushed(database);
        group.parts().all().forEach(part -> part.drop(database));
        failCopy(database);
        group.effects().dropped(database);
    }

    void swap(int database, int one, int other) {
        recordFlush(database, one);
        recordFlush(database, other);
        NumberedKeys first = group.atToChange(database, one);
        DatabaseKeys owner = databases.findOrAdd(database);
        Savepoint savepoint = group.savepoint();
        if (savepoint != null) {
            savepoint.beforeTablesChange(owner);
        }
        owner.markChanged();
        databases.set(owner, one, group.atToChange(database, other));
        databases.set(owner, other, first);
        if (one != other) {
            group.context().listeners().swapped(database, one);
            group.context().listeners().swapped(database, other);
        }
    }

    private void recordFlush(int database, int number) {
        if (number != HiddenKeyspace.NUMBER) {
            removals.flushed(database, number, group.version());
            group.effects().flushed(database, number);
        }
        restartMoves(database);
    }

    private void failCopy(int database) {
        if (databases.isBeingCopied(database)) {
            databases.failCopy("a client flushed or swapped a numbered database");
        }
    }

    private void restartMoves(int database) {
        group.context().ownerships().onFlush(database);
        failCopy(database);
    }

    /**
     * Forgets when numbered databases were flushed or swapped; allowed only when no earlier WATCH can still be open.
     */
    public void forgetAll() {
        removals.forgetFlushed();
    }
}
