// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.packed;

import io.meridian.engine.ByteWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A reusable list of a key table's slots. Strings from {@link Slabs} are copied into one buffer instead of an array
 * each, so that a snapshot does not pass the whole dataset through the young generation. Not thread-safe.
 */
public final class SlotBatch {
    // Null at the index of a string in the buffer.
    private final List<@Nullable Object> objects = new ArrayList<>();
    private final ByteWriter buffer = new ByteWriter(0);
    // The slot at an index takes the buffer's bytes from offsets[index] to offsets[index + 1].
    private int[] offsets = new int[2];

    /** Adds a slot that will not change. */
    public void add(Object slot) {
        append(slot);
    }

    /** Adds a copy of the string at an address. */
    public void addCopy(Slabs slabs, int address) {
        slabs.copyTo(address, buffer);
        append(null);
    }

    private void append(@Nullable Object object) {
        objects.add(object);
        if (size() == offsets.length) {
            offsets = Arrays.copyOf(offsets, 2 * size());
        }
        offsets[size()] = buffer.length();
    }

    public int size() {
        return objects.size();
    }

    /** The slot at an index, which stays valid after {@link #clear}. */
    public Object get(int index) {
        Object object = objects.get(index);
        return object != null ? object : Arrays.copyOfRange(buffer.array(), offsets[index], offsets[index + 1]);
    }

    /** Whether the slot at an index is a {@link PackedString}. */
    public boolean isPacked(int index) {
        Object object = objects.get(index);
        return object == null || object instanceof byte[];
    }

    /** Whether the slot at an index is the stub of a cold value. */
    public boolean isCold(int index) {
        Object object = objects.get(index);
        return object == null
                ? PackedString.isCold(buffer.array(), offsets[index])
                : object instanceof byte[] packed && PackedString.isCold(packed);
    }

    /** Writes the packed string at an index, preceded by its length. */
    public void writePacked(int index, ByteWriter out) {
        if (objects.get(index) instanceof byte[] packed) {
            out.bytes(packed, 0, packed.length);
        } else {
            out.bytes(buffer.array(), offsets[index], offsets[index + 1] - offsets[index]);
        }
    }

    public void clear() {
        objects.clear();
        buffer.clear();
    }
}
