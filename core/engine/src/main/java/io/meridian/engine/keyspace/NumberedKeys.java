// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.keyspace;

import static io.meridian.engine.packed.Slabs.NO_ADDRESS;

import io.meridian.engine.Bytes;
import io.meridian.engine.SipHash;
import io.meridian.engine.cold.ColdStorage;
import io.meridian.engine.cold.ColdStub;
import io.meridian.engine.cold.ColdUsage;
import io.meridian.engine.database.RemovalHistory;
import io.meridian.engine.eviction.AccessClock;
import io.meridian.engine.eviction.AccessStamps;
import io.meridian.engine.eviction.KeyAccess;
import io.meridian.engine.keyspace.KeyEntry.FieldExpiryEntry;
import io.meridian.engine.ordered.HiddenKeyspace;
import io.meridian.engine.ordered.SortedIndex;
import io.meridian.engine.packed.PackedString;
import io.meridian.engine.packed.Slabs;
import io.meridian.engine.query.KeyChanges;
import io.meridian.engine.query.StoredKeys;
import io.meridian.engine.value.StringValue;
import io.meridian.engine.value.Value;
import io.meridian.engine.value.ValueType;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The keys of one numbered database, with its indexes of key expiries and hash field expiries. */
final class NumberedKeys {
    /** The number of numbered databases (SELECT) in each database. */
    static final int NUMBERS = 16;

    /** The number of key tables in a database: the numbered databases and the hidden keyspace. */
    static final int TABLES = HiddenKeyspace.NUMBER + 1;

    // RANDOMKEY picks among this many keys after a random point, so that a key after a wide hash gap is not favoured.
    private static final int PICKS = 16;

    /**
     * How much one command may copy out of slabs before it shares them instead. Otherwise a short request that repeats
     * a key could fill the heap. It exceeds the default reply limit, because sharing makes the next writes copy slabs.
     */
    private static final long COPIED_BYTES_MAX = 16L << 20;

    // A copy of this size costs little more than the objects that refer to it.
    private static final int ALWAYS_COPIED_BYTES = 24;

    final KeyTable table;
    final ExpiryIndex expiries;
    final ExpiryIndex fieldExpiries;
    final AccessStamps stamps;
    final ColdUsage cold;

    /** The tag from which values are next sampled to go cold. */
    long spillTag;

    /** The slots in the order of their keys; null unless this is the hidden keyspace. */
    final @Nullable SortedIndex index;

    private final RemovalHistory removals;
    private final Owner owner;
    private final InPlaceChanges inPlace;
    private long bytes;
    private long firstExpiry = KeyspaceView.NEVER;

    /** The running snapshot's part for these keys, while it still needs to see changes. */
    @Nullable
    SnapshotPart part;
    /** The copy to another group that is reading these keys, and their numbered database in that copy. */
    @Nullable
    Copy outbound;

    int outboundNumber;

    // Null until an index reads these keys.
    private volatile @Nullable KeyChanges changes;

    /** The state that all numbered databases of a group share. */
    record Common(SipHash hash, RemovalHistory removals, AccessClock useClock, InPlaceChanges inPlace) {}

    /** The database, whose sums follow every change. */
    interface Owner {
        int id();

        /** Records that the keys no longer equal those in any file. */
        void markChanged();

        /** Accounts for a change of the keys. */
        void count(long moreKeys, long moreBytes);

        /** Accounts for a change of {@link NumberedKeys#cold}. */
        void countCold(long moreEligibleBytes, long moreColdBytes);

        /** Records that the earliest expiry of a numbered database has changed. */
        void reschedule();

        /** Follows a change of a hidden key's slot, which the index already has. */
        void hiddenChanged(Bytes key, @Nullable Object before, @Nullable Object after);
    }

    /** A running copy of one database to another group. */
    interface Copy {
        int database();

        /** Records that a key is about to be changed or removed. */
        void beforeChange(int number, int tag, Bytes key);

        /** Aborts the copy, because some changes can no longer be tracked. */
        void fail(String reason);
    }

    /** Saves keys for a rollback. */
    interface Undo {
        /** Records that a key's slot, if it had one, has been replaced or removed. */
        void replaced(NumberedKeys table, Bytes key, @Nullable Object old, boolean isRemoved);

        /** Saves an entry before it is changed in place. */
        void beforeChange(NumberedKeys table, KeyEntry entry);
    }

    NumberedKeys(Common common, Owner owner, boolean isHidden) {
        this(
                new KeyTable(common.hash(), slabsFor(isHidden)),
                new ExpiryIndex(Slot::nextFieldExpiry, Slabs.NONE),
                isHidden ? new SortedIndex(Slot::compareKey, List.of()) : null,
                common,
                owner,
                0,
                new ColdUsage());
    }

    /**
     * Wraps a loaded table and its indexes.
     *
     * @param fieldExpiries the slots with field expiries
     * @param owner the database, which counts later changes
     * @param bytes the heap bytes of all slots, and of the index
     */
    NumberedKeys(
            KeyTable table,
            ExpiryIndex fieldExpiries,
            @Nullable SortedIndex index,
            Common common,
            Owner owner,
            long bytes,
            ColdUsage cold) {
        this.table = table;
        this.cold = cold;
        this.expiries = table.expiries();
        this.fieldExpiries = fieldExpiries;
        this.index = index;
        this.stamps = new AccessStamps(common.useClock(), owner.id());
        this.removals = common.removals();
        this.owner = owner;
        this.inPlace = common.inPlace();
        this.firstExpiry = Math.min(expiries.firstExpiry(), fieldExpiries.firstExpiry());
        this.bytes = bytes;
    }

    /** The slabs for a new table. The hidden keyspace uses none, because its sorted index refers to the slots. */
    static Slabs slabsFor(boolean isHidden) {
        return isHidden ? Slabs.NONE : new Slabs();
    }

    /** When the next key or hash field expires; {@link KeyspaceView#NEVER} if none does. */
    long firstExpiry() {
        return firstExpiry;
    }

    /** Call after every change of an expiry index. */
    private void reschedule() {
        long first = Math.min(expiries.firstExpiry(), fieldExpiries.firstExpiry());
        if (first != firstExpiry) {
            firstExpiry = first;
            owner.reschedule();
        }
    }

    /** The heap bytes of these keys and their values. */
    long memoryBytes() {
        return bytes;
    }

    @Nullable
    Object find(Bytes key) {
        return table.find(table.tagOf(key), key);
    }

    /** Finds a key's slot and records the access; see {@link KeyTable#findAndTouch}. */
    @Nullable
    Object findAndTouch(Bytes key, long random, int number) {
        return table.findAndTouch(table.tagOf(key), key, stamps, random, number);
    }

    /** Whether a command that has been given this many bytes of strings and keys still gets copies. */
    static boolean mayCopy(long copiedBytes) {
        return copiedBytes <= COPIED_BYTES_MAX;
    }

    /** The value of a slot that was just found, without a reference to the slot if that is a copy. */
    Value sharedValue(Object slot) {
        if (!(slot instanceof byte[] packed)) {
            return Slot.value(slot);
        }
        Bytes value = PackedString.value(packed);
        Bytes kept =
                value.length() <= ALWAYS_COPIED_BYTES ? value.copy() : table.share(Slot.key(slot), Slabs::peekValue);
        return new StringValue(kept == null ? value : kept);
    }

    /** A key of this table without a reference to the copy of its slot. */
    Bytes keyToKeep(Bytes key, long copiedBytes) {
        if (key.length() == key.array().length) {
            return key;
        }
        boolean isCopied = mayCopy(copiedBytes) || key.length() <= ALWAYS_COPIED_BYTES;
        Bytes kept = isCopied ? key.copy() : table.share(key, Slabs::peekKey);
        return kept == null ? key : kept;
    }

    /**
     * Picks the slot that the two random numbers select, or the next acceptable one. The table must not be empty.
     */
    @Nullable
    Object pick(long randomTag, long randomSkip, Predicate<Object> isAcceptable) {
        KeyTable.Cursor cursor = table.cursorFrom(randomTag >>> 32);
        long skip = Long.remainderUnsigned(randomSkip, Math.min(PICKS, table.size()));
        // At most two passes: one to skip, one to find an acceptable key.
        for (long left = 2 * table.size(); left > 0; left--) {
            if (!cursor.advance()) {
                cursor = table.cursorFrom(0);
                cursor.advance();
            }
            if (skip > 0) {
                skip--;
            } else if (isAcceptable.test(cursor.slot())) {
                return cursor.slot();
            }
        }
        return null;
    }

    /** Whether {@link #findAndTouch} needs a random number. */
    boolean isLfu() {
        return stamps.isLfu();
    }

    /** A key's access statistics on this node; meaningless for a missing key. */
    KeyAccess accessOf(Bytes key) {
        return stamps.decode(table.accessStampOf(table.tagOf(key), key));
    }

    /** Stores a slot, and returns the one that it replaces. */
    @Nullable
    Object put(Bytes key, Object slot) {
        int tag = table.tagOf(key);
        save(tag, key);
        Object old = table.put(tag, key, slot, stamps);
        if (inPlace.undo != null) {
            inPlace.undo.replaced(this, key, old, false);
        }
        count(old == null ? 1 : 0, Slot.memoryBytes(slot) - (old == null ? 0 : Slot.memoryBytes(old)));
        countCold(old, slot);
        if (old == null) {
            fieldExpiries.add(NO_ADDRESS, slot);
        } else {
            fieldExpiries.replace(NO_ADDRESS, old, NO_ADDRESS, slot);
        }
        reschedule();
        if (index != null) {
            index.put(key, slot);
            owner.hiddenChanged(key, old, slot);
        }
        return old;
    }

    @Nullable
    Object remove(Bytes key) {
        return remove(key, true);
    }

    /** Moves a key's value to or from the disk. Nothing that a command, a snapshot or a move could see changes. */
    void swap(Object slot, Object replacement) {
        assert Slot.version(slot) == Slot.version(replacement) : "a swap changes the key's version";
        assert Slot.expiry(slot) == Slot.expiry(replacement) : "a swap changes the key's expiry";
        table.swap(Slot.key(slot), replacement);
        countCold(slot, replacement);
        long growth = Slot.memoryBytes(replacement) - Slot.memoryBytes(slot);
        if (growth != 0) {
            // As after loading a snapshot, the account follows what the value now reports.
            count(0, growth);
        }
    }

    private void countCold(@Nullable Object removed, @Nullable Object added) {
        if (index != null) {
            return;
        }
        long eligibleBefore = cold.eligibleBytes();
        long coldBefore = cold.coldBytes();
        if (removed != null) {
            Slot.countIn(cold, removed, -1);
        }
        if (added != null) {
            Slot.countIn(cold, added, 1);
        }
        owner.countCold(cold.eligibleBytes() - eligibleBefore, cold.coldBytes() - coldBefore);
    }

    /** Removes a key for a rollback, outside the removal history: replicas may differ in the keys that they save. */
    void discard(Bytes key) {
        var _ = remove(key, false);
    }

    private @Nullable Object remove(Bytes key, boolean isInHistory) {
        int tag = table.tagOf(key);
        if (part != null) {
            part.beforeChange(tag, key);
        }
        Object old = table.remove(tag, key);
        if (old != null) {
            recordChange(tag, key);
            if (inPlace.undo != null) {
                inPlace.undo.replaced(this, key, old, true);
            }
            if (index != null) {
                index.remove(key);
                owner.hiddenChanged(key, old, null);
            } else if (isInHistory) {
                removals.removed(tag, Slot.version(old));
            }
            count(-1, -Slot.memoryBytes(old));
            countCold(old, null);
            fieldExpiries.remove(NO_ADDRESS, old);
            reschedule();
        }
        return old;
    }

    /**
     * Removes up to {@code limit} expired fields from the hash that is due first, or the whole key if all its fields
     * have expired. Returns the number removed; a whole key counts as one.
     */
    int removeExpiredFields(long nowMillis, int limit, long version) {
        FieldExpiryEntry entry = (FieldExpiryEntry) java.util.Objects.requireNonNull(fieldExpiries.first());
        Bytes key = Bytes.of(entry.key);
        if (entry.lastFieldExpiry <= nowMillis) {
            remove(key);
            return 1;
        }
        beforeChange(key, entry);
        int removed = entry.value.removeExpired(nowMillis, limit);
        changed(key, entry, version);
        return removed;
    }

    /** Prepares an entry for an in-place change: saves it for a snapshot or rollback, and records its size. */
    void beforeChange(Bytes key, KeyEntry entry) {
        owner.markChanged();
        if (part != null || outbound != null || changes != null) {
            save(table.tagOf(key), key);
        }
        if (inPlace.undo != null) {
            inPlace.undo.beforeChange(this, entry);
        }
        inPlace.beforeChange(entry);
    }

    /** Completes an in-place change that {@link #beforeChange} prepared. */
    void changed(Bytes key, KeyEntry entry, long version) {
        entry.version = version;
        long nextFieldExpiry = entry.value.nextFieldExpiry();
        if (entry instanceof FieldExpiryEntry expiring) {
            updateFieldExpiries(expiring, nextFieldExpiry);
            reschedule();
        }
        inPlace.countGrowth(this, entry);
        if (nextFieldExpiry != Slot.nextFieldExpiry(entry)) {
            FieldExpiryEntry first = new FieldExpiryEntry(entry);
            put(key, first);
            inPlace.beforeChange(first);
        }
    }

    private void updateFieldExpiries(FieldExpiryEntry entry, long nextFieldExpiry) {
        entry.lastFieldExpiry = entry.value.lastFieldExpiry();
        if (entry.nextFieldExpiry != nextFieldExpiry) {
            fieldExpiries.remove(NO_ADDRESS, entry);
            entry.nextFieldExpiry = nextFieldExpiry;
            fieldExpiries.add(NO_ADDRESS, entry);
        }
    }

    /** Sets the expiry of a slot in this table. */
    void expire(Bytes key, Object slot, long expiry, long version) {
        if (slot instanceof KeyEntry entry) {
            beforeChange(key, entry);
            expiries.remove(NO_ADDRESS, entry);
            entry.expiry = expiry;
            changed(key, entry, version);
            expiries.add(NO_ADDRESS, entry);
            reschedule();
        } else if (Slot.isCold(slot)) {
            put(key, Slot.stub(slot).pack(key, expiry, version));
        } else {
            put(key, PackedString.pack(key, PackedString.value((byte[]) slot), expiry, version));
        }
    }

    private void count(long moreKeys, long slotBytes) {
        long moreBytes = index == null ? slotBytes : slotBytes + moreKeys * SortedIndex.ITEM_BYTES;
        bytes += moreBytes;
        owner.count(moreKeys, moreBytes);
    }

    private void save(int tag, Bytes key) {
        if (part != null) {
            part.beforeChange(tag, key);
        }
        recordChange(tag, key);
    }

    /** Needs only the shared lock. */
    synchronized KeyChanges changes() {
        KeyChanges known = changes;
        if (known == null) {
            known = new KeyChanges();
            changes = known;
        }
        return known;
    }

    private void recordChange(int tag, Bytes key) {
        KeyChanges indexed = changes;
        if (indexed != null) {
            indexed.changed(key);
        }
        if (outbound != null) {
            outbound.beforeChange(outboundNumber, tag, key);
        }
    }

    /**
     * Visits slots in tag order from a tag onward; returns the next tag, or {@link KeyTable#TAG_END}.
     *
     * @param visitor must not change anything; returns how much of the budget a slot used
     */
    long visitFrom(long from, long budget, ToLongFunction<Object> visitor) {
        KeyTable.Cursor cursor = table.cursorFrom(from);
        long taken = 0;
        int last = 0;
        while (cursor.advance()) {
            // Keys with the same tag stay together, because the next tag could not separate them.
            if (taken >= budget && cursor.tag() != last) {
                return Integer.toUnsignedLong(cursor.tag());
            }
            last = cursor.tag();
            taken += visitor.applyAsLong(cursor.slot());
        }
        return KeyTable.TAG_END;
    }

    /** Remembers the size of each entry that the running mutation changes in place, to account for its growth. */
    static final class InPlaceChanges {
        /** Set while a transaction or script runs that may be rolled back. */
        @Nullable
        Undo undo;

        /** The entries that a {@link Spill} is writing, and that have not been prepared for a change since. */
        final Set<Object> spilling = new LinkedHashSet<>();

        // The entries that the running mutation may change in place, each with its last accounted size.
        private @Nullable KeyEntry[] open = new @Nullable KeyEntry[4];
        private long[] openBytes = new long[4];
        private long[] openEligibleBytes = new long[4];
        private int openCount;

        /** Forgets the entries of the previous mutation. */
        void beginMutation() {
            if (openCount > 0) {
                Arrays.fill(open, 0, openCount, null);
                openCount = 0;
            }
        }

        /** Records an entry's size before its value is changed in place. */
        void beforeChange(KeyEntry entry) {
            if (openCount == open.length) {
                open = Arrays.copyOf(open, openCount * 2);
                openEligibleBytes = Arrays.copyOf(openEligibleBytes, openCount * 2);
                openBytes = Arrays.copyOf(openBytes, openCount * 2);
            }
            if (!spilling.isEmpty()) {
                spilling.remove(entry);
            }
            openEligibleBytes[openCount] = Slot.eligibleBytes(entry);
            open[openCount] = entry;
            openBytes[openCount] = Slot.memoryBytes(entry);
            openCount++;
        }

        /** Accounts for how much an entry has grown or shrunk since it was last recorded. */
        void countGrowth(NumberedKeys keys, KeyEntry entry) {
            // Search newest first, because a command changes one value at a time.
            for (int i = openCount - 1; i >= 0; i--) {
                if (open[i] == entry) {
                    long before = openBytes[i];
                    openBytes[i] = Slot.memoryBytes(entry);
                    keys.count(0, openBytes[i] - before);
                    long moreEligible = Slot.eligibleBytes(entry) - openEligibleBytes[i];
                    openEligibleBytes[i] += moreEligible;
                    keys.cold.addResident(moreEligible);
                    keys.owner.countCold(moreEligible, 0);
                    return;
                }
            }
            throw new IllegalStateException("a value was changed in place without findToChange");
        }
    }

    /** These keys as an index reads them. */
    final class Stored implements StoredKeys {
        private final int database;
        private final int number;
        private final ColdStorage storage;

        Stored(int database, int number, ColdStorage storage) {
            this.database = database;
            this.number = number;
            this.storage = storage;
        }

        @Override
        public KeyChanges changes() {
            return NumberedKeys.this.changes();
        }

        @Override
        public @Nullable ValueType typeOf(Bytes key) {
            Object slot = find(key);
            return slot == null ? null : Slot.type(slot, storage);
        }

        @Override
        public @Nullable Value resident(Bytes key) {
            Object slot = find(key);
            return slot == null || Slot.isCold(slot) ? null : Slot.value(slot);
        }

        @Override
        public @Nullable Frozen freeze(Bytes key, ValueType type) {
            Object slot = find(key);
            if (slot == null || !Slot.type(slot, storage).equals(type)) {
                return null;
            }
            if (Slot.isCold(slot)) {
                ColdStub stub = Slot.stub(slot);
                return new Frozen(
                        () -> Slot.value(Slot.loaded(database, number, slot, storage)),
                        Slot.expiry(slot),
                        stub.valueBytes(),
                        Slot.version(slot));
            }
            Value frozen = Slot.value(slot).frozen();
            return new Frozen(() -> frozen, Slot.expiry(slot), Slot.memoryBytes(slot), Slot.version(slot));
        }

        @Override
        public long scan(long cursor, int count, Consumer<Bytes> visitor) {
            long next = visitFrom(cursor, count, slot -> {
                visitor.accept(Slot.key(slot));
                return 1;
            });
            return next == KeyTable.TAG_END ? 0 : next;
        }
    }
}
