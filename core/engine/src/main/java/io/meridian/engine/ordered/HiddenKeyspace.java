// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.ordered;

import io.meridian.engine.Bytes;
import org.jspecify.annotations.Nullable;

/** A database's hidden keys as one command sees them. Only a mutation may call the methods that change something. */
public interface HiddenKeyspace {
    /** Its number among a database's key tables, in snapshots and moves. No client can select it. */
    int NUMBER = 16;

    /**
     * The key of the database's secrets. They belong to the database and not to its data, so a backup of one database
     * lacks them, and its restore keeps them.
     */
    Bytes SECRETS = Bytes.of(new byte[] {Table.SECRETS_TAG});

    /** A key and its value. Neither ever changes, so both stay valid after the group's lock is released. */
    record Entry(Bytes key, Bytes value) {}

    @Nullable
    Bytes get(Bytes key);

    /** The first entry whose key is at least this one. */
    @Nullable
    Entry ceiling(Bytes key);

    /** The last entry whose key is less than this one. */
    @Nullable
    Entry lower(Bytes key);

    /** Stores copies of a key and a value; returns the previous value. */
    @Nullable
    Bytes put(Bytes key, Bytes value);

    /** Removes a key; returns its value. */
    @Nullable
    Bytes remove(Bytes key);

    /** The id of the database. */
    int database();

    /** The group's part of this class, which keeps what is not in rows. A rollback undoes changes of a table part. */
    <P> P part(Class<P> type);

    /** Throws IllegalStateException in a query. */
    void requireMutation();

    /** Runs an action that a rollback could not undo, once the transaction or script has succeeded; otherwise now. */
    void onCommit(Runnable action);

    /** The group's feature level. */
    int featureLevel();

    /** Whether another group has some of the database's keys. A move counts only once it has taken effect. */
    boolean isSplit();

    /** The cluster's agreed wall clock. Unlike group time it needs no conversion when the database moves. */
    long nowMillis();

    /** A number that differs between databases and between log entries, and is the same on every replica. */
    long seed();

    /** What the rows of one table part add to the database's memory. It is the same on every replica. */
    long memoryBytes(Class<?> part);

    /** Whether the database has reached its memory limit, so that new data must be refused. */
    boolean isFull();

    /** Whether the database is 25 % over that limit, so that even work that has begun must not add more. */
    boolean isOverdrawn();

    /** How much these keys can grow before the database is overdrawn. It reflects the changes made so far. */
    long headroomBytes();

    /** Whether the leader refuses writes for lack of disk space. Only a write can tell. */
    boolean isDiskFull();

    /** Whether the database has used up its time budget, so that writes which can wait must be refused. */
    boolean isOutOfTime();

    /** Reserves memory that the command will take beyond its own arguments, or throws OOM. */
    void reserve(long bytes);
}
