// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.dump;

import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.rdb.RdbReader;
import io.meridian.engine.value.StringValue;
import java.util.function.LongConsumer;

/** Follows the size of a value that an import or a restore decodes, from feature level 5. */
final class LoadGuard implements RdbReader.MemoryGuard {
    private final long encodedBytes;
    private final LongConsumer memory;
    private long expandedBytes;
    // The size that the value last reported, and the strings that were read since.
    private long valueBytes;

    /** @param memory receives the value's expected size in bytes, and may abort by throwing */
    LoadGuard(long encodedBytes, LongConsumer memory) {
        this.encodedBytes = encodedBytes;
        this.memory = memory;
    }

    /** The value's approximate size so far. */
    long bytes() {
        return Math.max(valueBytes, expandedBytes);
    }

    @Override
    public boolean isLoad() {
        return true;
    }

    @Override
    public void reads(int bytes) {
        if (bytes > encodedBytes) {
            throw new CorruptBytesException("a string is longer than the value that contains it");
        }
        valueBytes += bytes;
        // The string is joined from its parts and then copied. Up to that size, clients' commands do the same.
        memory.accept(bytes > StringValue.BYTES_MAX ? valueBytes + bytes : valueBytes);
    }

    @Override
    public void expands(long bytes) {
        expandedBytes = bytes;
        memory.accept(bytes);
    }

    @Override
    public void grows(long elements, long memoryBytes) {
        valueBytes = memoryBytes;
        memory.accept(memoryBytes);
    }
}
