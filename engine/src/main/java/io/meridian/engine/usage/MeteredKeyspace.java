// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.usage;

import io.meridian.engine.queue.model.Publication;
import io.meridian.engine.segment.SegmentKeyspace;
import java.util.List;

/** A database's hidden keys, with the usage and the quota of the queue that is stored in them. */
public interface MeteredKeyspace extends SegmentKeyspace {
    /** The part of {@link #memoryBytes} that does not belong to topics. */
    long queueBytes();

    QueueUsage usage();

    /** Only a mutation may call this. */
    void setUsage(QueueUsage usage);

    /** See {@link io.meridian.engine.database.DatabaseCopy#messagesPerDay}; 0 for a configured database. */
    long ownMessagesPerDay();

    /** What the running command, transaction or script has published so far. Only a mutation may use or extend it. */
    List<Publication.Result> published();
}
