// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.keyspace;

import io.meridian.engine.Bytes;
import io.meridian.engine.packed.Slabs;
import io.meridian.engine.packed.SlotBatch;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The copy-on-write snapshot of one numbered database.
 *
 * <p>A key that the scan has not reached yet is either unchanged in the live table, or saved here from before its first
 * change. Every change gives a key a higher version than the snapshot's, so a new key needs no record here.
 */
final class SnapshotPart {
    final int database;
    final int number;
    /** The number of keys at the start of the snapshot. */
    final long size;

    private final long version;
    // Null after a flush or release, when the group no longer changes the table.
    private @Nullable NumberedKeys keys;
    private KeyTable table;
    private KeyTable saved;
    private final KeysSnapshot.RetainedBytes total;
    // The lowest tag that the scan has not reached.
    private long next;
    // This part's share of the retained bytes, and how much of that belongs to the last captured keys.
    private long retainedBytes;
    private long takenBytes;
    // A large live value among the last captured keys. If it changes, it counts as retained until it is written.
    private int largeTag;
    private long largeBytes;

    /** @param version the group's version at the start of the snapshot, which must be between two mutations */
    SnapshotPart(int database, int number, NumberedKeys keys, long version, KeysSnapshot.RetainedBytes total) {
        this.version = version;
        this.database = database;
        this.number = number;
        this.size = keys.table.size();
        this.keys = keys;
        this.table = keys.table;
        this.total = total;
        this.saved = new KeyTable(keys.table.hash(), Slabs.NONE);
    }

    /** Saves a key's state if the scan still needs it; call before every change or removal. */
    void beforeChange(int tag, Bytes key) {
        Object old = isTaken(tag) ? null : table.find(tag, key);
        if (old != null && isUnsavedOriginal(tag, old)) {
            Object frozen = Slot.frozen(old);
            saved.add(tag, frozen);
            retain(Slot.residentBytes(frozen));
        }
    }

    /**
     * Whether the slot is as it was at the snapshot's start, and not saved yet. The version is not enough: a key is
     * saved before a change that may then not happen.
     */
    private boolean isUnsavedOriginal(int tag, Object slot) {
        return Slot.version(slot) <= version && (saved.size() == 0 || saved.find(tag, Slot.key(slot)) == null);
    }

    /** Like {@link #isUnsavedOriginal(int, Object)}, without a copy of the slot. */
    private boolean isUnsavedOriginal(KeyTable.Cursor live) {
        return live.version() <= version && !live.isKeyIn(saved);
    }

    /** Whether the scan has already passed a key that is about to change. */
    private boolean isTaken(int tag) {
        if (largeBytes > 0 && tag == largeTag) {
            retain(largeBytes);
            takenBytes += largeBytes;
            largeBytes = 0;
        }
        return Integer.toUnsignedLong(tag) < next;
    }

    private void retain(long bytes) {
        retainedBytes += bytes;
        total.add(bytes);
    }

    /** Takes ownership of the table, and its bytes, after the group has flushed it. */
    void flushed(long bytes) {
        keys = null;
        largeBytes = 0;
        retain(bytes);
    }

    /** The number of saved keys; for tests. */
    long savedCount() {
        return saved.size();
    }

    /**
     * Captures about {@code byteBudget} bytes of slots in tag order; returns false at the end. The previously captured
     * slots no longer count as retained.
     */
    boolean take(int byteBudget, SlotBatch into) {
        retain(-takenBytes);
        takenBytes = 0;
        largeBytes = 0;
        long end = takeLive(byteBudget, endOfSaved(byteBudget), into);
        if (saved.size() > 0) {
            takeSaved(end, into);
        }
        next = end;
        return next < KeyTable.TAG_END;
    }

    /** Frees everything that this part retains, and stops saving changes. */
    void release() {
        if (keys != null && keys.part == this) {
            keys.part = null;
        }
        keys = null;
        table = new KeyTable(table.hash(), Slabs.NONE);
        saved = table;
        retain(-retainedBytes);
        takenBytes = 0;
    }

    /** The tag below which the saved slots add up to about {@code byteBudget} bytes. */
    private long endOfSaved(int byteBudget) {
        KeyTable.Cursor cursor = saved.cursorFrom(next);
        long bytes = 0;
        while (cursor.advance()) {
            bytes += cursor.memoryBytes();
            if (bytes >= byteBudget) {
                return Integer.toUnsignedLong(cursor.tag()) + 1;
            }
        }
        return KeyTable.TAG_END;
    }

    /** Captures unchanged slots below a tag; returns the next tag. */
    private long takeLive(int byteBudget, long limit, SlotBatch into) {
        KeyTable.Cursor cursor = table.cursorFrom(next);
        List<Object> flushed = new ArrayList<>();
        long end = limit;
        long bytes = 0;
        int last = 0;
        while (cursor.advance() && Integer.toUnsignedLong(cursor.tag()) < limit) {
            // Keys with the same tag stay together, because only the tag shows whether the scan has passed a key.
            if (bytes > 0 && bytes >= byteBudget && cursor.tag() != last) {
                end = Integer.toUnsignedLong(cursor.tag());
                break;
            }
            last = cursor.tag();
            long size = cursor.memoryBytes();
            if (isUnsavedOriginal(cursor)) {
                cursor.captureInto(into);
                if (size >= byteBudget) {
                    largeTag = last;
                    largeBytes += size;
                }
            }
            if (keys == null) {
                flushed.add(cursor.slot());
            }
            bytes += size;
        }
        releaseSlots(flushed, table);
        return end;
    }

    /** Captures and releases the saved slots below a tag. */
    private void takeSaved(long end, SlotBatch into) {
        List<Object> taken = new ArrayList<>();
        KeyTable.Cursor cursor = saved.cursorFrom(next);
        while (cursor.advance() && Integer.toUnsignedLong(cursor.tag()) < end) {
            taken.add(cursor.slot());
        }
        releaseSlots(taken, saved);
        taken.forEach(into::add);
    }

    /** Removes captured slots from a table that only the snapshot owns. */
    private void releaseSlots(List<Object> slots, KeyTable from) {
        for (Object slot : slots) {
            Bytes key = Slot.key(slot);
            from.remove(from.tagOf(key), key);
            takenBytes += Slot.residentBytes(slot);
        }
    }
}
