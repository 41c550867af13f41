// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.keyspace;

import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.DatabaseIds;
import io.meridian.engine.DatabaseMap;
import io.meridian.engine.DueHeap;
import io.meridian.engine.cold.ColdAccount;
import io.meridian.engine.database.SleepingKeys;
import io.meridian.engine.lock.ReaderGate;
import io.meridian.engine.ordered.HiddenKeyspace;
import io.meridian.engine.part.PartContext;
import io.meridian.engine.part.Parts;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The databases that have keys in a group, indexed so that neither an entry nor a periodic task visits all of them.
 *
 * <p>Changed under the group's exclusive lock, read under its shared lock. Counters may also be read without it.
 */
public final class Databases {
    /** About how many databases a periodic task visits at a time. */
    public static final int SLICE = 64;

    final DatabaseMap<DatabaseKeys> byId = new DatabaseMap<>();

    /** The keys that restores have loaded so far, by the id of their database. They are in no other index. */
    final DatabaseMap<DatabaseKeys> staged = new DatabaseMap<>();

    /** The resident databases in which a key or a hash field has an expiry. */
    final DueHeap<DatabaseKeys> expiring = new DueHeap<>();

    /** In no particular order, which differs between replicas. */
    final List<DatabaseKeys> resident = new ArrayList<>();

    /** The heap bytes of all staged keys. */
    long stagedBytes;

    final HiddenTables hidden;
    final Residency residency;
    final ColdAccount cold;
    private final NumberedKeys.Common common;
    private final PartContext context;
    private long size;
    // Not replicated. Its reader sets it under the shared lock, and the applier uses it under the exclusive lock.
    private NumberedKeys.@Nullable Copy outbound;

    Databases(NumberedKeys.Common common, PartContext context, Parts parts, Supplier<ReaderGate> readers) {
        this.common = common;
        this.context = context;
        this.hidden = new HiddenTables(byId, staged, context, parts.withTables());
        this.residency = new Residency(this, common, context, readers);
        this.cold = new ColdAccount(context::featureLevel);
    }

    @Nullable
    DatabaseKeys find(int id) {
        return DatabaseIds.isStaging(id) ? staged.get(DatabaseIds.ownerOf(id)) : byId.get(id);
    }

    DatabaseKeys findOrAdd(int id) {
        DatabaseKeys database = find(id);
        if (database == null) {
            database = new DatabaseKeys(DatabaseIds.ownerOf(id), this);
            if (DatabaseIds.isStaging(id)) {
                database.isStaged = true;
                database.isColdEnabled = cold.isEnabled(database.id);
                staged.put(database.id, database);
            } else {
                add(database);
            }
        }
        return database;
    }

    private void add(DatabaseKeys database) {
        byId.put(database.id, database);
        database.usedMillis = common.useClock().millis();
        list(database);
        residency.review(database);
    }

    /** Makes a database's staged keys its own, in constant time. Call {@link #dropAll} first. */
    void promoteStaged(int id) {
        DatabaseKeys database = staged.remove(id);
        if (database != null) {
            database.isStaged = false;
            stagedBytes -= database.bytes;
            add(database);
            database.reschedule();
            hidden.replaced(database);
        }
    }

    /** Removes a database's staged keys, if it has any. */
    void dropStaged(int id) {
        DatabaseKeys database = staged.remove(id);
        if (database != null) {
            hidden.beforeDrop(database);
            stagedBytes -= database.bytes;
            count(-database.size, -database.bytes);
            for (int number = 0; number < NumberedKeys.TABLES; number++) {
                detach(database, number);
            }
        }
    }

    void list(DatabaseKeys database) {
        database.listedAt = resident.size();
        resident.add(database);
    }

    void unlist(DatabaseKeys database) {
        assert database.equals(resident.get(database.listedAt)) : "the database is not listed as resident";
        DatabaseKeys last = resident.removeLast();
        if (last != database) {
            last.listedAt = database.listedAt;
            resident.set(last.listedAt, last);
        }
    }

    /** Gives a numbered database an empty table. */
    NumberedKeys addTable(DatabaseKeys owner, int number) {
        NumberedKeys keys = new NumberedKeys(common, owner, number == HiddenKeyspace.NUMBER);
        set(owner, number, keys);
        return keys;
    }

    void set(DatabaseKeys owner, int number, NumberedKeys keys) {
        owner.setTable(number, keys);
        if (!owner.isStaged) {
            attachCopy(owner, number, keys);
        }
        if (keys.index != null) {
            hidden.installed(owner, keys.index);
        }
    }

    private void attachCopy(DatabaseKeys owner, int number, NumberedKeys keys) {
        keys.outbound = isBeingCopied(owner.id) ? outbound : null;
        keys.outboundNumber = number;
    }

    private void attachCopy(int id) {
        DatabaseKeys owner = byId.get(id);
        for (int number = 0; owner != null && number < NumberedKeys.TABLES; number++) {
            NumberedKeys keys = owner.numbered[number];
            if (keys != null) {
                attachCopy(owner, number, keys);
            }
        }
    }

    /** Reports the changes of a database to a copy from now on. A group has at most one, so an earlier one fails. */
    void beginCopy(NumberedKeys.Copy copy) {
        if (outbound != null) {
            outbound.fail("another move has started");
            endCopy(outbound);
        }
        outbound = copy;
        attachCopy(copy.database());
    }

    void endCopy(NumberedKeys.Copy copy) {
        if (copy.equals(outbound)) {
            outbound = null;
            attachCopy(copy.database());
        }
    }

    boolean isBeingCopied(int id) {
        return outbound != null && outbound.database() == id;
    }

    /** The size of one key, without loading it; 0 if it is absent. For a sleeping database, the size of all keys. */
    public long memoryBytesOf(int id, int number, Bytes key) {
        DatabaseKeys database = find(id);
        if (database == null || database.stub != null) {
            return database == null ? 0 : database.bytes;
        }
        NumberedKeys table = number < GroupKeys.NUMBERS ? database.numbered[number] : null;
        Object slot = table == null ? null : table.find(key);
        return slot == null ? 0 : Slot.memoryBytes(slot);
    }

    /** The part of {@link Residency#sleepableBytes} that stays awake because a move is reading it. */
    public long sleepableBytesBeingCopied() {
        DatabaseKeys copied = outbound == null ? null : find(outbound.database());
        return copied == null ? 0 : copied.sleepableBytes;
    }

    void failCopy(String reason) {
        if (outbound != null) {
            outbound.fail(reason);
        }
    }

    /** Puts another table, or none, in the place of a numbered database's, and counts the difference. */
    void replace(DatabaseKeys owner, int number, @Nullable NumberedKeys keys) {
        NumberedKeys old = owner.numbered[number];
        if (old != null) {
            owner.count(-old.table.size(), -old.memoryBytes());
            owner.setTable(number, null);
        }
        if (keys != null) {
            owner.count(keys.table.size(), keys.memoryBytes());
            set(owner, number, keys);
        }
        owner.reschedule();
    }

    /** Installs a table from a snapshot. */
    void load(KeysLoader.Table loaded) {
        DatabaseKeys owner = findOrAdd(loaded.database());
        if (owner.stub != null || owner.numbered[loaded.number()] != null) {
            throw new CorruptBytesException("keys of " + owner.id + "/" + loaded.number() + " appear twice");
        }
        install(owner, loaded);
        owner.count(loaded.keys().size(), loaded.bytes());
        assert owner.hasExactSums() : "loaded keys are miscounted";
        owner.reschedule();
    }

    /** Installs a loaded table without counting its keys. */
    void install(DatabaseKeys owner, KeysLoader.Table loaded) {
        set(
                owner,
                loaded.number(),
                new NumberedKeys(
                        loaded.keys(),
                        loaded.fieldExpiries(),
                        loaded.index(),
                        common,
                        owner,
                        loaded.bytes(),
                        loaded.cold()));
    }

    /** Removes a numbered database's table without uncounting its keys. A running snapshot takes it over. */
    void detach(DatabaseKeys owner, int number) {
        NumberedKeys keys = owner.numbered[number];
        if (keys != null && keys.part != null) {
            keys.part.flushed(keys.memoryBytes() - keys.cold.coldBytes());
        }
        owner.setTable(number, null);
        if (number == HiddenKeyspace.NUMBER) {
            owner.rows = null;
        }
    }

    /** Removes all keys of a numbered database of a resident database. */
    void drop(DatabaseKeys owner, int number) {
        NumberedKeys keys = owner.numbered[number];
        if (keys != null) {
            if (number == HiddenKeyspace.NUMBER) {
                hidden.beforeDrop(owner);
            }
            owner.count(-keys.table.size(), -keys.memoryBytes());
            detach(owner, number);
            owner.reschedule();
            if (owner.hasNoTable()) {
                var _ = byId.remove(owner.id);
                unlist(owner);
            }
            if (number == HiddenKeyspace.NUMBER) {
                hidden.replaced(owner);
            }
        }
    }

    /** Removes all keys of a database, without waking it. */
    void dropAll(int id) {
        DatabaseKeys owner = byId.get(id);
        if (owner == null) {
            return;
        }
        residency.discardFile(owner);
        hidden.beforeDrop(owner);
        if (owner.stub != null) {
            count(-owner.size, -owner.bytes);
            var _ = byId.remove(id);
        }
        for (int number = 0; number < NumberedKeys.TABLES; number++) {
            drop(owner, number);
        }
        hidden.replaced(owner);
    }

    /** Starts a point-in-time snapshot of the databases whose ids match; no other snapshot may be running. */
    KeysSnapshot beginSnapshot(IntPredicate isWanted, long version) {
        List<SnapshotPart> parts = new ArrayList<>();
        List<SleepingKeys> sleepers = new ArrayList<>();
        KeysSnapshot.RetainedBytes kept = new KeysSnapshot.RetainedBytes();
        ObjIntConsumer<DatabaseKeys> include = (database, id) -> {
            if (!isWanted.test(id)) {
                return;
            }
            assert database.hasExactSums() : "a database's sums differ from its tables";
            SleepingKeys stub = database.stub;
            if (stub != null) {
                sleepers.add(stub);
            }
            for (int number = 0; number < NumberedKeys.TABLES; number++) {
                NumberedKeys keys = database.numbered[number];
                if (keys != null && keys.table.size() > 0) {
                    assert keys.part == null : "a table is in two snapshots";
                    keys.part = new SnapshotPart(id, number, keys, version, kept);
                    parts.add(keys.part);
                }
            }
        };
        byId.forEach(include);
        staged.forEach((database, id) -> include.accept(database, DatabaseIds.stagingOf(id)));
        return new KeysSnapshot(parts, sleepers, kept, cold.storage());
    }

    /** Follows a change of a database's key ownership or restore lock. */
    void onServingChanged(int id) {
        hidden.servingChanged(id);
        var _ = residency.review(id);
    }

    /** Whether this is a database's main group, whose hidden keys are the valid ones. */
    public boolean isMain(int id) {
        return context.isMain(id);
    }

    /** The number of keys that a database's clients have stored here, including expired ones. */
    public long keyCount(int id) {
        DatabaseKeys database = byId.get(id);
        return database == null ? 0 : database.size - database.hiddenSize();
    }

    /** The sum of {@link #keyCount(int)} over all databases, each of which it visits. */
    public long keyCount() {
        long[] sum = {0};
        forEach(id -> sum[0] += keyCount(id));
        return sum[0];
    }

    /** The part of a database's heap bytes that its hidden keys take, and that no eviction frees. */
    public long hiddenBytes(int id) {
        DatabaseKeys database = byId.get(id);
        return database == null ? 0 : database.hiddenBytes();
    }

    void count(long moreKeys, long moreBytes) {
        size += moreKeys;
        context.memory().add(moreBytes);
    }

    /** The number of keys in all databases, including expired ones. */
    long size() {
        return size;
    }

    /** Visits the ids of all databases that may have keys, in ascending order. Needs no lock. */
    public void forEach(IntConsumer action) {
        byId.forEach((_, id) -> action.accept(id));
    }

    /**
     * Visits the ids of the next {@link #SLICE} databases that are in memory. A round of such calls misses a database
     * only if another one is removed meanwhile.
     *
     * @param from 0 to start a round, or the result of the previous call
     * @return 0 at the end of the round
     */
    public int forEachInSlice(int from, IntConsumer action) {
        int to = Math.min(from + SLICE, resident.size());
        for (int position = from; position < to; position++) {
            action.accept(resident.get(position).id);
        }
        return to < resident.size() ? to : 0;
    }

    /**
     * Refreshes one part of the access stamps before their clock wraps around. Among many databases, each gets a larger
     * share less often.
     *
     * @param part the part to refresh, from 0; each must be refreshed once an hour
     * @param parts the number of parts
     */
    public void refreshAccessStamps(int part, int parts) {
        int stride = Math.clamp(Math.ceilDiv(resident.size(), SLICE), 1, parts);
        long from = part < stride ? 0 : KeyTable.TAG_END * part / parts;
        long to = KeyTable.TAG_END * Math.min(parts, part + stride) / parts;
        for (int position = part % stride; position < resident.size(); position += stride) {
            for (NumberedKeys keys : resident.get(position).numbered) {
                if (keys != null) {
                    keys.table.refreshStamps(from, to, keys.stamps);
                }
            }
        }
    }
}
