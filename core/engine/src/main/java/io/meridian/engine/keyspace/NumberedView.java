// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.keyspace;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.EntryContext;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.Threshold;
import io.meridian.engine.acl.AclUsers;
import io.meridian.engine.budget.Reservation;
import io.meridian.engine.cold.ColdRecord;
import io.meridian.engine.cold.ColdStorage;
import io.meridian.engine.cold.ColdStub;
import io.meridian.engine.cold.ColdValueException;
import io.meridian.engine.cold.CommandReads;
import io.meridian.engine.cold.LoadBudget;
import io.meridian.engine.database.OpenDatabases;
import io.meridian.engine.database.RecordTable;
import io.meridian.engine.database.SleepingKeys;
import io.meridian.engine.database.UsageByDay;
import io.meridian.engine.eviction.AccessStamps;
import io.meridian.engine.eviction.KeyAccess;
import io.meridian.engine.eviction.ReplicaReads;
import io.meridian.engine.lock.LockPause;
import io.meridian.engine.memory.EntryBudget;
import io.meridian.engine.ordered.Alarms;
import io.meridian.engine.ordered.HiddenKeyspace;
import io.meridian.engine.part.DatabasePart;
import io.meridian.engine.part.RestoreLocks;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.pubsub.SubscriberTable;
import io.meridian.engine.query.CacheMisses;
import io.meridian.engine.query.DeferredRead;
import io.meridian.engine.query.LongQueryException;
import io.meridian.engine.query.ReadContext;
import io.meridian.engine.query.StoredKeys;
import io.meridian.engine.script.ScriptBudget;
import io.meridian.engine.script.ScriptCache;
import io.meridian.engine.usage.GroupUsage;
import io.meridian.engine.usage.StorageByDay;
import io.meridian.engine.value.Value;
import io.meridian.engine.value.ValueType;
import java.util.Iterator;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The {@link KeyspaceView} of one numbered database. It hides expired keys (lazy expiry) and records when it has done
 * so.
 */
public sealed class NumberedView implements KeyspaceView permits NumberedKeyspace {
    /**
     * Limit (commands): Heap for the reply and working data of a read, or of a read-only transaction |
     * {UNCOUNTED_BYTES_MAX}, and beyond that the node's memory budget, of which it draws up to {DRAWN_BYTES_MAX} |
     * {@code BUSY} or {@code OOM}
     */
    private static final long UNCOUNTED_BYTES_MAX = 1 << 20;

    /** One database gets this much of a heap of 2 GiB, so such a node has room for every read. */
    private static final long DRAWN_BYTES_MAX = 128L << 20;

    /** A query that works more is a long one. */
    private static final Threshold SHORT_WORK_MAX =
            new Threshold("short read work units", GroupKeys.SHORT_WORK_MAX.standard(), 50);

    final GroupKeys keys;
    final int database;
    private final int number;
    private long nowMillis;
    private long settledMillis;
    // The part of settledMillis that depends on no clock.
    private final long confirmedMillis;
    private long seed;
    // The lazy sources of the time and the seed; each is null once its value is known.
    private @Nullable ReadContext timeFrom;
    private @Nullable ReadContext seedFrom;
    private final NumberedView root;
    private boolean sawUnconfirmedExpiry;
    private boolean sawSleeper;
    private boolean mustBeShort;
    private long shortMax = SHORT_WORK_MAX.get();
    private boolean isQuery;
    private boolean suppressesKeyMiss;
    private long workUnits;
    private long expectedBytes;
    private long parsedBytes;
    private int hits;
    private int misses;
    // The strings and keys that this view alone, and so one command, has handed out.
    private long copiedBytes;
    // The number of sibling views created. Each gets its own seed, so a transaction's commands draw different numbers.
    private long siblings;
    private @Nullable ScriptBudget scriptWork;
    // Only the root has the misses, but each view, and so each command, has its own reads.
    private @Nullable CacheMisses cacheMisses;
    private @Nullable CommandReads coldReads;
    // Not inherited by siblings: the commands of a transaction or script must see one state.
    private @Nullable LockPause pause;
    private @Nullable Consumer<DeferredRead> deferral;

    NumberedView(GroupKeys keys, int database, int number, long nowMillis, long settledMillis, long seed) {
        this.keys = keys;
        this.database = database;
        this.number = number;
        this.nowMillis = nowMillis;
        this.settledMillis = settledMillis;
        this.confirmedMillis = settledMillis;
        this.seed = seed;
        this.root = this;
    }

    /** @param epochMillis the last entry's time, which is the lower bound for the view's time */
    NumberedView(GroupKeys keys, int database, int number, long epochMillis, ReadContext context) {
        this(keys, database, number, epochMillis, epochMillis, 0);
        this.timeFrom = context;
        this.seedFrom = context;
    }

    NumberedView(NumberedView sibling, int number) {
        this.keys = sibling.keys;
        this.database = sibling.database;
        this.number = GroupKeys.checked(number);
        this.nowMillis = sibling.nowMillis();
        this.settledMillis = sibling.settledMillis;
        this.confirmedMillis = sibling.confirmedMillis;
        this.root = sibling.root;
        this.seed = EntryContext.mix(sibling.seed() + ++root.siblings);
    }

    /**
     * Creates a view for a query; this is cheap.
     *
     * @param settledMillis the last entry's time; keys that expired by then are no longer visible on any node
     */
    public static NumberedView forQuery(
            GroupKeys keys, int database, int number, long nowMillis, long settledMillis, long seed) {
        return new NumberedView(keys, database, GroupKeys.checked(number), nowMillis, settledMillis, seed);
    }

    /** Also counts the keys that expired by this time as gone on every node, although no entry confirms it. */
    public NumberedView settledByClock(long millis) {
        settledMillis = Math.max(settledMillis, millis);
        return this;
    }

    /** Creates a view that fetches its time and random seed lazily; its time is never before the last entry's. */
    public static NumberedView forQuery(
            GroupKeys keys, int database, int number, long epochMillis, ReadContext context) {
        return new NumberedView(keys, database, GroupKeys.checked(number), epochMillis, context);
    }

    @Override
    public long nowMillis() {
        ReadContext context = timeFrom;
        if (context != null) {
            timeFrom = null;
            nowMillis = Math.max(nowMillis, context.nowMillis());
            settledMillis = Math.max(settledMillis, nowMillis - context.settlingMillis());
        }
        return nowMillis;
    }

    @Override
    public long expiryCutoffMillis() {
        return keys.suspendsExpiry() ? 0 : nowMillis();
    }

    private long seed() {
        ReadContext context = seedFrom;
        if (context != null) {
            seedFrom = null;
            seed = context.seed();
        }
        return seed;
    }

    @Override
    public boolean isExpired(long expiryMillis) {
        if (expiryMillis == NEVER || expiryMillis > expiryCutoffMillis()) {
            return false;
        }
        if (expiryMillis > settledMillis) {
            root.sawUnconfirmedExpiry = true;
        }
        return true;
    }

    @Override
    public void settleByEntriesOnly() {
        var _ = nowMillis();
        settledMillis = confirmedMillis;
    }

    @Override
    public boolean sawUnconfirmedExpiry() {
        return root.sawUnconfirmedExpiry;
    }

    @Override
    public long aheadMillis() {
        return keys.aheadMillis();
    }

    @Override
    public @Nullable KeyOwnership partialOwnership() {
        return keys.partialOwnership(database);
    }

    /** Throws unless this is the database's main group, which has its users. */
    final void requireMain() {
        requireNotDropped();
        KeyOwnership partial = partialOwnership();
        if (partial != null && !partial.isMain()) {
            throw new CommandException(Errors.KEYS_MOVING);
        }
    }

    private void requireNotDropped() {
        if (keys.context().databases().isDropped(database)) {
            throw new CommandException(Errors.DATABASE_DELETED);
        }
    }

    /** Throws if the database is deleted, or is being restored and this is not one of the backup's commands. */
    private void requireAvailable() {
        requireNotDropped();
        if (restoreLocks().isHeld(database)
                && !(keys.suspendsExpiry() && keys.residency().isApplying(database))) {
            throw new CommandException(Errors.DATABASE_RESTORING);
        }
    }

    final void requireAny() {
        requireAvailable();
        KeyOwnership partial = partialOwnership();
        if (partial != null && !partial.servesAny()) {
            throw new CommandException(Errors.KEYS_MOVING);
        }
    }

    /** The table in which to look up a key; throws if another group serves the key. */
    private NumberedKeys heldFor(Bytes key) {
        requireAvailable();
        if (!keys.serves(database, key)) {
            throw new CommandException(Errors.KEYS_MOVING);
        }
        return awake();
    }

    private NumberedKeys awake() {
        NumberedKeys held = keys.atToUse(database, number);
        if (held == null) {
            root.sawSleeper = true;
            throw new CommandException(Errors.ASLEEP);
        }
        return held;
    }

    /**
     * Whether this view or a sibling needed the keys of a sleeping database. The query's reply is then void, even if a
     * script has caught the error.
     */
    public boolean sawSleeper() {
        return root.sawSleeper;
    }

    /** Reads a counter without waking the database or counting as a use of it. */
    private long counter(ToLongFunction<NumberedKeys> awake, ToLongFunction<SleepingKeys.Counts> asleep) {
        requireAny();
        SleepingKeys stub = keys.residency().stubOf(database);
        return stub == null
                ? awake.applyAsLong(keys.inMemory(database, number))
                : asleep.applyAsLong(stub.countsOf(number));
    }

    @Override
    public int featureLevel() {
        return keys.featureLevel();
    }

    @Override
    public ScriptBudget scriptWork() {
        ScriptBudget work = root.scriptWork;
        if (work == null) {
            work = ScriptBudget.of(database);
            root.scriptWork = work;
        }
        return work;
    }

    /** Marks a query outside a log entry, which sees this node's access statistics and warms no value. */
    public NumberedView withAccessStats() {
        root.isQuery = true;
        return this;
    }

    /** Charges the scripts that run on this view to a shared step budget. */
    public NumberedView countedWith(ScriptBudget others) {
        root.scriptWork = others;
        return this;
    }

    @Override
    public HiddenKeyspace hiddenKeys() {
        return new HiddenKeys(this, 0);
    }

    @Override
    public long hiddenBytes() {
        return keys.databases().hiddenBytes(database);
    }

    @Override
    public Alarms alarms() {
        return keys.databases().hidden.alarms;
    }

    @Override
    public <P extends DatabasePart> P part(Class<P> type) {
        return keys.parts().get(type);
    }

    @Override
    public long auxiliaryBytes() {
        return keys.parts().chargedBytes(database);
    }

    @Override
    public ScriptCache scripts() {
        requireAny();
        return keys.core().scripts().of(database);
    }

    @Override
    public AclUsers copyOfUsers() {
        return keys.core().users().of(database);
    }

    @Override
    public AclUsers users() {
        requireMain();
        return keys.core().users().of(database);
    }

    @Override
    public UsageByDay usage() {
        requireMain();
        return keys.core().usage().of(database);
    }

    @Override
    public OpenDatabases databases() {
        return keys.context().databases();
    }

    @Override
    public @Nullable KeyOwnership ownershipOf(int id) {
        return keys.context().ownerships().all().get(id);
    }

    @Override
    public RestoreLocks restoreLocks() {
        return keys.context().restoreLocks();
    }

    @Override
    public long lastImportId(int id) {
        return keys.core().imports().of(id).id();
    }

    @Override
    public RecordTable records() {
        return keys.core().records();
    }

    @Override
    public GroupUsage usageOf(int id, long firstDay, long lastDay) {
        long nowSecond = keys.wallSecond(nowMillis());
        StorageByDay history = keys.core().storage().find(id).orElseGet(() -> new StorageByDay(nowSecond));
        GroupUsage report = new GroupUsage(
                databases().isWritable(id),
                Optional.ofNullable(ownershipOf(id)),
                keys.databases().keyCount(id),
                history.bytes(),
                keys.core().usage().of(id).between(firstDay, lastDay),
                history.until(nowSecond).between(firstDay, lastDay));
        for (DatabasePart part : keys.parts().all()) {
            report = part.addUsage(report, id, nowSecond, firstDay, lastDay);
        }
        return report;
    }

    @Override
    public SubscriberTable subscribers() {
        return keys.core().subscribers();
    }

    @Override
    public ReplicaReads replicaReads() {
        return keys.useClock().replicaReads();
    }

    @Override
    public void chargeWork(long elements) {
        if (root.mustBeShort && elements > root.shortMax - root.workUnits) {
            throw new LongQueryException();
        }
        root.workUnits += elements;
    }

    @Override
    public boolean holdMemory(long bytes) {
        if (!isReplicated()) {
            expectMemory(Math.max(0, bytes));
            return true;
        }
        keys.readers().expectMemory(bytes);
        return keys.budget().hold(bytes);
    }

    @Override
    public void expectMemory(long bytes) {
        // In an entry, holdMemory adds up the replies, so each command counts by itself.
        NumberedView counter = isReplicated() ? this : root;
        counter.expectedBytes += bytes;
        if (counter.expectedBytes <= UNCOUNTED_BYTES_MAX) {
            return;
        }
        if (isReplicated()) {
            // A write may be in the middle of a change. Its reply counts once it has ended.
            boolean mayRefuse = keys.savepoint() != null && !(root instanceof Keyspace);
            if (mayRefuse && keys.budget().exceedsHeap(counter.expectedBytes)) {
                throw new CommandException(scriptWork().reachLimit(EntryBudget.NO_HEAP));
            }
            keys.readers().expectMemory(bytes);
            return;
        }
        expectUnboundedWork();
        Reservation memory = scriptWork().memory();
        if (memory != null) {
            memory.charge(Math.clamp(DRAWN_BYTES_MAX - memory.bytes(), 0, bytes));
        }
    }

    @Override
    public void expectParsed(long bytes) {
        if (bytes > root.parsedBytes) {
            expectMemory(bytes - root.parsedBytes);
            root.parsedBytes = bytes;
        }
    }

    @Override
    public void expectUnboundedWork() {
        if (root.mustBeShort) {
            throw new LongQueryException();
        }
    }

    @Override
    public long workUnits() {
        return root.workUnits;
    }

    @Override
    public void requireShort() {
        root.mustBeShort = true;
    }

    /** Lets a long query release the group's lock between its slices. */
    public void pauseWith(LockPause action) {
        pause = action;
    }

    @Override
    public @Nullable LockPause pause() {
        return pause;
    }

    @Override
    public boolean mayDefer() {
        return deferral != null;
    }

    @Override
    public Reply defer(DeferredRead rest) {
        if (deferral == null) {
            // A first try is repeated where it may defer.
            expectUnboundedWork();
            throw new CommandException(new Reply.Failure("ERR an index cannot be queried in a transaction or script"));
        }
        deferral.accept(rest);
        return Reply.NIL;
    }

    @Override
    public void deferTo(Consumer<DeferredRead> receiver) {
        deferral = receiver;
    }

    @Override
    public long settledMillis() {
        var _ = nowMillis();
        return settledMillis;
    }

    @Override
    public StoredKeys stored() {
        requireAny();
        if (keys.residency().stubOf(database) != null) {
            root.sawSleeper = true;
            throw new CommandException(Errors.ASLEEP);
        }
        return keys.inMemory(database, number)
        .new Stored(database, number, keys.coldValues().storage());
    }

    /** Cuts a short query's work limit to a tenth, because a write or another tenant may be waiting for it. */
    public void lowerWorkLimit() {
        root.shortMax = SHORT_WORK_MAX.get() / 10;
    }

    @Override
    public void prefetch(Iterator<Bytes> coming) {
        if (KeyPrefetcher.isWorthwhile(keys.inMemory(database, number))) {
            KeyPrefetcher prefetcher = new KeyPrefetcher(keys);
            for (int i = 0; i < KeyPrefetcher.COUNT && coming.hasNext(); i++) {
                prefetcher.add(database, number, coming.next());
            }
            prefetcher.fetch();
        }
    }

    @Override
    public long draw(long n) {
        return EntryContext.mix(seed() + (n + 1) * 0x9E3779B97F4A7C15L);
    }

    @Override
    public Optional<Value> find(Bytes key) {
        return Optional.ofNullable(valueOf(counted(key, slotToUse(key))));
    }

    @Override
    public <V extends Value> Optional<V> find(Bytes key, Class<V> type) {
        Value value = valueOf(counted(key, slotToUse(key)));
        return value == null ? Optional.empty() : Optional.of(Slot.checked(value, type));
    }

    @Override
    public Optional<Value> peek(Bytes key) {
        // No caller keeps several peeked values, and change feeds peek at any number.
        if (coldReads != null) {
            coldReads.release();
            coldReads = null;
        }
        Object slot = counted(key, slotOf(key));
        if (slot != null && isReplicated()) {
            keys.coldValues().requireReadable(database, number, slot);
        }
        return Optional.ofNullable(valueOf(slot));
    }

    @Override
    public Optional<ValueType> typeOf(Bytes key) {
        return Optional.ofNullable(counted(key, slotOf(key))).map(this::typeIn);
    }

    private ValueType typeIn(Object slot) {
        return Slot.type(slot, keys.coldValues().storage());
    }

    @Override
    public @Nullable CacheMisses cacheMisses() {
        return root.cacheMisses;
    }

    /** Reads a value that stays cold; null if a short query must run again with it. */
    private @Nullable Value coldValueOf(Object slot) {
        ColdStub stub = Slot.stub(slot);
        ColdStorage storage = keys.coldValues().storage();
        if (stub.record().equals(ColdRecord.LOST)) {
            throw new CommandException(Slot.valueVersion(database, number, slot).unreadable());
        }
        if (root.mustBeShort) {
            Value cached = storage.cached(stub.record());
            if (cached == null) {
                CacheMisses all = root.cacheMisses == null ? new CacheMisses(storage) : root.cacheMisses;
                root.cacheMisses = all;
                root.suppressesKeyMiss = true;
                all.add(stub);
            }
            return cached;
        }
        CommandReads reads =
                coldReads == null ? new CommandReads(storage, scriptWork().memory()) : coldReads;
        coldReads = reads;
        if (isReplicated()) {
            return keys.coldValues()
                    .readForEntry(
                            Slot.valueVersion(database, number, slot),
                            stub,
                            true,
                            () -> reads.read(stub, Long.MAX_VALUE));
        }
        try {
            return reads.read(stub, LoadBudget.BYTES_MAX);
        } catch (ColdValueException _) {
            throw new CommandException(Slot.valueVersion(database, number, slot).unreadable());
        }
    }

    /** Whether every replica runs this view's command, as part of an entry. */
    private boolean isReplicated() {
        return !root.isQuery;
    }

    private @Nullable Value valueOf(@Nullable Object slot) {
        if (slot == null) {
            return null;
        }
        if (Slot.isCold(slot)) {
            return coldValueOf(slot);
        }
        copiedBytes += slot instanceof byte[] packed ? packed.length : 0;
        return NumberedKeys.mayCopy(copiedBytes) ? Slot.value(slot) : awake().sharedValue(slot);
    }

    @Override
    public Bytes keep(Bytes visitedKey) {
        copiedBytes += visitedKey.length();
        return awake().keyToKeep(visitedKey, copiedBytes);
    }

    @Override
    public Optional<KeyAccess> accessOf(Bytes key) {
        return slotOf(key) == null
                ? Optional.empty()
                : Optional.of(root.isQuery ? held().accessOf(key) : KeyAccess.HIDDEN);
    }

    @Override
    public boolean exists(Bytes key) {
        return counted(key, slotOf(key)) != null;
    }

    @Override
    public OptionalLong expiryOf(Bytes key) {
        Object slot = counted(key, slotOf(key));
        return slot == null ? OptionalLong.empty() : OptionalLong.of(Slot.expiry(slot));
    }

    @Override
    public long nextExpiryOf(Bytes key) {
        return Slot.nextExpiry(slotOf(key));
    }

    @Override
    public long versionOf(Bytes key) {
        Object slot = slotOf(key);
        return slot == null ? -keys.version() : Slot.version(slot);
    }

    @Override
    public boolean isUnchanged(Bytes key, long version) {
        Object slot = heldFor(key).find(key);
        if (slot != null && !isSlotExpired(slot)) {
            return Slot.version(slot) == version;
        }
        // An expired key that is not removed yet may have been created after the WATCH.
        long since = slot == null ? 0 : Slot.version(slot);
        return version <= 0 && since <= -version && keys.isAbsentSince(database, number, key, -version);
    }

    @Override
    public long size() {
        return counter(held -> held.table.size(), SleepingKeys.Counts::size);
    }

    @Override
    public long memoryBytes() {
        return counter(NumberedKeys::memoryBytes, SleepingKeys.Counts::bytes);
    }

    @Override
    public long databaseBytes() {
        return keys.memoryBytes(database);
    }

    @Override
    public OptionalLong memoryOf(Bytes key) {
        Object slot = slotOf(key);
        return slot == null ? OptionalLong.empty() : OptionalLong.of(Slot.memoryBytes(slot));
    }

    @Override
    public long expiringSize() {
        return counter(held -> held.expiries.size(), SleepingKeys.Counts::expiring);
    }

    @Override
    public long meanTtlMillis() {
        return Math.max(
                0, counter(held -> held.expiries.meanTtlMillis(0), SleepingKeys.Counts::meanExpiry) - nowMillis());
    }

    @Override
    public long fieldExpiringSize() {
        return counter(held -> held.fieldExpiries.size(), SleepingKeys.Counts::fieldExpiring);
    }

    @Override
    public Optional<Bytes> randomKey() {
        NumberedKeys held = held();
        Object picked = held.table.size() == 0
                ? null
                : held.pick(draw(0), draw(1), slot -> {
                    boolean isVisible = isVisible(slot);
                    if (!isVisible) {
                        chargeWork(1);
                    }
                    return isVisible;
                });
        return Optional.ofNullable(picked).map(Slot::key);
    }

    @Override
    public long scan(long cursor, int count, BiPredicate<Bytes, ValueType> visitor) {
        if (cursor < 0 || cursor >= KeyTable.TAG_END) {
            return 0;
        }
        long next = held().visitFrom(cursor, Math.max(1, count), slot -> {
            if (isVisible(slot)) {
                var _ = visitor.test(Slot.key(slot), typeIn(slot));
            }
            return 1;
        });
        return next == KeyTable.TAG_END ? 0 : next;
    }

    @Override
    public void forEach(BiPredicate<Bytes, ValueType> visitor) {
        KeyTable.Cursor cursor = held().table.cursorFrom(0);
        while (cursor.advance()) {
            if (isVisible(cursor.slot()) && !visitor.test(Slot.key(cursor.slot()), typeIn(cursor.slot()))) {
                return;
            }
        }
    }

    @Override
    public KeyspaceView numbered(int number) {
        return new NumberedView(this, number);
    }

    @Override
    public int number() {
        return number;
    }

    @Override
    public int database() {
        return database;
    }

    final NumberedKeys held() {
        requireAny();
        return awake();
    }

    /** The number of successful lookups in this view and its siblings. */
    public int hits() {
        return root.cacheMisses == null ? root.hits : 0;
    }

    /** The number of failed lookups in this view and its siblings. */
    public int misses() {
        return root.cacheMisses == null ? root.misses : 0;
    }

    @Override
    public void suppressKeyMiss() {
        root.suppressesKeyMiss = true;
    }

    /** Counts a lookup as a hit or a miss, and returns its slot. */
    private @Nullable Object counted(Bytes key, @Nullable Object slot) {
        if (slot == null) {
            root.misses++;
            if (!root.suppressesKeyMiss && !(root instanceof Keyspace)) {
                keys.effects().keyMissed(database, number, key);
            }
        } else {
            root.hits++;
        }
        return slot;
    }

    /** The slot of an unexpired key, or null. */
    final @Nullable Object slotOf(Bytes key) {
        Object slot = heldFor(key).find(key);
        return slot == null || isSlotExpired(slot) ? null : slot;
    }

    /** Like {@link #slotOf}, and records the access for LRU and LFU. In an entry it warms the value. */
    final @Nullable Object slotToUse(Bytes key) {
        NumberedKeys held = heldFor(key);
        Object slot = touched(held, key);
        return slot != null && isReplicated() ? warmed(held, key, slot) : slot;
    }

    @Override
    public boolean touch(Bytes key) {
        return counted(key, touched(heldFor(key), key)) != null;
    }

    private @Nullable Object touched(NumberedKeys held, Bytes key) {
        Object slot = held.findAndTouch(key, held.isLfu() ? seed() : 0, root.isQuery ? number : AccessStamps.IN_ENTRY);
        return slot == null || isSlotExpired(slot) ? null : slot;
    }

    /** Charges an entry for a value, and warms it unless readers are admitted. */
    final Object warmed(NumberedKeys held, Bytes key, Object slot) {
        ColdValues cold = keys.coldValues();
        // A command that has changed the key can no longer be refused.
        if (cold.budget().isLimited() && !(this instanceof Keyspace && Slot.version(slot) == keys.version())) {
            long bytes = Slot.eligibleBytes(slot);
            if (cold.budget().count(number, key, bytes) && !keys.budget().hold(bytes) && keys.savepoint() != null) {
                throw new CommandException(EntryBudget.NO_HEAP);
            }
        }
        cold.requireReadable(database, number, slot);
        if (!Slot.isCold(slot) || keys.isAmongReaders()) {
            return slot;
        }
        keys.readers().expectMemory(Slot.stub(slot).valueBytes());
        return cold.warmForCommand(held, slot, Slot.valueVersion(database, number, slot));
    }

    /** Whether iteration returns a slot; the group may hold keys that are moving in or out. */
    private boolean isVisible(Object slot) {
        return (partialOwnership() == null || keys.serves(database, Slot.key(slot))) && !isSlotExpired(slot);
    }

    private boolean isSlotExpired(Object slot) {
        return isExpired(Slot.effectiveExpiry(slot));
    }
}
