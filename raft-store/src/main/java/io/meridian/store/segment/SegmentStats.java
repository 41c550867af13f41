// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment;

/**
 * Figures about the segment files of a replica or a node.
 *
 * @param bytes the size of the files
 * @param damagedRanges how often damage was found since the replica was opened
 */
public record SegmentStats(long files, long bytes, long missingSegments, long missingBytes, long damagedRanges) {
    static final SegmentStats NONE = new SegmentStats(0, 0, 0, 0, 0);

    SegmentStats plus(SegmentStats other) {
        return new SegmentStats(
                files + other.files,
                bytes + other.bytes,
                missingSegments + other.missingSegments,
                missingBytes + other.missingBytes,
                damagedRanges + other.damagedRanges);
    }
}
