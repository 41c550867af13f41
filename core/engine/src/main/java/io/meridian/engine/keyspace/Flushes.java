// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.keyspace;

import io.meridian.engine.DatabaseIds;
import io.meridian.engine.database.RemovalHistory;
import io.meridian.engine.database.SleepingKeys;
import io.meridian.engine.ordered.HiddenKeyspace;
import io.meridian.engine.topic.capture.FeedChanges;

/**
 * Removes or swaps whole key tables of a group, and reports that to WATCH, to clients and to running moves.
 *
 * <p>Needs the group's exclusive lock.
 */
public final class Flushes {
    private final GroupKeys group;
    private final Databases databases;
    private final RemovalHistory removals;

    Flushes(GroupKeys group, RemovalHistory removals) {
        this.group = group;
        this.databases = group.databases();
        this.removals = removals;
    }

    void clear(int database, int number) {
        // Test for keys, not for the table: after loading a snapshot, an empty numbered database has no table.
        if (group.at(database, number).table.size() > 0) {
            recordFlush(database, number);
            group.capture().reset(database, number, FeedChanges.Reset.FLUSHDB);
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
        for (int number = 0; number < GroupKeys.TABLES; number++) {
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
        group.auxiliary().dropScripts(DatabaseIds.stagingOf(database));
    }

    /** Removes all keys of a numbered database without any notification. */
    void drop(int database, int number) {
        // This wakes the database if it sleeps.
        var _ = group.at(database, number);
        if (group.has(database, number)) {
            databases.drop(databases.findOrAdd(database), number);
        }
    }

    /** Removes a deleted database's keys, its flush history and its key ownership. Only a log entry may call this. */
    public void dropDatabase(int database) {
        databases.dropAll(database);
        dropStaged(database);
        removals.forgetFlushed(database);
        group.auxiliary().ownerships().remove(database);
        group.outboundKeys().onFlush(database);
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
            group.capture().reset(database, one, FeedChanges.Reset.SWAPDB);
            group.capture().reset(database, other, FeedChanges.Reset.SWAPDB);
        }
    }

    private void recordFlush(int database, int number) {
        if (number != HiddenKeyspace.NUMBER) {
            removals.flushed(database, number, group.version());
            group.effects().flushed(database, number);
        }
        restartMoves(database);
    }

    private void restartMoves(int database) {
        group.auxiliary().ownerships().onFlush(database);
        group.outboundKeys().onFlush(database);
    }

    /**
     * Forgets when numbered databases were flushed or swapped; allowed only when no earlier WATCH can still be open.
     */
    public void forgetAll() {
        removals.forgetFlushed();
    }
}
