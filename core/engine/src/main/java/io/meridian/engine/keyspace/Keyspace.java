// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.keyspace;

import io.meridian.engine.Bytes;
import io.meridian.engine.acl.AclUsers;
import io.meridian.engine.database.DatabaseSteps;
import io.meridian.engine.database.NonceTable;
import io.meridian.engine.database.UsageByDay;
import io.meridian.engine.notify.KeyEvent;
import io.meridian.engine.part.DatabasePart;
import io.meridian.engine.value.Value;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * One numbered database as a mutation sees it: a view, plus the methods that change it.
 *
 * <p>Only the applier uses it, under the group's exclusive lock. A key that has expired by the entry's time counts as
 * missing, and the first change to it removes the old value. Keys and values are copied when stored, so callers may
 * pass slices of the entry.
 */
public interface Keyspace extends KeyspaceView {
    /**
     * Sets a key, replacing any value; pass {@link #NEVER} for no expiry.
     *
     * <p>A string's bytes are copied. The keyspace takes ownership of any other value, which no other key may share. An
     * expiry in the past, or an empty value, removes the key.
     */
    void put(Bytes key, Value value, long expiryMillis);

    /** Sets a key to a value that was just removed from another key, without copying the value. */
    void putMoved(Bytes key, Value value, long expiryMillis);

    /** Removes a key; returns whether it existed. */
    boolean remove(Bytes key);

    /** Removes a key with a keyspace event other than {@link KeyEvent#DEL}; returns whether it existed. */
    boolean remove(Bytes key, KeyEvent event);

    /**
     * Finds a value in order to change it in place; a running snapshot first saves the old state.
     *
     * <p>If the caller then changes it, it must call {@link #changed}, or {@link #store} if it may have created the
     * value. Strings are replaced with {@link #put}, or changed with {@link #append} and {@link #overwrite}.
     */
    <V extends Value> Optional<V> findToChange(Bytes key, Class<V> type);

    /** Records an in-place change: increments the key's version, and removes the key if its value is now empty. */
    void changed(Bytes key);

    /**
     * Stores a value after elements were added to it.
     *
     * @param found the result of {@link #findToChange}: this value, or empty if the value is new
     */
    default void store(Bytes key, Optional<? extends Value> found, Value value) {
        if (found.isPresent()) {
            changed(key);
        } else {
            put(key, value, NEVER);
        }
    }

    /**
     * Sets a key's expiry, or clears it with {@link #NEVER}; returns whether the key existed. A past expiry removes the
     * key.
     */
    boolean expire(Bytes key, long expiryMillis);

    /**
     * Appends to a string, creating it if needed, and returns its new length. The expiry is kept.
     *
     * <p>For a long string the cost is proportional to the appended bytes. Throws WRONGTYPE for another type.
     */
    long append(Bytes key, Bytes more);

    /**
     * Overwrites a string from an offset, creating or zero-padding it if needed, and returns its new length. The expiry
     * is kept.
     *
     * <p>The cost is proportional to the written bytes, unless a reply or snapshot shares the string. Throws WRONGTYPE
     * for another type.
     */
    long overwrite(Bytes key, int offset, Bytes patch);

    /**
     * Runs read-only work, and admits readers meanwhile if the work is large.
     *
     * @param elements an upper bound on the work units
     * @param work reports its actual work through {@link #chargeWork}; must not change any key or value
     */
    <T> T prepare(long elements, Supplier<T> work);

    /**
     * Like {@link #prepare}, between {@link #findToChange} and the change of that key. The command must not have
     * changed anything yet.
     */
    <T> T prepareChange(Bytes key, long elements, Supplier<T> work);

    /**
     * Changes many elements of a value from {@link #findToChange}, under the rules of {@link #prepareChange}.
     *
     * <p>If it pays and memory is free, a duplicate is changed while readers continue, and then replaces the value. The
     * caller must therefore not use the value afterwards. It must still call {@link #changed}.
     *
     * @param change must change nothing but the value that it receives
     */
    <V extends Value, T> T changeInBulk(Bytes key, V value, long elements, Function<V, T> change);

    /**
     * Reserves memory that the command will allocate beyond its own arguments, as SETRANGE or COPY can.
     *
     * <p>Throws OOM if the amount is large and the entry's budget is used up; the leader checks its memory only between
     * entries.
     */
    void reserve(long bytes);

    /** Throws OOM if the database is overdrawn; for commands that are about to add data without reserving it. */
    void checkNotOverdrawn();

    /** Reserves memory for the command's reply, which counts against the entry's limit but not against free memory. */
    void reserveForReply(long bytes);

    /**
     * Like {@link #reserveForReply}, for a reply that can be cut short: returns false and reserves nothing instead of
     * throwing.
     */
    boolean tryReserveForReply(long bytes);

    /**
     * Throws if {@link #reserve} would, without reserving; lets a command give up before it has built an oversized
     * value.
     */
    void checkAvailable(long bytes);

    /** Whether an import or a restore may add a value of this size, which can be more than {@link #reserve} admits. */
    boolean canLoad(long bytes);

    /** Like {@link #reserve}, for a value that {@link #canLoad} has admitted. */
    void recordLoad(long bytes);

    /** Overrides the command's default keyspace event for the following changes. */
    void event(KeyEvent event);

    /** Emits an additional keyspace event for the same change. */
    void notifyEvent(Bytes key, KeyEvent event);

    /** Publishes a message; each node delivers it to its subscribers when it applies the entry. */
    void publish(boolean isShard, Bytes channel, Bytes message);

    /** Removes all keys of this numbered database in constant time. */
    void clear();

    /** Swaps all keys of this numbered database with those of another (SWAPDB). */
    void swapWith(int number);

    @Override
    Keyspace numbered(int number);

    /** A part, for a replicated change of this database's state. Throws if its scope excludes this group. */
    <P extends DatabasePart> P partToChange(Class<P> type);

    /** The database's ACL users, for a replicated change. */
    AclUsers usersToChange();

    /** The database's usage counters, for a replicated change. */
    UsageByDay usageToChange();

    /** The signatures of the database's recent signed requests, for a replicated change. */
    NonceTable noncesToChange();

    /** The same in any group that serves some of the database's keys. */
    NonceTable noncesOfPartToChange();

    /** The steps that move the database's keys into or out of this group. */
    MoveSteps moveSteps();

    /** The steps that open and drop managed databases, and change the cluster's records. */
    DatabaseSteps databaseSteps();

    /** Whether the current command is one that an import or a restore carries. */
    boolean isImporting();

    /** Removes the database's functions and all keys but its secrets, without waking it, and ends any import. */
    void clearForRestore();

    /** Like {@link #clearForRestore}, and makes the staged keys and functions the database's own. It cannot fail. */
    void replaceWithStaged();

    /** Lets the parts adapt the hidden keys that a restore of this database has loaded. */
    void adaptRestored();

    /** Removes the keys and functions that a restore has staged for the database. */
    void dropStaged();

    /** Has clients that are blocked on any of the database's keys look at them again. */
    void announceAllKeys();
}
