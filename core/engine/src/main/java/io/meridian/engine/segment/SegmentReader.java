// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.segment;

import io.meridian.engine.Bytes;
import java.io.IOException;
import java.util.OptionalLong;

/**
 * Reads the records of segments, from a local replica or, if it lacks them, from another node.
 *
 * <p>Thread-safe. All methods block, so event loops must not call them. They throw NoSuchFileException if the segment
 * has been deleted since the caller found it, and another IOException if no replica can serve it now.
 */
public interface SegmentReader {
    /** A segment as the caller has read it from a group's state. Bytes beyond its length are never returned. */
    record Location(String group, int database, Segment segment) {}

    /**
     * A run of batches.
     *
     * @param fromOffset the first batch is the first one that ends after this offset
     * @param untilOffset no batch starts at or after this offset
     * @param bytesMax the result is cut after the last complete batch that fits
     * @param needsOne whether the first batch is returned even if it exceeds {@code bytesMax}
     */
    record Range(long fromOffset, long untilOffset, int bytesMax, boolean needsOne) {}

    /** Reads complete batches, as they are stored; empty if there are none. */
    Bytes read(Location location, Range range) throws IOException;

    /** The base offset of the first batch that ends after an offset, and has a timestamp of at least {@code millis}. */
    OptionalLong findByTime(Location location, long fromOffset, long millis) throws IOException;
}
