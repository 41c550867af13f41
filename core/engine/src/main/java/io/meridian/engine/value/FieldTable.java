// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.value;

import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.SipHash;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Fields and their values in a dense array, indexed by a keyed hash of the field.
 *
 * <p>Each field shares one immutable array with its value. The index only speeds up lookups and never affects a reply,
 * so a {@link #copy} omits it and rebuilds it on demand. A large table splits both the entries and the index into
 * several arrays, so that no write has to move them all (ADR 0095).
 */
public final class FieldTable {
    /** The size above which a table is split. */
    static final int FLAT_SIZE_MAX = 1 << 17;

    // The size below which it is flat again.
    private static final int SPLIT_SIZE_MIN = FLAT_SIZE_MAX / 8 * 5;
    private static final int ENTRIES_MIN = 8;
    // This object and its hash.
    private static final int OBJECT_BYTES = 48 + 24;
    // Fills the positions after the last entry, so that removed entries can be garbage collected.
    private static final byte[] NO_ENTRY = {};
    private static final byte[][] NO_ENTRIES = {};

    private final SipHash hash;
    private byte[][] entries;
    private int size;
    // The total length of all entry arrays, and their total heap bytes.
    private long entryBytes;
    private long arrayBytes;
    private boolean ordered = true;

    // The index; see FieldIndex. Volatile because readers build it lazily under the shared lock; concurrent builds
    // give the same result.
    private volatile long @Nullable [] slots;
    // If present, it replaces the entries and the slots.
    private @Nullable Split split;
    private UndoLog.@Nullable Journal journal;

    /** The entries and the index of a large table; one reference to both keeps small tables small. */
    private static final class Split {
        final EntryPages entries;
        // Built lazily, like the slots.
        volatile @Nullable SegmentedIndex index;

        Split(EntryPages entries, @Nullable SegmentedIndex index) {
            this.entries = entries;
            this.index = index;
        }
    }

    public FieldTable(SipHash hash, int capacity) {
        this.hash = hash;
        this.entries = new byte[Math.clamp(capacity, ENTRIES_MIN, FLAT_SIZE_MAX)][];
    }

    private FieldTable(FieldTable other, boolean withIndex) {
        this.hash = other.hash;
        this.size = other.size;
        this.entryBytes = other.entryBytes;
        this.arrayBytes = other.arrayBytes;
        this.ordered = other.ordered;
        if (other.split == null) {
            this.entries = Arrays.copyOf(other.entries, Math.max(ENTRIES_MIN, other.size));
            this.slots = withIndex ? other.slots().clone() : null;
        } else {
            this.entries = NO_ENTRIES;
            this.split = new Split(
                    other.split.entries.copy(), withIndex ? new SegmentedIndex(other.indexOf(other.split)) : null);
        }
    }

    /** A shallow copy for iteration, which shares the entries and has no index yet. */
    public FieldTable copy() {
        return new FieldTable(this, false);
    }

    /** A shallow copy with an index of its own, which is much cheaper to copy than to rebuild. */
    public FieldTable duplicate() {
        return new FieldTable(this, true);
    }

    /** See {@link Value#checkpoint}. */
    public void checkpoint(UndoLog log) {
        if (journal != null) {
            return;
        }
        if (ordered) {
            // An ordered table is short, and its changes take linear time too.
            log.add(restorer());
            return;
        }
        journal = log.journal(memoryBytes(), this::restorer);
        log.onEnd(() -> journal = null);
    }

    private Runnable restorer() {
        FieldTable saved = copy();
        return () -> {
            entries = saved.entries;
            size = saved.size;
            entryBytes = saved.entryBytes;
            arrayBytes = saved.arrayBytes;
            ordered = saved.ordered;
            slots = null;
            split = saved.split;
        };
    }

    /** The most heap bytes that a {@link #duplicate} takes besides the entries that it shares. */
    public long duplicateBytes() {
        return memoryBytes() - arrayBytes;
    }

    public int size() {
        return size;
    }

    /** The length that these fields would have in packed form. */
    public long packedBytes() {
        return entryBytes + size;
    }

    /** The heap bytes, computed from the size alone; spare capacity from growing and shrinking is ignored. */
    public long memoryBytes() {
        // The reference array has a quarter of spare capacity on average.
        return OBJECT_BYTES
                + HeapBytes.array(size * 5L)
                + HeapBytes.array(FieldIndex.lengthFor(size) * 8L)
                + arrayBytes;
    }

    public Bytes fieldAt(int position) {
        return fieldOf(entryAt(position));
    }

    /** The immutable array of a field and its value, which callers may keep. */
    public byte[] entryAt(int position) {
        return split == null ? entries[position] : split.entries.get(position);
    }

    private void storeAt(int position, byte[] entry) {
        if (split == null) {
            entries[position] = entry;
        } else {
            split.entries.set(position, entry);
        }
    }

    /** The field in an entry. */
    public static Bytes fieldOf(byte[] entry) {
        int start = fieldStart(entry);
        return Bytes.of(entry, start, fieldLength(entry));
    }

    public Bytes valueAt(int position) {
        byte[] entry = entryAt(position);
        int start = fieldStart(entry) + fieldLength(entry);
        return Bytes.of(entry, start, entry.length - start);
    }

    /** A field's position, or -1 if it is missing. */
    public int find(Bytes field) {
        return find(tagOf(field), field);
    }

    private int find(int tag, Bytes field) {
        long[] index = slotsOf(tag);
        int slot = slotOf(index, tag, field);
        return slot < 0 ? -1 : FieldIndex.position(index[slot]);
    }

    /** Sets a field; a new field goes to the end. Returns whether the field is new. */
    public boolean set(Bytes field, Bytes value) {
        int tag = tagOf(field);
        int position = find(tag, field);
        if (position >= 0) {
            // Skip an equal value: comparing is cheaper than the garbage from a new array.
            if (!valueAt(position).equals(value)) {
                replaceAt(position, entryOf(field, value));
            }
            return false;
        }
        append(entryOf(field, value), tag);
        return true;
    }

    /** Adds a field without a value unless it exists, and returns whether it is new; see {@link #sharedEntryOf}. */
    public boolean addShared(Bytes field) {
        int tag = tagOf(field);
        boolean isNew = find(tag, field) < 0;
        if (isNew) {
            append(sharedEntryOf(field, Bytes.EMPTY), tag);
        }
        return isNew;
    }

    /** Replaces the entry at a position with one for the same field, and takes ownership of it. */
    public void replaceAt(int position, byte[] entry) {
        byte[] old = entryAt(position);
        if (journal != null && journal.needsInverse(old.length)) {
            journal.add(() -> replaceAt(position, old));
        }
        discount(old);
        count(entry);
        storeAt(position, entry);
    }

    /**
     * Whether fields stay in insertion order. If so, a removal shifts the later fields in O(n); otherwise the last
     * field fills the gap. A table that has been large is never ordered.
     */
    public boolean isOrdered() {
        return ordered;
    }

    /** Stops preserving insertion order, permanently. */
    public void abandonOrder() {
        ordered = false;
    }

    /** Removes a field; returns whether it existed. */
    public boolean remove(Bytes field) {
        int tag = tagOf(field);
        long[] index = slotsOf(tag);
        int slot = slotOf(index, tag, field);
        if (slot < 0) {
            return false;
        }
        int position = FieldIndex.position(index[slot]);
        byte[] old = entryAt(position);
        if (journal != null && journal.needsInverse(old.length)) {
            journal.add(() -> putBack(position, old));
        }
        discount(old);
        if (split == null) {
            FieldIndex.free(index, slot);
        } else {
            indexOf(split).remove(tag, slot);
        }
        int last = size - 1;
        if (ordered) {
            System.arraycopy(entries, position + 1, entries, position, last - position);
            for (int i = 0; i < index.length; i++) {
                if (FieldIndex.position(index[i]) > position) {
                    index[i]--;
                }
            }
        } else if (position != last) {
            moveLastTo(position);
        }
        size = last;
        storeAt(last, NO_ENTRY);
        shrinkIfSparse();
        return true;
    }

    private void moveLastTo(int position) {
        Bytes field = fieldAt(size - 1);
        int tag = tagOf(field);
        long[] index = slotsOf(tag);
        index[slotOf(index, tag, field)] = FieldIndex.of(tag, position);
        storeAt(position, entryAt(size - 1));
    }

    /** Undoes a removal from an unordered table: the entry that has filled the gap returns to the end. */
    private void putBack(int position, byte[] entry) {
        append(entry);
        if (position < size - 1) {
            byte[] filler = entryAt(position);
            int tag = tagOf(fieldOf(filler));
            long[] index = slotsOf(tag);
            int slot = slotOf(index, tag, fieldOf(filler));
            moveLastTo(position);
            index[slot] = FieldIndex.of(tag, size - 1);
            storeAt(size - 1, filler);
        }
    }

    /** Moves a field of an ordered table to another position, shifting the fields in between; O(n). */
    public void move(int from, int to) {
        byte[] entry = entries[from];
        int step = Integer.signum(to - from);
        System.arraycopy(entries, Math.min(from + 1, to), entries, Math.min(from, to + 1), Math.abs(to - from));
        entries[to] = entry;
        long[] index = slots();
        for (int i = 0; i < index.length; i++) {
            int position = FieldIndex.position(index[i]);
            if (position == from) {
                index[i] += to - from;
            } else if (position >= Math.min(from, to) && position <= Math.max(from, to)) {
                index[i] -= step;
            }
        }
    }

    /** Builds the index now, instead of at the first lookup. Throws CorruptBytesException if a field occurs twice. */
    public void checkDistinct() {
        if (split == null) {
            slots = builtSlots();
        } else {
            split.index = builtIndex();
        }
    }

    /** Appends a field without checking whether it exists. */
    public void append(Bytes field, Bytes value) {
        append(entryOf(field, value));
    }

    /** Appends an entry without checking whether its field exists. */
    public void append(byte[] entry) {
        boolean hasIndex = split == null ? slots != null : split.index != null;
        append(entry, hasIndex ? tagOf(fieldOf(entry)) : 0);
    }

    private void append(byte[] entry, int tag) {
        if (journal != null && journal.needsInverse(0)) {
            journal.add(() -> remove(fieldAt(size - 1)));
        }
        if (split == null && size == entries.length) {
            grow();
        }
        long slot = FieldIndex.of(tag, size);
        storeAt(size++, entry);
        count(entry);
        if (split != null) {
            SegmentedIndex index = split.index;
            if (index != null) {
                index.add(slot);
            }
            return;
        }
        long[] index = slots;
        if (index != null) {
            if (FieldIndex.isCrowded(index, size)) {
                index = FieldIndex.resized(index, index.length * 2);
                slots = index;
            }
            FieldIndex.place(index, slot);
        }
    }

    private void grow() {
        if (size < FLAT_SIZE_MAX) {
            entries = Arrays.copyOf(entries, Math.min(FLAT_SIZE_MAX, size + (size >> 1)));
            return;
        }
        EntryPages pages = new EntryPages();
        for (int i = 0; i < size; i++) {
            pages.set(i, entries[i]);
        }
        long[] index = slots;
        split = new Split(pages, index == null ? null : SegmentedIndex.of(index, size));
        entries = NO_ENTRIES;
        slots = null;
        ordered = false;
    }

    private void count(byte[] entry) {
        entryBytes += entry.length;
        arrayBytes += HeapBytes.array(entry.length);
    }

    private void discount(byte[] entry) {
        entryBytes -= entry.length;
        arrayBytes -= HeapBytes.array(entry.length);
    }

    private void shrinkIfSparse() {
        if (split == null) {
            if (size < entries.length >> 1 && entries.length > ENTRIES_MIN) {
                entries = Arrays.copyOf(entries, Math.max(ENTRIES_MIN, size + (size >> 2)));
            }
            long[] index = slots();
            if (FieldIndex.isSparse(index, size)) {
                slots = FieldIndex.resized(index, index.length >> 1);
            }
        } else if (size >= SPLIT_SIZE_MIN) {
            split.entries.trimAfter(size);
        } else {
            entries = new byte[size + (size >> 2)][];
            for (int i = 0; i < size; i++) {
                entries[i] = split.entries.get(i);
            }
            slots = indexOf(split).flattened(size);
            split = null;
        }
    }

    /** The part of the index that a tag belongs in. */
    private long[] slotsOf(int tag) {
        return split == null ? slots() : indexOf(split).slotsOf(tag);
    }

    private long[] slots() {
        long[] index = slots;
        if (index == null) {
            index = builtSlots();
            slots = index;
        }
        return index;
    }

    private SegmentedIndex indexOf(Split large) {
        SegmentedIndex index = large.index;
        if (index == null) {
            index = builtIndex();
            large.index = index;
        }
        return index;
    }

    private long[] builtSlots() {
        long[] index = new long[FieldIndex.lengthFor(size)];
        for (int i = 0; i < size; i++) {
            int tag = tagOf(fieldAt(i));
            FieldIndex.place(index, newSlot(index, tag, i));
        }
        return index;
    }

    private SegmentedIndex builtIndex() {
        SegmentedIndex index = new SegmentedIndex(size);
        for (int i = 0; i < size; i++) {
            int tag = tagOf(fieldAt(i));
            index.add(newSlot(index.slotsOf(tag), tag, i));
        }
        return index;
    }

    // Looks up the field first: inserting many equal fields would take quadratic time.
    private long newSlot(long[] index, int tag, int position) {
        if (slotOf(index, tag, fieldAt(position)) >= 0) {
            throw new CorruptBytesException("duplicate field");
        }
        return FieldIndex.of(tag, position);
    }

    private int tagOf(Bytes field) {
        return FieldIndex.tag(hash.hash(field));
    }

    private int slotOf(long[] index, int tag, Bytes field) {
        for (int slot = FieldIndex.home(index, tag); index[slot] != 0; slot = FieldIndex.next(index, slot)) {
            if (FieldIndex.tag(index[slot]) == tag && holds(entryAt(FieldIndex.position(index[slot])), field)) {
                return slot;
            }
        }
        return -1;
    }

    /** Makes the entry of a field with its value: {@code fieldLength:varint field value}. */
    public static byte[] entryOf(Bytes field, Bytes value) {
        int header = Packed.varintBytes(field.length());
        byte[] entry = new byte[Math.addExact(header + field.length(), value.length())];
        Packed.writeVarint(entry, 0, field.length());
        field.copyTo(entry, header);
        value.copyTo(entry, header + field.length());
        return entry;
    }

    /**
     * Like {@link #entryOf}, but returns the field's own array if that already is this entry. A result that is built
     * from other values then shares their entries, and gives the collector no new objects to copy.
     *
     * @param field must come from a stored value, so that its array never changes
     */
    public static byte[] sharedEntryOf(Bytes field, Bytes value) {
        byte[] array = field.array();
        int start = Packed.varintBytes(field.length());
        int end = start + field.length();
        boolean isEntry = field.offset() == start
                && array.length - end == value.length()
                && fieldLength(array) == field.length()
                && value.contentEquals(array, end, array.length);
        return isEntry ? array : entryOf(field, value);
    }

    private static int fieldLength(byte[] entry) {
        return Packed.readVarint(entry, 0);
    }

    private static int fieldStart(byte[] entry) {
        return Packed.varintBytes(fieldLength(entry));
    }

    private static boolean holds(byte[] entry, Bytes field) {
        int length = fieldLength(entry);
        int start = Packed.varintBytes(length);
        return length == field.length() && field.contentEquals(entry, start, start + length);
    }
}
