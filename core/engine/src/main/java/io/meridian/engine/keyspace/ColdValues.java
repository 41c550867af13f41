// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.keyspace;

import io.meridian.engine.ByteReader;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.cold.ColdAccount;
import io.meridian.engine.cold.ColdRecord;
import io.meridian.engine.cold.ColdStorage;
import io.meridian.engine.cold.ColdStub;
import io.meridian.engine.cold.ColdValueException;
import io.meridian.engine.cold.LoadBudget;
import io.meridian.engine.cold.ValueVersion;
import io.meridian.engine.value.Value;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Which of a group's values are on this replica's disk (ADR 0100). That is not replicated, but which
 * values an entry fails to read is: see {@link #failFrom}.
 *
 * <p>Entries warm the values that they use. Queries change nothing, and share values through the storage's cache.
 * Methods need the group's shared lock unless they say otherwise.
 */
public final class ColdValues {
    private final Databases databases;
    private final Set<Object> spilling;
    private final ColdAccount account;
    private final LoadBudget budget = new LoadBudget();

    // The values that the current entry fails to read, each with the first item that does.
    private final Map<ValueVersion, Integer> failing = new LinkedHashMap<>();
    // The cold values that the current item has read. It is too late to record a failure for them.
    private final Set<ValueVersion> readByItem = new LinkedHashSet<>();

    // The values that are lost once the current entry ends.
    private final List<ValueVersion> losing = new ArrayList<>();

    private int item;
    private long warmedBytes;
    private @Nullable ColdValueException failure;

    /** A key table, which may have been flushed or put to sleep since it was found. */
    record Table(DatabaseKeys owner, int number, NumberedKeys keys) {}

    ColdValues(Databases databases, Set<Object> spilling) {
        this.databases = databases;
        this.spilling = spilling;
        this.account = databases.cold;
    }

    /** Sets the storage, before the state has any keys. */
    public void storage(ColdStorage replacement) {
        account.storage(replacement);
    }

    public ColdStorage storage() {
        return account.storage();
    }

    public LoadBudget budget() {
        return budget;
    }

    void beginEntry() {
        budget.beginEntry();
        item = 0;
        failing.clear();
        losing.clear();
        readByItem.clear();
    }

    void beginItem(int database) {
        budget.beginItem(database);
        item++;
        readByItem.clear();
    }

    /**
     * Makes the current entry fail to read a value, cold or not, from an item on. Needs the exclusive lock.
     *
     * @param isLost whether the value is among those of {@link #lostByEntry}
     */
    public void failFrom(int firstItem, ValueVersion value, boolean isLost) {
        failing.put(value, firstItem);
        if (isLost) {
            losing.add(value);
        }
    }

    /** The values to give up at the end of the current entry. */
    public List<ValueVersion> lostByEntry() {
        return losing;
    }

    /** Throws the error of a command that may not use a slot's value in the current entry. */
    void requireReadable(int database, int number, Object slot) {
        if (!failing.isEmpty()) {
            ValueVersion value = Slot.valueVersion(database, number, slot);
            if (failing.getOrDefault(value, Integer.MAX_VALUE) <= item) {
                throw new CommandException(value.unreadable());
            }
        }
    }

    /** Whether a database's setting and the group's feature level let its values go cold. */
    public boolean isEnabled(int database) {
        return account.isEnabled(database);
    }

    /**
     * Applies the limit that a leader logs for a database whose values need the disk. They may then go cold here too,
     * until the next review, although the setting may have been turned off since. Needs the exclusive lock.
     */
    public void applyLoadLimit(int database, long bytes) {
        budget.setLimit(database, bytes);
        DatabaseKeys keys = databases.find(database);
        if (keys != null && !keys.isColdEnabled) {
            keys.isColdEnabled = true;
            databases.residency.recount(keys);
        }
    }

    /** The part of the memory account that is in cold values. */
    public long coldBytes() {
        return account.coldBytes();
    }

    public long coldBytes(int database) {
        return figure(database, keys -> keys.coldBytes);
    }

    /** The resident bytes that would be freed if all values went cold that may. */
    public long spillableBytes() {
        return account.spillableBytes();
    }

    /** The part of a database's size that needs no memory: it is cold, or goes cold when the memory is needed. */
    public long offloadableBytes(int database) {
        return figure(
                database,
                keys -> keys.coldBytes + (keys.spillableBytes > 0 && storage().canSpill() ? keys.spillableBytes : 0));
    }

    /** The part of a database's size that could be cold, whatever its setting; 0 while it is asleep. */
    public long eligibleBytes(int database) {
        return figure(database, keys -> keys.eligibleBytes);
    }

    private long figure(int database, ToLongFunction<DatabaseKeys> figure) {
        DatabaseKeys keys = databases.find(database);
        return keys == null ? 0 : figure.applyAsLong(keys);
    }

    /** The total size of the values that entries have warmed. */
    public long warmedBytes() {
        return warmedBytes;
    }

    /** Whether a database is too large to sleep or has lost values. Its values then go cold instead. */
    public boolean mustStayAwake(int database) {
        DatabaseKeys keys = databases.find(database);
        return keys != null && keys.mustStayAwake();
    }

    /** Whether a database has lost values, or values in a file that is known to be damaged. */
    public boolean hasUnreadableValues(int database) {
        DatabaseKeys keys = databases.find(database);
        return keys != null
                && keys.hasValuesIn(
                        file -> file == ColdRecord.LOST.file() || storage().isSuspect(file));
    }

    /** The length of the records that the state refers to, by file. It visits every resident database. */
    public Map<Long, Long> liveBytes() {
        Map<Long, Long> all = new TreeMap<>();
        tables(_ -> true)
                .forEach(table ->
                        table.keys.cold.liveBytes().forEach((file, bytes) -> all.merge(file, bytes, Long::sum)));
        all.remove(ColdRecord.LOST.file());
        return all;
    }

    /** How many values the log has declared lost. Their databases never sleep. It visits all others too. */
    public long lostCount() {
        return tables(_ -> true).stream()
                .mapToLong(table -> table.keys.cold.liveBytes().getOrDefault(ColdRecord.LOST.file(), 0L))
                .sum();
    }

    /** The record of one version of a value; empty unless that version is cold. */
    public Optional<ColdRecord> recordOf(ValueVersion value) {
        return Optional.ofNullable(slotOf(value.database(), value.number(), value.key()))
                .filter(slot -> Slot.isCold(slot) && Slot.version(slot) == value.version())
                .map(slot -> Slot.stub(slot).record());
    }

    /** Whether a move may still read records that the state no longer refers to. */
    public boolean isBeingCopied() {
        return databases.resident.stream().anyMatch(database -> databases.isBeingCopied(database.id));
    }

    private List<Table> tables(Predicate<DatabaseKeys> which) {
        List<DatabaseKeys> owners = new ArrayList<>(databases.resident);
        databases.staged.forEach((owner, _) -> owners.add(owner));
        owners.removeIf(which.negate());
        List<Table> tables = new ArrayList<>();
        for (DatabaseKeys owner : owners) {
            for (int number = 0; number < NumberedKeys.NUMBERS; number++) {
                NumberedKeys keys = owner.numbered[number];
                if (keys != null) {
                    tables.add(new Table(owner, number, keys));
                }
            }
        }
        return tables;
    }

    /** Whether a table is still part of the state, and no command holds any of its values. */
    boolean maySwapIn(Table table) {
        return Arrays.asList(table.owner.numbered).contains(table.keys)
                && !databases.residency.isInUseByEntry(table.owner);
    }

    /** A key's stub; null unless its value is in a file. It wakes no database. */
    public @Nullable ColdStub stubOf(int database, int number, Bytes key) {
        Object slot = slotOf(database, number, key);
        return slot != null && Slot.isCold(slot) && !Slot.isLost(slot) ? Slot.stub(slot) : null;
    }

    /** The current version of an existing key's value. */
    public ValueVersion currentVersion(int database, int number, Bytes key) {
        return Slot.valueVersion(database, number, Objects.requireNonNull(slotOf(database, number, key)));
    }

    private @Nullable Object slotOf(int database, int number, Bytes key) {
        DatabaseKeys owner = databases.find(database);
        NumberedKeys keys = owner == null || number >= NumberedKeys.NUMBERS ? null : owner.numbered[number];
        return keys == null ? null : keys.find(key);
    }

    /**
     * A value as a record would hold it; empty unless its key has that version. It may read the disk, and wakes no
     * database.
     */
    public Optional<Bytes> encoded(ValueVersion wanted) {
        return Optional.ofNullable(slotOf(wanted.database(), wanted.number(), wanted.key()))
                .filter(slot -> Slot.version(slot) == wanted.version() && !Slot.isLost(slot))
                .map(slot -> Slot.isCold(slot) ? storage().read(Slot.stub(slot).record()) : Slot.encoded(slot));
    }

    /** Brings a cold value back into its table, after {@link #requireReadable}. Needs the exclusive lock. */
    Object warmForCommand(NumberedKeys keys, Object slot, ValueVersion version) {
        ColdStub stub = Slot.stub(slot);
        Object warmed = Slot.warmed(
                slot, readForEntry(version, stub, true, () -> storage().take(stub.record())));
        keys.swap(slot, warmed);
        warmedBytes += stub.valueBytes();
        return warmed;
    }

    /** Runs a read on which an entry's result depends, and remembers a failure for {@link #requireNoFailure}. */
    Value readForEntry(ValueVersion version, ColdStub stub, boolean mayRefuse, Supplier<Value> read) {
        if (stub.record().equals(ColdRecord.LOST)) {
            throw new CommandException(version.unreadable());
        }
        Value value;
        try {
            value = read.get();
        } catch (ColdValueException failed) {
            Bytes copy = storage()
                    .fetchCopy(version, stub.record())
                    .orElseGet(() -> failOrFetchAgain(version, stub.record(), mayRefuse, failed));
            value = storage().types().read(new ByteReader(copy));
        }
        if (readByItem.add(version)) {
            storage().usedByEntry(version, value);
        }
        return value;
    }

    private Bytes failOrFetchAgain(
            ValueVersion version, ColdRecord record, boolean mayRefuse, ColdValueException failed) {
        ColdStorage.Decision decision = mayRefuse && !readByItem.contains(version)
                ? storage().recordUnreadable(item, version, record)
                : ColdStorage.Decision.STOP;
        if (decision == ColdStorage.Decision.FAIL || decision == ColdStorage.Decision.LOSE) {
            failFrom(item, version, decision == ColdStorage.Decision.LOSE);
            throw new CommandException(version.unreadable());
        }
        Optional<Bytes> copy =
                decision == ColdStorage.Decision.FETCH ? storage().fetchCopy(version, record) : Optional.empty();
        if (copy.isEmpty()) {
            failure = failed.of(version);
            throw failure;
        }
        return copy.get();
    }

    /** Throws if an entry could not read a value, even if a command has turned that into a reply. */
    public void requireNoFailure() {
        if (failure != null) {
            throw failure;
        }
    }

    /**
     * Chooses values that have not been used lately, from the table that has the most in memory. Empty if no value may
     * go cold. A state has one spill at a time.
     */
    public Optional<Spill> beginSpill(long bytes) {
        return beginSpill(owner -> owner.spillableBytes > 0, bytes);
    }

    /** The same for one database, even if it could sleep instead. */
    public Optional<Spill> beginSpill(int database, long bytes) {
        return beginSpill(
                owner -> owner.id == database && owner.isColdEnabled && owner.eligibleBytes > owner.coldBytes, bytes);
    }

    private Optional<Spill> beginSpill(Predicate<DatabaseKeys> which, long bytes) {
        return tables(which).stream()
                .filter(this::maySwapIn)
                .max(Comparator.comparingLong(table -> table.keys.cold.eligibleBytes() - table.keys.cold.coldBytes()))
                .map(table -> new Spill(this, table, spilling, Spill.leastRecentlyUsed(table.keys, bytes)));
    }

    /** Starts a pass that copies the live records out of these files. */
    public Sweep beginCompaction(Set<Long> files) {
        List<Table> tables = tables(_ -> true);
        tables.removeIf(
                table -> Collections.disjoint(table.keys.cold.liveBytes().keySet(), files));
        return new Sweep(
                tables,
                slot -> Slot.isCold(slot)
                        && files.contains(Slot.stub(slot).record().file()));
    }

    /** Starts a pass that makes values cold whatever their size and their database's setting; for fault injection. */
    public Sweep beginForcedSpill(BooleanSupplier isChosen) {
        return new Sweep(
                tables(_ -> true),
                slot -> !Slot.isCold(slot)
                        && Slot.nextFieldExpiry(slot) == KeyspaceView.NEVER
                        && isChosen.getAsBoolean());
    }

    /** One pass over some tables, in short steps. It skips a table that an entry is using. */
    public final class Sweep {
        /** What a key that is not chosen counts towards the size of a step. */
        private static final int SKIPPED_KEY_BYTES = 128;

        private final Queue<Table> tables;
        private final Predicate<Object> isChosen;
        private long tag;

        private Sweep(List<Table> tables, Predicate<Object> isChosen) {
            this.tables = new ArrayDeque<>(tables);
            this.isChosen = isChosen;
        }

        /** Begins the next spill; empty at the end. */
        public Optional<Spill> next() {
            while (!tables.isEmpty() && (tag == KeyTable.TAG_END || !maySwapIn(tables.element()))) {
                tables.remove();
                tag = 0;
            }
            if (tables.isEmpty()) {
                return Optional.empty();
            }
            List<Object> slots = new ArrayList<>();
            tag = tables.element().keys.visitFrom(tag, Spill.BYTES_MAX.get(), slot -> {
                if (!isChosen.test(slot)) {
                    return SKIPPED_KEY_BYTES;
                }
                slots.add(slot);
                return Slot.memoryBytes(slot);
            });
            return Optional.of(new Spill(ColdValues.this, tables.element(), spilling, slots));
        }
    }
}
