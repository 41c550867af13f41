// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.keyspace;

import static io.meridian.engine.packed.Slabs.NO_ADDRESS;

import io.meridian.engine.Bytes;
import io.meridian.engine.SipHash;
import io.meridian.engine.eviction.AccessStamps;
import io.meridian.engine.packed.Slabs;
import io.meridian.engine.packed.SlotBatch;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * A hash table of slots by key: extendible hashing (Fagin, Nievergelt, Pippenger, Strong, TODS 1979) over segments.
 *
 * <p>It grows by splitting one segment, so no insert moves more than a few hundred keys, and by doubling a directory of
 * references. A key's position is determined by its tag, the first 32 bits of its hash, unsigned. Iteration follows tag
 * order on every replica, regardless of the table's history.
 *
 * <p>Packed strings are stored in {@link Slabs}, where they move. The table therefore also maintains the index of key
 * expiries, which holds their addresses too.
 */
final class KeyTable {
    /** The data of this many keys fits into the L1 cache, and a CPU cannot have more loads in flight. */
    static final int PREFETCHED_MAX = 16;

    /** One more than the highest tag. */
    static final long TAG_END = 1L << 32;

    // 2^24 segments of about 300 keys exceed any heap. A greater depth would leave too few tag bits within a segment.
    static final int DEPTH_MAX = 24;

    private final SipHash hash;
    private final Slabs slabs;
    private final ExpiryIndex expiries;
    private final Slabs.Relocation relocation = this::relocate;
    private TableSegment[] directory;
    private int depth;
    // How many segments are as deep as the directory; when none is, the directory can be halved.
    private int deepest;
    private long size;

    /** @param slabs empty, and for this table alone */
    KeyTable(SipHash hash, Slabs slabs) {
        this(hash, new ExpiryIndex(Slot::expiry, slabs), new TableSegment[] {TableSegment.empty(slabs, 0, 0)}, 0, 0);
    }

    /** Creates a table from segments that all have this depth and hold {@code size} slots in total. */
    private KeyTable(SipHash hash, ExpiryIndex expiries, TableSegment[] segments, int depth, long size) {
        this.hash = hash;
        this.slabs = segments[0].slabs;
        this.expiries = expiries;
        this.directory = segments;
        this.depth = depth;
        this.deepest = segments.length;
        this.size = size;
    }

    SipHash hash() {
        return hash;
    }

    /** The slots with a key expiry. Whoever changes the expiry of a {@link KeyEntry} in place must update it. */
    ExpiryIndex expiries() {
        return expiries;
    }

    long size() {
        return size;
    }

    int tagOf(Bytes key) {
        return (int) (hash.hash(key) >>> 32);
    }

    TableSegment segmentOf(int tag) {
        return directory[indexOf(tag)];
    }

    @Nullable
    Object find(int tag, Bytes key) {
        TableSegment segment = directory[indexOf(tag)];
        int position = segment.find(tag, key);
        return position < 0 ? null : segment.slotAt(position);
    }

    /**
     * Finds a key's slot, and records the access for LRU and LFU.
     *
     * @param number the numbered database for a read outside a log entry, otherwise {@link AccessStamps#IN_ENTRY}
     */
    @Nullable
    Object findAndTouch(int tag, Bytes key, AccessStamps uses, long random, int number) {
        TableSegment segment = directory[indexOf(tag)];
        int position = segment.find(tag, key);
        if (position < 0) {
            return null;
        }
        short before = segment.stampAt(position);
        short after = uses.next(before, random + tag);
        if (after != before) {
            segment.stampAt(position, after);
            if (number != AccessStamps.IN_ENTRY) {
                uses.recordRead(number, tag, before, after);
            }
        }
        return segment.slotAt(position);
    }

    /**
     * Returns part of a key's record without a copy, and keeps it from changing; null unless the key is in a slab.
     *
     * @param part {@link Slabs#peekKey} or {@link Slabs#peekValue}
     */
    @Nullable
    Bytes share(Bytes key, BiFunction<Slabs, Integer, Bytes> part) {
        int tag = tagOf(key);
        TableSegment segment = directory[indexOf(tag)];
        int position = segment.find(tag, key);
        int address = position < 0 ? NO_ADDRESS : segment.addressAt(position);
        if (address == NO_ADDRESS) {
            return null;
        }
        slabs.share(address);
        return part.apply(slabs, address);
    }

    /** Records a read that another replica reported, for every key with this tag; there is rarely more than one. */
    void touchReported(int tag, AccessStamps uses, int reportedCount, long random) {
        TableSegment segment = directory[indexOf(tag)];
        for (int position = segment.positionFrom(tag);
                position < segment.length() && segment.tagAt(position) == tag && segment.isOccupied(position);
                position++) {
            segment.stampAt(position, uses.afterReport(segment.stampAt(position), reportedCount, random + tag));
        }
    }

    /** A key's access stamp (see {@link AccessStamps}); 0 if the key does not exist. */
    short accessStampOf(int tag, Bytes key) {
        TableSegment segment = directory[indexOf(tag)];
        int position = segment.find(tag, key);
        return position < 0 ? 0 : segment.stampAt(position);
    }

    /** Refreshes the access stamps of all segments that overlap the tag range. */
    void refreshStamps(long fromTag, long toTag, AccessStamps uses) {
        for (long tag = fromTag; tag < toTag; ) {
            TableSegment segment = directory[indexOf((int) tag)];
            for (int position = 0; position < segment.length(); position++) {
                if (segment.isOccupied(position)) {
                    segment.stampAt(position, uses.refreshed(segment.stampAt(position)));
                }
            }
            tag = endOf(segment, tag);
        }
    }

    /** Stores a key's slot, which counts as an access, and returns the previous slot, if any. */
    @Nullable
    Object put(int tag, Bytes key, Object slot, AccessStamps uses) {
        // Each change has its own version, which is random enough for the LFU counter.
        long random = Slot.version(slot);
        TableSegment segment = directory[indexOf(tag)];
        int position = segment.find(tag, key);
        if (position >= 0) {
            segment.stampAt(position, uses.next(segment.stampAt(position), random));
            return replace(segment, position, slot);
        }
        add(tag, slot, uses.next((short) 0, random));
        return null;
    }

    /** Replaces the slot of an existing key, which does not count as an access. */
    void swap(Bytes key, Object slot) {
        int tag = tagOf(key);
        TableSegment segment = directory[indexOf(tag)];
        var _ = replace(segment, segment.find(tag, key), slot);
    }

    private Object replace(TableSegment segment, int position, Object slot) {
        Object old = segment.slotAt(position);
        int oldAddress = segment.addressAt(position);
        if (oldAddress != NO_ADDRESS && slot instanceof byte[] packed && slabs.overwrite(oldAddress, packed)) {
            expiries.replace(oldAddress, old, oldAddress, slot);
            return old;
        }
        int address = store(slabs, slot);
        segment.set(position, address, slot);
        expiries.replace(oldAddress, old, address, slot);
        free(oldAddress);
        return old;
    }

    private static int store(Slabs slabs, Object slot) {
        return slot instanceof byte[] packed ? slabs.add(packed) : NO_ADDRESS;
    }

    private void free(int address) {
        if (address != NO_ADDRESS) {
            slabs.remove(address, relocation);
        }
    }

    private void relocate(int from, int to) {
        Bytes key = slabs.peekKey(to);
        int tag = tagOf(key);
        directory[indexOf(tag)].relocate(tag, from, to);
        expiries.relocate(slabs.expiry(to), key, from, to);
    }

    /** Adds a slot for a new key, without an access stamp. */
    void add(int tag, Object slot) {
        add(tag, slot, (short) 0);
    }

    private void add(int tag, Object slot, short stamp) {
        TableSegment segment = directory[indexOf(tag)];
        while (segment.isFull() && maySplit(segment)) {
            split(segment, tag);
            segment = directory[indexOf(tag)];
        }
        int address = store(slabs, slot);
        segment.add(tag, address, slot, stamp);
        expiries.add(address, slot);
        size++;
    }

    @Nullable
    Object remove(int tag, Bytes key) {
        TableSegment segment = directory[indexOf(tag)];
        int position = segment.find(tag, key);
        if (position < 0) {
            return null;
        }
        Object old = segment.slotAt(position);
        int address = segment.addressAt(position);
        segment.removeAt(position);
        expiries.remove(address, old);
        free(address);
        size--;
        if (segment.isSparse()) {
            join(segment, tag);
        }
        return old;
    }

    /** Iterates over the slots from a tag onward; the iterator is invalid once the table changes. */
    Cursor cursorFrom(long tag) {
        return new Cursor(tag);
    }

    /** Checks the invariants of the directory and all segments; for tests. */
    void check() {
        long seen = 0;
        for (int i = 0; i < directory.length; ) {
            TableSegment segment = directory[i];
            segment.check();
            int span = 1 << (depth - segment.depth());
            for (int j = i; j < i + span; j++) {
                if (directory[j] != segment) {
                    throw new IllegalStateException("inconsistent directory at " + j);
                }
            }
            for (Cursor cursor = new Cursor((long) i << (32 - depth));
                    cursor.advance() && indexOf(cursor.tag()) < i + span; ) {
                if (tagOf(Slot.key(cursor.slot())) != cursor.tag()) {
                    throw new IllegalStateException("a slot's tag does not match its key");
                }
                seen++;
            }
            i += span;
        }
        if (seen != size) {
            throw new IllegalStateException("the size is " + size + ", not " + seen);
        }
    }

    int segments() {
        int segments = 0;
        for (int i = 0; i < directory.length; i += 1 << (depth - directory[i].depth())) {
            segments++;
        }
        return segments;
    }

    private int indexOf(int tag) {
        return indexOf(tag, depth);
    }

    /** The directory index of a tag's segment at this depth. */
    static int indexOf(int tag, int depth) {
        // Two shifts, because Java treats a shift by 32 as a shift by 0.
        return tag >>> 1 >>> (31 - depth);
    }

    /**
     * Whether splitting helps. Nearly identical tags would double the directory in vain, so it may never have more
     * references than there are keys.
     */
    private boolean maySplit(TableSegment segment) {
        return segment.depth() < depth || (depth < DEPTH_MAX && directory.length < size);
    }

    private void split(TableSegment segment, int tag) {
        if (segment.depth() == depth) {
            TableSegment[] doubled = new TableSegment[directory.length * 2];
            for (int i = 0; i < directory.length; i++) {
                doubled[2 * i] = directory[i];
                doubled[2 * i + 1] = directory[i];
            }
            directory = doubled;
            depth++;
            deepest = 0;
        }
        int span = 1 << (depth - segment.depth());
        int start = indexOf(tag) & -span;
        Arrays.fill(directory, start + span / 2, start + span, segment.split());
        if (span == 2) {
            deepest += 2;
        }
    }

    /** Merges a small segment with its buddy if that is small too, and repeats upwards. */
    private void join(TableSegment small, int tag) {
        TableSegment segment = small;
        while (segment.depth() > 0 && segment.isSparse()) {
            int span = 1 << (depth - segment.depth());
            int start = indexOf(tag) & -span;
            TableSegment buddy = directory[start ^ span];
            if (buddy.depth() != segment.depth() || !buddy.isSparse()) {
                return;
            }
            boolean isLower = (start & span) == 0;
            segment = isLower ? TableSegment.joined(segment, buddy) : TableSegment.joined(buddy, segment);
            int wholeStart = start & -(2 * span);
            Arrays.fill(directory, wholeStart, wholeStart + 2 * span, segment);
            if (span == 1) {
                deepest -= 2;
                if (deepest == 0) {
                    halveDirectory();
                }
            }
        }
    }

    private void halveDirectory() {
        TableSegment[] halved = new TableSegment[directory.length / 2];
        depth--;
        for (int i = 0; i < halved.length; i++) {
            halved[i] = directory[2 * i];
            deepest += halved[i].depth() == depth ? 1 : 0;
        }
        directory = halved;
        // Halving once is enough: a split adds one level at a time, and a merge removes one.
    }

    /** One more than the highest tag of a segment, given any of its tags. */
    private static long endOf(TableSegment segment, long tag) {
        int below = 32 - segment.depth();
        return ((tag >>> below) + 1) << below;
    }

    /** Iterates over the slots in tag order. */
    final class Cursor {
        private TableSegment segment;
        private int position;
        private long segmentEnd;
        private @Nullable Object slot;
        // The position in the segment up to which slots have been prefetched.
        private int prefetchedEnd;
        // Never read; it keeps the JIT compiler from eliminating the prefetching loads.
        @SuppressWarnings("UnusedVariable")
        private int sum;

        private Cursor(long tag) {
            segment = directory[tag < TAG_END ? indexOf((int) tag) : directory.length - 1];
            segmentEnd = tag < TAG_END ? endOf(segment, tag) : TAG_END;
            position = (tag < TAG_END ? segment.positionFrom((int) tag) : segment.length()) - 1;
        }

        /** Advances to the next slot; returns false at the end. */
        boolean advance() {
            slot = null;
            while (true) {
                while (++position < segment.length()) {
                    if (segment.isOccupied(position)) {
                        return true;
                    }
                }
                if (segmentEnd >= TAG_END) {
                    return false;
                }
                segment = directory[indexOf((int) segmentEnd)];
                segmentEnd = endOf(segment, segmentEnd);
                position = -1;
                prefetchedEnd = 0;
            }
        }

        int tag() {
            return segment.tagAt(position);
        }

        /** The current slot; a copy if it is in a slab. */
        Object slot() {
            if (slot == null) {
                prefetch();
                slot = segment.slotAt(position);
            }
            return slot;
        }

        /** The current slot unless it is in a slab, which is not touched. */
        @Nullable
        Object object() {
            return segment.objectAt(position);
        }

        /** The version of {@link #slot}, without a copy. */
        long version() {
            int address = address();
            return address == NO_ADDRESS ? Slot.version(slot()) : slabs.version(address);
        }

        /** The size of {@link #slot}, without a copy. */
        long memoryBytes() {
            int address = address();
            return address == NO_ADDRESS || slabs.isCold(address)
                    ? Slot.memoryBytes(slot())
                    : Slot.packedMemoryBytes(slabs.lengthAt(address), slabs.expiry(address));
        }

        /** Whether another table with the same hash function has the current key. */
        boolean isKeyIn(KeyTable other) {
            TableSegment theirs = other.segmentOf(tag());
            // Comparing the tag first usually avoids allocating a view of the key.
            return theirs.tagAt(theirs.probe(tag())) == tag() && theirs.find(tag(), segment.peekKeyAt(position)) >= 0;
        }

        /** Adds the current slot to a batch, where later changes do not affect it. */
        void captureInto(SlotBatch batch) {
            int address = address();
            if (address == NO_ADDRESS) {
                batch.add(Slot.frozen(slot()));
            } else {
                batch.addCopy(slabs, address);
            }
        }

        private int address() {
            prefetch();
            return segment.addressAt(position);
        }

        /** Slots are scattered over the heap, so overlap the cache misses of the next few. */
        private void prefetch() {
            if (position < prefetchedEnd) {
                return;
            }
            prefetchedEnd = Math.min(segment.length(), position + PREFETCHED_MAX);
            for (int next = position; next < prefetchedEnd; next++) {
                sum += segment.touchSlot(next);
            }
        }

        short accessStamp() {
            return segment.stampAt(position);
        }
    }

    /** Bulk-loads a table from slots that arrive in tag order, without searching, moving or splitting. */
    static final class Builder {
        private final SipHash hash;
        private final int depth;
        private final TableSegment[] directory;
        // The segment being built: its index, and its tags and slots so far.
        private int index;
        private int[] tags = new int[TableSegment.COUNT_MAX.get()];
        private final SlotArray slots;
        private final Queue<ExpiryIndex.Run> expiries = new ArrayDeque<>();
        private int count;
        private long size;

        /** Creates a builder for {@code size} slots. */
        Builder(SipHash hash, Slabs slabs, long size) {
            this.slots = new SlotArray(slabs, tags.length);
            this.hash = hash;
            // The maximum average number of keys per segment, chosen so that few segments overflow.
            int segmentKeys = TableSegment.COUNT_MAX.get() * 6 / 7;
            this.depth = Math.min(KeyTable.DEPTH_MAX, Long.SIZE - Long.numberOfLeadingZeros(size / segmentKeys));
            this.directory = new TableSegment[1 << depth];
        }

        /**
         * Adds slots whose tags ascend, also from one call to the next.
         *
         * @param expiryOrder from {@link ExpiryIndex#orderOf}
         */
        void addAll(int[] newTags, Object[] newSlots, int[] expiryOrder) {
            int[] addresses = new int[newSlots.length];
            for (int i = 0; i < newSlots.length; i++) {
                addresses[i] = store(slots.slabs, newSlots[i]);
                add(newTags[i], addresses[i], newSlots[i]);
            }
            if (expiryOrder.length > 0) {
                expiries.add(ExpiryIndex.Run.of(Slot::expiry, slots.slabs, expiryOrder, i -> addresses[i], newSlots));
            }
        }

        private void add(int tag, int address, Object slot) {
            int at = KeyTable.indexOf(tag, depth);
            if (at != index) {
                closeSegments(at);
            }
            if (count == tags.length) {
                tags = Arrays.copyOf(tags, 2 * count);
                slots.setLength(2 * count);
            }
            tags[count] = tag;
            slots.set(count++, address, slot);
            size++;
        }

        long size() {
            return size;
        }

        /** Builds the table; the builder must not be used afterwards. */
        KeyTable build() {
            closeSegments(directory.length);
            return new KeyTable(hash, new ExpiryIndex(Slot::expiry, slots.slabs, expiries), directory, depth, size);
        }

        private void closeSegments(int end) {
            directory[index++] = TableSegment.ofSorted(depth, tags, slots, count);
            count = 0;
            while (index < end) {
                directory[index++] = TableSegment.empty(slots.slabs, depth, 0);
            }
        }
    }
}
