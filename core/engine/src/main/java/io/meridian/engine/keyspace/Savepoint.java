// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.keyspace;

import io.meridian.engine.Bytes;
import io.meridian.engine.part.DatabasePart;
import io.meridian.engine.value.StringValue;
import io.meridian.engine.value.UndoLog;
import io.meridian.engine.value.Value;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state of one database before a transaction or script, to which a rollback returns it (ADR 0079).
 *
 * <p>Each key is saved at its first change, by reference: a key with a version above the savepoint's has been saved or
 * created since. A rollback does not lower the group's version or the removal history, so a WATCH of a missing key may
 * fail needlessly, and a flush restarts a running move all the same. Needs the group's exclusive lock.
 */
public final class Savepoint implements NumberedKeys.Undo {
    /** The approximate heap bytes of a saved key, excluding its name. */
    private static final int KEY_BYTES = 64;

    private final GroupKeys group;
    private final int database;
    private final long version;
    private final UndoLog log = new UndoLog();
    private final List<SavedKey> keys = new ArrayList<>(4);
    private final List<Runnable> deferred = new ArrayList<>();
    // These are allocated lazily, because most scripts change only short strings.
    // By identity. An entry may be prepared for a change that does not happen, and so keep its version.
    private @Nullable Set<KeyEntry> savedEntries;
    // By the identity of a long string's array, which follows the string through a RENAME.
    private @Nullable Map<Object, UndoLog.Journal> strings;
    private @Nullable Set<DatabasePart> savedParts;
    // The tables before the first flush or swap; null if there has been none.
    private @Nullable NumberedKeys @Nullable [] tables;

    /** @param slot recreates the key's slot once its value has been restored; null if the key did not exist */
    private record SavedKey(
            NumberedKeys table, Bytes key, @Nullable Supplier<Object> slot) {}

    private Savepoint(GroupKeys group, int database) {
        this.group = group;
        this.database = database;
        this.version = group.version();
    }

    /** Opens a savepoint, which must end with {@link #commit} or {@link #rollBack} before the next item starts. */
    public static Savepoint open(GroupKeys group, int database) {
        Savepoint opened = new Savepoint(group, database);
        group.savepoint(opened);
        group.effects().mark(database);
        return opened;
    }

    @Override
    public void replaced(NumberedKeys table, Bytes key, @Nullable Object old, boolean isRemoved) {
        if (old instanceof KeyEntry entry) {
            beforeChange(table, entry);
        } else if (old == null) {
            save(table, key.copy(), null);
        } else if (Slot.version(old) <= version) {
            group.budget().retain(Slot.memoryBytes(old));
            save(table, Slot.key(old), () -> old);
        }
        if (isRemoved) {
            // A loop that creates and removes keys grows this savepoint, but not the data.
            group.budget().retainGarbage(KEY_BYTES + key.length());
        }
    }

    @Override
    public void beforeChange(NumberedKeys table, KeyEntry entry) {
        savedEntries = savedEntries == null ? new LinkedHashSet<>() : savedEntries;
        if (entry.version > version || !savedEntries.add(entry)) {
            return;
        }
        group.budget().retain(Slot.memoryBytes(entry));
        Value value = entry.value;
        long expiry = entry.expiry;
        long oldVersion = entry.version;
        save(table, Bytes.of(entry.key), () -> KeyEntry.of(entry.key, value, expiry, oldVersion));
        value.checkpoint(log);
        if (value instanceof StringValue string) {
            byte[] array = string.peek().array();
            strings = strings == null ? new LinkedHashMap<>() : strings;
            strings.putIfAbsent(array, log.journal(array.length, () -> restorer(array, 0, array.length)));
        }
    }

    /** Saves the bytes of a long string that are about to be overwritten, including the zeros after its end. */
    void beforeOverwrite(StringValue string, int offset, int length) {
        byte[] array = string.peek().array();
        UndoLog.Journal journal = strings == null ? null : strings.get(array);
        // A write beyond the array goes to a new one.
        if (journal != null && length <= array.length - offset && journal.needsInverse(length)) {
            journal.add(restorer(array, offset, offset + length));
        }
    }

    private static Runnable restorer(byte[] array, int from, int to) {
        byte[] saved = Arrays.copyOfRange(array, from, to);
        return () -> System.arraycopy(saved, 0, array, from, saved.length);
    }

    private void save(NumberedKeys table, Bytes key, @Nullable Supplier<Object> slot) {
        // A table from after a flush is dropped whole. The hidden keyspace is never flushed.
        if (tables == null || table.index != null || Arrays.asList(tables).contains(table)) {
            keys.add(new SavedKey(table, key, slot));
        }
    }

    /** Saves the database's tables before any is flushed or swapped. */
    void beforeTablesChange(DatabaseKeys owner) {
        if (tables == null) {
            tables = Arrays.copyOf(owner.numbered, GroupKeys.NUMBERS);
        }
    }

    /** Flushes a numbered database, and keeps its table. A running snapshot takes that over only at the commit. */
    void flush(DatabaseKeys owner, int number, NumberedKeys table) {
        beforeTablesChange(owner);
        group.budget().retain(table.memoryBytes());
        group.databases().replace(owner, number, null);
        // This also keeps the owner in the group.
        var _ = group.databases().addTable(owner, number);
        SnapshotPart part = table.part;
        if (part != null) {
            onCommit(() -> part.flushed(table.memoryBytes() - table.cold.coldBytes()));
        }
    }

    /** Saves a part of the database before it is changed. */
    public void beforeChange(DatabasePart part) {
        savedParts = savedParts == null ? new LinkedHashSet<>() : savedParts;
        if (savedParts.add(part)) {
            log.add(part.checkpoint(database));
        }
    }

    /** Defers an action that a rollback could not undo. */
    void onCommit(Runnable action) {
        deferred.add(action);
    }

    public void commit() {
        group.savepoint(null);
        log.commit();
        deferred.forEach(Runnable::run);
    }

    /** Undoes all changes, and drops their notifications and whatever the parts have collected. */
    public void rollBack() {
        group.savepoint(null);
        if (tables != null) {
            DatabaseKeys owner = group.databases().findOrAdd(database);
            for (int number = 0; number < GroupKeys.NUMBERS; number++) {
                group.databases().replace(owner, number, tables[number]);
            }
        }
        // The tables account for the values at their present sizes, so these must leave before they are restored.
        keys.forEach(saved -> saved.table.discard(saved.key));
        log.rollBack();
        for (SavedKey saved : keys) {
            if (saved.slot != null) {
                var _ = saved.table.put(saved.key, saved.slot.get());
            }
        }
        group.effects().discardSinceMark(database);
        group.parts().all().forEach(DatabasePart::rolledBack);
    }
}
