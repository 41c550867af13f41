// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.option;

/**
 * A SCAN cursor that also identifies a group and a layout generation.
 *
 * <p>Each group orders its keys differently, so a cursor from before a move restarts the scan. Keys may then be
 * returned twice, which SCAN allows, but none is missed. The number stays below 2<sup>53</sup>, for JavaScript clients.
 *
 * @param part the index of the group being scanned, from 0
 * @param position the position in that group, below 2<sup>32</sup>
 */
public record ScanCursor(int part, long position) {
    private static final int PART_AT = 32;
    private static final int GENERATION_AT = 40;
    private static final int GENERATIONS = 1 << 12;

    /** Decodes a client's cursor under a layout of this generation. */
    public static ScanCursor of(long number, long generation) {
        if (generation == 0) {
            return new ScanCursor(0, number);
        }
        return number >>> GENERATION_AT == mark(generation)
                ? new ScanCursor(Byte.toUnsignedInt((byte) (number >>> PART_AT)), Integer.toUnsignedLong((int) number))
                : new ScanCursor(0, 0);
    }

    /** Never 0, which marks a database that has not moved. */
    private static long mark(long generation) {
        return 1 + generation % GENERATIONS;
    }

    /** Encodes the cursor for a client; 0 is both the start and the end. */
    public long number(long generation) {
        return generation == 0 || (part == 0 && position == 0)
                ? position
                : mark(generation) << GENERATION_AT | (long) part << PART_AT | position;
    }
}
