// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.usage;

import io.meridian.engine.ordered.HiddenKeyspace;

/** A database's hidden keys, with the usage and the quota of the queue that is stored in them. */
public interface MeteredKeyspace extends HiddenKeyspace {
    QueueUsage usage();

    /** Only a mutation may call this. */
    void setUsage(QueueUsage usage);

    /** See {@link io.meridian.engine.database.DatabaseCopy#messagesPerDay}; 0 for a configured database. */
    long ownMessagesPerDay();
}
