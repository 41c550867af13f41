// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.log;

import java.util.Arrays;
import java.util.HexFormat;

/**
 * One file of a log, and where its entries are in it. One thread at a time changes it, any may ask.
 *
 * <p>The file is entries, each behind its {@link RecordHeader}, and then zeros, or what a torn write has left. Only one
 * place is remembered for each block's worth of them: short entries take a five-hundredth of their size in memory.
 */
final class LogSegment {
    static final String SUFFIX = ".entries";

    private static final int DIGITS = 19;

    private final long firstIndex;
    private final long salt;
    private final String name;
    private volatile long lastIndex;
    // Where each span begins, and its first entry counted from the segment's. All guarded by this.
    private int[] offsets = new int[16];
    private int[] ordinals = new int[16];
    private int spans;
    private int bytes;

    /** Entries that are read together: a block's worth at most, or one alone. */
    record Span(LogSegment segment, int offset, int length) {}

    /** One that has no entries yet. */
    LogSegment(long firstIndex, long salt) {
        this.firstIndex = firstIndex;
        this.salt = salt;
        String number = Long.toString(firstIndex);
        this.name = "0".repeat(DIGITS - number.length()) + number + "-"
                + HexFormat.of().toHexDigits(salt) + SUFFIX;
        this.lastIndex = firstIndex - 1;
    }

    String name() {
        return name;
    }

    /** A random number, which its headers are sealed with. */
    long salt() {
        return salt;
    }

    long firstIndex() {
        return firstIndex;
    }

    /** One below the first while it has no entries. */
    long lastIndex() {
        return lastIndex;
    }

    /** Where the last entry ends that was noted. */
    synchronized int bytes() {
        return bytes;
    }

    /** Notes that the next entry is in the file, with content of this length. */
    synchronized void note(int length) {
        int end = Math.addExact(bytes, RecordHeader.BYTES + length);
        if (spans == 0 || end - offsets[spans - 1] > LogDisk.BLOCK_BYTES) {
            if (spans == offsets.length) {
                offsets = Arrays.copyOf(offsets, 2 * spans);
                ordinals = Arrays.copyOf(ordinals, 2 * spans);
            }
            offsets[spans] = bytes;
            ordinals[spans++] = (int) (lastIndex + 1 - firstIndex);
        }
        bytes = end;
        lastIndex = lastIndex + 1;
    }

    /** Later entries count no more; nothing may be added after that. */
    void cutAfter(long index) {
        lastIndex = index;
    }

    /** The span of an entry that the segment has, or had before it was cut. */
    synchronized Span spanOf(long index) {
        int found = Arrays.binarySearch(ordinals, 0, spans, (int) (index - firstIndex));
        int span = found >= 0 ? found : -found - 2;
        return new Span(this, offsets[span], (span + 1 < spans ? offsets[span + 1] : bytes) - offsets[span]);
    }
}
