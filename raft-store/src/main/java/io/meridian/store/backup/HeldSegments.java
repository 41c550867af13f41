// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.backup;

import io.meridian.engine.Bytes;
import io.meridian.engine.segment.LostSegmentException;
import io.meridian.engine.segment.Segment;
import io.meridian.store.segment.Extent;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * A replica's segments as the source of a backup. Until this is closed, retention and compaction delete none of their
 * files, unless the disk is short of space. Not thread-safe.
 */
public interface HeldSegments extends AutoCloseable {
    /**
     * Reads some verified batches from an offset on, from other nodes if the replica lacks them. Throws
     * {@link LostSegmentException} only if every replica of the group is running and lacks them.
     */
    Bytes read(int database, Segment segment, long fromOffset) throws IOException;

    /** The ranges of a segment that no node has; empty while some nodes could not read a backup with holes. */
    Optional<List<Extent>> lostRanges(int database, Segment segment) throws IOException;

    /** Whether a segment's file is known to start with the batches that it had in an earlier state. */
    boolean startsWith(int database, Segment earlier) throws IOException;

    @Override
    void close();
}
