// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.segment;

import io.meridian.engine.Bytes;
import io.meridian.engine.ordered.HiddenKeyspace;

/**
 * A database's hidden keys, with what else its topics need. A query may call only {@link #epochFloor},
 * {@link #featureLevel} and {@link #isSplit}.
 */
public interface SegmentKeyspace extends HiddenKeyspace {
    /** Has the store write a batch at the end of a segment. Only a savepoint undoes this. */
    void append(Segment before, BatchHeader header, Bytes records);

    /** Meters a batch of a producer's records. Only a savepoint undoes this. */
    void meterProduced(BatchHeader header);

    /** Meters the topics at this size from now on. Only a savepoint undoes this. */
    void meterDisk(long bytes);

    /** Wakes the consumers that wait for a topic. */
    void topicChanged(long topic);

    /** Wakes the Redis clients that wait for a partition under this key. */
    void partitionChanged(Bytes key);

    /** Whether another group has some of the database's keys. A move counts only once it has taken effect. */
    boolean isSplit();

    /** The lowest leader epoch of the database, which failovers and restores of its group raise. */
    int epochFloor();

    /** The group's feature level. */
    int featureLevel();

    /** Takes a leader epoch that is above this one, and that no history of the database has had. */
    int nextEpoch(int current);
}
