// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.keyspace;

import static io.meridian.engine.packed.Slabs.NO_ADDRESS;

import io.meridian.engine.Bytes;
import io.meridian.engine.packed.Slabs;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An array whose positions hold the address of a slot in the {@link Slabs}, or a slot that is an object, or nothing.
 *
 * <p>Each kind has its own array, which is allocated on first use. Tables extend this class instead of containing it,
 * which saves a cache miss in each lookup.
 */
class SlotArray {
    final Slabs slabs;
    private int length;
    private int @Nullable [] addresses;
    private @Nullable Object @Nullable [] objects;

    SlotArray(Slabs slabs, int length) {
        this.slabs = slabs;
        this.length = length;
    }

    /** The exclusive upper bound for positions. */
    final int length() {
        return length;
    }

    /** Adds free positions at the end, or drops positions from it. */
    final void setLength(int newLength) {
        length = newLength;
        addresses = addresses == null ? null : Arrays.copyOf(addresses, newLength);
        objects = objects == null ? null : Arrays.copyOf(objects, newLength);
    }

    final boolean isOccupied(int position) {
        return addressAt(position) != NO_ADDRESS || objectAt(position) != null;
    }

    final int addressAt(int position) {
        return addresses == null ? NO_ADDRESS : addresses[position];
    }

    /** The slot at a position if it is an object, otherwise null. */
    final @Nullable Object objectAt(int position) {
        return objects == null ? null : objects[position];
    }

    /** The slot at an occupied position; a copy if it is in a slab. */
    final Object slotAt(int position) {
        int address = addressAt(position);
        return address == NO_ADDRESS ? Objects.requireNonNull(objectAt(position)) : slabs.get(address);
    }

    /** The key at an occupied position; valid only until the next change of the table. */
    final Bytes peekKeyAt(int position) {
        int address = addressAt(position);
        return address == NO_ADDRESS ? Slot.key(Objects.requireNonNull(objectAt(position))) : slabs.peekKey(address);
    }

    /** Stores the address, or the slot itself if there is none. */
    final void set(int position, int address, @Nullable Object slot) {
        Object object = address == NO_ADDRESS ? slot : null;
        if (addresses != null || address != NO_ADDRESS) {
            addresses()[position] = address;
        }
        if (objects != null || object != null) {
            objects()[position] = object;
        }
    }

    /** Frees a range of positions. */
    final void clear(int from, int to) {
        if (addresses != null) {
            Arrays.fill(addresses, from, to, NO_ADDRESS);
        }
        if (objects != null) {
            Arrays.fill(objects, from, to, null);
        }
    }

    /** Copies positions like {@link System#arraycopy}: within this array, or to free positions of another. */
    final void copySlots(int from, SlotArray target, int to, int count) {
        if (addresses != null) {
            System.arraycopy(addresses, from, target.addresses(), to, count);
        }
        if (objects != null) {
            System.arraycopy(objects, from, target.objects(), to, count);
        }
    }

    private int[] addresses() {
        if (addresses == null) {
            addresses = new int[length];
        }
        return addresses;
    }

    private @Nullable Object[] objects() {
        if (objects == null) {
            objects = new @Nullable Object[length];
        }
        return objects;
    }
}
