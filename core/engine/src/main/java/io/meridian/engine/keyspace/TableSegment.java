// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.keyspace;

import io.meridian.engine.Bytes;
import io.meridian.engine.Threshold;
import io.meridian.engine.packed.Slabs;
import java.util.Arrays;

/**
 * The slots of one tag range, sorted by tag.
 *
 * <p>It uses ordered linear probing (Amble and Knuth, "Ordered hash tables") with a monotonic home function, so the
 * whole array is sorted. Iterating in hash order is then an array scan, and a split cuts the array in two. A parallel
 * array holds each key's access stamp ({@code AccessStamps}), which readers update under the shared lock.
 */
final class TableSegment extends SlotArray {
    /** A larger segment splits; at this size a rebuild takes a few microseconds. */
    static final Threshold COUNT_MAX = new Threshold("key table segment keys", 448, 28);

    private static final int HOMES_MIN = 8;
    // The tag of a free position. It is the highest unsigned tag, so probing stops there without reading the slot.
    private static final int FREE = -1;

    private int depth;
    private int count;
    private int homes;
    private int[] tags;
    private short[] stamps;
    // The position after the slot that was appended last.
    private int appended;

    private TableSegment(Slabs slabs, int depth, int homes) {
        super(slabs, homes + slack(homes));
        this.depth = depth;
        this.homes = homes;
        this.tags = new int[length()];
        this.stamps = new short[length()];
        Arrays.fill(tags, FREE);
    }

    private TableSegment(TableSegment other) {
        super(other.slabs, other.length());
        this.depth = other.depth;
        this.count = other.count;
        this.homes = other.homes;
        this.tags = other.tags.clone();
        this.stamps = other.stamps.clone();
        other.copySlots(0, this, 0, length());
    }

    /** Creates an empty segment with capacity for {@code capacity} slots. */
    static TableSegment empty(Slabs slabs, int depth, int capacity) {
        return new TableSegment(slabs, depth, homesFor(capacity));
    }

    /** Creates a segment from the first {@code count} slots, which are sorted by tag. */
    static TableSegment ofSorted(int depth, int[] tags, SlotArray slots, int count) {
        TableSegment segment = empty(slots.slabs, depth, count);
        for (int i = 0; i < count; i++) {
            segment.append(tags[i], slots, i, (short) 0);
        }
        return segment;
    }

    /** The number of leading bits that all tags in this segment share. */
    int depth() {
        return depth;
    }

    int count() {
        return count;
    }

    int tagAt(int position) {
        return tags[position];
    }

    /** The access stamp of the key at a position. */
    short stampAt(int position) {
        return stamps[position];
    }

    void stampAt(int position, short stamp) {
        // Write only on change, so that the cache line of a hot key stays shared between CPUs.
        if (stamps[position] != stamp) {
            stamps[position] = stamp;
        }
    }

    /** Loads a tag's home position into the CPU cache. */
    int touchHome(int tag) {
        int position = home(tag);
        return tags[position] + stamps[position] + addressAt(position);
    }

    /** The position of the first slot with this tag, or whichever position it would have. */
    int probe(int tag) {
        int position = home(tag);
        while (position < tags.length - 1 && Integer.compareUnsigned(tags[position], tag) < 0) {
            position++;
        }
        return position;
    }

    /** Loads the slot at a position, if there is one, into the CPU cache. */
    int touchSlot(int position) {
        int address = addressAt(position);
        return address == Slabs.NO_ADDRESS ? Slot.touch(objectAt(position)) : slabs.touch(address);
    }

    /** The position of a key's slot, or -1. */
    int find(int tag, Bytes key) {
        int position = probe(tag);
        while (position < tags.length && tags[position] == tag && isOccupied(position)) {
            if (peekKeyAt(position).equals(key)) {
                return position;
            }
            position++;
        }
        return -1;
    }

    /** The first occupied position whose tag is at least this one; the array length if there is none. */
    int positionFrom(int tag) {
        int position = home(tag);
        while (position < tags.length && (!isOccupied(position) || Integer.compareUnsigned(tags[position], tag) < 0)) {
            position++;
        }
        return position;
    }

    /** Records that a slot with this tag has moved within the slabs. */
    void relocate(int tag, int from, int to) {
        int position = probe(tag);
        while (addressAt(position) != from) {
            position++;
        }
        set(position, to, null);
    }

    boolean isFull() {
        return count >= COUNT_MAX.get();
    }

    /** Segments less than a sixth full are merged; the result is at most a third full, far from splitting again. */
    boolean isSparse() {
        return count < COUNT_MAX.get() / 6;
    }

    /** Adds a slot for a new key. The segment can grow beyond COUNT_MAX if splitting cannot help. */
    void add(int tag, int address, Object slot, short stamp) {
        // Keep the load at most 7/8, beyond which probe sequences get long.
        if (count >= homes - (homes >> 3)) {
            resize(homes < fullHomes() ? Math.min(homes * 2, fullHomes()) : homes + (homes >> 2));
        }
        int position = home(tag);
        while (position < tags.length && isBefore(position, tag, slot)) {
            position++;
        }
        int free = position;
        while (free < tags.length && isOccupied(free)) {
            free++;
        }
        if (free == tags.length) {
            extend();
        }
        if (free > position) {
            shift(position, position + 1, free - position);
        }
        tags[position] = tag;
        stamps[position] = stamp;
        set(position, address, slot);
        count++;
    }

    void removeAt(int position) {
        int end = position + 1;
        // Shift the following slots back by one, up to a free position or a slot that is at its home.
        while (end < tags.length && isOccupied(end) && home(tags[end]) < end) {
            end++;
        }
        shift(position + 1, position, end - position - 1);
        tags[end - 1] = FREE;
        clear(end - 1, end);
        count--;
        // Shrink, because memory accounting assumes well-filled segments. The half of a split is above this load.
        if (homes > HOMES_MIN && count < homes * 3 / 8) {
            resize(homesFor(count));
        }
    }

    /** Keeps the lower half of the tag range, and returns a segment with the upper half. */
    TableSegment split() {
        int bit = 1 << (31 - depth);
        TableSegment old = takeAll();
        depth++;
        TableSegment upper = new TableSegment(slabs, depth, fullHomes());
        for (int position = 0; position < old.length(); position++) {
            if (old.isOccupied(position)) {
                int tag = old.tags[position];
                ((tag & bit) == 0 ? this : upper).append(tag, old, position, old.stamps[position]);
            }
        }
        return upper;
    }

    /** Merges the lower and upper half of a tag range. */
    static TableSegment joined(TableSegment lower, TableSegment upper) {
        TableSegment merged = empty(lower.slabs, lower.depth - 1, lower.count + upper.count);
        merged.appendAll(lower);
        merged.appendAll(upper);
        return merged;
    }

    /** Checks the order, the count and the probe sequences; for tests. */
    void check() {
        int seen = 0;
        for (int position = 0; position < tags.length; position++) {
            if (!isOccupied(position)) {
                require(tags[position] == FREE, "tag without a slot", position);
                continue;
            }
            seen++;
            int home = home(tags[position]);
            require(home <= position, "slot before its home", position);
            if (home < position) {
                require(isOccupied(position - 1), "gap before a slot", position);
                require(isBefore(position - 1, tags[position], slotAt(position)), "out of order", position);
            }
        }
        require(seen == count, "the count is " + count + ", not", seen);
    }

    private static void require(boolean holds, String what, int position) {
        if (!holds) {
            throw new IllegalStateException(what + ": " + position);
        }
    }

    /**
     * Whether the slot at a position sorts before another, by tag and then by key. Iteration order is therefore
     * independent of insertion order, and the same on every replica.
     */
    private boolean isBefore(int position, int tag, Object slot) {
        int order = Integer.compareUnsigned(tags[position], tag);
        return order == 0 ? isOccupied(position) && peekKeyAt(position).compareTo(Slot.key(slot)) < 0 : order < 0;
    }

    private void shift(int from, int to, int positions) {
        System.arraycopy(tags, from, tags, to, positions);
        System.arraycopy(stamps, from, stamps, to, positions);
        copySlots(from, this, to, positions);
    }

    /** Adds overflow positions after the last home. */
    private void extend() {
        setPositions(length() + slack(length()));
    }

    private void setPositions(int positions) {
        int kept = Math.min(positions, length());
        setLength(positions);
        tags = Arrays.copyOf(tags, positions);
        stamps = Arrays.copyOf(stamps, positions);
        Arrays.fill(tags, kept, positions, FREE);
    }

    private void resize(int newHomes) {
        TableSegment old = takeAll();
        homes = newHomes;
        setPositions(homes + slack(homes));
        appendAll(old);
    }

    /** Empties this segment, and returns a copy of what it held. The copy dies young, unlike these arrays. */
    private TableSegment takeAll() {
        TableSegment copy = new TableSegment(this);
        clear(0, length());
        Arrays.fill(tags, FREE);
        count = 0;
        appended = 0;
        return copy;
    }

    private void appendAll(TableSegment from) {
        for (int position = 0; position < from.length(); position++) {
            if (from.isOccupied(position)) {
                append(from.tags[position], from, position, from.stamps[position]);
            }
        }
    }

    /** Adds a slot that sorts after all others, to a segment that has only been appended to since it was empty. */
    private void append(int tag, SlotArray from, int fromPosition, short stamp) {
        int position = Math.max(appended, home(tag));
        if (position == tags.length) {
            extend();
        }
        tags[position] = tag;
        stamps[position] = stamp;
        set(position, from.addressAt(fromPosition), from.objectAt(fromPosition));
        count++;
        appended = position + 1;
    }

    /** A tag's home position: the bits below the shared prefix, scaled to the number of homes. */
    private int home(int tag) {
        return (int) ((((tag << depth) & 0xFFFFFFFFL) * homes) >>> 32);
    }

    /** Enough for COUNT_MAX slots. Both halves of a split have this size, so a growing table leaves no garbage. */
    private static int fullHomes() {
        return COUNT_MAX.get() * 8 / 7;
    }

    private static int homesFor(int capacity) {
        int homes = Math.max(HOMES_MIN, capacity + (capacity >> 1));
        return capacity <= COUNT_MAX.get() ? Math.min(homes, fullHomes()) : homes;
    }

    /** The number of overflow positions after the last home. */
    private static int slack(int homes) {
        return 4 + (homes >> 5);
    }
}
