// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.stream;

import io.meridian.engine.keyspace.KeyspaceView;
import java.util.Collection;
import java.util.PriorityQueue;

/**
 * Finds the consumer groups that have an entry pending or have not read it yet.
 *
 * <p>Query entries in ascending ID order: all queries together then cost one pass over the entries and the pending
 * lists, instead of one pass per group. The pending lists must not be modified by other code meanwhile.
 */
final class PendingReferences {
    // The work units for finding a group's first pending entry.
    private static final long GROUP_WORK_UNITS = 4;

    // The next pending entry of each group that has one.
    private final PriorityQueue<Next> queue = new PriorityQueue<>();
    private final KeyspaceView keys;
    private StreamId readByAll = StreamId.MAX;

    /** A group and its first pending entry that has not been passed yet, with that entry's rank. */
    private record Next(StreamId id, ConsumerGroup group, int rank) implements Comparable<Next> {
        @Override
        public int compareTo(Next other) {
            return id.compareTo(other.id);
        }
    }

    /** @param keys is charged for the work */
    PendingReferences(Collection<ConsumerGroup> groups, KeyspaceView keys) {
        this.keys = keys;
        keys.chargeWork(groups.size() * GROUP_WORK_UNITS);
        for (ConsumerGroup group : groups) {
            readByAll = readByAll.isAfter(group.lastId) ? group.lastId : readByAll;
            advance(group, 0, StreamId.ZERO);
        }
    }

    /** Enqueues a group's first pending entry at or after an ID, which is usually at the hinted rank. */
    private void advance(ConsumerGroup group, int hintedRank, StreamId from) {
        int rank = hintedRank;
        if (rank < group.pending() && from.isAfter(PendingEntry.id(group.at(rank)))) {
            rank = group.countBefore(from);
        }
        if (rank < group.pending()) {
            queue.add(new Next(PendingEntry.id(group.at(rank)), group, rank));
        }
    }

    /** Whether any group has not read the entry yet. */
    boolean isUnread(StreamId id) {
        return id.isAfter(readByAll);
    }

    /** Whether any group has not read or not acknowledged the entry yet. */
    boolean isNeeded(StreamId id) {
        return isUnread(id) || isPending(id);
    }

    private boolean isPending(StreamId id) {
        keys.chargeWork(1);
        while (!queue.isEmpty() && id.isAfter(queue.peek().id)) {
            Next passed = queue.remove();
            advance(passed.group, passed.rank + 1, id);
        }
        return !queue.isEmpty() && queue.peek().id.equals(id);
    }

    /** Removes the entry from every group's pending list, and returns whether any had it. */
    boolean removeFromAll(StreamId id) {
        boolean wasPending = false;
        while (isPending(id)) {
            Next found = queue.remove();
            wasPending |= found.group.removePending(id);
            advance(found.group, found.rank, id);
        }
        return wasPending;
    }
}
