// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.group.shard;

import io.meridian.engine.DatabaseIds;
import io.meridian.router.budget.SharedBudget;
import org.apache.kafka.common.protocol.Errors;

/** One shard's part of the heap budget that all shards of a node share. For one thread at a time. */
final class ShardMemory implements AutoCloseable {
    /** A database that was created at run time has a share of one part in this many, as in {@link SharedBudget}. */
    private static final int SHARES = 8;

    private final SharedBudget budget;
    private final int database;
    private long heldBytes;

    ShardMemory(SharedBudget budget, int database) {
        this.budget = budget;
        this.database = database;
    }

    /** Whether a shard may be loaded, or take a new member or group. */
    boolean hasRoom() {
        return budget.hasRoom(database);
    }

    /** Sets the shard's size. Throws if existing members have made it grow so far that it must be discarded. */
    void resize(long bytes) {
        long growth = bytes - heldBytes;
        heldBytes = bytes;
        if (growth <= 0) {
            budget.release(database, -growth);
            return;
        }
        boolean isAdmitted = budget.nodeAdmits(database, growth);
        var _ = budget.acquire(database, growth);
        long share = budget.bytesMax() / SHARES;
        // A database above its share must leave room for the new members of others.
        long limit =
                DatabaseIds.isCreated(database) && bytes > share ? budget.bytesMax() - share : 2 * budget.bytesMax();
        if (budget.used() > limit || (!isAdmitted && bytes > share)) {
            throw exhausted();
        }
    }

    static RuntimeException exhausted() {
        return Errors.COORDINATOR_NOT_AVAILABLE.exception("the node's memory for consumer groups is used up");
    }

    @Override
    public void close() {
        resize(0);
    }
}
