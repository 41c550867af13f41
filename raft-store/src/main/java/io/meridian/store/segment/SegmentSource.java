// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment;

import io.meridian.engine.Bytes;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.segment.SegmentReader;
import java.io.IOException;

/** Segment files on this node, as other replicas read them. Reads throw {@link MissingSegmentException} for gaps. */
public interface SegmentSource extends SegmentReader {
    /** Reads from one to {@code bytesMax} verified bytes of a file, for a copy of it. */
    Bytes readBytes(int database, long id, long position, int bytesMax) throws IOException;

    /**
     * Whether this copy of a segment is known to start with the batches of the given one. After a failover, replicas of
     * the old epoch may have appended other batches under the same id.
     */
    boolean sharesHistory(int database, Segment segment) throws IOException;

    /** The ranges of a file in which no damage is known. */
    Extents validRanges(SegmentName name);
}
