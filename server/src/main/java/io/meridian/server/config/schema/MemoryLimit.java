// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config.schema;

/**
 * A memory limit.
 *
 * @param amount bytes, or percent of the heap
 */
public record MemoryLimit(long amount, boolean isPercent) {
    /** The largest share of the heap; above it, too little is left and the garbage collector runs constantly. */
    public static final int PERCENT_MAX = 80;

    /** The limit in bytes, for a heap of this size. */
    public long bytesOf(long heapBytes) {
        return isPercent ? heapBytes / 100 * amount : amount;
    }
}
