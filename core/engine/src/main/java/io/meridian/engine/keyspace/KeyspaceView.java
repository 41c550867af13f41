// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.keyspace;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Reply;
import io.meridian.engine.acl.AclUsers;
import io.meridian.engine.database.OpenDatabases;
import io.meridian.engine.database.RecordTable;
import io.meridian.engine.database.UsageByDay;
import io.meridian.engine.eviction.KeyAccess;
import io.meridian.engine.eviction.ReplicaReads;
import io.meridian.engine.lock.LockPause;
import io.meridian.engine.ordered.Alarms;
import io.meridian.engine.ordered.HiddenKeyspace;
import io.meridian.engine.part.DatabasePart;
import io.meridian.engine.part.Parts;
import io.meridian.engine.part.RestoreLocks;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.pubsub.SubscriberTable;
import io.meridian.engine.query.CacheMisses;
import io.meridian.engine.query.DeferredRead;
import io.meridian.engine.query.LongQueryException;
import io.meridian.engine.query.StoredKeys;
import io.meridian.engine.script.ScriptBudget;
import io.meridian.engine.script.ScriptCache;
import io.meridian.engine.usage.GroupUsage;
import io.meridian.engine.value.Value;
import io.meridian.engine.value.ValueType;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A read-only view of one numbered database at one point in time.
 *
 * <p>Keys that have expired by {@link #nowMillis()} are hidden. A view is valid only while the group's lock is held:
 * shared for a query, exclusive for a mutation.
 */
public interface KeyspaceView {
    /** The expiry of a key that has none. */
    long NEVER = Long.MAX_VALUE;

    /** The group time: this node's estimate for a query, the entry's time for a mutation. */
    long nowMillis();

    /**
     * The time that expiries are compared with: {@link #nowMillis}, or 0 for an imported command, because the import's
     * source sends its own deletes.
     */
    long expiryCutoffMillis();

    /**
     * Whether something with this expiry must be hidden. Call it for every hash field that is hidden as expired, so
     * that {@link #sawUnconfirmedExpiry} knows.
     */
    boolean isExpired(long expiryMillis);

    /**
     * Whether this view or a sibling view hid something that expired so recently that no log entry confirms it yet, and
     * another node may still return it.
     */
    boolean sawUnconfirmedExpiry();

    /** Lets only log entries confirm an expiry, however long ago it was by this node's clock. Call it first. */
    void settleByEntriesOnly();

    /**
     * How far group time, in which expiries are stored, is ahead of the agreed wall clock that clients use; usually 0.
     */
    long aheadMillis();

    /**
     * The group's ownership of the database if it serves only some or none of its keys; otherwise null. Access to other
     * keys fails with {@link io.meridian.engine.Errors#KEYS_MOVING}.
     */
    @Nullable
    KeyOwnership partialOwnership();

    /** The generation of the database's layout, as far as this group knows. */
    default long generation() {
        KeyOwnership known = ownershipOf(database());
        return known == null ? 0 : known.layout().generation();
    }

    /**
     * The group's feature level. The effects of writes and the replies of transactions may depend on it, but never on
     * the software version.
     */
    int featureLevel();

    /**
     * Charges work units: one per element or key visited, or for equivalent work of about 10 to 100 ns.
     *
     * <p>Scripts pay for these units, and they limit transactions. So charge all work that grows with a value, even if
     * it finds nothing, and charge large amounts before or during the work. Throws {@link LongQueryException} if the
     * total is too much for the query's thread.
     */
    void chargeWork(long elements);

    /**
     * Counts heap that a script or transaction is about to use, or, if negative, has stopped using. In a query it
     * is {@link #expectMemory}.
     *
     * @return false if its log entry has no room for it
     */
    boolean holdMemory(long bytes);

    /**
     * Counts heap that a read is about to use for its reply or its working data. Beyond a small amount, a short query
     * becomes a long one, and a long one draws from the node's budget. A log entry may wait for its turn. The bytes
     * must be the same on all replicas, because a read in a script or transaction fails beyond the entry's heap limit.
     *
     * @throws CommandException if there is no room
     */
    void expectMemory(long bytes);

    /** Like {@link #expectMemory}, for a parsed argument. One is in use at a time, so only the largest counts. */
    void expectParsed(long bytes);

    /** Declares that the amount of work cannot be predicted and will be charged as it happens, as for a script. */
    void expectUnboundedWork();

    /** The work units charged to this view and its siblings through {@link #chargeWork}. */
    long workUnits();

    /** Makes {@link #chargeWork} throw after a few thousand units; for queries on threads that must not be held up. */
    void requireShort();

    /** The cold values that a short query needs; null unless its reply is void for lack of them. */
    default @Nullable CacheMisses cacheMisses() {
        return null;
    }

    /** How this query may release the group's lock between slices of its work; null if it must see a single state. */
    default @Nullable LockPause pause() {
        return null;
    }

    /** Whether the query runs on its own on a node with indexes, so that it may call {@link #defer}. */
    default boolean mayDefer() {
        return false;
    }

    /**
     * Leaves the rest of a query until the lock is released. The query returns the result, which is only a placeholder.
     */
    Reply defer(DeferredRead rest);

    /** Lets the query call {@link #defer}, which passes its argument to the receiver. */
    void deferTo(Consumer<DeferredRead> receiver);

    /** The time up to which expiries are confirmed; see {@link #sawUnconfirmedExpiry}. */
    long settledMillis();

    /** The keys as an index reads them. Throws if the database is asleep. */
    StoredKeys stored();

    /** Suppresses keymiss events from now on; for lookups that no client asked for. */
    default void suppressKeyMiss() {}

    /** Prefetches keys that are about to be read, if that pays off; see {@link KeyPrefetcher}. */
    void prefetch(Iterator<Bytes> upcoming);

    /** The n-th random number of this view; for a mutation it is derived from the entry's seed. */
    long draw(long n);

    /** A key's value; empty if the key is missing or expired. */
    Optional<Value> find(Bytes key);

    /** A key's value; empty if the key is missing or expired. Throws WRONGTYPE for another type. */
    <V extends Value> Optional<V> find(Bytes key, Class<V> type);

    /** Like {@link #find(Bytes)}, but does not count as an access for LRU and LFU. */
    Optional<Value> peek(Bytes key);

    /** The type of what {@link #peek} would return. It reads no cold value. */
    Optional<ValueType> typeOf(Bytes key);

    /**
     * A key's access statistics on this node; empty if the key is missing. Inside a log entry the result is a constant,
     * so that replicas cannot diverge.
     */
    Optional<KeyAccess> accessOf(Bytes key);

    boolean exists(Bytes key);

    /** Like {@link #exists}, and counts as a use of the key. */
    default boolean touch(Bytes key) {
        return find(key).isPresent();
    }

    /** A key's expiry in group time; {@link #NEVER} if it has none, and empty if the key is missing. */
    java.util.OptionalLong expiryOf(Bytes key);

    /**
     * When a key or the first of its hash fields expires, in group time; {@link #NEVER} if neither does, or the key is
     * missing. This counts neither as an access nor as a hit or a miss.
     */
    long nextExpiryOf(Bytes key);

    /**
     * A key's version for WATCH: positive and increased by every change. For a missing key it is the negated group
     * version.
     */
    long versionOf(Bytes key);

    /**
     * Whether the key is unchanged, or has been missing throughout, since {@link #versionOf} returned this version.
     * Rarely, it returns false for a key that was missing throughout.
     */
    boolean isUnchanged(Bytes key, long version);

    /** The number of keys as DBSIZE counts them, including expired keys that are not removed yet. */
    long size();

    /** The heap bytes of all keys and values (INFO memory). */
    long memoryBytes();

    /** The same for all numbered databases together, with the hidden keys. */
    long databaseBytes();

    /** The heap bytes of a key and its value (MEMORY USAGE); empty if the key is missing. */
    java.util.OptionalLong memoryOf(Bytes key);

    /** The number of keys with an expiry (INFO keyspace). */
    long expiringSize();

    /** The number of hashes with field expiries (INFO keyspace). */
    long fieldExpiringSize();

    /** The mean TTL of the keys with an expiry; 0 if there are none. */
    long meanTtlMillis();

    /** A random unexpired key; empty if there is none. */
    Optional<Bytes> randomKey();

    /**
     * Visits keys from a cursor, in the same order on every replica, and returns the next cursor, or 0 at the end.
     *
     * <p>It examines {@code count} keys or slightly more; expired keys count but are not visited. As with Redis' SCAN,
     * a key that exists during a whole iteration is visited at least once.
     *
     * @param visitor receives key and type; its result is ignored
     */
    long scan(long cursor, int count, BiPredicate<Bytes, ValueType> visitor);

    /** Visits every unexpired key until the visitor returns false. */
    void forEach(BiPredicate<Bytes, ValueType> visitor);

    /** Call this from a visitor that collects keys: a visited key may be a slice of a copy of its whole value. */
    Bytes keep(Bytes visitedKey);

    /** The database's hidden keys, which only its main group has. A mutation may change them. */
    HiddenKeyspace hiddenKeys();

    /** The heap bytes of the database's hidden keys. It does not wake the database. */
    long hiddenBytes();

    /** The earliest alarm of each database whose hidden keys the group serves, for reading only. It wakes none. */
    Alarms alarms();

    /** The group's part of this class, for reading only. It covers all databases of the group, and wakes none. */
    <P extends DatabasePart> P part(Class<P> type);

    /** See {@link Parts#chargedBytes}. */
    long auxiliaryBytes();

    /** The database's script cache, for reading only. */
    ScriptCache scripts();

    /** The database's ACL user changes on top of the configuration, for reading only. */
    AclUsers users();

    /** The copy of them that a further group of a split database has, for reading only. */
    AclUsers copyOfUsers();

    /** The database's usage counters, for reading only. */
    UsageByDay usage();

    /** What the group has recorded about any database, from one day to another. It does not wake the database. */
    GroupUsage usageOf(int database, long firstDay, long lastDay);

    /** The managed databases of the group, for reading only. */
    OpenDatabases databases();

    /** The group's key ownership for any database; null if that has never moved. */
    @Nullable
    KeyOwnership ownershipOf(int id);

    /** The cluster's records if this is the metadata group, for reading only. */
    RecordTable records();

    /** The progress of restores into the group's databases; only their commands may change it. */
    RestoreLocks restoreLocks();

    /** The id of the last import into one of the group's databases; 0 for none, and after a restore. */
    long lastImportId(int database);

    /** The subscriber counts of all databases of the group; only a mutation may change them. */
    SubscriberTable subscribers();

    /** The reads that replicas exchange for eviction. They are not replicated, so a log entry must never use them. */
    ReplicaReads replicaReads();

    /** The script work done so far in the same entry or query. */
    ScriptBudget scriptWork();

    /** A sibling view of another numbered database; throws Redis' error if the number is out of range. */
    KeyspaceView numbered(int number);

    /** The number of this numbered database, as in SELECT. */
    int number();

    /** The id of the enclosing database. */
    int database();
}
