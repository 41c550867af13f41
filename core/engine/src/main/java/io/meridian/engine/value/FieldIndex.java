// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.value;

/**
 * Operations on an array of index slots, which uses open addressing with linear probing.
 *
 * <p>A slot holds a field's tag (32 hash bits) above its position plus one, or 0 if it is free. The tag's lowest 20
 * bits choose the first slot, so an array has at most 2^20 of them.
 */
final class FieldIndex {
    private static final int LENGTH_MIN = 16;
    private static final int TAG_SHIFT = 32;
    private static final int HOME_BITS = 20;

    private FieldIndex() {}

    /** The smallest power of two that is at most three quarters full with this many fields. */
    static int lengthFor(int count) {
        int needed = (int) ((count * 4L + 2) / 3);
        return Math.max(LENGTH_MIN, Integer.highestOneBit(needed - 1) << 1);
    }

    static long of(int tag, int position) {
        return ((long) tag << TAG_SHIFT) | (position + 1);
    }

    /** The tag of a slot, or of a 64-bit hash. */
    static int tag(long slot) {
        return (int) (slot >>> TAG_SHIFT);
    }

    static int position(long slot) {
        return (int) slot - 1;
    }

    /** Where the search for a tag starts. */
    static int home(long[] slots, int tag) {
        return (int) (((long) (tag & ((1 << HOME_BITS) - 1)) * slots.length) >>> HOME_BITS);
    }

    static int next(long[] slots, int at) {
        return at + 1 == slots.length ? 0 : at + 1;
    }

    /** Stores a slot; the array must have a free one. */
    static void place(long[] slots, long slot) {
        int at = home(slots, tag(slot));
        while (slots[at] != 0) {
            at = next(slots, at);
        }
        slots[at] = slot;
    }

    /** Frees a slot, and closes the gap so that no probe sequence ends early (Knuth, TAOCP 6.4, algorithm R). */
    static void free(long[] slots, int at) {
        int gap = at;
        for (int later = next(slots, at); slots[later] != 0; later = next(slots, later)) {
            if (distance(slots, home(slots, tag(slots[later])), later) >= distance(slots, gap, later)) {
                slots[gap] = slots[later];
                gap = later;
            }
        }
        slots[gap] = 0;
    }

    private static int distance(long[] slots, int from, int to) {
        return to >= from ? to - from : to - from + slots.length;
    }

    /** Whether this many fields would fill more than three quarters of the array. */
    static boolean isCrowded(long[] slots, int count) {
        return count > slots.length - (slots.length >> 2);
    }

    /**
     * Whether the array should be halved. It is then five eighths full and doubles again only after 20% more fields, so
     * adding and removing one field cannot cause repeated resizing.
     */
    static boolean isSparse(long[] slots, int count) {
        return count < (slots.length >> 4) * 5 && slots.length > LENGTH_MIN;
    }

    static long[] resized(long[] old, int length) {
        long[] slots = new long[length];
        placeAll(slots, old);
        return slots;
    }

    static void placeAll(long[] slots, long[] from) {
        for (long slot : from) {
            if (slot != 0) {
                place(slots, slot);
            }
        }
    }
}
