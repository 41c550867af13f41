// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.value;

import java.util.Arrays;

/**
 * The index of a large {@link FieldTable}: arrays of {@link FieldIndex} of one length, chosen by the highest bits of a
 * tag.
 *
 * <p>It grows and shrinks by splitting or merging one segment at a time (extendible hashing; Fagin et al. 1979), so no
 * write rehashes the whole index.
 */
final class SegmentedIndex {
    // With its header, a segment fills one G1 region and is therefore never copied. With segments of 128 KiB, building
    // or copying an index caused young collections of 40 ms.
    private static final int SEGMENT_SLOTS = HeapBytes.REGION / Long.BYTES - 2;
    private static final int COUNT_MAX = SEGMENT_SLOTS / 4 * 3;
    // A merged segment is split again only after 20% more fields.
    private static final int MERGED_COUNT_MAX = SEGMENT_SLOTS / 8 * 5;

    /** The slots of all tags that share their highest bits. */
    private static final class Segment {
        final long[] slots;
        // The number of shared bits.
        int depth;
        int count;

        Segment(long[] slots, int depth, int count) {
            this.slots = slots;
            this.depth = depth;
            this.count = count;
        }
    }

    // Indexed by the highest bits of a tag. A segment of less depth occurs several times in a row.
    private Segment[] directory;
    private int depth;

    /** Creates an empty index, sized for about this many fields. */
    SegmentedIndex(int capacity) {
        while (capacity >> depth > COUNT_MAX) {
            depth++;
        }
        this.directory = new Segment[1 << depth];
        for (int i = 0; i < directory.length; i++) {
            directory[i] = new Segment(new long[SEGMENT_SLOTS], depth, 0);
        }
    }

    /** Creates a deep copy. */
    SegmentedIndex(SegmentedIndex other) {
        this.depth = other.depth;
        this.directory = new Segment[other.directory.length];
        for (int i = 0; i < directory.length; i += width(directory[i])) {
            Segment segment = other.directory[i];
            enter(i, new Segment(segment.slots.clone(), segment.depth, segment.count));
        }
    }

    /** Creates an index with the content of a single array. */
    static SegmentedIndex of(long[] slots, int count) {
        SegmentedIndex index = new SegmentedIndex(count);
        for (long slot : slots) {
            if (slot != 0) {
                index.add(slot);
            }
        }
        return index;
    }

    /** The content as a single array. */
    long[] flattened(int count) {
        long[] slots = new long[FieldIndex.lengthFor(count)];
        for (int i = 0; i < directory.length; i += width(directory[i])) {
            FieldIndex.placeAll(slots, directory[i].slots);
        }
        return slots;
    }

    /** The slots that a tag belongs in; valid until the next addition or removal. */
    long[] slotsOf(int tag) {
        return directory[prefix(tag, depth)].slots;
    }

    void add(long slot) {
        int at = prefix(FieldIndex.tag(slot), depth);
        Segment segment = directory[at];
        FieldIndex.place(segment.slots, slot);
        if (++segment.count > COUNT_MAX) {
            split(FieldIndex.tag(slot), segment);
        }
    }

    /** Frees a slot, given by its offset in {@link #slotsOf}. */
    void remove(int tag, int offset) {
        int at = prefix(tag, depth);
        Segment segment = directory[at];
        FieldIndex.free(segment.slots, offset);
        segment.count--;
        if (segment.depth > 0) {
            Segment buddy = directory[at ^ width(segment)];
            if (buddy.depth == segment.depth && buddy.count + segment.count <= MERGED_COUNT_MAX) {
                FieldIndex.placeAll(segment.slots, buddy.slots);
                segment.count += buddy.count;
                segment.depth--;
                enter(at, segment);
            }
        }
    }

    /** Moves the slots whose next bit is set from a tag's segment to a new one. */
    private void split(int tag, Segment lower) {
        if (lower.depth == depth) {
            Segment[] old = directory;
            directory = new Segment[2 * old.length];
            Arrays.setAll(directory, i -> old[i / 2]);
            depth++;
        }
        Segment upper = new Segment(new long[SEGMENT_SLOTS], ++lower.depth, 0);
        for (int offset = 0; offset < SEGMENT_SLOTS; offset++) {
            // Freeing a slot may move a later one here.
            while ((prefix(FieldIndex.tag(lower.slots[offset]), lower.depth) & 1) == 1) {
                FieldIndex.place(upper.slots, lower.slots[offset]);
                FieldIndex.free(lower.slots, offset);
                upper.count++;
            }
        }
        lower.count -= upper.count;
        enter(prefix(tag, depth) | width(upper), upper);
    }

    /** Enters a segment in all its places in the directory, given one of them. */
    private void enter(int at, Segment segment) {
        int from = at & -width(segment);
        Arrays.fill(directory, from, from + width(segment), segment);
    }

    private int width(Segment segment) {
        return 1 << (depth - segment.depth);
    }

    private static int prefix(int tag, int bits) {
        return (int) (Integer.toUnsignedLong(tag) >>> (Integer.SIZE - bits));
    }
}
