// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.dump;

import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.rdb.RdbReader;
import io.meridian.engine.value.StringValue;
import java.util.function.LongConsumer;

/** Follows the heap that an import or a restore takes to decode a value, from feature level 5. */
final class LoadGuard implements RdbReader.MemoryGuard {
    /**
     * The temporary memory that a group does not count against its limit. A string is joined from its parts and then
     * copied, and the longest must load although the memory is then full.
     */
    static final long UNCOUNTED_BYTES = StringValue.BYTES_MAX;

    /** The copies of shorter strings are not worth counting. */
    private static final int LONG_STRING_BYTES = 64 << 10;

    /** Below the longest array of any JVM. */
    private static final int ARRAY_LENGTH_MAX = Integer.MAX_VALUE - 64;

    private final long encodedBytes;
    private final long uncountedBytes;
    private final LongConsumer memory;
    private long expandedBytes;
    // The size that the value last reported, and the strings that were read since.
    private long valueBytes;
    // The long strings of the current element.
    private long elementBytes;

    /**
     * @param uncountedBytes the temporary memory that is not reported
     * @param memory receives the expected size of the value and of temporary copies, and may abort by throwing
     */
    LoadGuard(long encodedBytes, long uncountedBytes, LongConsumer memory) {
        this.encodedBytes = encodedBytes;
        this.uncountedBytes = uncountedBytes;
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
        if (bytes > Math.min(encodedBytes, ARRAY_LENGTH_MAX)) {
            throw new CorruptBytesException("a string is longer than the value that contains it");
        }
        decompresses(bytes);
    }

    @Override
    public void decompresses(int bytes) {
        valueBytes += bytes;
        elementBytes += bytes > LONG_STRING_BYTES ? bytes : 0;
        copies(0);
    }

    @Override
    public void beginsElement() {
        elementBytes = 0;
    }

    @Override
    public void copies(long bytes) {
        memory.accept(bytes() + Math.max(0, elementBytes + bytes - uncountedBytes));
    }

    @Override
    public void expands(long bytes) {
        expandedBytes = bytes;
        copies(0);
    }

    @Override
    public void grows(long elements, long memoryBytes) {
        valueBytes = memoryBytes;
        elementBytes = 0;
        copies(0);
    }
}
