// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.cold;

/**
 * How much a compaction may copy.
 *
 * @param savedBytes the same if it copies from a file that a snapshot links, whose space only the next snapshot frees
 * @param isDiskLow whether a little garbage is worth the work
 */
public record CompactionRoom(long bytes, long savedBytes, boolean isDiskLow) {
    static final CompactionRoom AMPLE = new CompactionRoom(Long.MAX_VALUE, Long.MAX_VALUE, false);
}
