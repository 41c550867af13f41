// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.keyspace;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.DatabaseIds;
import io.meridian.engine.DatabaseMap;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.SipHash;
import io.meridian.engine.Threshold;
import io.meridian.engine.cold.ColdRecord;
import io.meridian.engine.cold.ValueVersion;
import io.meridian.engine.database.RemovalHistory;
import io.meridian.engine.eviction.AccessClock;
import io.meridian.engine.eviction.EvictionPolicy;
import io.meridian.engine.eviction.RemovalCounts;
import io.meridian.engine.eviction.Victims;
import io.meridian.engine.keyspace.NumberedKeys.InPlaceChanges;
import io.meridian.engine.lock.ReaderGate;
import io.meridian.engine.memory.EntryBudget;
import io.meridian.engine.memory.MemoryAccount;
import io.meridian.engine.notify.Effects;
import io.meridian.engine.notify.KeyEvent;
import io.meridian.engine.part.CoreParts;
import io.meridian.engine.part.DatabasePart;
import io.meridian.engine.part.KeyListeners;
import io.meridian.engine.part.PartContext;
import io.meridian.engine.part.Parts;
import io.meridian.engine.part.StoredRows;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.KeyOwnerships;
import io.meridian.engine.script.ScriptBudget;
import io.meridian.engine.value.Value;
import io.meridian.engine.value.ValueTypes;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * All keys of a group, by database and numbered database.
 *
 * <p>Changed under the group's exclusive lock, read under its shared lock.
 */
public final class GroupKeys {
    /** The number of numbered databases (SELECT) in each database. */
    public static final int NUMBERS = NumberedKeys.NUMBERS;

    /** The exclusive upper bound for database ids. */
    public static final int DATABASES_MAX = DatabaseMap.IDS_MAX;

    /** This many work units take less than a millisecond, so readers need not be let in meanwhile. */
    static final Threshold SHORT_WORK_MAX = new Threshold("short write work units", 10_000, 8);

    private final SipHash hash;
    private final RemovalHistory removals = new RemovalHistory(NUMBERS);
    private final MemoryAccount memory = new MemoryAccount();
    private final InPlaceChanges inPlace = new InPlaceChanges();
    private final AccessClock useClock = new AccessClock();
    private final EntryBudget budget =
            new EntryBudget(memory, useClock, bytes -> readers().expectMemory(bytes));
    private final Effects effects = new Effects();
    private final NumberedKeys empty;
    private final PartContext context = new PartContext(new Host(), memory, budget, effects);
    private final CoreParts core = CoreParts.of(context);
    private final Parts parts;
    private final KeyOwnerships ownerships = context.ownerships();
    private final KeyListeners listeners = context.listeners();
    private final Databases databases;
    private final ColdValues coldValues;
    private long version;
    private long aheadMillis;
    private int featureLevel;
    private ReaderGate readers = Supplier::get;
    private boolean isAtomic;
    private boolean isAmongReaders;
    private boolean suspendsExpiry;
    private long workUnits;
    private RemovalCounts removalCounts = RemovalCounts.NONE;
    private final TreeMap<Integer, RemovalCounts> newRemovals = new TreeMap<>();
    private final ScriptBudget scriptWork = new ScriptBudget();
    private final Function<Effects.Name, @Nullable Value> valueOf = this::valueOf;
    private boolean isDiskFull;
    private @Nullable Savepoint savepoint;

    private final class Host implements PartContext.Host {
        @Override
        public int featureLevel() {
            return featureLevel;
        }

        @Override
        public void chargeWork(long units) {
            workUnits += units;
        }

        @Override
        public StoredRows rows() {
            return databases.hidden;
        }

        @Override
        public void servingChanged(int database) {
            databases.onServingChanged(database);
        }
    }

    /** Creates an empty group that has only the core parts. */
    public GroupKeys(long seed) {
        this(seed, List.of());
    }

    /** Creates an empty group. The seed keys the hash, and so determines iteration order and the meaning of cursors. */
    public GroupKeys(long seed, List<DatabasePart.Factory> registered) {
        this.hash = SipHash.seeded(seed);
        NumberedKeys.Common common = new NumberedKeys.Common(hash, removals, useClock, inPlace);
        this.parts = core.with(registered, context);
        this.databases = new Databases(common, context, parts, () -> readers);
        this.coldValues = new ColdValues(databases, inPlace.spilling);
        this.empty = new NumberedKeys(common, new DatabaseKeys(0, databases), false);
    }

    /** The group's current feature level. */
    public int featureLevel() {
        return featureLevel;
    }

    public void featureLevel(int to) {
        if (featureLevel < FeatureLevels.LEVEL_3 && to >= FeatureLevels.LEVEL_3) {
            databases.forEach(core.storage()::touch);
        }
        featureLevel = to;
    }

    /** Sets how {@code Keyspace.prepare} admits readers; by default it admits none. */
    public void readers(ReaderGate gate) {
        readers = gate;
    }

    public ReaderGate readers() {
        return readers;
    }

    /** Admits readers that have waited long. Call only between two commands or transactions of an entry. */
    public void yieldToReaders() {
        readers.admitWaiting();
    }

    /** The script work done so far in the current entry. */
    public ScriptBudget scriptWork() {
        return scriptWork;
    }

    /** Whether the current work must appear atomic, like a transaction, so that no reader is admitted until it ends. */
    public boolean isAtomic() {
        return isAtomic;
    }

    public void isAtomic(boolean atomic) {
        isAtomic = atomic;
    }

    /** Whether expiry is suspended for the current command; only possible while {@link #isAtomic} holds. */
    boolean suspendsExpiry() {
        return suspendsExpiry;
    }

    public void suspendsExpiry(boolean suspends) {
        suspendsExpiry = suspends;
    }

    /** The work units that mutations have reported so far. */
    public long workUnits() {
        return workUnits;
    }

    void chargeWork(long elements) {
        workUnits += elements;
    }

    <T> T prepare(long elements, Supplier<T> work) {
        return elements <= SHORT_WORK_MAX.get() || isAtomic ? work.get() : prepareAmongReaders(work);
    }

    private <T> T prepareAmongReaders(Supplier<T> work) {
        residency().wakeCurrent();
        // A client may now WATCH a key that this command is about to create. It must record a version from before the
        // command, or EXEC would miss the change.
        version--;
        isAmongReaders = true;
        try {
            return readers.runShared(work);
        } finally {
            isAmongReaders = false;
            version++;
        }
    }

    /** Whether the applier holds only the shared lock, so that it must not change any table. */
    boolean isAmongReaders() {
        return isAmongReaders;
    }

    /** How many keys and fields have expired or been evicted. */
    public RemovalCounts removalCounts() {
        return removalCounts;
    }

    /** Passes on each database's part of those counts since the last call. */
    public void drainRemovals(BiConsumer<Integer, RemovalCounts> receiver) {
        newRemovals.forEach(receiver);
        newRemovals.clear();
    }

    /** Takes over the node-local parts of the state that this one replaces: watchers, access clock and counters. */
    public void takeOver(GroupKeys earlier) {
        effects.takeOver(earlier.effects);
        parts.all().forEach(part -> part.takeOver(earlier.parts));
        useClock.copyFrom(earlier.useClock);
        removalCounts = earlier.removalCounts;
        coldValues().storage(earlier.coldValues().storage());
        residency().host(earlier.residency().host());
        earlier.databases.failCopy("this node's replica installed a snapshot");
    }

    /** The group's ownership of a database if it serves only some or none of its keys; otherwise null. */
    public @Nullable KeyOwnership partialOwnership(int database) {
        return ownerships.partial(database);
    }

    /** The effects of applied entries, for this node's clients. */
    public Effects effects() {
        return effects;
    }

    /** Reports that a key was set, modified or removed, to this node's clients and to the parts that listen. */
    void changed(int database, int number, Bytes key, KeyEvent event) {
        if (!DatabaseIds.isStaging(database)) {
            effects.changed(database, number, key, event);
            listeners.changed(database, number, key, event);
        }
    }

    /** Reports an additional event of a change likewise. */
    void notifyEvent(int database, int number, Bytes key, KeyEvent event) {
        effects.notifyEvent(database, number, key, event);
        listeners.changed(database, number, key, event);
    }

    /** The highest key version assigned so far. */
    public long version() {
        return version;
    }

    /** How far group time is ahead of the agreed wall clock. */
    public long aheadMillis() {
        return aheadMillis;
    }

    /** Sets the offset used to convert Unix times from and to clients; stored expiries do not change. */
    public void aheadMillis(long millis) {
        aheadMillis = millis;
    }

    /** Starts a mutation, and returns the version of its changes. */
    long beginMutation() {
        inPlace.beginMutation();
        return ++version;
    }

    /** Resets the per-entry budgets and state. */
    public void beginEntry() {
        budget.beginEntry();
        coldValues().beginEntry();
        scriptWork.begin();
        effects.beginEntry();
        inPlace.beginMutation();
        isDiskFull = false;
    }

    /** Notes that the leader lacked disk space when it proposed the current entry. */
    public void markDiskFull() {
        isDiskFull = true;
    }

    boolean isDiskFull() {
        return isDiskFull;
    }

    /** Records the sizes that the entry has changed. */
    public void endEntry(long nowMillis) {
        coldValues().requireNoFailure();
        core.storage().endEntry(featureLevel, wallSecond(nowMillis), this::usedBytes);
    }

    /** Converts a group time to seconds of the agreed wall clock. */
    public long wallSecond(long groupMillis) {
        return Math.floorDiv(groupMillis - aheadMillis, 1_000);
    }

    /** Starts the entry's next command or transaction. */
    public void beginItem(int database) {
        budget.beginItem(database);
        coldValues().beginItem(database);
        core.storage().touch(database);
        if (featureLevel >= ScriptBudget.SEPARATE_LEVEL) {
            scriptWork.beginItem(database);
        } else {
            scriptWork.beginItem();
        }
        readers.beforeWrite(database);
    }

    /** Records what the finished command, transaction or script appended to watched streams. */
    public void recordAppends(long index) {
        effects.endItem(valueOf, index);
    }

    private @Nullable Value valueOf(Effects.Name name) {
        Object slot = at(name.database(), name.number()).find(name.key());
        return slot == null
                ? null
                : Slot.value(Slot.loaded(
                        name.database(), name.number(), slot, coldValues().storage()));
    }

    /** The memory budget of the current entry. */
    public EntryBudget budget() {
        return budget;
    }

    /**
     * The heap bytes of all keys, values and scripts, including expired keys that are not removed yet.
     *
     * <p>It is equal on all replicas at the same index. It is not part of the digest, but it bounds what a command may
     * allocate, so changing how it is counted needs a feature level.
     */
    public long memoryBytes() {
        return memory.bytes();
    }

    /** The heap bytes of one database's keys and values. */
    public long memoryBytes(int database) {
        DatabaseKeys keys = databases.find(database);
        return keys == null ? 0 : keys.bytes;
    }

    /** The bytes that count against a database's limit and are metered; see {@link Parts#chargedBytes}. */
    public long usedBytes(int database) {
        return memoryBytes(database) + parts.chargedBytes(database);
    }

    public Residency residency() {
        return databases.residency;
    }

    public ColdValues coldValues() {
        return coldValues;
    }

    public Databases databases() {
        return databases;
    }

    /** This node's clock for LRU and LFU statistics. */
    public AccessClock useClock() {
        return useClock;
    }

    /**
     * Applies the oldest report of reads on another replica to the LRU and LFU statistics. Needs the shared lock.
     *
     * @param random a fresh random number for each call
     */
    public void applyReportedReads(long random) {
        useClock.replicaReads().takeReceived((database, number, tag, frequency) -> {
            if (number < NUMBERS && has(database, number)) {
                NumberedKeys held = at(database, number);
                held.table.touchReported(tag, held.stamps, frequency, random + frequency);
            }
        });
    }

    /**
     * Chooses keys to evict from a database, using this node's access statistics. Needs the shared lock.
     *
     * <p>Nothing is evicted during an import, whose later commands rely on the keys, or while keys arrive from another
     * group.
     *
     * @param bytes how much memory to free, if possible
     * @param keysMax the maximum number of keys
     * @param random a fresh random number for each call
     */
    public Victims victims(int database, EvictionPolicy policy, long bytes, int keysMax, long random, long nowMillis) {
        DatabaseKeys keys = databases.find(database);
        return keys != null && !blocksEviction(database, nowMillis)
                ? EvictionSample.choose(keys.numbered, policy, bytes, keysMax, random)
                : Victims.NONE;
    }

    private boolean blocksEviction(int database, long nowMillis) {
        return core.imports().of(database).isActive(nowMillis)
                || ownerships.isAt(database, KeyOwnership.Stage.ARRIVING);
    }

    /**
     * Evicts keys, and returns how many it removed.
     *
     * <p>A key that changed after it was chosen is kept: it may have lost its expiry, or be a new key with the same
     * name. All keys are kept if an import has started since.
     *
     * @param chosenAt the group's version when the keys were chosen
     */
    public int evict(int database, int number, long chosenAt, List<Bytes> keys, long nowMillis) {
        boolean keepAll = removals.flushedAt(database, number) > chosenAt || blocksEviction(database, nowMillis);
        int removed = 0;
        effects.beginWithoutWriter();
        core.storage().touch(database);
        residency().enter(database, true);
        for (Bytes key : keys) {
            Object slot = at(database, number).find(key);
            if (slot != null && (keepAll || Slot.version(slot) > chosenAt)) {
                budget.recordNotEvicted(database, Slot.memoryBytes(slot));
            } else if (slot != null) {
                removed += remove(database, number, key, nowMillis, KeyEvent.EVICTED) ? 1 : 0;
            }
        }
        residency().leave();
        countRemovals(database, new RemovalCounts(0, 0, removed));
        return removed;
    }

    /** Replaces a value, cold or not, with the stub of a lost one, unless its key has changed. */
    public void lose(ValueVersion value) {
        residency().enter(value.database(), true);
        NumberedKeys table = at(value.database(), checked(value.number()));
        Object slot = table.find(value.key());
        if (slot != null && Slot.version(slot) == value.version()) {
            inPlace.beginMutation();
            var _ = table.put(value.key(), Slot.cooled(slot, ColdRecord.LOST));
        }
        residency().leave();
    }

    /**
     * Removes a key and notifies its watchers; returns whether it existed and had not expired.
     *
     * @param event the keyspace event, unless the key had already expired
     */
    boolean remove(int database, int number, Bytes key, long nowMillis, KeyEvent event) {
        Object old = at(database, number).remove(key);
        if (old == null) {
            return false;
        }
        boolean existed = Slot.effectiveExpiry(old) > nowMillis;
        if (serves(database, key)) {
            changed(database, number, key, existed ? event : KeyEvent.EXPIRED);
        } else {
            core.storage().removedForeign(database, Slot.memoryBytes(old), wallSecond(nowMillis));
        }
        return existed;
    }

    /**
     * Whether this group serves a key. A key that is moving also expires here, but only the serving group notifies
     * clients.
     */
    boolean serves(int database, Bytes key) {
        KeyOwnership partialOwnership = ownerships.partial(database);
        return partialOwnership == null || partialOwnership.serves(key);
    }

    /** The number of a database's keys here, including expired and hidden ones and those that are not served. */
    public long size(int database) {
        DatabaseKeys keys = databases.find(database);
        return keys == null ? 0 : keys.size;
    }

    /** The number of keys, including expired ones. */
    public long size() {
        return databases.size();
    }

    long nextVersion() {
        return ++version;
    }

    void countRemovals(int database, RemovalCounts more) {
        removalCounts = removalCounts.plus(more);
        newRemovals.merge(database, more, RemovalCounts::plus);
    }

    /**
     * Starts a point-in-time snapshot of all keys; no other snapshot may be running.
     *
     * <p>Needs the exclusive lock, for a time that does not depend on the number of keys.
     */
    public KeysSnapshot beginSnapshot() {
        return beginSnapshot(_ -> true);
    }

    /** Like {@link #beginSnapshot()}, for the databases whose ids match. */
    public KeysSnapshot beginSnapshot(IntPredicate isWanted) {
        return databases.beginSnapshot(isWanted, version);
    }

    /** Starts loading a snapshot's keys; call after {@link #readFrom}. */
    public KeysLoader beginLoading(ValueTypes types) {
        return new KeysLoader(hash, types, version, databases::load);
    }

    /** Whether a numbered database has its own table in memory. */
    boolean has(int database, int number) {
        return inMemory(database, number) != empty;
    }

    /** A numbered database's table, or the empty one while it sleeps; only for work that may be skipped. */
    NumberedKeys inMemory(int database, int number) {
        DatabaseKeys owner = databases.find(database);
        NumberedKeys keys = owner == null ? null : owner.numbered[number];
        return keys == null ? empty : keys;
    }

    /** A numbered database's table. If it sleeps, the step of an entry wakes it, and any other caller fails. */
    NumberedKeys at(int database, int number) {
        NumberedKeys keys = inMemory(database, number);
        if (keys != empty || residency().stubOf(database) == null) {
            return keys;
        }
        residency().wakeInPlace(database);
        return inMemory(database, number);
    }

    /** Like {@link #at}, and counts as a use of the database; null for a query that finds it asleep. */
    @Nullable
    NumberedKeys atToUse(int database, int number) {
        DatabaseKeys owner = databases.find(database);
        if (owner == null) {
            return empty;
        }
        owner.use(useClock.millis());
        NumberedKeys keys = owner.numbered[number];
        if (keys != null) {
            return keys;
        }
        return owner.stub != null && !residency().isApplying(database) ? null : at(database, number);
    }

    NumberedKeys atToChange(int database, int number) {
        NumberedKeys keys = atToUse(database, number);
        return keys == empty
                ? databases.addTable(databases.findOrAdd(database), number)
                : keys == null ? at(database, number) : keys;
    }

    /** Null unless a transaction or script runs that may be rolled back. */
    public @Nullable Savepoint savepoint() {
        return savepoint;
    }

    void savepoint(@Nullable Savepoint open) {
        savepoint = open;
        inPlace.undo = open;
    }

    RemovalHistory removals() {
        return removals;
    }

    /** Whether a missing key has been missing continuously since this version. */
    boolean isAbsentSince(int database, int number, Bytes key, long sinceVersion) {
        int tag = empty.table.tagOf(key);
        return removals.latest(tag, database, number) <= sinceVersion;
    }

    /** The replicated state other than keys, as a list. */
    public Parts parts() {
        return parts;
    }

    /** The parts that every group has, by name. */
    public CoreParts core() {
        return core;
    }

    public PartContext context() {
        return context;
    }

    /** Writes the group's version, clock offset and removal history, for snapshots and digests. */
    public void writeTo(ByteWriter out) {
        out.varint(version);
        out.varint(aheadMillis);
        removals.writeTo(out);
    }

    /** Loads what {@link #writeTo} wrote; call before loading keys. */
    public void readFrom(ByteReader in) {
        version = in.varint();
        aheadMillis = in.varint();
        removals.readFrom(in);
    }

    /** Returns the number if it is a valid numbered database; otherwise throws Redis' error. */
    public static int checked(int number) {
        if (number < 0 || number >= NUMBERS) {
            throw new CommandException("ERR DB index is out of range");
        }
        return number;
    }
}
