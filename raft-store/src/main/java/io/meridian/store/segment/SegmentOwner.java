// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment;

import io.meridian.engine.segment.Segment;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The replica that a {@link SegmentFolder} belongs to. Thread-safe, unless a method names its thread. */
public interface SegmentOwner {
    /**
     * The segments that the state names.
     *
     * @param index of the last entry that the list reflects
     */
    record Listing(long index, Map<Integer, List<Segment>> byDatabase) {}

    /** Changes whenever the state starts or ceases to name a segment. Never blocks. */
    long version();

    /** The {@link #version} at which a snapshot or a move last brought in segments of a database. Never blocks. */
    long arrivalVersion(int database);

    /** Empty while the replica has no consistent state. */
    Optional<Listing> list();

    /** Whether the state names a segment that a compaction has staged. */
    boolean isCompacting(int database);

    /** Whether the replica has replayed its log since it started. Until then a file may be ahead of the state. */
    boolean isCaughtUp();

    /** Whether a restart would get back to this index. */
    boolean isOnDisk(long index);

    boolean isShortOfSpace();

    /** Whether this many bytes of records leave enough space for all other work of the node. Applier thread only. */
    boolean hasSpareSpaceFor(long bytes) throws IOException;

    /** Whether the group counts on this replica for the durability of its writes. */
    boolean isVoter();

    /** Whether a majority of the voters has the current entry's records without this one. Applier thread only. */
    boolean doOthersHaveEntry();

    /** Whether a file may grow by this many bytes as a last resort. Applier thread only. */
    boolean hasSpaceFor(long bytes) throws IOException;

    /** Pauses after a failed write; returns false if the replica is stopping. Applier thread only. */
    boolean awaitRetry(IOException failure);

    /** Reports that the applier no longer retries a write. Applier thread only. */
    void retriesEnded(boolean isWritten);

    /** Stops the replica permanently. */
    void stop(String reason);
}
