// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.redis;

import io.meridian.engine.queue.model.QueueLimits;
import io.meridian.metadata.Database;
import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.LimitsRecord;
import java.util.List;
import java.util.Optional;

/** What a node knows about databases beyond their records. Nothing here blocks, or wakes a database. */
public interface DatabaseStates {
    /** The limits of a database that has none of its own. */
    LimitsRecord defaultLimits(DatabaseRecord record);

    /** The limit that applies to its keys and values, as {@code INFO} reports it. */
    long memoryBytesMax(DatabaseRecord record);

    /** What its keys and values take; empty unless this node has a replica of each of its groups. */
    Optional<Long> memoryBytes(DatabaseRecord record);

    /** How many nodes have a replica of its main group. */
    int replicas(DatabaseRecord record);

    /** Whether it is asleep on this node; empty if the node has no replica of it. */
    Optional<Boolean> isAsleep(DatabaseRecord record);

    /** The bytes that this node, being nearly full, leaves to it; empty unless it holds about that much. */
    Optional<Long> memoryShareBytes(DatabaseRecord record);

    /** Whether a backup is being restored into it. */
    boolean isRestoring(DatabaseRecord record);

    /** Whether costs are computed, and budgets therefore apply. */
    boolean hasPrices();

    /** The limits of its queue. */
    QueueLimits queueLimits(DatabaseRecord record);

    /** The {@code UserID} in the tokens of its queue. */
    String queueUserId(Database database);

    /** Whether this node serves queues. */
    boolean servesQueues();

    /** The addresses and CIDR blocks from which deliveries come; empty if the operator has not named them. */
    List<String> deliveryAddresses();
}
